package bootstrap_test

import (
	"context"
	"os"
	"regexp"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// beforeFirstBlock are nodes whose chain has no block yet.
type beforeFirstBlock struct{ *fakecluster.Cluster }

func (w beforeFirstBlock) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	n.Height = 0
	return n, err
}

func (w beforeFirstBlock) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.Cluster.Status(ctx, host, token)
	s.Height = 0
	return s, err
}

func TestOwnersWhoBeginTogetherAsTheManualSaysAskForVersion4(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r := w.Operator()
	w.Rounds(r, 3)
	file := &corev1.ConfigMap{}
	w.Get(desired.IdentityName(fakecluster.Name), file)
	identities, err := invitation.ParseIdentities([]byte(file.Data[invitation.IdentityKey]))
	w.Must(err)

	page, err := os.ReadFile("../../../docs/owners.md")
	w.Must(err)
	patch := regexp.MustCompile(`upgrade: \{version.*?\}`).Find(page)
	w.Edit(func(n *v1alpha1.PoSNetwork) { w.Must(yaml.Unmarshal(patch, &n.Spec)) })
	w.Stuck, r.Nodes = true, beforeFirstBlock{w} // no version has a quorum
	w.Rounds(r, 1)
	w.Invite(w.ChainOfOthers(identities...), "", fakecluster.Seed)
	w.Rounds(r, 4)
	w.WantLiveUpgrade("4@1")

	w.Stuck, r.Nodes = false, w
	w.Rounds(r, 4)
	w.WantHealthy()
	w.WantProtocol(4, "the newest")
}

func TestNodesReadOfVersion4AsSoonAsThereIsAGenesis(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{initialProtocol: 2}`) // it has no effect
	for i := 0; i < 10 && len(w.StoredGeneses) == 0; i++ {
		w.Kubernetes()
		w.Must(w.Reconcile(w.Operator()))
	}
	w.WantLiveUpgrade("4@1")

	w.UntilReady(w.Operator())
	w.WantLiveUpgrade("4@1")
}

func TestOnlyTheInvitationOfANewChainMakesNodesWantVersion3(t *testing.T) {
	t.Parallel()
	for trusted, upgrade := range map[string]string{"": "3@1", fakecluster.BlockAt(100): ""} {
		w := fakecluster.New(t, fakecluster.JoinSpec)
		r := w.Operator()
		file, err := w.ChainOfOthers().MarshalFile()
		w.Must(err)
		w.ApplyConfigMap(fakecluster.Name, map[string]string{
			invitation.GenesisKey: string(file), invitation.TrustedKey: trusted, invitation.PeersKey: fakecluster.Seed, invitation.ProtocolKey: "3",
		})
		w.Rounds(r, 3)
		w.WantLiveUpgrade(upgrade)
	}
}

func TestANewNetworkWithTheImageOfTheLastReleaseBeginsWithVersion3(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{image: {tag: old}}`)
	w.Knows3 = "posnet:old"
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 2)

	w.WantLiveUpgrade("3@1")
	w.WantProtocol(3, "version 4 is possible once the image")
	w.WantWarning("")
}

// Its nodes would ignore the version that they do not know, and vote for version 2.
func TestAnInvitationOfVersion4WaitsForImagesThatSupportIt(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	w.Knows3 = "posnet:old"
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "old" })
	r := w.Operator()
	file, err := w.ChainOfOthers().MarshalFile()
	w.Must(err)
	w.ApplyConfigMap(fakecluster.Name, map[string]string{
		invitation.GenesisKey: string(file), invitation.PeersKey: fakecluster.Seed, invitation.ProtocolKey: "4",
	})
	w.Rounds(r, 5)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "needs version 4 of the protocol")
	genesis := &corev1.ConfigMap{}
	if w.Get(desired.GenesisName(fakecluster.Name), genesis) {
		t.Fatal("the nodes have got the genesis")
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "new" })
	for range 10 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	w.WantLiveUpgrade("4@1")
	if w.Get(desired.GenesisName(fakecluster.Name), genesis); genesis.Annotations[desired.InitialProtocolAnnotation] != "4" {
		t.Errorf("the genesis has the annotations %v", genesis.Annotations)
	}
}

func TestPodsThatWaitForTheGenesisOfAnExistingChainWantNoVersion(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{recovery: {configMap: records, fingerprint: "`+chain.Hash{1}.String()+`"}}`)
	r := w.Operator()
	for range 5 {
		w.Rounds(r, 1)
		w.WantLiveUpgrade("")
	}
}

// This is the remedy of docs/owners.md for an owner whose chain has begun with version 2 after all.
func TestAnInvitedNetworkStopsWantingVersion3WithoutItsAnnotation(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, fakecluster.JoinSpec)
	r := w.Operator()
	file, err := w.ChainOfOthers().MarshalFile()
	w.Must(err)
	w.ApplyConfigMap(fakecluster.Name, map[string]string{
		invitation.GenesisKey: string(file), invitation.PeersKey: fakecluster.Seed, invitation.ProtocolKey: "3",
	})
	w.Rounds(r, 6)
	w.WantLiveUpgrade("3@1")

	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	delete(genesis.Annotations, "posnet.dev/initial-protocol")
	w.Must(w.API.Update(t.Context(), genesis))

	for range 3 {
		w.Rounds(r, 1)
		w.WantLiveUpgrade("")
	}
	if len(w.Evicted) != 0 {
		t.Errorf("%v were evicted", w.Evicted)
	}
}

func TestAChainGetsVersion3OnlyByAnUpgradeOnceItExists(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{initialProtocol: 2}`)
	w.StoreOldGenesis(2)
	r := w.Operator()
	w.UntilReady(r)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.InitialProtocol = 0 })
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	w.Must(w.API.Delete(t.Context(), genesis))
	for range 3 {
		w.Rounds(r, 1)
		w.WantLiveUpgrade("")
	}
	w.WantProtocol(2, "set spec.upgrade.version to 3")

	height := w.Height() + 50
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: int64(height)}
	})
	w.Rounds(r, 1)
	w.WantLiveUpgrade(view.UpgradeSchedule(3, height))

	w.Clock = w.Clock.Add(20 * time.Minute)
	w.Rounds(r, 3)
	w.WantProtocol(3, "the nodes support version 4")
	if len(w.Evicted) != 0 {
		t.Errorf("%v were evicted", w.Evicted)
	}
}

func TestVersion3IsRefusedOnAChainOfVersion1(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.StoreOldGenesis(1)
	r := w.Operator()
	w.UntilReady(r)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: 5} })
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused,
		"stays at version 1 of the protocol: it cannot skip a version")
	w.WantLiveUpgrade("")
}
