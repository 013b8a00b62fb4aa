package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

func (w *fakeCluster) newKey() keys.PrivateKey {
	w.t.Helper()
	key, err := keys.Generate(w.entropy)
	w.must(err)
	return key
}

func (w *fakeCluster) storedTreasuryKey() keys.PrivateKey {
	w.t.Helper()
	stored := &corev1.Secret{}
	w.get(desired.TreasuryName(testName), stored)
	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	w.must(err)
	return key
}

// storeTreasuryKey replaces the treasury's Secret by one without labels, as the manual does. address may be empty.
func (w *fakeCluster) storeTreasuryKey(key keys.PrivateKey, address string) {
	w.t.Helper()
	next := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: desired.TreasuryName(testName), Namespace: testNamespace},
		Data:       map[string][]byte{desired.AccountKey: keys.MarshalPrivatePEM(key)},
	}
	if address != "" {
		next.Data[desired.AddressKey] = []byte(address)
	}
	w.must(client.IgnoreNotFound(w.api.Delete(w.t.Context(), next.DeepCopy())))
	w.must(w.api.Create(w.t.Context(), next))
}

// changeTreasuryKeys hands the treasury from one key to others, of which pay must approve a payment, and all a decision.
func (w *fakeCluster) changeTreasuryKeys(present keys.PrivateKey, pay uint64, next ...keys.PrivateKey) {
	w.t.Helper()
	treasury, err := chain.ParseAddress(w.network().Status.Treasury)
	w.must(err)
	before, err := ledger.ReadAccount(w.ledger, treasury)
	w.must(err)
	var listed []chain.Address
	for _, key := range next {
		listed = append(listed, key.Public())
	}
	wanted, err := chain.NewKeys(pay, uint64(len(listed)), listed...)
	w.must(err)

	signed := &chain.SignedTx{Tx: chain.Tx{
		Kind: chain.TxKeys, From: treasury, To: treasury, Nonce: before.Nonce + 1, Fee: 10 * w.ledger.last.Params.MinFee,
		ValidUntil: 1 << 50, Payload: chain.KeysPayload(before.Serial+1, wanted),
	}}
	for _, key := range slices.Concat(next, []keys.PrivateKey{present}) {
		by := chain.Signer{Account: treasury, Key: key.Public()}
		w.must(signed.AddApproval(chain.Approve(w.ledger.hash, signed.Tx.ID(), by, key.Sign)))
	}
	w.ledger.pool = append(w.ledger.pool, chain.Encode(signed))
	w.forge(1)

	if after, _ := ledger.ReadAccount(w.ledger, treasury); after.Serial == before.Serial {
		w.t.Fatal("the chain has refused the change of keys")
	}
}

// onVersion3 is a ready network whose accounts can change their keys.
func onVersion3(t *testing.T, spec string) (*fakeCluster, *Reconciler) {
	t.Helper()
	w := newFakeCluster(t, spec)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	return w, r
}

func (w *fakeCluster) wantNotDegraded() {
	w.t.Helper()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

func TestANetworkScalesAndReplacesValidatorsWithANewTreasuryKey(t *testing.T) {
	t.Parallel()
	w, r := onVersion3(t, `{}`)
	treasury, pods := w.treasuryAddress().String(), w.readyPods()
	first, second, third := w.storedTreasuryKey(), w.newKey(), w.newKey()

	w.changeTreasuryKeys(first, 1, second)
	w.scaleTo(5)
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryKeysChanged, "one of its present keys")
	w.storeTreasuryKey(second, treasury)
	w.untilStaked(r, "1000 1000 1000 1000 1000")

	// The genesis names the treasury, so the Secret need not. The second key is one of two.
	w.storeTreasuryKey(third, "")
	w.changeTreasuryKeys(second, 1, third, w.newKey())
	w.scaleTo(4)
	w.untilStaked(r, "1000 1000 1000 1000 -")
	w.untilReady(r)
	if !slices.Equal(pods, w.readyPods()) {
		t.Errorf("the pods were %v, and are %v", pods, w.readyPods())
	}

	w.loseVolume(2)
	w.rounds(r, 2)
	w.untilStaked(r, "1000 1000 1000 1000 -")
	w.untilReady(r)
	w.wantNotDegraded()
	if got := w.network().Status.Treasury; got != treasury {
		t.Errorf("the treasury is %s, want %s", got, treasury)
	}
	w.wantRest(r)
}

func TestAKeyThatCannotPayAloneForTheTreasuryIsReported(t *testing.T) {
	t.Parallel()
	w, r := onVersion3(t, `{}`)
	treasury, first, second := w.treasuryAddress().String(), w.storedTreasuryKey(), w.newKey()

	w.storeTreasuryKey(second, treasury)
	w.rounds(r, 1)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, treasury)

	w.changeTreasuryKeys(first, 2, first, second)
	w.rounds(r, 1)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryKeysChanged, "--need 1")
	if message := w.condition(v1alpha1.ConditionDegraded).Message; strings.Contains(message, "again") {
		t.Errorf("a key that may be stolen is to be listed again: %s", message)
	}
}

