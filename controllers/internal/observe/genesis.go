package observe

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// observeGenesis reads the genesis from the API server: a stale cache could lead to a second ceremony.
func (r *Reader) observeGenesis(ctx context.Context, o *view.Observation) error {
	stored := &corev1.ConfigMap{}
	found, err := r.Objects.Get(ctx, desired.GenesisName(o.Network.Name), stored)
	if err != nil || !found {
		return err
	}
	if err := kube.RefuseOtherNetwork(o.Network, stored); err != nil {
		return err
	}

	g, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	if err != nil {
		return problem.Blocked(v1alpha1.ReasonGenesisInvalid,
			"ConfigMap %s holds no valid genesis: %v; delete it with kubectl delete configmap %[1]s "+
				"and it is restored from a node that has the right one",
			stored.Name, err)
	}
	o.Genesis = view.NewGenesis(g, stored)

	o.Claims, err = r.withScaledAwayClaims(ctx, o.Cluster())
	return err
}

// observeScheduledUpgrade reads which upgrade of the protocol the nodes have been told of.
func (r *Reader) observeScheduledUpgrade(ctx context.Context, o *view.Observation) error {
	if o.Network.Spec.Upgrade == nil {
		return nil
	}
	live := &corev1.ConfigMap{}
	if _, err := r.Objects.GetCached(ctx, desired.LiveName(o.Network.Name), live); err != nil {
		return err
	}
	o.ScheduledUpgrade = live.Data[desired.UpgradeKey]
	return nil
}

// observeArchived finds up to which block the nodes may prune, by what they and the writer of the backup have reported.
func (r *Reader) observeArchived(_ context.Context, o *view.Observation) error {
	o.Archived = r.Backup.Archived(o.Network, o.Cluster().KnownGenesisHash(), o.LiveConfig)
	if o.Cluster().ForbidsPruning(desired.ArchivedOf(o.LiveConfig).Withheld) {
		o.Archived.Withheld = true
	}
	return nil
}

// observeBegun finds out whether the chain has ever had a block. On an empty volume, a late first start and a start
// after a loss look alike, so the nodes must be told. Any one of the genesis ConfigMap, the live ConfigMap, the status
// and the pods is evidence, and restores the first two.
func (r *Reader) observeBegun(ctx context.Context, o *view.Observation) error {
	live := &corev1.ConfigMap{}
	found, err := r.Objects.GetCached(ctx, desired.LiveName(o.Network.Name), live)
	if err != nil {
		return err
	}
	if found && kube.Owns(o.Network, live) {
		o.LiveConfig = live
	}

	inLive := live.Annotations[desired.BegunAnnotation]
	genesisHash := cmp.Or(o.Cluster().KnownGenesisHash(), o.Cluster().GenesisDecision().Hash)
	if restoresChain(o.Network, genesisHash) {
		o.Begun = o.Network.Spec.Restore.GenesisHash
		return nil
	}
	if genesisHash == "" {
		startsAfresh := lists.Every(o.Pods, func(v *view.Pod) bool { return v.InState(api.StateAwaitingGenesis) })
		if !startsAfresh {
			o.Begun = inLive // a pod that does not answer may have that genesis
		}
		return nil
	}

	inGenesis := o.Genesis.HashText() == genesisHash && o.Genesis.ConfigMap.Annotations[desired.BegunAnnotation] != ""
	inStatus := view.HighestBlock(&o.Network.Status).Height > 0
	inPods := slices.ContainsFunc(o.Pods.WithGenesis(), func(v *view.Pod) bool {
		return v.Node.GenesisHash == genesisHash && v.Node.Height > 0
	})
	if inGenesis || inStatus || inPods || inLive == genesisHash {
		o.Begun = genesisHash
	}
	return nil
}

// restoresChain reports whether spec.restore names a genesis, or any while the network has none.
func restoresChain(n *v1alpha1.PoSNetwork, genesisHash string) bool {
	return n.Spec.Restore != nil && (genesisHash == "" || genesisHash == n.Spec.Restore.GenesisHash)
}
