package controllers

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// awaitsBackup is what the genesis of a restored network waits for.
const awaitsBackup = "the genesis comes from the backup of spec.restore"

// explainedByRestore reports whether the status of the restore says why a pod is not ready.
func explainedByRestore(o *observation, v *podView, now time.Time) bool {
	restores := restoreStatus(v).State.Running != nil || restoreFailure(v, now) != ""
	return o.restore.Active && (restores || v.hasChain())
}

// restoresChain reports whether spec.restore names a genesis, or any while the network has none.
func restoresChain(n *v1alpha1.PoSNetwork, genesisHash string) bool {
	return n.Spec.Restore != nil && (genesisHash == "" || genesisHash == n.Spec.Restore.GenesisHash)
}

// recordRestore stores or removes the record of a restore, and returns the genesis if it has written that. After a
// crash before the write, the pods keep their template, and the next reconcile finds the same state.
func (r *Reconciler) recordRestore(ctx context.Context, o *observation) (*storedGenesis, error) {
	holder := o.historyHolder()
	if holder == nil || o.restore.Record == nil && holder.GetAnnotations()[desired.RestoreAnnotation] == "" {
		return nil, nil
	}

	next, err := withRecord(holder, desired.RestoreAnnotation, o.restore.Record)
	if err != nil {
		return nil, err
	}
	if o.restore.Record == nil {
		delete(next.GetAnnotations(), desired.RestoreAnnotation)
	}
	if err := r.patchIfChanged(ctx, holder, next); err != nil {
		return nil, err
	}

	if configMap, isGenesis := next.(*corev1.ConfigMap); isGenesis {
		return &storedGenesis{o.genesis.Genesis, configMap}, nil
	}
	return nil, nil
}
