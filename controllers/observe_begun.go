package controllers

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/httpapi/api"
)

// observeBegun finds out whether the chain has ever had a block. On an empty volume, a late first start and a start
// after a loss look alike, so the nodes must be told. Any one of the genesis ConfigMap, the live ConfigMap, the status
// and the pods is evidence, and restores the first two.
func (r *Reconciler) observeBegun(ctx context.Context, o *observation) error {
	live := &corev1.ConfigMap{}
	found, err := read(ctx, r.Client, o.net, desired.LiveName(o.net.Name), live)
	if err != nil {
		return err
	}
	if found && owns(o.net, live) {
		o.live = live
	}

	inLive := live.Annotations[desired.BegunAnnotation]
	genesisHash := cmp.Or(o.knownGenesisHash(), o.decideGenesis().Hash)
	if restoresChain(o.net, genesisHash) {
		o.begun = o.net.Spec.Restore.GenesisHash
		return nil
	}
	if genesisHash == "" {
		startsAfresh := every(o.pods, func(v *podView) bool { return v.inState(api.StateAwaitingGenesis) })
		if !startsAfresh {
			o.begun = inLive // a pod that does not answer may have that genesis
		}
		return nil
	}

	inGenesis := o.genesis.hash() == genesisHash && o.genesis.configMap.Annotations[desired.BegunAnnotation] != ""
	inStatus := highestBlock(&o.net.Status).Height > 0
	inPods := slices.ContainsFunc(o.withGenesis(), func(v *podView) bool {
		return v.node.GenesisHash == genesisHash && v.node.Height > 0
	})
	if inGenesis || inStatus || inPods || inLive == genesisHash {
		o.begun = genesisHash
	}
	return nil
}
