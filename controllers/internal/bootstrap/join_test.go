package bootstrap_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/trustedblock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

func TestANetworkWaitsForItsInvitationAndGetsItsStakeFromOneTransfer(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{join: {invitation: demo}, storage: {retention: Delete}}`)
	r, g := w.Operator(), w.ChainOfOthers()
	w.WantRest(r)
	w.WantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionFalse, v1alpha1.ReasonWaitingForInvitation, "give demo-identity to the others")
	if s := w.Network().Status; len(w.StoredGeneses) > 0 || s.Reason != v1alpha1.ReasonWaitingForInvitation || s.ChainID != "" {
		t.Fatalf("without an invitation there are the geneses %v, and the status is %+v", w.StoredGeneses, s)
	}
	treasury := w.TreasuryAddress()

	given := w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	w.Rounds(r, 3)
	w.WantTrusted(fakecluster.BlockAt(100))
	parsed, err := invitation.FromData(given.Data)
	w.Must(err)
	if s := w.Network().Status; w.OnlyGenesis() != g.Hash().String() || s.ChainID != "trade" || s.Fingerprint != parsed.Fingerprint() ||
		w.Setting(desired.PeersKey) != fakecluster.Seed {
		t.Fatalf("the status is %+v", s)
	}
	want := fmt.Sprintf("the treasury %s has 0 POS left and needs 5000.52 for the declared stake and a spare of 1000 POS, "+
		"with which a lost validator is replaced: send it some, or declare less", treasury)
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonTreasuryEmpty || c.Message != want {
		t.Fatalf("Degraded is %+v", c)
	}
	w.WantCondition(v1alpha1.ConditionStakeSynced, metav1.ConditionFalse, v1alpha1.ReasonStakeDiffers, "until the treasury has enough")

	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: treasury, Amount: 5000_520_000})
	w.Forge(1)
	for range 6 {
		w.Rounds(r, 1)
		w.WantHealthy()
	}
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.WantRest(r)
	now := &corev1.ConfigMap{}
	if w.Get(fakecluster.Name, now); now.ResourceVersion != given.ResourceVersion || len(w.Accounts) != 1 ||
		w.Get(desired.IdentityName(fakecluster.Name), now) {
		t.Error("the invitation was changed, a second treasury was created, or the identities are left")
	}

	// That transfer also pays for a replacement, and for leaving.
	w.WantCondition(v1alpha1.ConditionSpareStake, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "at once")
	w.LoseVolume(1)
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.WantCondition(v1alpha1.ConditionSpareStake, metav1.ConditionFalse, v1alpha1.ReasonSpareMissing, "less than 1000.04 POS")
	w.WantHealthy()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Stake = "0" })
	w.UntilStaked(r, "- - - -")
}

func TestAJoinSurvivesAnOperatorThatEndsAfterAnyWrite(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	g := w.ChainOfOthers()
	w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	writes := 0
	w.Before = func(string) error {
		if w.Writes > writes {
			return errors.New("the operator has ended")
		}
		return nil
	}
	for range 50 {
		writes = w.Writes
		_ = w.Reconcile(w.Operator())
		w.Kubernetes()
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryEmpty, "5000.52")
	if w.OnlyGenesis() != g.Hash().String() || len(w.Accounts) != 1 {
		t.Errorf("there were the treasuries %v", w.Accounts)
	}
}

func TestAnInvitationThatIsCutOffBeginsNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	data := w.Invite(g, "", fakecluster.Seed).Data
	data[invitation.GenesisKey] = data[invitation.GenesisKey][:300]
	w.ApplyConfigMap(fakecluster.Name, data)
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationInvalid, "genesis.json")
	if len(w.StoredGeneses) > 0 {
		t.Fatal("there is a genesis")
	}
	w.Invite(g, "", fakecluster.Seed)
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionGenesisReady, metav1.ConditionTrue, v1alpha1.ReasonGenesisReady, g.Hash().String())
}

func TestOnlyAnInvitationToTheSameChainReplacesTheFirst(t *testing.T) {
	t.Parallel()
	w, r, g := fakecluster.Joined(t)
	pods := w.ReadyPods()
	const peers = "a.example:8050\nb.example:8050"
	first := w.Network().Status.Fingerprint
	newer := w.Invite(g, fakecluster.BlockAt(200), peers)
	result, err := r.Reconcile(t.Context(), fakecluster.Request)
	w.Must(err)
	second := w.Network().Status.Fingerprint
	if result.RequeueAfter > 5*time.Second || second == first {
		t.Errorf("the next look is in %s, and the fingerprint is %s", result.RequeueAfter, second)
	}
	unchanged := func() {
		t.Helper()
		w.WantRest(w.Operator())
		w.WantTrusted(fakecluster.BlockAt(200))
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		if w.Setting(desired.PeersKey) != peers || w.Network().Status.Fingerprint != second || fmt.Sprint(pods) != fmt.Sprint(w.ReadyPods()) {
			t.Errorf("the peers are %q, or the fingerprint or the pods have changed", w.Setting(desired.PeersKey))
		}
	}
	unchanged()

	other := *g
	other.Time++
	w.Invite(&other, fakecluster.BlockAt(300), fakecluster.Seed)
	unchanged()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationMismatch,
		fmt.Sprintf("ConfigMap demo is of chain %s, this network is on %s: nothing was changed", other.Hash().Short(), g.Hash().Short()))

	w.ApplyConfigMap(fakecluster.Name, nil)
	unchanged()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationInvalid, "")

	w.Must(w.API.Delete(t.Context(), newer))
	w.Must(w.API.Delete(t.Context(), &corev1.ConfigMap{
		Name:      desired.LiveName(fakecluster.Name),
		Namespace: fakecluster.Namespace,
	}))
	unchanged()
	w.WantHealthy()

	// A lost genesis comes from the nodes, not from an invitation to another chain.
	w.Invite(&other, "", fakecluster.Seed)
	w.LoseGenesis()
	w.LoseStatus()
	w.Rounds(w.Operator(), 3)
	if w.OnlyGenesis() != g.Hash().String() {
		t.Error("the network has changed its chain")
	}
}

func TestALostTreasuryOfAJoinedNetworkIsNotReplaced(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.Must(w.API.Delete(t.Context(), &corev1.Secret{
		Name:      desired.TreasuryName(fakecluster.Name),
		Namespace: fakecluster.Namespace,
	}))
	w.LoseStatus()
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "")
}

func TestPodsThatCouldNotJoinBecomeReadyOnceAPeerAnswers(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r := w.Operator()
	w.Invite(w.ChainOfOthers(), fakecluster.BlockAt(100), fakecluster.Seed)
	for ordinal := range int32(4) {
		w.Joins[ordinal], w.Says[ordinal] = api.ReasonJoiningBySnapshot, "looking for peers; no peer is connected"
	}
	w.Rounds(r, 2)
	w.RunFor(r, 2, trustedblock.JoinTimeout)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "check the peers")

	clear(w.Joins)
	clear(w.Says)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * fakecluster.OnePOS})
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.UntilReady(r)
}

func TestTheStatusOfPodsThatCannotJoinNamesTheCause(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	all := func(reason, message string) {
		for ordinal := range int32(4) {
			w.Joins[ordinal], w.Says[ordinal] = reason, message
		}
		w.Rounds(r, 2)
	}
	w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	all(api.ReasonJoiningBySnapshot, "looking for peers that offer a snapshot, trusting block 100; no peer is connected")
	w.WantHealthy()
	w.WantCondition(v1alpha1.ConditionAvailable, metav1.ConditionFalse, v1alpha1.ReasonNotYetKnown, "validators 0, 1, 2 and 3: no peer is connected")
	w.Clock = w.Clock.Add(trustedblock.JoinTimeout)
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNodeTrouble, "check the peers of the invitation")

	all(api.ReasonTrustedBlockTooOld, "")
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationTooOld, "no peer has block 100 any more")
	w.Invite(g, fakecluster.BlockAt(3000), fakecluster.Seed)
	all(api.ReasonJoiningBySnapshot, "")
	w.WantTrusted(fakecluster.BlockAt(3000))
	w.WantHealthy()
	if got := w.Pods()[0].Annotations[desired.TrustedBlockAnnotation]; got != fakecluster.BlockAt(3000) {
		t.Errorf("the pod is annotated with %q", got)
	}

	// That of a chain which began together has no trusted block.
	w.Invite(g, "", fakecluster.Seed)
	all(api.ReasonHistoryMissing, "")
	w.Clock = w.Clock.Add(trustedblock.JoinTimeout)
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvitationTooOld, "no peer has block 1 any more")
}

func TestALaterPodJoinsFromABlockOfTheOtherPods(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	w.First, w.Joins[4] = 1000, api.ReasonTrustedBlockTooOld
	w.Down[w.Pods()[0].Status.PodIP] = true // the others are enough, although they have less than a third of all stake
	w.ScaleTo(5)
	w.Rounds(r, 1)
	w.Must(w.Reconcile(r))
	w.WantTrusted(fakecluster.BlockAt(w.Height()))
	w.WantHealthy()
	clear(w.Joins)
	clear(w.Down)
	w.UntilStaked(r, "1000 1000 1000 1000 1000")
}

func TestOwnersBeginTogether(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{join: {invitation: demo}, peering: {type: NodePort, pods: 1, host: globex.example}}`)
	r, file := w.Operator(), &corev1.ConfigMap{}
	w.Rounds(r, 3)
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingForInvitation, "Service demo-peer-0 has no address yet")
	if w.Get(desired.IdentityName(fakecluster.Name), file) {
		t.Fatal("the identities are published without their addresses")
	}
	w.GiveAddress(0)
	w.WantRest(r)
	w.Get(desired.IdentityName(fakecluster.Name), file)
	list, err := invitation.ParseIdentities([]byte(file.Data[invitation.IdentityKey]))
	w.Must(err)
	if len(list) != 4 || list[0].Announce != "globex.example:30000" || list[1].Announce != "" || list[3].Treasury != w.TreasuryAddress() {
		t.Fatalf("the identities are %+v", list)
	}

	w.Invite(w.ChainOfOthers(list...), "", fakecluster.Seed)
	for range 4 {
		w.Rounds(r, 1)
		w.WantHealthy()
	}
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.WantRest(r)
	for _, id := range list {
		if w.Balance(id.Address) == 0 {
			t.Errorf("validator %d cannot pay for a vote", id.Ordinal)
		}
	}
}

func TestTheGenesisOfAnotherChainLeadsToJoin(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r, g := w.Operator(), w.ChainOfOthers()
	file, err := g.MarshalFile()
	w.Must(err)
	w.ApplyConfigMap(desired.GenesisName(fakecluster.Name), map[string]string{desired.GenesisFile: string(file)})
	w.Rounds(r, 3)
	if c := w.Condition(v1alpha1.ConditionDegraded); !strings.HasSuffix(c.Message, "spec.join") || strings.Contains(c.Message, ";") {
		t.Fatalf("Degraded is %+v", c)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Join = &v1alpha1.JoinSpec{Invitation: fakecluster.Name} })
	w.LoseStatus() // as if it was created again
	w.Invite(g, "", fakecluster.Seed)
	w.Rounds(w.Operator(), 3)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonTreasuryEmpty, "5000.52")
}
