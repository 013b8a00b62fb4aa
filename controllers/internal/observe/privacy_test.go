package observe_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
)

const follower = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"

func peerID(w *fakecluster.Cluster, ordinal int32) string {
	return chainclient.PeerID(w.Disks[desired.ClaimName(fakecluster.Name, ordinal)].Peer.Public())
}

func peerIDs(w *fakecluster.Cluster, pods int32) (ids []string) {
	for ordinal := range pods {
		ids = append(ids, peerID(w, ordinal))
	}
	return ids
}

func wantGuests(w *fakecluster.Cluster, when string, want ...string) {
	w.T.Helper()
	if got := strings.Fields(w.Setting(desired.GuestsKey)); !slices.Equal(got, want) {
		w.T.Errorf("%s the guests are %q, want %q", when, got, want)
	}
}

func wantPrivate(w *fakecluster.Cluster, when string, want bool) {
	w.T.Helper()
	for _, p := range w.Pods() {
		if got := desired.IsPrivate(&p.Spec); got != want {
			w.T.Errorf("%s %s is private: %t, want %t", when, p.Name, got, want)
		}
	}
}

func TestANewChainIsPrivateFromItsGenesisOn(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: null}`)
	r, _ := w.PrivateOperator()
	for turn := 0; len(w.StoredGeneses) == 0; turn++ {
		if turn == 10 {
			t.Fatalf("there is no genesis:\n%s", w.Messages())
		}
		w.Rounds(r, 1)
	}
	wantPrivate(w, "at the genesis", true)
	pods := w.PodIdentities()

	r, _ = w.PrivateOperator()
	w.UntilReady(r)
	w.WantSamePods(pods)
	wantGuests(w, "after the genesis", peerIDs(w, 4)...)
}

// A node would remember that it was private, and so close an open chain that is restored onto its volume.
func TestPodsThatWaitBesideAnOldChainAreNotMadePrivate(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: null, validators: {replicas: 1}}`)
	r, _ := w.PrivateOperator()
	w.DeclareSurveyedBackup("", fakecluster.SurveyFinds(chain.Hash{1}))
	w.Rounds(r, 8)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonOtherChain, "")
	wantPrivate(w, "beside the archive", false)
}

func TestANetworkBecomesPrivateAndStaysSoUntilItIsOpened(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r, nodes := w.PrivateOperator()
	w.UntilReady(r)
	wantGuests(w, "on an open chain")
	if w.Get(desired.TokenName(fakecluster.Name), &corev1.Secret{}) {
		t.Error("an open network has a token")
	}

	nodes.PeerLists = chainclient.Peers{{ID: peerID(w, 0), Open: true}} // a pod that restarts last is no problem
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(true) })
	w.UntilRolledOut(r)
	wantPrivate(w, "after the rollout", true)
	wantGuests(w, "after the rollout", peerIDs(w, 4)...)
	w.WantRest(r)

	revision := w.Set().Status.UpdateRevision
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.UntilRolledOut(r)
	if w.Set().Status.UpdateRevision != revision {
		t.Error("removing spec.private changes the pods")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
	w.UntilRolledOut(r)
	wantPrivate(w, "with private: false", false)
	wantGuests(w, "with private: false")
}

func TestRunningPodsLearnThatTheirNetworkIsStatedOpen(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{}`)
	pods := w.PodIdentities()
	if got := w.Setting(desired.StatedOpenKey); got != "" {
		t.Errorf("without spec.private the setting is %q", got)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = new(false) })
	w.UntilRolledOut(r)
	w.WantSamePods(pods)
	if got := w.Setting(desired.StatedOpenKey); got != "true" {
		t.Errorf("with private: false the setting is %q", got)
	}
}

func TestRetainedDataStaysPrivateWithItsTokens(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true, validators: {replicas: 1}}`)
	r, _ := w.PrivateOperator()
	w.UntilReady(r)
	before, after := &corev1.Secret{}, &corev1.Secret{}
	w.Get(desired.TokenName(fakecluster.Name), before)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.Recreate("")
	w.UntilReady(r)
	wantPrivate(w, "in the new network", true)
	w.Get(desired.TokenName(fakecluster.Name), after)
	if old, now := string(before.Data[desired.TokenKey]), string(after.Data[desired.TokenKey]); old != now {
		t.Errorf("the token was %q and is %q", old, now)
	}
}

