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
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

const follower = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"

func (w *fakeCluster) peerID(ordinal int32) string {
	return chainclient.PeerID(w.disks[desired.ClaimName(testName, ordinal)].peer.Public())
}

func (w *fakeCluster) peerIDs(pods int32) (ids []string) {
	for ordinal := range pods {
		ids = append(ids, w.peerID(ordinal))
	}
	return ids
}

func (w *fakeCluster) wantGuests(when string, want ...string) {
	w.t.Helper()
	if got := strings.Fields(w.setting(desired.GuestsKey)); !slices.Equal(got, want) {
		w.t.Errorf("%s the guests are %q, want %q", when, got, want)
	}
}

func (w *fakeCluster) wantPrivate(when string, want bool) {
	w.t.Helper()
	for _, p := range w.pods() {
		if got := desired.IsPrivate(&p.Spec); got != want {
			w.t.Errorf("%s %s is private: %t, want %t", when, p.Name, got, want)
		}
	}
}

// untilRolledOut waits until the pods have the template of the spec, and checks that they restart one by one.
func (w *fakeCluster) untilRolledOut(r *Reconciler) {
	w.t.Helper()
	for range 30 {
		w.clock = w.clock.Add(10 * time.Second)
		w.rounds(r, 1)
		w.wantHealthy()
		if w.network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.t.Fatalf("the rollout does not end: %+v", w.network().Status.Conditions)
}

func TestANewChainIsPrivateFromItsGenesisOn(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: null}`)
	r, _ := w.privateOperator()
	for turn := 0; len(w.stored) == 0; turn++ {
		if turn == 10 {
			t.Fatalf("there is no genesis:\n%s", w.messages())
		}
		w.rounds(r, 1)
	}
	w.wantPrivate("at the genesis", true)
	pods := w.podIdentities()

	r, _ = w.privateOperator()
	w.untilReady(r)
	w.wantSamePods(pods)
	w.wantGuests("after the genesis", w.peerIDs(4)...)
}

// A node would remember that it was private, and so close an open chain that is restored onto its volume.
func TestPodsThatWaitBesideAnOldChainAreNotMadePrivate(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: null, validators: {replicas: 1}}`)
	r, _ := w.privateOperator()
	w.declareSurveyedBackup("", surveyFinds(chain.Hash{1}))
	w.rounds(r, 8)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonOtherChain, "")
	w.wantPrivate("beside the archive", false)
}

func TestANetworkBecomesPrivateAndStaysSoUntilItIsOpened(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r, nodes := w.privateOperator()
	w.untilReady(r)
	w.wantGuests("on an open chain")
	if w.get(desired.TokenName(testName), &corev1.Secret{}) {
		t.Error("an open network has a token")
	}

	nodes.peers = chainclient.Peers{{ID: w.peerID(0), Open: true}} // a pod that restarts last is no problem
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(true) })
	w.untilRolledOut(r)
	w.wantPrivate("after the rollout", true)
	w.wantGuests("after the rollout", w.peerIDs(4)...)
	w.wantRest(r)

	revision := w.set().Status.UpdateRevision
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.untilRolledOut(r)
	if w.set().Status.UpdateRevision != revision {
		t.Error("removing spec.private changes the pods")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
	w.untilRolledOut(r)
	w.wantPrivate("with private: false", false)
	w.wantGuests("with private: false")
}

func TestRunningPodsLearnThatTheirNetworkIsStatedOpen(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{}`)
	pods := w.podIdentities()
	if got := w.setting(desired.StatedOpenKey); got != "" {
		t.Errorf("without spec.private the setting is %q", got)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
	w.untilRolledOut(r)
	w.wantSamePods(pods)
	if got := w.setting(desired.StatedOpenKey); got != "true" {
		t.Errorf("with private: false the setting is %q", got)
	}
}

func TestRetainedDataStaysPrivateWithItsTokens(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true, validators: {replicas: 1}}`)
	r, _ := w.privateOperator()
	w.untilReady(r)
	before, after := &corev1.Secret{}, &corev1.Secret{}
	w.get(desired.TokenName(testName), before)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.recreate("")
	w.untilReady(r)
	w.wantPrivate("in the new network", true)
	w.get(desired.TokenName(testName), after)
	if old, now := string(before.Data[desired.TokenKey]), string(after.Data[desired.TokenKey]); old != now {
		t.Errorf("the token was %q and is %q", old, now)
	}
}

