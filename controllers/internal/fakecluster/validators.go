package fakecluster

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// WithAbsentee is a network of four in a rollout. Pod 3 has the new image, and was then down until it left the set.
// Blocks follow only when the test asks for them.
func WithAbsentee(t *testing.T) (*Cluster, *controllers.Reconciler) {
	t.Helper()
	w := New(t, `{params: {staking: {absentLimit: 2}}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
	for i := 0; i < 10 && len(w.Evicted) == 0; i++ {
		w.Rounds(r, 1)
	}

	w.Down[w.Pods()[3].Status.PodIP] = true
	w.missesTurns, w.BlocksPerRound = true, 0
	w.Kubelet()
	w.Forge(200)
	w.Rounds(r, 2)
	if w.Tags() != "v1 v1 v1 v2" || w.Stakes() != "1000 1000 1000 -" {
		t.Fatalf("the pods have %s, and the stakes %s", w.Tags(), w.Stakes())
	}
	return w, r
}

// ValidatorOf is the address of the keys on the volume of an ordinal.
func (w *Cluster) ValidatorOf(ordinal int32) chain.Address {
	return w.Disks[desired.ClaimName(Name, ordinal)].AccountKey.Public()
}

func (w *Cluster) InSet(a chain.Address) bool {
	_, member := w.Ledger.Last.Next.Index(a)
	return member
}

func (w *Cluster) ScaleTo(replicas int32) {
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = &replicas })
}

// Stakes are those of the validator set in POS, by ordinal of the pods.
func (w *Cluster) Stakes() string {
	w.T.Helper()
	var all []string
	for ordinal := range int32(10) {
		d := w.Disks[desired.ClaimName(Name, ordinal)]
		if d == nil {
			break
		}
		stake := "-"
		if i, ok := w.Ledger.Last.Next.Index(d.AccountKey.Public()); ok {
			stake = chain.FormatPOS(w.Ledger.Last.Next.At(i).Stake)
		}
		all = append(all, stake)
	}
	return strings.Join(all, " ")
}

// UntilStaked passes until the stakes of the set are these.
func (w *Cluster) UntilStaked(r *controllers.Reconciler, want string) {
	w.T.Helper()
	for range 30 {
		w.Rounds(r, 1)
		if w.Stakes() == want && w.Condition(v1alpha1.ConditionStakeSynced).Status == metav1.ConditionTrue {
			return
		}
	}
	w.T.Fatalf("the stakes are %q, want %q: %+v", w.Stakes(), want, w.Network().Status.Conditions)
}
