package signers_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestAValidatorWithBroughtKeysIsResumedAboveTheHeightsThatWereOpen(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBroughtKeys(t)
	w.LoseVolume(true)
	height := w.Height()
	w.RunFor(w.R, 1, 0)
	if got := w.Permission(); got != "" {
		t.Errorf("the node gets the permission %q before it is recorded", got)
	}

	w.RestartOperator()
	w.RunFor(w.R, 2, time.Second)
	if got, want := w.Permission(), fmt.Sprint("2 ", height+2); got != want {
		t.Errorf("the permission is %q, want %q", got, want)
	}
	if w.Pods()[2].Annotations[desired.ResumeAboveAnnotation] == "" {
		t.Error("the kubelet is not made to refresh the settings")
	}
	if c := w.Condition(v1alpha1.ConditionStalled); c.Status != metav1.ConditionFalse {
		t.Errorf("a person is called: %s", c.Message)
	}
	w.WantCondition(v1alpha1.ConditionReconciling, metav1.ConditionTrue, v1alpha1.ReasonResumingValidator, "validator 2 lost")

	w.Must(w.API.Delete(t.Context(), &w.Pods()[2]))
	w.Kubernetes()
	height = w.Height()
	w.RunFor(w.R, 2, 0)
	if got, want := w.Permission(), fmt.Sprint("2 ", height+2); got != want {
		t.Errorf("after a restart of the node the permission is %q, want %q", got, want)
	}

	w.RunFor(w.R, 1, 3*time.Minute)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonNodeStopped, "does not use the permission")

	w.StoppedValidator = false
	w.UntilReady(w.R)
	w.StoppedValidator = true // a real double
	w.RunFor(w.R, 3, time.Minute)
	if got := w.Permission(); got != "" {
		t.Errorf("a later stop has the permission %q", got)
	}
}

// distantNodes keep pace with the chain, and lack its newest blocks.
type distantNodes struct{ *fakecluster.BroughtKeys }

const distantLag = 40

func (d distantNodes) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := d.BroughtKeys.Status(ctx, host, token)
	s.SyncTarget = s.Height + distantLag
	return s, err
}

func TestAValidatorIsResumedAboveTheBlocksThatItsNodeLacks(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBroughtKeys(t)
	w.LoseVolume(true)
	height := w.Height()
	w.R.Nodes = distantNodes{w}
	w.RunFor(w.R, 3, 0)
	if got, want := w.Permission(), fmt.Sprint("2 ", height+distantLag+2); got != want {
		t.Errorf("the permission is %q, want %q", got, want)
	}
}

func TestAValidatorIsResumedWhileOthersAreBehind(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBroughtKeys(t)
	w.LoseVolume(true)
	w.Trailing = append(w.Trailing, w.ValidatorOf(0), w.ValidatorOf(1))
	w.RunFor(w.R, 3, 0)
	if w.Permission() == "" {
		t.Error("it gets no permission, although its node hears a quorum")
	}
}

func TestAValidatorIsResumedOnlyIfItsPreviousProcessHasEnded(t *testing.T) {
	t.Parallel()
	byForce := func(ready corev1.ConditionStatus, taints ...corev1.Taint) func(*fakecluster.BroughtKeys) {
		return func(w *fakecluster.BroughtKeys) {
			w.SetMachineReady(2, ready, taints...)
			w.LoseVolume(false)
		}
	}
	for name, x := range map[string]struct {
		happens func(*fakecluster.BroughtKeys)
		resumed bool
		says    string
	}{
		"its machine is ready":          {happens: byForce(corev1.ConditionTrue), resumed: true},
		"its machine is out of service": {happens: byForce(corev1.ConditionUnknown, corev1.Taint{Key: corev1.TaintNodeOutOfService}), resumed: true},
		"its machine is disconnected":   {happens: byForce(corev1.ConditionUnknown), says: "may still run on machine machine-2"},
		"its machine cannot be read": {says: "may still run", happens: func(w *fakecluster.BroughtKeys) {
			w.LimitToNamespace()
			w.LoseVolume(false)
		}},
		"it had stopped on its old volume": {says: "validator 2 stopped", happens: func(w *fakecluster.BroughtKeys) {
			w.StoppedValidator = true
			w.RunFor(w.R, 1, time.Second)
			w.LoseVolume(true)
		}},
		"the record is of another PoSNetwork": {says: "validator 2 stopped", happens: func(w *fakecluster.BroughtKeys) {
			w.LoseVolume(true)
			genesis := &corev1.ConfigMap{}
			w.Get(desired.GenesisName(fakecluster.Name), genesis)
			records := genesis.Annotations[desired.SignersAnnotation]
			genesis.Annotations[desired.SignersAnnotation] = strings.Replace(records, string(w.Network().UID), "original", 1)
			w.Must(w.API.Update(w.T.Context(), genesis))
		}},
		"its node hears no quorum": {happens: func(w *fakecluster.BroughtKeys) {
			w.LoseVolume(true)
			for _, pod := range w.Pods()[:2] {
				w.Down[pod.Status.PodIP] = true
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewBroughtKeys(t)
			x.happens(w)
			w.RunFor(w.R, 2, time.Minute)
			if got := w.Permission(); got != "" {
				t.Fatalf("the permission %q comes while the old pod may be ending", got)
			}

			w.RunFor(w.R, 2, time.Minute)
			if got := w.Permission(); (got != "") != x.resumed {
				t.Errorf("the permission is %q, want one: %t", got, x.resumed)
			}
			if message := w.Condition(v1alpha1.ConditionDegraded).Message; !strings.Contains(message, x.says) {
				t.Errorf("Degraded does not say %q: %s", x.says, message)
			}
		})
	}
}

func TestAPodThatMovesDuringAPauseIsTheOneThatMustHaveEnded(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBroughtKeys(t)
	w.SetMachineReady(2, corev1.ConditionTrue)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = true })
	w.Must(w.API.Delete(t.Context(), &w.Pods()[2]))
	w.Kubernetes()
	moved := &w.Pods()[2]
	moved.Spec.NodeName = "machine-7"
	w.Must(w.API.Update(t.Context(), moved))
	w.RunFor(w.R, 2, time.Second)

	w.SetMachineReady(7, corev1.ConditionUnknown)
	w.LoseVolume(false)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused = false })
	w.RunFor(w.R, 3, 2*time.Minute)
	if got := w.Permission(); got != "" {
		t.Errorf("the permission %q rests on the end of an earlier pod", got)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeStopped, "may still run on machine machine-7")
}
