package durable

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/view"
)

// KeepRecoveries stores the records that the pods have adopted where they outlive the spec, the live settings and the
// network. After a crash before the write, the next reconcile finds them in the live settings.
func (s *Syncer) KeepRecoveries(ctx context.Context, in *Input) error {
	want := desired.RecoveriesConfigMap(in.Network, recovering.File(in.Recovery.Keep), recovering.File(in.InvitedRecords))
	if len(want.Data) == 0 {
		return nil
	}

	stored, err := s.Objects.Live(ctx, want)
	switch {
	case err != nil:
		return err
	case stored == nil:
		return s.Objects.Create(ctx, want)
	case !kube.Owns(in.Network, stored):
		return kube.Foreign(stored)
	case in.KeptRecoveries == nil || stored.GetResourceVersion() != in.KeptRecoveries.ResourceVersion:
		return nil // the decision was made without this version
	}
	next := in.KeptRecoveries.DeepCopy()
	next.Data = want.Data
	return s.Objects.Patch(ctx, in.KeptRecoveries, next)
}

// RecordRestore stores or removes the record of a restore, and returns the genesis if it has written that. After a
// crash before the write, the pods keep their template, and the next reconcile finds the same state.
func (s *Syncer) RecordRestore(ctx context.Context, in *Input) (*view.Genesis, error) {
	holder := in.Validators.HistoryHolder()
	if holder == nil || in.Restore.Record == nil && holder.GetAnnotations()[desired.RestoreAnnotation] == "" {
		return nil, nil
	}

	next, err := kube.WithRecord(holder, desired.RestoreAnnotation, in.Restore.Record)
	if err != nil {
		return nil, err
	}
	if in.Restore.Record == nil {
		delete(next.GetAnnotations(), desired.RestoreAnnotation)
	}
	if err := s.Objects.Patch(ctx, holder, next); err != nil {
		return nil, err
	}

	if configMap, isGenesis := next.(*corev1.ConfigMap); isGenesis {
		return &view.Genesis{Genesis: in.Genesis.Genesis, ConfigMap: configMap}, nil
	}
	return nil, nil
}