func TestAPrivateChainReturnsFromItsVolumesAlone(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: null}`)
	r, nodes := w.PrivateOperator()
	w.UntilReady(r)
	genesis := w.Network().Status.GenesisHash

	nodes.Remember = true
	w.Recreate("")
	for name, lost := range map[string]client.Object{
		desired.GenesisName(fakecluster.Name): &corev1.ConfigMap{}, desired.TokenName(fakecluster.Name): &corev1.Secret{},
	} {
		w.Get(name, lost)
		w.Must(w.API.Delete(t.Context(), lost))
	}
	w.UntilReady(r)
	wantPrivate(w, "after the return", true)
	if got := w.Network().Status.GenesisHash; got != genesis {
		t.Errorf("the genesis was %s and is %s", genesis, got)
	}
}

func TestNodesThatRememberPrivacyMakeTheNetworkPrivate(t *testing.T) {
	t.Parallel()
	w, _ := newUnstatedCluster(t, `{validators: {replicas: 1}}`)
	r, nodes := w.PrivateOperator()

	nodes.Remember = true
	w.Rounds(r, 2)
	if !desired.IsPrivate(&w.Set().Spec.Template.Spec) {
		t.Error("a new pod would be open")
	}
}

func TestPrivacyCanBeRevertedIfTheImageRefusesIt(t *testing.T) {
	t.Parallel()
	w, r := newUnstatedCluster(t, `{}`)

	w.NoImage["posnet:old"] = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Image.Tag = new(true), "old" })
	for range 8 {
		w.Clock = w.Clock.Add(time.Minute)
		w.Rounds(r, 1)
	}
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonRolloutBlocked, "")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private, n.Spec.Image.Tag = nil, "" })
	w.UntilReady(r)
	wantPrivate(w, "after the revert", false)
}

func TestOnlyAttestedPodsAndDeclaredGuestsAreListed(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true}`)
	r, _ := w.PrivateOperator()
	w.UntilReady(r)
	first, annotation := peerIDs(w, 4), w.Pods()[0].Annotations[desired.AccessAnnotation]

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Guests = []string{follower} })
	w.Down[w.Pods()[1].Status.PodIP] = true
	r, nodes := w.PrivateOperator()
	w.Rounds(r, 1)
	wantGuests(w, "for a new operator, while a pod is down,", append(first, follower)...)
	if len(w.Evicted) > 0 || w.Pods()[0].Annotations[desired.AccessAnnotation] == annotation {
		t.Errorf("a new guest restarts %v, or does not refresh the volumes", w.Evicted)
	}
	clear(w.Down)

	nodes.Unattested = true
	w.LoseVolume(3)
	w.Rounds(r, 3)
	wantGuests(w, "before the new pod attests", append(first, follower)...)

	nodes.Unattested = false
	w.UntilStaked(r, "1000 1000 1000 1000")
	wantGuests(w, "after a reset", append(peerIDs(w, 4), follower)...)
	if got := w.Network().Status.Validators[3].PeerID; got != peerID(w, 3) {
		t.Errorf("the status has the peer id %q, want %s", got, peerID(w, 3))
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas, n.Spec.Guests = new(int32(3)), nil })
	w.UntilStaked(r, "1000 1000 1000 -")
	w.Rounds(r, 3)
	wantGuests(w, "after scaling down", peerIDs(w, 3)...)
}

func TestEachPodIsSentTheTokenThatItMounts(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true}`)
	r, _ := w.PrivateOperator()
	w.UntilReady(r)

	tokens := &corev1.Secret{
		Namespace: fakecluster.Namespace, Name: "tokens",
		Data: map[string][]byte{desired.TokenKey: []byte("first-0123456789abcdef")},
	}
	w.Must(w.API.Create(t.Context(), tokens))
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = tokens.Name })
	w.UntilRolledOut(r)

	annotation := w.Pods()[0].Annotations[desired.AccessAnnotation]
	tokens.Data[desired.TokenKey] = []byte("second-0123456789abcdef")
	w.Must(w.API.Update(t.Context(), tokens))
	w.LoseGenesis()
	w.UntilRolledOut(r)
	if w.Pods()[0].Annotations[desired.AccessAnnotation] == annotation {
		t.Error("new tokens do not refresh the volumes")
	}
}

// lockOut makes the nodes refuse the operator's token, for longer than it remembers the chain.
func lockOut(w *fakecluster.Cluster, r *controllers.Reconciler, nodes *fakecluster.PrivateNodes) {
	nodes.Refuses = desired.TokenName(fakecluster.Name)
	w.Clock = w.Clock.Add(time.Minute)
	w.Rounds(r, 1)
}

func TestNoValidatorIsRemovedWhileTheTokenIsRefused(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true, validators: {stakePolicy: Report}}`)
	r, nodes := w.PrivateOperator()
	w.UntilReady(r)

	lockOut(w, r, nodes)
	if got := w.MaxUnavailable(); got != 0 {
		t.Errorf("a drain may evict %d pods, although the stake is not known", got)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Validators.Replicas = new(int32(3)) })
	w.Rounds(r, 3)
	if got := *w.Set().Spec.Replicas; got != 4 {
		t.Errorf("the network is scaled to %d pods, although the stake is not known", got)
	}
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonScaleDownRefused, "refuse")

	nodes.Refuses = ""
	w.Rounds(r, 3)
	if got := *w.Set().Spec.Replicas; got != 3 {
		t.Errorf("with a valid token the network has %d pods, want 3", got)
	}
}

