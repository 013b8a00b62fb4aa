package controllers

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// These are faults that an operator of stake must bear. bent changes what nodes answer.
type bent struct {
	*fakeCluster
	account func() error
	node    func(string, *chainclient.Node)
	silent  bool
}

func (b *bent) Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error) {
	if b.account != nil {
		if err := b.account(); err != nil {
			return nil, err
		}
	}
	return b.fakeCluster.Account(ctx, host, token, a)
}

func (b *bent) Node(ctx context.Context, host string) (chainclient.Node, error) {
	if b.silent {
		return chainclient.Node{}, errDown
	}
	n, err := b.fakeCluster.Node(ctx, host)
	if b.node != nil && err == nil {
		b.node(host, &n)
	}
	return n, err
}

func (w *fakeCluster) scheduledUpgrade() string {
	live := &corev1.ConfigMap{}
	w.get(desired.LiveName(testName), live)
	return live.Data[desired.UpgradeKey]
}

func (w *fakeCluster) sendFrom(d *disk, tx chain.Tx) {
	w.t.Helper()
	own, err := ledger.ReadAccount(w.ledger, d.account.Public())
	w.must(err)
	tx.From, tx.Nonce, tx.ValidUntil = d.account.Public(), own.Nonce+1, 1<<50
	if tx.Kind != chain.TxEnter {
		tx.Fee = w.ledger.last.Params.MinFee
	}
	w.ledger.pool = append(w.ledger.pool, chain.Encode(&chain.SignedTx{Tx: tx, Signature: d.account.Sign(chain.TxMessage(w.ledger.hash, &tx))}))
	w.forge(1)
}

func TestScalingDownHeedsValidatorsOfOthers(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	other := w.newDisk()
	a := other.account.Public()
	w.fromTreasury(chain.Tx{Kind: chain.TxTransfer, To: a, Amount: 3000 * chain.UnitsPerPOS})
	w.forge(1)
	id := other.identity("", 0)
	reg := chain.Registration{Keys: id.Keys}
	m := chain.RegistrationMessage(w.ledger.hash, a, &reg.Keys)
	reg.ConsensusProof, reg.VRFProof, reg.PeerProof = other.consensus.Sign(m), other.vrf.Sign(m), other.peer.Sign(m)
	w.sendFrom(other, chain.Tx{Kind: chain.TxRegister, To: a, Payload: chain.Encode(&reg)})
	w.sendFrom(other, chain.Tx{Kind: chain.TxStake, To: a, Amount: 1500 * chain.UnitsPerPOS})
	w.sendFrom(other, chain.Tx{Kind: chain.TxEnter, To: a})
	w.forge(10)
	t.Logf("set: %d, total %s", w.ledger.last.Next.Len(), chain.FormatPOS(w.ledger.last.Next.Total()))
	w.scaleTo(3)
	for range 15 {
		w.rounds(r, 1)
	}
	online := uint64(0)
	for i := range w.ledger.last.Next.Len() {
		if v := w.ledger.last.Next.At(i); v.Address != a {
			online += v.Stake
		}
	}
	if total := w.ledger.last.Next.Total(); 3*online <= 2*total {
		t.Errorf("the operator left %s of %s POS online: %+v", chain.FormatPOS(online), chain.FormatPOS(total), w.condition(v1alpha1.ConditionAvailable))
	}
}

