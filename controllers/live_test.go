package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// setting is one of those that nodes read again while they run; empty where there is none.
func (w *fakeCluster) setting(key string) string {
	w.t.Helper()
	live := &corev1.ConfigMap{}
	if !w.get(desired.LiveName(testName), live) {
		w.t.Fatal("there are no live settings")
	}
	return live.Data[key]
}

func (w *fakeCluster) wantKeptBlocks(when, want string) {
	w.t.Helper()
	w.must(w.reconcile(w.operator()))
	if got := w.setting(desired.KeepBlocksKey); got != want {
		w.t.Errorf("%s nodes keep %q blocks, want %q:\n%s", when, got, want, w.messages())
	}
}

func TestWithoutABackupNodesRemoveBlocksOnlyIfTheOwnerAsks(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.untilReady(w.operator())
	w.wantKeptBlocks("in a new network", "")

	// Release 0.10.0 has marked the genesis of a network that prunes by default.
	genesis := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), genesis)
	genesis.Annotations["posnet.dev/prunes"] = "true"
	w.must(w.api.Update(t.Context(), genesis))
	revision := w.set().Status.UpdateRevision
	w.wantKeptBlocks("in an older network", "")

	fewest := int64(5000)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks, n.Spec.Storage.Archives = &fewest, 1 })
	w.wantKeptBlocks("as declared,", "5000")
	if got := w.setting(desired.ArchivesKey); got != "1" {
		t.Errorf("%q pods keep all blocks, want 1", got)
	}
	if w.kubernetes(); w.set().Status.UpdateRevision != revision {
		t.Error("pods are restarted for it")
	}
}

// The owners of a chain put it there by hand, see docs/upgrading.md#upgrade-the-protocol.
func TestAnUpgradeOfTheProtocolSetByHandStays(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.storeOldGenesis(2)
	w.untilReady(w.operator())
	patch := client.RawPatch(types.MergePatchType, []byte(`{"data":{"upgrade":"3@1000"}}`))
	live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: desired.LiveName(testName), Namespace: testNamespace}}
	w.must(w.api.Patch(t.Context(), live, patch, client.FieldOwner("kubectl-patch")))
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel = "debug" })
	w.untilReady(w.operator())
	if w.setting(desired.LogLevelKey) != "debug" || w.setting("upgrade") != "3@1000" {
		t.Errorf("the live settings have log level %q and upgrade %q", w.setting(desired.LogLevelKey), w.setting("upgrade"))
	}
}
