package durable

import (
	"context"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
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