func TestWithoutTheTokensOfTheAPIEverythingElseContinues(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{api: {tokenSecret: tokens}}`)
	r := w.operator()
	var err error
	for range 15 {
		err = w.reconcile(r)
		w.kubernetes()
	}
	t.Logf("reconcile: %v, %+v", err, w.network().Status.Conditions)
	w.scaleTo(5)
	for range 5 {
		err = w.reconcile(r)
		w.kubernetes()
	}
	if n := w.network(); err != nil || n.Status.ObservedGeneration != n.Generation {
		t.Errorf("reconcile fails with %v; observedGeneration %d of %d", err, n.Status.ObservedGeneration, n.Generation)
	}
}

func ofTheFirstRelease(t *testing.T, spec string) (*fakeCluster, *Reconciler) {
	w := newFakeCluster(t, spec)
	for ordinal := range int32(4) {
		w.released[ordinal] = true
	}
	w.storeOldGenesis(1)
	r := w.operator()
	w.untilReady(r)
	for ordinal := range int32(4) {
		w.released[ordinal] = false
	}
	w.rounds(r, 2)
	return w, r
}

func TestAnAgreedHeightStaysWhenAPodIsAway(t *testing.T) {
	t.Parallel()
	w, r := ofTheFirstRelease(t, `{}`)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2, Height: 100000} })
	w.rounds(r, 2)
	if w.scheduledUpgrade() != "2@100000" {
		t.Fatalf("scheduled is %q: %+v", w.scheduledUpgrade(), w.network().Status.Conditions)
	}
	w.unplaced[3] = true
	w.rounds(r, 2)
	if w.scheduledUpgrade() != "2@100000" {
		t.Errorf("with web-3 away the three others are scheduled for %q: %s", w.scheduledUpgrade(), w.condition(v1alpha1.ConditionDegraded).Message)
	}
}

func TestAnAgreedHeightStaysWithANewImage(t *testing.T) {
	t.Parallel()
	w, r := ofTheFirstRelease(t, `{}`)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2, Height: 100000} })
	w.rounds(r, 2)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	w.rounds(r, 4)
	if w.scheduledUpgrade() != "2@100000" || len(w.evicted) > 0 {
		t.Errorf("scheduled is %q, evicted %v", w.scheduledUpgrade(), w.evicted)
	}
}

func TestAnOperatorThatReachesNoNodeKeepsTheHeight(t *testing.T) {
	t.Parallel()
	w, r := ofTheFirstRelease(t, `{}`)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 2} })
	for range 10 {
		if w.rounds(r, 1); w.scheduledUpgrade() != "" {
			break
		}
	}
	first := w.scheduledUpgrade()
	next := w.operator()
	b := &bent{fakeCluster: w, silent: true}
	next.Nodes = b
	w.must(w.reconcile(next))
	lost := w.scheduledUpgrade()
	b.silent = false
	w.must(w.reconcile(next))
	w.clock = w.clock.Add(11 * time.Second)
	w.must(w.reconcile(next))
	if lost != first || w.scheduledUpgrade() != first {
		t.Errorf("the upgrade was %q, then %q, then %q", first, lost, w.scheduledUpgrade())
	}
}

func TestNoMemberGoesWhenARequestFails(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 7}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	w.scaleTo(5)
	r.Nodes = &bent{fakeCluster: w, account: func() error { return errors.New("401: this node requires a valid token") }}
	w.must(w.reconcile(r))
	if c := w.condition(v1alpha1.ConditionStakeSynced); strings.Contains(c.Message, "version 1") {
		t.Errorf("for a chain of version 2 the message is: %s", c.Message)
	}
	if pods := int(*w.set().Spec.Replicas); pods < w.ledger.last.Next.Len() {
		t.Errorf("%d pods are asked for while %d validators are in the set", pods, w.ledger.last.Next.Len())
	}
}

func TestAnEmptyTreasuryCanTakeStakeBack(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 5}, treasury: {balance: "1"}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		four := int32(4)
		n.Spec.Validators.Replicas, n.Spec.Validators.Stake = &four, "1200"
	})
	w.rounds(r, 20)
	if got := *w.set().Spec.Replicas; got != 4 {
		t.Errorf("%d pods, want 4: %+v %+v", got, w.condition(v1alpha1.ConditionProgressing), w.condition(v1alpha1.ConditionDegraded))
	}
}

func TestAStakeBelowTheLeastOneChangesNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0.9" })
	w.rounds(r, 15)
	if got := w.ledger.last.Next.Len(); got != 4 {
		t.Errorf("%d validators are left, stakes %s: %+v", got, w.stakes(), w.network().Status.Conditions)
	}
}

func TestAGenesisTakenBackFromANodeChangesNoPolicy(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	stored := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), stored)
	w.must(w.api.Delete(t.Context(), stored))
	w.rounds(r, 3)
	w.scaleTo(5)
	w.rounds(r, 20)
	if got := w.stakes(); got != "1000 1000 1000 1000 1000" {
		t.Errorf("stakes %s: %+v", got, w.condition(v1alpha1.ConditionStakeSynced))
	}
}

func TestAnAnswerOfAnotherPodChangesNoStake(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	b := &bent{fakeCluster: w, node: func(_ string, n *chainclient.Node) {
		if n.Ordinal == 2 {
			n.Ordinal, n.Address = 3, w.disks[desired.ClaimName(testName, 3)].account.Public()
		}
	}}
	r.Nodes = b
	w.must(w.reconcile(r))
	b.node = nil
	w.forge(10)
	if got := w.stakes(); got != "1000 1000 1000 1000" {
		t.Errorf("one wrong answer: the stakes are %s", got)
	}
}

func TestWithoutTheTreasuryPodsGoAsTheQuorumAllows(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{validators: {replicas: 7}}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	s := &corev1.Secret{}
	w.get(desired.TreasuryName(testName), s)
	w.must(w.api.Delete(t.Context(), s))
	w.scaleTo(6)
	w.rounds(r, 20)
	if got := *w.set().Spec.Replicas; got != 6 {
		for _, c := range w.network().Status.Conditions {
			t.Logf("%s %s %s: %s", c.Type, c.Status, c.Reason, c.Message)
		}
		t.Errorf("%d pods, want 6", got)
	}
}

func TestASuccessorNeedsNoAction(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	w.disks[desired.ClaimName(testName, 2)] = w.newDisk()
	w.adopt(desired.ClaimName(testName, 2))
	w.rounds(r, 1)
	if c := w.condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		t.Errorf("%s: %s", c.Reason, c.Message)
	}
}

func TestAFullPoolStopsNothingElse(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 1)
	w.before = func(call string) error {
		if call == "submit" {
			return chain.Refuse(chain.RefusedPoolFull, "too many transactions are waiting")
		}
		return nil
	}
	w.scaleTo(5)
	for range 4 {
		_ = w.reconcile(r)
		w.kubernetes()
		w.clock = w.clock.Add(10 * time.Second)
	}
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	var err error
	for range 20 {
		err = w.reconcile(r)
		w.kubernetes()
		w.clock = w.clock.Add(10 * time.Second)
	}
	if n := w.network(); n.Status.ObservedGeneration != n.Generation || len(w.evicted) == 0 {
		t.Errorf("observedGeneration %d of %d, pods run %s: %v", n.Status.ObservedGeneration, n.Generation, w.tags(), err)
	}
}

func TestANewImageAndAnUpgradeMayComeTogether(t *testing.T) {
	t.Parallel()
	w, r := ofTheFirstRelease(t, `{}`)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Image.Tag, n.Spec.Upgrade = "v3", &v1alpha1.UpgradeSpec{Version: 2}
	})
	w.rounds(r, 3)
	if c := w.condition(v1alpha1.ConditionStalled); c.Status == metav1.ConditionTrue {
		t.Errorf("Reconciling %s, Stalled %s: %s", w.condition(v1alpha1.ConditionReconciling).Status, c.Reason, c.Message)
	}
}