func TestAPrivateChainReturnsFromItsVolumesAlone(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: null}`)
	r, nodes := w.privateOperator()
	w.untilReady(r)
	genesis := w.network().Status.GenesisHash

	nodes.remember = true
	w.recreate("")
	for name, lost := range map[string]client.Object{
		desired.GenesisName(testName): &corev1.ConfigMap{}, desired.TokenName(testName): &corev1.Secret{},
	} {
		w.get(name, lost)
		w.must(w.api.Delete(t.Context(), lost))
	}
	w.untilReady(r)
	w.wantPrivate("after the return", true)
	if got := w.network().Status.GenesisHash; got != genesis {
		t.Errorf("the genesis was %s and is %s", genesis, got)
	}
}

func TestNodesThatRememberPrivacyMakeTheNetworkPrivate(t *testing.T) {
	t.Parallel()
	w, _ := newUnstatedCluster(t, `{validators: {replicas: 1}}`)
	r, nodes := w.privateOperator()

	nodes.remember = true
	w.rounds(r, 2)
	if !desired.IsPrivate(&w.set().Spec.Template.Spec) {
		t.Error("a new pod would be open")
	}
}

func TestPrivacyCanBeRevertedIfTheImageRefusesIt(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{}`)

	w.noImage["posnet:old"] = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Image.Tag = new(true), "old" })
	for range 8 {
		w.clock = w.clock.Add(time.Minute)
		w.rounds(r, 1)
	}
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Image.Tag = nil, "" })
	w.untilReady(r)
	w.wantPrivate("after the revert", false)
}

func TestOnlyAttestedPodsAndDeclaredGuestsAreListed(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true}`)
	r, _ := w.privateOperator()
	w.untilReady(r)
	first, annotation := w.peerIDs(4), w.pods()[0].Annotations[desired.AccessAnnotation]

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Guests = []string{follower} })
	w.down[w.pods()[1].Status.PodIP] = true
	r, nodes := w.privateOperator()
	w.rounds(r, 1)
	w.wantGuests("for a new operator, while a pod is down,", append(first, follower)...)
	if len(w.evicted) > 0 || w.pods()[0].Annotations[desired.AccessAnnotation] == annotation {
		t.Errorf("a new guest restarts %v, or does not refresh the volumes", w.evicted)
	}
	clear(w.down)

	nodes.unattested = true
	w.loseVolume(3)
	w.rounds(r, 3)
	w.wantGuests("before the new pod attests", append(first, follower)...)

	nodes.unattested = false
	w.untilStaked(r, "1000 1000 1000 1000")
	w.wantGuests("after a reset", append(w.peerIDs(4), follower)...)
	if got := w.network().Status.Validators[3].PeerID; got != w.peerID(3) {
		t.Errorf("the status has the peer id %q, want %s", got, w.peerID(3))
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas, n.Spec.Guests = new(int32(3)), nil })
	w.untilStaked(r, "1000 1000 1000 -")
	w.rounds(r, 3)
	w.wantGuests("after scaling down", w.peerIDs(3)...)
}

func TestEachPodIsSentTheTokenThatItMounts(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true}`)
	r, _ := w.privateOperator()
	w.untilReady(r)

	tokens := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "tokens"},
		Data:       map[string][]byte{desired.TokenKey: []byte("first-0123456789abcdef")},
	}
	w.must(w.api.Create(t.Context(), tokens))
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = tokens.Name })
	w.untilRolledOut(r)

	annotation := w.pods()[0].Annotations[desired.AccessAnnotation]
	tokens.Data[desired.TokenKey] = []byte("second-0123456789abcdef")
	w.must(w.api.Update(t.Context(), tokens))
	w.loseGenesis()
	w.untilRolledOut(r)
	if w.pods()[0].Annotations[desired.AccessAnnotation] == annotation {
		t.Error("new tokens do not refresh the volumes")
	}
}