func TestTheOriginalKeyOfTheTreasuryWorksAsOneOfSeveral(t *testing.T) {
	t.Parallel()
	w, r := onVersion3(t, `{}`)
	first := w.storedTreasuryKey()
	w.changeTreasuryKeys(first, 1, first, w.newKey())
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1100" })
	w.untilStaked(r, "1100 1100 1100 1100")
	w.wantNotDegraded()
}

func TestANetworkThatHasJoinedKeepsItsTreasuryWithANewKey(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	height := int64(w.height() + 1)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: height} })
	w.rounds(r, 3)
	treasury, next := w.treasuryAddress().String(), w.newKey()
	w.changeTreasuryKeys(w.storedTreasuryKey(), 1, next)

	w.storeTreasuryKey(next, "")
	w.scaleTo(5)
	w.untilStaked(r, "1000 1000 1000 1000 1000")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, "address with "+treasury)

	w.storeTreasuryKey(next, chain.Address(next.Public()).String())
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, "address with "+treasury)

	// A restored network has only the Secret.
	w.storeTreasuryKey(next, treasury+"\n")
	n := w.network()
	n.Status.Treasury = ""
	w.must(w.api.Status().Update(t.Context(), n))
	w.scaleTo(4)
	w.untilStaked(r, "1000 1000 1000 1000 -")
	w.untilReady(r)
	w.wantNotDegraded()
}

func TestANetworkThatHasJoinedUsesAFundedKeyWhateverAddressIsStoredWithIt(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	treasury, key, other := w.treasuryAddress().String(), w.storedTreasuryKey(), chain.Address(w.newKey().Public())

	// Release 0.5.0 ignored the entry, and had no treasury in the status.
	w.storeTreasuryKey(key, other.String())
	n := w.network()
	n.Status.Treasury = ""
	w.must(w.api.Status().Update(t.Context(), n))
	w.scaleTo(5)
	w.untilStaked(r, "1000 1000 1000 1000 1000")
	w.untilReady(r)
	w.wantNotDegraded()

	// A key that is stored before the chain knows it hides no stake.
	w.storeTreasuryKey(w.newKey(), treasury)
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMismatch, treasury)
}

func TestAClusterIsRestoredAndRecoveredWithANewTreasuryKey(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	treasury, next := old.treasuryAddress().String(), old.newKey()
	old.changeTreasuryKeys(old.storedTreasuryKey(), 1, next)

	w := restorableOf(&recoverable{fakeCluster: newFakeCluster(t, `{}`)}, old)
	w.ledger = old.ledger
	w.setRestore(w.genesis.Hash().String())
	w.storeTreasuryKey(next, treasury)
	w.run(3, time.Second)
	w.untilRestored()
	if got := w.network().Status.Treasury; got != treasury {
		t.Errorf("the plan of the recovery would find the treasury %q, want %s", got, treasury)
	}

	w.replaceAll()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "1100" })
	w.untilStable()
	w.wantNoProblem()
	if got := w.stakes(); got != "1100 1100 1100 1100" {
		t.Errorf("the heirs have %s POS, and 1100 each are declared", got)
	}
}

func TestNoPodIsResetWhileTheOperatorsKeyCannotGiveItASuccessor(t *testing.T) {
	t.Parallel()
	for says, pay := range map[string]uint64{"cannot decide alone": 1, "cannot pay alone for the treasury": 2} {
		w, r := onVersion3(t, `{validators: {replaceLostAfter: 15m}, params: {staking: {closed: true}}}`)
		first := w.storedTreasuryKey()
		w.changeTreasuryKeys(first, pay, first, w.newKey())
		w.strand(2, affinityConflict)
		claim := w.claimAt(2)

		w.runFor(r, 2, 8*time.Minute)
		if message := w.condition(v1alpha1.ConditionDegraded).Message; !w.stillHas(claim) || !strings.Contains(message, says) {
			t.Errorf("the pod was reset, or Degraded does not say %q: %s", says, message)
		}
	}
}

func TestTheOnlyValidatorGetsNewKeysWhileThreeMoreRun(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 1}}`)
	r := w.operator()
	w.untilReady(r)
	old := w.validatorOf(0)

	w.scaleTo(4)
	w.untilStaked(r, "1000 1000 1000 1000")
	w.untilReady(r)
	w.loseVolume(0)
	w.rounds(r, 2)
	w.untilStaked(r, "1000 1000 1000 1000")
	w.untilReady(r)
	w.scaleTo(1)
	w.untilStaked(r, "1000 - - -")
	if _, isMember := w.ledger.last.Next.Index(old); isMember {
		t.Error("the old validator is in the set")
	}
}

func TestAPodWithBroughtKeysGetsASuccessorFromNewEntries(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {keysSecretRef: {name: k}}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)

	next, stored := w.newDisk(), &corev1.Secret{}
	w.brought[2] = *next
	w.get("k", stored)
	roles := map[string]keys.PrivateKey{"account": next.account, "consensus": next.consensus, "vrf": next.vrf, "node": next.peer}
	for role, key := range roles {
		stored.Data["2."+role+".pem"] = keys.MarshalPrivatePEM(key)
	}
	w.must(w.api.Update(t.Context(), stored))
	w.loseVolume(2)
	w.rounds(r, 2)
	w.untilStaked(r, "1000 1000 1000 1000")
	w.untilReady(r)
	w.wantNotDegraded()
}
