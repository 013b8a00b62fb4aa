package workload_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestWithoutABackupNodesRemoveBlocksOnlyIfTheOwnerAsks(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	w.WantKeptBlocks("in a new network", "")

	// Release 0.10.0 has marked the genesis of a network that prunes by default.
	genesis := &corev1.ConfigMap{}
	w.Get(desired.GenesisName(fakecluster.Name), genesis)
	genesis.Annotations["posnet.dev/prunes"] = "true"
	w.Must(w.API.Update(t.Context(), genesis))
	revision := w.Set().Status.UpdateRevision
	w.WantKeptBlocks("in an older network", "")

	fewest := int64(5000)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks, n.Spec.Storage.Archives = &fewest, 1 })
	w.WantKeptBlocks("as declared,", "5000")
	if got := w.Setting(desired.ArchivesKey); got != "1" {
		t.Errorf("%q pods keep all blocks, want 1", got)
	}
	if w.Kubernetes(); w.Set().Status.UpdateRevision != revision {
		t.Error("pods are restarted for it")
	}
}

// The owners of a chain put it there by hand, see docs/upgrading.md#upgrade-the-protocol.
func TestAnUpgradeOfTheProtocolSetByHandStays(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.StoreOldGenesis(2)
	w.UntilReady(w.Operator())
	patch := client.RawPatch(types.MergePatchType, []byte(`{"data":{"upgrade":"3@1000"}}`))
	live := &corev1.ConfigMap{Name: desired.LiveName(fakecluster.Name), Namespace: fakecluster.Namespace}
	w.Must(w.API.Patch(t.Context(), live, patch, client.FieldOwner("kubectl-patch")))
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel = "debug" })
	w.UntilReady(w.Operator())
	if w.Setting(desired.LogLevelKey) != "debug" || w.Setting("upgrade") != "3@1000" {
		t.Errorf("the live settings have log level %q and upgrade %q", w.Setting(desired.LogLevelKey), w.Setting("upgrade"))
	}
}