func TestARolloutWaitsUntilOnePodAcceptsItsToken(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true}`)
	r, nodes := w.PrivateOperator()
	w.UntilReady(r)
	w.Must(w.API.Create(t.Context(), &corev1.Secret{
		Namespace: fakecluster.Namespace, Name: "tokens",
		Data: map[string][]byte{desired.TokenKey: []byte("other-0123456789abcdef")},
	}))

	lockOut(w, r, nodes)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.TokenSecret = "tokens" })
	w.Rounds(r, 4)
	if len(w.Evicted) > 0 {
		t.Errorf("%v were evicted, although the stake is not known", w.Evicted)
	}
	w.WantCondition(v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonWaitingToRestart, "refuse")

	w.Must(w.API.Delete(t.Context(), &w.Pods()[3]))
	w.Rounds(r, 3)
	w.UntilRolledOut(r)
}

func TestAPrivateInvitationMakesThePodsPrivateAndTheyAskToBeAdmitted(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{join: {invitation: demo}, validators: {replicas: 2}}`)
	r, _ := w.PrivateOperator()
	g := w.ChainOfOthers()
	w.Rounds(r, 2)

	given := w.Invite(g, fakecluster.BlockAt(100), fakecluster.Seed)
	given.Data[invitation.PrivateKey] = "true"
	w.ApplyConfigMap(given.Name, given.Data)
	for ordinal := range int32(2) {
		w.Joins[ordinal], w.Says[ordinal] = api.ReasonJoiningBySnapshot, "looking for peers that offer a snapshot"
	}
	for i := 0; i < 10 && len(w.StoredGeneses) == 0; i++ {
		w.Must(w.Reconcile(r))
		if len(w.StoredGeneses) > 0 {
			wantPrivate(w, "when the genesis is stored,", true)
		}
		w.Kubernetes()
	}

	w.Rounds(r, 3)
	request := strings.Join(peerIDs(w, 2), " ") + ", and to send the stake to the treasury " + w.TreasuryAddress().String()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonNotAdmitted, request)

	w.Says[0] = "downloading the snapshot of height 90: 1% of 3 MiB"
	w.Rounds(r, 1)
	w.WantHealthy()
}

func TestAPeerThatIsNotPrivateIsReported(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{private: true, validators: {replicas: 1}}`)
	r, nodes := w.PrivateOperator()
	w.UntilReady(r)

	nodes.PeerLists = chainclient.Peers{{ID: follower, Owner: "initech", Open: true}}
	w.Rounds(r, 1)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonPeerNotPrivate, follower+" of initech")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	nodes.PeerLists[0].Open = false
	w.Rounds(r, 1)
	w.WantHealthy()
}

func TestWithoutTheTokensOfTheAPIEverythingElseContinues(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{api: {tokenSecret: tokens}}`)
	r := w.Operator()
	var err error
	for range 15 {
		err = w.Reconcile(r)
		w.Kubernetes()
	}
	t.Logf("reconcile: %v, %+v", err, w.Network().Status.Conditions)
	w.ScaleTo(5)
	for range 5 {
		err = w.Reconcile(r)
		w.Kubernetes()
	}
	if n := w.Network(); err != nil || n.Status.ObservedGeneration != n.Generation {
		t.Errorf("reconcile fails with %v; observedGeneration %d of %d", err, n.Status.ObservedGeneration, n.Generation)
	}
}
