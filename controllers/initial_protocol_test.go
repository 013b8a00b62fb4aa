package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
)

func (w *fakeCluster) wantLiveUpgrade(want string) {
	w.t.Helper()
	live := &corev1.ConfigMap{}
	w.get(desired.LiveName(testName), live)
	if got := live.Data[desired.UpgradeKey]; got != want {
		w.t.Errorf("the nodes read the upgrade %q, want %q", got, want)
	}
}

// storeOldGenesis gives a network that has not been reconciled yet the genesis of an older version of the protocol, with the
// keys of its accounts.
func (w *fakeCluster) storeOldGenesis(version uint64) {
	w.t.Helper()
	r := w.operator()
	for i := 0; i < 10 && len(w.pods()) == 0; i++ {
		w.must(w.reconcile(r))
		w.kubernetes()
	}

	n := w.network()
	account := func(name string) chain.Address {
		key := keys.FromSeed(chain.Sum([]byte(name)))
		address := chain.Address(key.Public())
		w.must(w.api.Create(w.t.Context(), desired.AccountSecret(n, name, keys.MarshalPrivatePEM(key), address.String())))
		return address
	}
	accounts := desired.Accounts{Treasury: account(desired.TreasuryName(testName))}
	var identities []chain.Identity
	for ordinal := range desired.Replicas(n) {
		identities = append(identities, w.disks[desired.ClaimName(testName, ordinal)].identity(string(n.UID), ordinal))
	}

	g, err := desired.Genesis(n, version, accounts, identities)
	w.must(err)
	file, err := g.MarshalFile()
	w.must(err)
	w.must(w.api.Create(w.t.Context(), desired.GenesisConfigMap(n, file, g.Hash().String())))
}

func TestNodesReadOfVersion4AsSoonAsThereIsAGenesis(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{initialProtocol: 2}`) // it has no effect
	for i := 0; i < 10 && len(w.stored) == 0; i++ {
		w.kubernetes()
		w.must(w.reconcile(w.operator()))
	}
	w.wantLiveUpgrade("4@1")

	w.untilReady(w.operator())
	w.wantLiveUpgrade("4@1")
}

func TestOnlyTheInvitationOfANewChainMakesNodesWantVersion3(t *testing.T) {
	t.Parallel()
	for trusted, upgrade := range map[string]string{"": "3@1", blockAt(100): ""} {
		w := newFakeCluster(t, joinSpec)
		r := w.operator()
		file, err := w.chainOfOthers().MarshalFile()
		w.must(err)
		w.applyConfigMap(testName, map[string]string{
			invitation.GenesisKey: string(file), invitation.TrustedKey: trusted, invitation.PeersKey: seed, invitation.ProtocolKey: "3",
		})
		w.rounds(r, 3)
		w.wantLiveUpgrade(upgrade)
	}
}

func TestANewNetworkWithTheImageOfTheLastReleaseBeginsWithVersion3(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{image: {tag: old}}`)
	w.knows3 = "posnet:old"
	r := w.operator()
	w.untilReady(r)
	w.rounds(r, 2)

	w.wantLiveUpgrade("3@1")
	w.wantProtocol(3, "version 4 is possible once the image")
	w.wantWarning("")
}

// Its nodes would ignore the version that they do not know, and vote for version 2.
func TestAnInvitationOfVersion4WaitsForImagesThatSupportIt(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	w.knows3 = "posnet:old"
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "old" })
	r := w.operator()
	file, err := w.chainOfOthers().MarshalFile()
	w.must(err)
	w.applyConfigMap(testName, map[string]string{
		invitation.GenesisKey: string(file), invitation.PeersKey: seed, invitation.ProtocolKey: "4",
	})
	w.rounds(r, 5)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonInvalidSpec, "needs version 4 of the protocol")
	genesis := &corev1.ConfigMap{}
	if w.get(desired.GenesisName(testName), genesis) {
		t.Fatal("the nodes have got the genesis")
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "new" })
	for range 10 {
		w.must(w.reconcile(r))
		w.kubernetes()
	}
	w.wantLiveUpgrade("4@1")
	if w.get(desired.GenesisName(testName), genesis); genesis.Annotations[desired.InitialProtocolAnnotation] != "4" {
		t.Errorf("the genesis has the annotations %v", genesis.Annotations)
	}
}

func TestPodsThatWaitForTheGenesisOfAnExistingChainWantNoVersion(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{recovery: {configMap: records, fingerprint: "`+chain.Hash{1}.String()+`"}}`)
	r := w.operator()
	for range 5 {
		w.rounds(r, 1)
		w.wantLiveUpgrade("")
	}
}

// This is the remedy of docs/owners.md for an owner whose chain has begun with version 2 after all.
func TestAnInvitedNetworkStopsWantingVersion3WithoutItsAnnotation(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r := w.operator()
	file, err := w.chainOfOthers().MarshalFile()
	w.must(err)
	w.applyConfigMap(testName, map[string]string{
		invitation.GenesisKey: string(file), invitation.PeersKey: seed, invitation.ProtocolKey: "3",
	})
	w.rounds(r, 6)
	w.wantLiveUpgrade("3@1")

	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	delete(genesis.Annotations, "posnet.dev/initial-protocol")
	w.must(w.api.Update(t.Context(), genesis))

	for range 3 {
		w.rounds(r, 1)
		w.wantLiveUpgrade("")
	}
	if len(w.evicted) != 0 {
		t.Errorf("%v were evicted", w.evicted)
	}
}

func TestAChainGetsVersion3OnlyByAnUpgradeOnceItExists(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{initialProtocol: 2}`)
	w.storeOldGenesis(2)
	r := w.operator()
	w.untilReady(r)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.InitialProtocol = 0 })
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	w.must(w.api.Delete(t.Context(), genesis))
	for range 3 {
		w.rounds(r, 1)
		w.wantLiveUpgrade("")
	}
	w.wantProtocol(2, "set spec.upgrade.version to 3")

	height := w.height() + 50
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: int64(height)}
	})
	w.rounds(r, 1)
	w.wantLiveUpgrade(view.UpgradeSchedule(3, height))

	w.clock = w.clock.Add(20 * time.Minute)
	w.rounds(r, 3)
	w.wantProtocol(3, "the nodes support version 4")
	if len(w.evicted) != 0 {
		t.Errorf("%v were evicted", w.evicted)
	}
}

func TestVersion3IsRefusedOnAChainOfVersion1(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.storeOldGenesis(1)
	r := w.operator()
	w.untilReady(r)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: 5} })
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused,
		"stays at version 1 of the protocol: it cannot skip a version")
	w.wantLiveUpgrade("")
}
