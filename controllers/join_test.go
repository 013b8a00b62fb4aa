package controllers

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

const (
	joinSpec = `{join: {invitation: demo}, owner: globex}`
	seed     = "seed.example:8050"
)

// joined is a network that has joined a chain of three others, with a quarter of the stake.
func joined(t *testing.T) (*fakeCluster, *Reconciler, *chain.Genesis) {
	t.Helper()
	w := newFakeCluster(t, joinSpec)
	r, g := w.operator(), w.chainOfOthers()
	w.invite(g, blockAt(100), seed)
	w.rounds(r, 3)
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 6000 * onePOS})
	w.untilStaked(r, "1000 1000 1000 1000")
	w.untilReady(r)
	return w, r, g
}

func TestANetworkWaitsForItsInvitationAndGetsItsStakeFromOneTransfer(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{join: {invitation: demo}, storage: {retention: Delete}}`)
	r, g := w.operator(), w.chainOfOthers()
	w.wantRest(r)
	w.wantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonWaitingForInvitation, "give demo-identity to the others")
	if s := w.network().Status; len(w.stored) > 0 || s.Reason != v1alpha1.ReasonWaitingForInvitation || s.ChainID != "" {
		t.Fatalf("without an invitation there are the geneses %v, and the status is %+v", w.stored, s)
	}
	treasury := w.treasuryAddress()

	given := w.invite(g, blockAt(100), seed)
	w.rounds(r, 3)
	w.wantTrusted(blockAt(100))
	parsed, err := invitation.FromData(given.Data)
	w.must(err)
	if s := w.network().Status; w.onlyGenesis() != g.Hash().String() || s.ChainID != "trade" || s.Fingerprint != parsed.Fingerprint() || w.setting(desired.PeersKey) != seed {
		t.Fatalf("the status is %+v", s)
	}
	want := fmt.Sprintf("the treasury %s has 0 POS left and needs 5000.52 for the declared stake and a spare of 1000 POS, "+
		"with which a lost validator is replaced: send it some, or declare less", treasury)
	if c := w.condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonTreasuryEmpty || c.Message != want {
		t.Fatalf("Degraded is %+v", c)
	}
	w.wantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "until the treasury has enough")

	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: treasury, Amount: 5000_520_000})
	w.forge(1)
	for range 6 {
		w.rounds(r, 1)
		w.wantHealthy()
	}
	w.untilStaked(r, "1000 1000 1000 1000")
	w.wantRest(r)
	now := &corev1.ConfigMap{}
	if w.get(testName, now); now.ResourceVersion != given.ResourceVersion || len(w.accounts) != 1 || w.get(desired.IdentityName(testName), now) {
		t.Error("the invitation was changed, a second treasury was created, or the identities are left")
	}

	// That transfer also pays for a replacement, and for leaving.
	w.wantCondition(v1alpha1.ConditionSpareStake, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "at once")
	w.loseVolume(1)
	w.untilStaked(r, "1000 1000 1000 1000")
	w.wantCondition(v1alpha1.ConditionSpareStake, metav1.ConditionFalse, v1alpha1.ReasonSpareMissing, "less than 1000.04 POS")
	w.wantHealthy()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.untilStaked(r, "- - - -")
}

func TestAJoinSurvivesAnOperatorThatEndsAfterAnyWrite(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	g := w.chainOfOthers()
	w.invite(g, blockAt(100), seed)
	writes := 0
	w.before = func(string) error {
		if w.writes > writes {
			return errors.New("the operator has ended")
		}
		return nil
	}
	for range 50 {
		writes = w.writes
		_ = w.reconcile(w.operator())
		w.kubernetes()
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryEmpty, "5000.52")
	if w.onlyGenesis() != g.Hash().String() || len(w.accounts) != 1 {
		t.Errorf("there were the treasuries %v", w.accounts)
	}
}

func TestAnInvitationThatIsCutOffBeginsNothing(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r, g := w.operator(), w.chainOfOthers()
	data := w.invite(g, "", seed).Data
	data[invitation.GenesisKey] = data[invitation.GenesisKey][:300]
	w.applyConfigMap(testName, data)
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationInvalid, "genesis.json")
	if len(w.stored) > 0 {
		t.Fatal("there is a genesis")
	}
	w.invite(g, "", seed)
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionTrue, v1alpha1.ReasonGenesisReady, g.Hash().String())
}

func TestOnlyAnInvitationToTheSameChainReplacesTheFirst(t *testing.T) {
	t.Parallel()
	w, r, g := joined(t)
	pods := w.readyPods()
	const peers = "a.example:8050\nb.example:8050"
	first := w.network().Status.Fingerprint
	newer := w.invite(g, blockAt(200), peers)
	result, err := r.Reconcile(t.Context(), request)
	w.must(err)
	second := w.network().Status.Fingerprint
	if result.RequeueAfter > 5*time.Second || second == first {
		t.Errorf("the next look is in %s, and the fingerprint is %s", result.RequeueAfter, second)
	}
	unchanged := func() {
		t.Helper()
		w.wantRest(w.operator())
		w.wantTrusted(blockAt(200))
		w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		if w.setting(desired.PeersKey) != peers || w.network().Status.Fingerprint != second || fmt.Sprint(pods) != fmt.Sprint(w.readyPods()) {
			t.Errorf("the peers are %q, or the fingerprint or the pods have changed", w.setting(desired.PeersKey))
		}
	}
	unchanged()

	other := *g
	other.Time++
	w.invite(&other, blockAt(300), seed)
	unchanged()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationMismatch,
		fmt.Sprintf("ConfigMap demo is of chain %s, this network is on %s: nothing was changed", other.Hash().Short(), g.Hash().Short()))

	w.applyConfigMap(testName, nil)
	unchanged()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationInvalid, "")

	w.must(w.api.Delete(t.Context(), newer))
	w.must(w.api.Delete(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.LiveName(testName), Namespace: testNamespace}}))
	unchanged()
	w.wantHealthy()

	// A lost genesis comes from the nodes, not from an invitation to another chain.
	w.invite(&other, "", seed)
	w.loseGenesis()
	w.loseStatus()
	w.rounds(w.operator(), 3)
	if w.onlyGenesis() != g.Hash().String() {
		t.Error("the network has changed its chain")
	}
}

func TestALostTreasuryOfAJoinedNetworkIsNotReplaced(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.must(w.api.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: desired.TreasuryName(testName), Namespace: testNamespace}}))
	w.loseStatus()
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
}

func TestPodsThatCouldNotJoinBecomeReadyOnceAPeerAnswers(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r := w.operator()
	w.invite(w.chainOfOthers(), blockAt(100), seed)
	for ordinal := range int32(4) {
		w.joins[ordinal], w.says[ordinal] = api.ReasonJoiningBySnapshot, "looking for peers; no peer is connected"
	}
	w.rounds(r, 2)
	w.runFor(r, 2, trustedblock.JoinTimeout)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "check the peers")

	clear(w.joins)
	clear(w.says)
	w.sendFrom(w.others[0].disk, chain.Tx{Kind: chain.TxTransfer, To: w.treasuryAddress(), Amount: 6000 * onePOS})
	w.untilStaked(r, "1000 1000 1000 1000")
	w.untilReady(r)
}

func TestTheStatusOfPodsThatCannotJoinNamesTheCause(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r, g := w.operator(), w.chainOfOthers()
	all := func(reason, message string) {
		for ordinal := range int32(4) {
			w.joins[ordinal], w.says[ordinal] = reason, message
		}
		w.rounds(r, 2)
	}
	w.invite(g, blockAt(100), seed)
	all(api.ReasonJoiningBySnapshot, "looking for peers that offer a snapshot, trusting block 100; no peer is connected")
	w.wantHealthy()
	w.wantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNotYetKnown, "validators 0, 1, 2 and 3: no peer is connected")
	w.clock = w.clock.Add(trustedblock.JoinTimeout)
	w.rounds(r, 1)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "check the peers of the invitation")

	all(api.ReasonTrustedBlockTooOld, "")
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationTooOld, "no peer has block 100 any more")
	w.invite(g, blockAt(3000), seed)
	all(api.ReasonJoiningBySnapshot, "")
	w.wantTrusted(blockAt(3000))
	w.wantHealthy()
	if got := w.pods()[0].Annotations[desired.TrustedBlockAnnotation]; got != blockAt(3000) {
		t.Errorf("the pod is annotated with %q", got)
	}

	// That of a chain which began together has no trusted block.
	w.invite(g, "", seed)
	all(api.ReasonHistoryMissing, "")
	w.clock = w.clock.Add(trustedblock.JoinTimeout)
	w.rounds(r, 1)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationTooOld, "no peer has block 1 any more")
}

func TestALaterPodJoinsFromABlockOfTheOtherPods(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	w.first, w.joins[4] = 1000, api.ReasonTrustedBlockTooOld
	w.down[w.pods()[0].Status.PodIP] = true // the others are enough, although they have less than a third of all stake
	w.scaleTo(5)
	w.rounds(r, 1)
	w.must(w.reconcile(r))
	w.wantTrusted(blockAt(w.height()))
	w.wantHealthy()
	clear(w.joins)
	clear(w.down)
	w.untilStaked(r, "1000 1000 1000 1000 1000")
}

func TestOwnersBeginTogether(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{join: {invitation: demo}, peering: {type: NodePort, pods: 1, host: globex.example}}`)
	r, file := w.operator(), &corev1.ConfigMap{}
	w.rounds(r, 3)
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForInvitation, "Service demo-peer-0 has no address yet")
	if w.get(desired.IdentityName(testName), file) {
		t.Fatal("the identities are published without their addresses")
	}
	w.giveAddress(0)
	w.wantRest(r)
	w.get(desired.IdentityName(testName), file)
	list, err := invitation.ParseIdentities([]byte(file.Data[invitation.IdentityKey]))
	w.must(err)
	if len(list) != 4 || list[0].Announce != "globex.example:30000" || list[1].Announce != "" || list[3].Treasury != w.treasuryAddress() {
		t.Fatalf("the identities are %+v", list)
	}

	w.invite(w.chainOfOthers(list...), "", seed)
	for range 4 {
		w.rounds(r, 1)
		w.wantHealthy()
	}
	w.untilStaked(r, "1000 1000 1000 1000")
	w.wantRest(r)
	for _, id := range list {
		if w.balance(id.Address) == 0 {
			t.Errorf("validator %d cannot pay for a vote", id.Ordinal)
		}
	}
}

func TestTheGenesisOfAnotherChainLeadsToJoin(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r, g := w.operator(), w.chainOfOthers()
	file, err := g.MarshalFile()
	w.must(err)
	w.applyConfigMap(desired.GenesisName(testName), map[string]string{desired.GenesisFile: string(file)})
	w.rounds(r, 3)
	if c := w.condition(v1alpha1.ConditionDegraded); !strings.HasSuffix(c.Message, "spec.join") || strings.Contains(c.Message, ";") {
		t.Fatalf("Degraded is %+v", c)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Join = &v1alpha1.JoinSpec{Invitation: testName} })
	w.loseStatus() // as if it was created again
	w.invite(g, "", seed)
	w.rounds(w.operator(), 3)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryEmpty, "5000.52")
}
