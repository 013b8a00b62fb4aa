package bootstrap_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestAStoredGenesisDecidesAnUnsetChainID(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{chainID: demo.elsewhere}`)
	w.UntilReady(w.Operator())

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.ChainID = "" })
	w.LoseStatus()
	w.UntilReady(w.Operator())
	w.WantNoProblem()
	if got := w.Network().Status.ChainID; got != "demo.elsewhere" {
		t.Errorf("the chain ID is %q", got)
	}
}

func TestAStatefulSetFromAnotherNamespaceGetsANewTemplate(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)

	original := w.Network()
	original.Namespace = "elsewhere"
	restored, err := desired.StatefulSet(desired.Input{Network: original, Image: r.Config.Image, ClusterDomain: "cluster.local"})
	w.Must(err)
	w.EditTemplate(func(template *corev1.PodTemplateSpec) { *template = restored.Spec.Template })
	w.Kubernetes()

	w.RunFor(r, 3, time.Second)
	w.WantNoProblem()
	if desired.OfOtherNamespace(w.Network(), &w.Set().Spec.Template.Spec) {
		t.Error("new pods seek their peers in the old namespace")
	}
}

func TestAGenesisTakenBackFromANodeChangesNoPolicy(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	stored := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), stored)
	w.Must(w.API.Delete(t.Context(), stored))
	w.Rounds(r, 3)
	w.ScaleTo(5)
	w.Rounds(r, 20)
	if got := w.Stakes(); got != "1000 1000 1000 1000 1000" {
		t.Errorf("stakes %s: %+v", got, w.Condition(v1alpha1.ConditionStakeSynced))
	}
}

func TestAKeptChainOfAnotherSpecIsPointedOut(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.ChainID = "other" }) // as a recreated network would declare it
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonGenesisMismatch,
		w.OnlyGenesis()+`), which differs from the spec: chainID is "demo.default" in the genesis and "other" in the spec`)
}

func TestAGenesisWithoutItsVolumesIsPointedOut(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	w.Recreate(``)
	for i := range int32(4) {
		w.LoseVolume(i)
	}
	r := w.Operator()
	w.Rounds(r, 4)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonChainLost,
		"no pod has the keys of a validator of genesis "+w.OnlyGenesis()+" in ConfigMap demo-genesis: the volumes of validators 0, 1, 2 and 3 are newer")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonDegraded, "ChainLost")
}

func TestMistakesAreReportedBeforeTheGenesisKeepsThem(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct{ spec, want string }{
		"an override without a pod": {`{validators: {replicas: 3, overrides: [{ordinal: 3, stake: "50000"}]}}`, "names validator 3, and the 3 validators are 0 to 2"},
		"a typo inside affinity":    {`{scheduling: {affinity: {podAntiAfinity: {}}}}`, `unknown field "podAntiAfinity"`},
		"memory in thousandths":     {`{resources: {limits: {memory: 512m}}}`, "memory is 512m, which is 1 bytes: write Mi"},
		"a volume of ten bytes":     {`{storage: {size: 10}}`, "storage.size is 10, which is 10 bytes: write Mi"},
		"a variable that is no one": {`{podTemplate: {env: [{name: POSNET_LIVE_DIR, value: x}]}}`, "sets POSNET_LIVE_DIR, which the operator sets itself"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, x.spec)
			r := w.Operator()
			w.Rounds(r, 2)
			w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, x.want)
			if len(w.Pods()) > 0 {
				t.Error("pods were made of it")
			}
		})
	}
}

func TestAMistakeInARunningNetworkChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Scheduling.Affinity = fakecluster.RawExtension(`{"nodeAfinity": {}}`)
	})
	uids := strings.Join(w.ReadyPods(), " ")
	w.Rounds(r, 4)
	if got := strings.Join(w.ReadyPods(), " "); got != uids {
		t.Error("pods were replaced for a typo")
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "nodeAfinity")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
}
