package treasury_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func TestANetworkScalesAndReplacesValidatorsWithANewTreasuryKey(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OnVersion3(t, `{}`)
	treasury, pods := w.TreasuryAddress().String(), w.ReadyPods()
	first, second, third := w.StoredTreasuryKey(), w.NewKey(), w.NewKey()

	w.ChangeTreasuryKeys(first, 1, second)
	w.ScaleTo(5)
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryKeysChanged, "one of its present keys")
	w.StoreTreasuryKey(second, treasury)
	w.UntilStaked(r, "1000 1000 1000 1000 1000")

	// The genesis names the treasury, so the Secret need not. The second key is one of two.
	w.StoreTreasuryKey(third, "")
	w.ChangeTreasuryKeys(second, 1, third, w.NewKey())
	w.ScaleTo(4)
	w.UntilStaked(r, "1000 1000 1000 1000 -")
	w.UntilReady(r)
	if !slices.Equal(pods, w.ReadyPods()) {
		t.Errorf("the pods were %v, and are %v", pods, w.ReadyPods())
	}

	w.LoseVolume(2)
	w.Rounds(r, 2)
	w.UntilStaked(r, "1000 1000 1000 1000 -")
	w.UntilReady(r)
	w.WantNotDegraded()
	if got := w.Network().Status.Treasury; got != treasury {
		t.Errorf("the treasury is %s, want %s", got, treasury)
	}
	w.WantRest(r)
}

func TestAKeyThatCannotPayAloneForTheTreasuryIsReported(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OnVersion3(t, `{}`)
	treasury, first, second := w.TreasuryAddress().String(), w.StoredTreasuryKey(), w.NewKey()

	w.StoreTreasuryKey(second, treasury)
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, treasury)

	w.ChangeTreasuryKeys(first, 2, first, second)
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryKeysChanged, "--need 1")
	if message := w.Condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "again") {
		t.Errorf("a key that may be stolen is to be listed again: %s", message)
	}
}

func TestTheOriginalKeyOfTheTreasuryWorksAsOneOfSeveral(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.OnVersion3(t, `{}`)
	first := w.StoredTreasuryKey()
	w.ChangeTreasuryKeys(first, 1, first, w.NewKey())
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1100" })
	w.UntilStaked(r, "1100 1100 1100 1100")
	w.WantNotDegraded()
}

func TestANetworkThatHasJoinedKeepsItsTreasuryWithANewKey(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	height := int64(w.Height() + 1)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: height} })
	w.Rounds(r, 3)
	treasury, next := w.TreasuryAddress().String(), w.NewKey()
	w.ChangeTreasuryKeys(w.StoredTreasuryKey(), 1, next)

	w.StoreTreasuryKey(next, "")
	w.ScaleTo(5)
	w.UntilStaked(r, "1000 1000 1000 1000 1000")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, "address with "+treasury)

	w.StoreTreasuryKey(next, chain.Address(next.Public()).String())
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, "address with "+treasury)

	// A restored network has only the Secret.
	w.StoreTreasuryKey(next, treasury+"\n")
	n := w.Network()
	n.Status.Treasury = ""
	w.Must(w.API.Status().Update(t.Context(), n))
	w.ScaleTo(4)
	w.UntilStaked(r, "1000 1000 1000 1000 -")
	w.UntilReady(r)
	w.WantNotDegraded()
}

func TestANetworkThatHasJoinedUsesAFundedKeyWhateverAddressIsStoredWithIt(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	treasury, key, other := w.TreasuryAddress().String(), w.StoredTreasuryKey(), chain.Address(w.NewKey().Public())

	// Release 0.5.0 ignored the entry, and had no treasury in the status.
	w.StoreTreasuryKey(key, other.String())
	n := w.Network()
	n.Status.Treasury = ""
	w.Must(w.API.Status().Update(t.Context(), n))
	w.ScaleTo(5)
	w.UntilStaked(r, "1000 1000 1000 1000 1000")
	w.UntilReady(r)
	w.WantNotDegraded()

	// A key that is stored before the chain knows it hides no stake.
	w.StoreTreasuryKey(w.NewKey(), treasury)
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, treasury)
}

func TestAClusterIsRestoredAndRecoveredWithANewTreasuryKey(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	treasury, next := old.TreasuryAddress().String(), old.NewKey()
	old.ChangeTreasuryKeys(old.StoredTreasuryKey(), 1, next)

	w := fakecluster.RestorableOf(&fakecluster.Recoverable{Cluster: fakecluster.New(t, `{}`)}, old)
	w.Ledger = old.Ledger
	w.SetRestore(w.ChainGenesis.Hash().String())
	w.StoreTreasuryKey(next, treasury)
	w.Run(3, time.Second)
	w.UntilRestored()
	if got := w.Network().Status.Treasury; got != treasury {
		t.Errorf("the plan of the recovery would find the treasury %q, want %s", got, treasury)
	}

	w.ReplaceAll()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1100" })
	w.UntilStable()
	w.WantNoProblem()
	if got := w.Stakes(); got != "1100 1100 1100 1100" {
		t.Errorf("the heirs have %s POS, and 1100 each are declared", got)
	}
}

func TestNoPodIsResetWhileTheOperatorsKeyCannotGiveItASuccessor(t *testing.T) {
	t.Parallel()
	for says, pay := range map[string]uint64{"cannot decide alone": 1, "cannot pay alone for the treasury": 2} {
		w, r := fakecluster.OnVersion3(t, `{validators: {replaceLostAfter: 15m}, params: {staking: {closed: true}}}`)
		first := w.StoredTreasuryKey()
		w.ChangeTreasuryKeys(first, pay, first, w.NewKey())
		w.Strand(2, fakecluster.AffinityConflict)
		claim := w.ClaimAt(2)

		w.RunFor(r, 2, 8*time.Minute)
		if message := w.Condition(v1alpha1.ConditionDegraded).Message; !w.StillHas(claim) || !strings.Contains(message, says) {
			t.Errorf("the pod was reset, or Degraded does not say %q: %s", says, message)
		}
	}
}

func TestTheOnlyValidatorGetsNewKeysWhileThreeMoreRun(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}}`)
	r := w.Operator()
	w.UntilReady(r)
	old := w.ValidatorOf(0)

	w.ScaleTo(4)
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.UntilReady(r)
	w.LoseVolume(0)
	w.Rounds(r, 2)
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.UntilReady(r)
	w.ScaleTo(1)
	w.UntilStaked(r, "1000 - - -")
	if _, isMember := w.Ledger.Last.Next.Index(old); isMember {
		t.Error("the old validator is in the set")
	}
}

func TestAPodWithBroughtKeysGetsASuccessorFromNewEntries(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {keysSecretRef: {name: k}}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)

	next, stored := w.NewDisk(), &corev1.Secret{}
	w.Brought[2] = *next
	w.Get("k", stored)
	roles := map[string]keys.PrivateKey{"account": next.AccountKey, "consensus": next.Consensus, "vrf": next.Vrf, "node": next.Peer}
	for role, key := range roles {
		stored.Data["2."+role+".pem"] = keys.MarshalPrivatePEM(key)
	}
	w.Must(w.API.Update(t.Context(), stored))
	w.LoseVolume(2)
	w.Rounds(r, 2)
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.UntilReady(r)
	w.WantNotDegraded()
}
