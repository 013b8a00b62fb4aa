package durable

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// RecordBegun annotates the genesis of a chain that has begun, and returns it. After a crash before the write, the
// next reconcile finds the same evidence.
func (s *Syncer) RecordBegun(ctx context.Context, genesis *view.Genesis, begun string) (*view.Genesis, error) {
	if begun == "" || genesis.HashText() != begun || kube.ManagedElsewhere(genesis.ConfigMap) {
		return genesis, nil
	}
	next, err := s.Objects.StoreRecord(ctx, genesis.ConfigMap, desired.BegunAnnotation, true)
	if err != nil {
		return genesis, err
	}
	return genesis.WithConfigMap(next.(*corev1.ConfigMap)), nil
}

// PatchBegunSetting corrects the live setting where Apply does not. That step is skipped during a pause, which
// is when people reset pods, and after a step that is blocked. And it cannot remove the setting of an earlier chain
// from a restored ConfigMap.
func (s *Syncer) PatchBegunSetting(ctx context.Context, in *Input) error {
	stalled := apimeta.IsStatusConditionTrue(in.Network.Status.Conditions, v1alpha1.ConditionStalled)
	mayBeBlocked := stalled && in.Network.Status.Reason != v1alpha1.ReasonReconcileFailing // a failed step is retried
	appliedLater := in.Begun != "" && !in.Network.Spec.Paused && !mayBeBlocked
	if in.LiveConfig == nil || appliedLater {
		return nil
	}
	next := in.LiveConfig.DeepCopy()
	desired.SetBegun(next, in.Begun)
	return s.Objects.Patch(ctx, in.LiveConfig, next)
}
