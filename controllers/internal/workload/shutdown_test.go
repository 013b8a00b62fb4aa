package workload_test

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestPodsDelayTheirShutdownByDefault(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	r := w.Operator()
	w.UntilReady(r)
	expect := func(when string, wantDelay, wantGrace int64) {
		t.Helper()
		pod := w.Set().Spec.Template.Spec
		var delay int64
		if lifecycle := pod.Containers[0].Lifecycle; lifecycle != nil {
			delay = lifecycle.PreStop.Sleep.Seconds
		}
		if grace := *pod.TerminationGracePeriodSeconds; delay != wantDelay || grace != wantGrace {
			t.Errorf("%s: a delay of %d s and a grace period of %d s, want %d and %d", when, delay, grace, wantDelay, wantGrace)
		}
	}
	expect("in a new network", 5, 35)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ShutdownDelaySeconds = new(int32(60)) })
	w.Rounds(r, 2)
	expect("as declared", 60, 90)
}
