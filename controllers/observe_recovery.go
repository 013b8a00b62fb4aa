package controllers

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/recovering"
)

// observeRecovery finds the recovery records that the pods are to have, and how far they are with them.
func (r *Reconciler) observeRecovery(ctx context.Context, o *observation) error {
	n := o.net
	kept := &corev1.ConfigMap{}
	found, err := read(ctx, r.Client, n, desired.RecoveriesName(n.Name), kept)
	if err != nil {
		return err
	}
	if found && owns(n, kept) {
		o.keptRecoveries = kept
	}

	observeInvitedRecords(o)
	in := recoveryInput(o)
	if in.Spec != nil {
		given := &corev1.ConfigMap{}
		found, err := read(ctx, r.Reader, n, in.Spec.ConfigMap, given) // it lacks the label that the cache selects
		if err != nil {
			return err
		}
		if found {
			in.Files = filesOf(given)
		}
	}

	o.recovery = recovering.Decide(in)
	if o.recovery.List != nil {
		o.begun = in.Genesis.String()
	}

	parent, lost := recovering.Rewind(in.Highest, o.recovery.List, in.Last)
	if lost && o.recovery.Adopted { // all later steps, and the next status, continue from the record's parent
		o.net = n.DeepCopy()
		o.net.Status.HighestBlock = &parent
		o.net.Status.Height = min(n.Status.Height, parent.Height)
		o.check.replaced = false
	}
	return nil
}

// observeInvitedRecords finds the records of the invitation. They are too large for the annotations in which the
// genesis keeps the rest of it, so they come from the live settings or the durable copy once its ConfigMap is deleted.
func observeInvitedRecords(o *observation) {
	if o.invitation == nil {
		return
	}
	o.invitedRecords = o.invitation.Recoveries
	for _, copied := range []*corev1.ConfigMap{o.live, o.keptRecoveries} {
		if o.invitedRecords == nil && copied != nil {
			o.invitedRecords = recovering.ParseOwn(copied.Data[desired.InvitedRecoveryKey], o.invitation.Genesis.Hash())
		}
	}

	complete := *o.invitation
	complete.Recoveries = o.invitedRecords
	if o.genesis != nil && o.genesis.configMap.Annotations[desired.FingerprintAnnotation] == complete.Fingerprint() {
		o.invitation = &complete
	}
}

// recoveryInput is what package recovering needs, apart from the ConfigMap of the spec.
func recoveryInput(o *observation) recovering.Input {
	n := o.net
	in := recovering.Input{
		Spec:    n.Spec.Recovery,
		Paused:  n.Spec.Paused,
		Invited: o.invitedRecords,
		Last:    n.Status.Recovery,
		Highest: highestBlock(&n.Status),
	}

	genesisHash := cmp.Or(o.knownGenesisHash(), o.decideGenesis().Hash, o.begun)
	if o.invitation != nil {
		genesisHash = o.invitation.Genesis.Hash().String()
	}
	_ = in.Genesis.UnmarshalText([]byte(genesisHash)) // it stays zero without a genesis

	if o.live != nil {
		in.Live = o.live.Data[desired.RecoveryKey]
	}
	if o.keptRecoveries != nil {
		in.Kept = o.keptRecoveries.Data[desired.RecoveryKey]
	}
	for _, v := range o.withGenesis() {
		if !o.mayBeStranger(v) {
			in.Pods = append(in.Pods, recovering.Pod{Name: v.pod.Name, Node: v.node, Outdated: o.outdated(v, o.templates)})
		}
	}
	return in
}
