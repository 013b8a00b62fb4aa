package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// recordBegun annotates the genesis of a chain that has begun, and returns it. After a crash before the write, the
// next reconcile finds the same evidence.
func (r *Reconciler) recordBegun(ctx context.Context, genesis *storedGenesis, begun string) (*storedGenesis, error) {
	if begun == "" || genesis.hash() != begun || managedElsewhere(genesis.configMap) {
		return genesis, nil
	}
	next, err := r.storeRecord(ctx, genesis.configMap, desired.BegunAnnotation, true)
	if err != nil {
		return genesis, err
	}
	return &storedGenesis{genesis.Genesis, next.(*corev1.ConfigMap)}, nil
}

// patchBegunSetting corrects the live setting where applyWorkload does not. That step is skipped during a pause, which
// is when people reset pods, and after a step that is blocked. And it cannot remove the setting of an earlier chain
// from a restored ConfigMap.
func (r *Reconciler) patchBegunSetting(ctx context.Context, o *observation) error {
	stalled := apimeta.IsStatusConditionTrue(o.net.Status.Conditions, v1alpha1.ConditionStalled)
	mayBeBlocked := stalled && o.net.Status.Reason != v1alpha1.ReasonReconcileFailing // a failed step is retried
	appliedLater := o.begun != "" && !o.net.Spec.Paused && !mayBeBlocked
	if o.live == nil || appliedLater {
		return nil
	}
	next := o.live.DeepCopy()
	desired.SetBegun(next, o.begun)
	return r.patchIfChanged(ctx, o.live, next)
}
