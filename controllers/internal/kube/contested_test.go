package kube_test

import (
	"context"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestARefusedObjectIsNotContested(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	r.Client = interceptor.NewClient(w.API, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			return apierrors.NewInvalid(schema.GroupKind{Kind: "StatefulSet"}, fakecluster.Name, nil)
		},
	})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Scheduling.NodeSelector = map[string]string{"not a label": "x"} })
	for range 30 {
		w.Must(w.Reconcile(r))
		w.Clock = w.Clock.Add(10 * time.Second)
		if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonObjectRefused {
			t.Fatalf("Degraded is %s: %s", c.Reason, c.Message)
		}
	}
}

func TestAStaleCacheIsNotContested(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 10)
	before := w.Set()
	late := w.Operator()
	late.Client = interceptor.NewClient(late.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			if old, ok := o.(*appsv1.StatefulSet); ok {
				before.DeepCopyInto(old)
				return nil
			}
			return c.Get(ctx, key, o, opts...)
		},
	})
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 10 { // a second
		w.Must(w.Reconcile(late))
		w.Clock = w.Clock.Add(100 * time.Millisecond)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestAClientThatRevertsAnObjectIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	spoil := func() {
		s := &corev1.Service{}
		w.Get(desired.PeerServiceName(fakecluster.Name), s)
		s.Spec.PublishNotReadyAddresses = false
		w.Must(w.API.Update(t.Context(), s))
	}
	for range 20 {
		spoil()
		w.Must(w.Reconcile(r))
	}
	if w.Writes > 60 {
		t.Errorf("%d writes: it never stops", w.Writes)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonObjectContested, "Service demo-p2p is reverted")
	w.Clock = w.Clock.Add(2 * time.Minute)
	w.Must(w.Reconcile(r))
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}