// lockOut makes the nodes refuse the operator's token, for longer than it remembers the chain.
func (w *fakeCluster) lockOut(r *Reconciler, nodes *privateNodes) {
	nodes.refuses = desired.TokenName(testName)
	w.clock = w.clock.Add(time.Minute)
	w.rounds(r, 1)
}

func TestNoValidatorIsRemovedWhileTheTokenIsRefused(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true, validators: {stakePolicy: Report}}`)
	r, nodes := w.privateOperator()
	w.untilReady(r)

	w.lockOut(r, nodes)
	if got := w.maxUnavailable(); got != 0 {
		t.Errorf("a drain may evict %d pods, although the stake is not known", got)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = new(int32(3)) })
	w.rounds(r, 3)
	if got := *w.set().Spec.Replicas; got != 4 {
		t.Errorf("the network is scaled to %d pods, although the stake is not known", got)
	}
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonScaleDownRefused, "refuse")

	nodes.refuses = ""
	w.rounds(r, 3)
	if got := *w.set().Spec.Replicas; got != 3 {
		t.Errorf("with a valid token the network has %d pods, want 3", got)
	}
}

func TestARolloutWaitsUntilOnePodAcceptsItsToken(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true}`)
	r, nodes := w.privateOperator()
	w.untilReady(r)
	w.must(w.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "tokens"},
		Data:       map[string][]byte{desired.TokenKey: []byte("other-0123456789abcdef")},
	}))

	w.lockOut(r, nodes)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
	w.rounds(r, 4)
	if len(w.evicted) > 0 {
		t.Errorf("%v were evicted, although the stake is not known", w.evicted)
	}
	w.wantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "refuse")

	w.must(w.api.Delete(t.Context(), &w.pods()[3]))
	w.rounds(r, 3)
	w.untilRolledOut(r)
}

func TestAPrivateInvitationMakesThePodsPrivateAndTheyAskToBeAdmitted(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{join: {invitation: demo}, validators: {replicas: 2}}`)
	r, _ := w.privateOperator()
	g := w.chainOfOthers()
	w.rounds(r, 2)

	given := w.invite(g, blockAt(100), seed)
	given.Data[invitation.PrivateKey] = "true"
	w.applyConfigMap(given.Name, given.Data)
	for ordinal := range int32(2) {
		w.joins[ordinal], w.says[ordinal] = api.ReasonJoiningBySnapshot, "looking for peers that offer a snapshot"
	}
	for i := 0; i < 10 && len(w.stored) == 0; i++ {
		w.must(w.reconcile(r))
		if len(w.stored) > 0 {
			w.wantPrivate("when the genesis is stored,", true)
		}
		w.kubernetes()
	}

	w.rounds(r, 3)
	request := strings.Join(w.peerIDs(2), " ") + ", and to send the stake to the treasury " + w.treasuryAddress().String()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNotAdmitted, request)

	w.says[0] = "downloading the snapshot of height 90: 1% of 3 MiB"
	w.rounds(r, 1)
	w.wantHealthy()
}

func TestAPeerThatIsNotPrivateIsReported(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{private: true, validators: {replicas: 1}}`)
	r, nodes := w.privateOperator()
	w.untilReady(r)

	nodes.peers = chainclient.Peers{{ID: follower, Owner: "initech", Open: true}}
	w.rounds(r, 1)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPeerNotPrivate, follower+" of initech")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	nodes.peers[0].Open = false
	w.rounds(r, 1)
	w.wantHealthy()
}
