package durable

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// RecordRestore stores or removes the record and the hold of a restore, and marks a rehearsal, all in one write. It
// returns the genesis if it has written that. After a crash before the write, the pods keep their template, and the next
// reconcile finds the same state.
func (s *Syncer) RecordRestore(ctx context.Context, in *Input) (*view.Genesis, error) {
	holder := in.Validators.HistoryHolder()
	if holder == nil {
		return nil, nil
	}

	next, err := withOptionalRecord(holder, desired.RestoreAnnotation, in.Restore.Record)
	if err != nil {
		return nil, err
	}
	next, err = withOptionalRecord(next, desired.HoldAnnotation, in.Restore.Hold)
	if err != nil {
		return nil, err
	}
	if in.Rehearsal {
		next, err = kube.WithRecord(next, desired.RehearsalAnnotation, true)
		if err != nil {
			return nil, err
		}
	}
	if next == holder {
		return nil, nil
	}

	if err := s.Objects.Patch(ctx, holder, next); err != nil {
		return nil, err
	}
	if configMap, isGenesis := next.(*corev1.ConfigMap); isGenesis {
		return in.Genesis.WithConfigMap(configMap), nil
	}
	return nil, nil
}

// withOptionalRecord is [kube.WithRecord], and removes the annotation if record is nil. If there is none to remove, it
// returns holder itself.
func withOptionalRecord[T any](holder client.Object, annotation string, record *T) (client.Object, error) {
	if record != nil {
		return kube.WithRecord(holder, annotation, record)
	}
	if holder.GetAnnotations()[annotation] == "" {
		return holder, nil
	}
	next := holder.DeepCopyObject().(client.Object)
	delete(next.GetAnnotations(), annotation)
	return next, nil
}
