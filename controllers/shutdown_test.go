package controllers

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func TestOnlyNewNetworksDelayTheirShutdownByDefault(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}}`)
	r := w.operator()
	w.untilReady(r)
	expect := func(when string, wantDelay, wantGrace int64) {
		t.Helper()
		pod := w.set().Spec.Template.Spec
		var delay int64
		if lifecycle := pod.Containers[0].Lifecycle; lifecycle != nil {
			delay = lifecycle.PreStop.Sleep.Seconds
		}
		if grace := *pod.TerminationGracePeriodSeconds; delay != wantDelay || grace != wantGrace {
			t.Errorf("%s: a delay of %d s and a grace period of %d s, want %d and %d", when, delay, grace, wantDelay, wantGrace)
		}
	}
	expect("in a new network", 5, 35)

	// Version 0.3.0 did not write this annotation.
	set := w.set()
	delete(set.Annotations, desired.DefaultsAnnotation)
	w.must(w.api.Update(t.Context(), set))
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	w.rounds(r, 2)
	expect("in the next template of an older network", 0, 30)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.ShutdownDelaySeconds = new(int32(60)) })
	w.rounds(r, 2)
	expect("as declared", 60, 90)
}

func TestANetworkKeepsItsDefaultsWhenItsStatefulSetIsCreatedAgain(t *testing.T) {
	t.Parallel()
	for name, isNew := range map[string]bool{"a new network": true, "a network of version 0.3.0": false} {
		w := newFakeCluster(t, `{validators: {replicas: 1}}`)
		r := w.operator()
		w.untilReady(r)
		if !isNew {
			w.editGenesisAnnotations(func(a map[string]string) { delete(a, desired.DefaultsAnnotation) })
		}

		w.must(w.api.Delete(t.Context(), w.set()))
		w.must(w.reconcile(r))
		if delays := w.set().Spec.Template.Spec.Containers[0].Lifecycle != nil; delays != isNew {
			t.Errorf("%s has the default delay: %t", name, delays)
		}
	}
}
