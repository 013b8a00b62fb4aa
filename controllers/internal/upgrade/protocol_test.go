package upgrade_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

func TestAChainBeginsWithVersion4(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	treasury := &corev1.Secret{}
	w.Get(desired.TreasuryName(fakecluster.Name), treasury)
	if p := w.ChainParams(); p.Version() != 2 || p.Authority.String() != string(treasury.Data[desired.AddressKey]) {
		t.Errorf("the parameters are %+v, want those of version 2 and the treasury %s as authority", p, treasury.Data[desired.AddressKey])
	}
	w.Rounds(w.Operator(), 2)
	w.WantProtocol(4, "the newest that the nodes support")
}

func TestANewChainWaitsForImagesThatKnowVersion3(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{params: {staking: {minStake: "5"}}}`)
	w.Released[1] = true
	r := w.Operator()
	for range 4 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonInvalidSpec || !strings.Contains(c.Message, "image of validator 1 does not support") || len(w.StoredGeneses) != 0 {
		t.Errorf("Degraded is %+v, geneses %v", c, w.StoredGeneses)
	}
	// Pods of the newer image take the place of the others although there is that problem.
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for range 4 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if w.Tags() != "v2 v2 v2 v2" {
		t.Errorf("the pods run %s", w.Tags())
	}
	w.Released[1] = false
	w.UntilReady(r)
	if p := w.ChainParams(); p.Staking.MinStake != 5*chain.UnitsPerPOS {
		t.Errorf("the parameters are %+v", p)
	}
}

// A network of the first release: the API server wrote the defaults of that time into its spec, its operator no protocol into status.
func TestANewOperatorWritesNothingToAnOlderNetwork(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{params: {evidenceMaxAge: 100000}}`)
	for i := range int32(4) {
		w.Released[i] = true
	}
	w.StoreOldGenesis(1)
	w.UntilReady(w.Operator())
	n := w.Network()
	n.Status.Protocol = nil
	w.Must(w.API.Status().Update(t.Context(), n))
	writes := w.Writes
	r := w.Operator()
	for range 3 {
		w.Must(w.Reconcile(r))
	}
	if w.Writes != writes {
		t.Errorf("%d writes", w.Writes-writes)
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Status != metav1.ConditionFalse || w.ChainParams() != chain.ParamsV1() {
		t.Errorf("Degraded is %+v, the parameters are %+v", c, w.ChainParams())
	}
	w.Clock = w.Clock.Add(controllers.HeightInterval)
	w.Must(w.Reconcile(r))
	w.WantProtocol(1, "version 2 is possible once the image of validators 0, 1, 2 and 3 is newer")
}
