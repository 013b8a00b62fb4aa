package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/node/chain"
)

// keepRecoveries stores the records that the pods have adopted where they outlive the spec, the live settings and the
// network. After a crash before the write, the next reconcile finds them in the live settings.
func (r *Reconciler) keepRecoveries(ctx context.Context, o *observation) error {
	want := desired.RecoveriesConfigMap(o.net, recovering.File(o.recovery.Keep), recovering.File(o.invitedRecords))
	if len(want.Data) == 0 {
		return nil
	}

	stored, err := r.live(ctx, o.net, want)
	switch {
	case err != nil:
		return err
	case stored == nil:
		return r.create(ctx, want)
	case !owns(o.net, stored):
		return foreign(stored)
	case o.keptRecoveries == nil || stored.GetResourceVersion() != o.keptRecoveries.ResourceVersion:
		return nil // the decision was made without this version
	}
	next := o.keptRecoveries.DeepCopy()
	next.Data = want.Data
	return r.patchIfChanged(ctx, o.keptRecoveries, next)
}

// diagnoseRecovery reports a record that is refused or pending.
func diagnoseRecovery(o *observation) problems {
	return o.recovery.Problems(func(a chain.Address) recovering.Validator { return describeValidator(o, a) })
}

func describeValidator(o *observation, a chain.Address) recovering.Validator {
	v := recovering.Validator{Address: a, Owner: o.validator(a).Owner}
	if record := o.history.of(a); record.Address == a {
		v.Pod = desired.PodName(o.net.Name, record.Ordinal)
	}
	return v
}

// skipsBlocks reports whether the next block is one of the empty ones after a recovery that accepts a loss.
func skipsBlocks(o *observation) bool {
	return o.chain != nil && !o.recovery.Pending && o.recovery.List.MustBeEmpty(o.chain.status.Height+1)
}

// emitRecovery emits an event when the status first shows a record, and when it shows its block as final.
func (r *Reconciler) emitRecovery(n *v1alpha1.PoSNetwork, was, is *v1alpha1.RecoveryStatus) {
	if is == nil {
		return
	}
	isNew := was == nil || was.Fingerprint != is.Fingerprint
	switch {
	case isNew && is.Pending:
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, "RecoveryAdopted", "Recover",
			"The pods get the recovery record %s of spec.recovery", is.Fingerprint)
	case !isNew && was.Pending && !is.Pending:
		r.Events.Eventf(n, nil, corev1.EventTypeNormal, "RecoveryFinished", "Recover",
			"Block %d with the recovery record %s is final, and the chain continues", is.Height, is.Fingerprint)
	}
}
