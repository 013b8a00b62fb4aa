package controllers

import (
	"net/http"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

func (w *fakeCluster) failEvictions(err error) {
	w.admit = func(resource string, _ client.Object) error {
		if resource == "pods/eviction" {
			return err
		}
		return nil
	}
}

func TestASecondDisruptionBudgetStallsARolloutAtOnce(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{}`)
	w.failEvictions(webhookDown())
	w.declareTag("v2")
	w.runFor(r, 3, time.Second)
	w.wantNoProblem() // that may pass

	w.failEvictions(&apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInternalServerError,
		Message: "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
	}})
	w.runFor(r, 1, time.Second)
	w.wantStalled(v1alpha1.ReasonWaitingToRestart, "pod demo-3", "kubectl -n default describe poddisruptionbudgets")

	w.admit = nil
	w.runFor(r, 2, time.Second)
	w.wantNoProblem()
	if got := w.tags(); got != "v1 v1 v1 v2" {
		t.Errorf("without the second budget, the pods have %s", got)
	}
}

func TestAPolicyThatLimitsTheReplicasIsNamed(t *testing.T) {
	t.Parallel()
	for name, running := range map[string]bool{"of a new network": false, "of one that grows": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newFakeCluster(t, onePod)
			r := w.operator()
			if running {
				w.untilReady(r)
			}
			w.admit = func(_ string, o client.Object) error {
				if set, isSet := o.(*appsv1.StatefulSet); isSet {
					set.Spec.Replicas = new(min(*set.Spec.Replicas, 1))
				}
				return nil
			}
			w.scaleTo(2)
			w.runFor(r, 10, time.Second)
			w.wantStalled(v1alpha1.ReasonObjectRefused, "an admission policy", "kubectl -n default scale statefulset demo --replicas=2")
			w.wantRest(r)

			w.admit = nil
			set := w.set()
			set.Spec.Replicas = new(int32(2))
			w.must(w.api.Update(t.Context(), set))
			w.untilReady(r)
			w.wantNoProblem()
		})
	}
}
