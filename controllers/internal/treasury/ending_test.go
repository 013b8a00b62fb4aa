package treasury_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// Each change would leave validator 1 with a third of the stake or more.
func TestNoChangeOfStakeCountsOnKeysThatAreAboutToBeLost(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		podEnds, isBehind bool
		change            func(*v1alpha1.ValidatorsSpec)
	}{
		"scaling down during a reset": {true, false, func(v *v1alpha1.ValidatorsSpec) { v.Replicas = new(int32(2)) }},
		"more stake for a pod whose claim is deleted": {false, false, func(v *v1alpha1.ValidatorsSpec) {
			v.Overrides = []v1alpha1.StakeOverride{{Ordinal: 1, Stake: "5000"}}
		}},
		"more stake for such a pod while it is behind": {false, true, func(v *v1alpha1.ValidatorsSpec) {
			v.Overrides = []v1alpha1.StakeOverride{{Ordinal: 1, Stake: "5000"}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			r := w.Operator()
			w.UntilReady(r)

			if x.isBehind {
				w.Trailing = append(w.Trailing, w.ValidatorOf(1))
			}
			w.DeleteClaimInUse(1)
			if x.podEnds {
				pod := &corev1.Pod{}
				w.Get(desired.PodName(fakecluster.Name, 1), pod)
				pod.Finalizers = []string{"example.com/grace-period"}
				w.Must(w.API.Update(t.Context(), pod))
				w.KillPod(1)
			}
			w.Edit(func(n *v1alpha1.PoSNetwork) { x.change(&n.Spec.Validators) })
			w.RunFor(r, 2, time.Second)

			if got := w.Stakes(); got != "1000 1000 1000 1000" {
				t.Errorf("the stakes are %s", got)
			}
			w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers,
				"the keys of validator 1 are about to be lost")
		})
	}
}
