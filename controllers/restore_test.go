package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func TestAStoredGenesisDecidesAnUnsetChainID(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{chainID: demo.elsewhere}`)
	w.untilReady(w.operator())

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.ChainID = "" })
	w.loseStatus()
	w.untilReady(w.operator())
	w.wantNoProblem()
	if got := w.network().Status.ChainID; got != "demo.elsewhere" {
		t.Errorf("the chain ID is %q", got)
	}
}

func TestAStatefulSetFromAnotherNamespaceGetsANewTemplate(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)

	original := w.network()
	original.Namespace = "elsewhere"
	restored, err := desired.StatefulSet(desired.Input{Network: original, Image: r.Config.Image, ClusterDomain: "cluster.local"})
	w.must(err)
	w.editTemplate(func(template *corev1.PodTemplateSpec) { *template = restored.Spec.Template })
	w.kubernetes()

	w.runFor(r, 3, time.Second)
	w.wantNoProblem()
	if desired.OfOtherNamespace(w.network(), &w.set().Spec.Template.Spec) {
		t.Error("new pods seek their peers in the old namespace")
	}
}
