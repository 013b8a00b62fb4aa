package controllers_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// A silent webhook holds an eviction for up to 30 s, and may then let it pass.
func TestAnEvictionThatHasToWaitIsDecidedAgain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })

	attempts, began := 0, time.Now()
	hooks := w.Hooks()
	hooks.SubResourceCreate = func(
		ctx context.Context, _ client.Client, _ string, _, _ client.Object, _ ...client.SubResourceCreateOption,
	) error {
		attempts++
		deadline, ok := ctx.Deadline()
		if !ok || time.Until(deadline) > time.Minute || deadline.Sub(began) <= 30*time.Second {
			t.Error("the eviction has no deadline of its own, or gives up before a webhook does")
		}
		return fmt.Errorf("wait for the webhook: %w", context.DeadlineExceeded)
	}
	usual := r.Client
	r.Client = interceptor.NewClient(w.API, hooks)
	w.Rounds(r, 4)
	if attempts == 0 {
		t.Fatal("no eviction was attempted")
	}
	if c := w.Condition(v1alpha1.ConditionReady); c.Status != metav1.ConditionTrue {
		t.Errorf("Ready is %+v", c)
	}

	r.Client = usual
	w.Rounds(r, 10)
	if got := w.Tags(); got != "v2 v2 v2 v2" {
		t.Errorf("pods run %s after evictions are allowed again", got)
	}
}

func TestARequestCannotHoldAWorkerWithoutLimit(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	r.Client = interceptor.NewClient(w.API, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if _, ok := ctx.Deadline(); !ok {
				t.Errorf("get %T has no deadline", o)
			}
			return c.Get(ctx, key, o)
		},
	})
	w.Must(w.Reconcile(r))
}
