package observe

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/invitation"
)

// InvitedBlock is the trusted block of the invitation; zero without one, or if a later recovery may have undone it.
func invitedBlock(invited *invitation.Invitation, records *recovering.State) desired.TrustedBlock {
	if invited == nil || invited.Trusted == nil {
		return desired.TrustedBlock{}
	}
	if records.Adopted && records.MayHaveLost(invited.Trusted.Height, invited.Recoveries) {
		return desired.TrustedBlock{}
	}
	return desired.TrustedBlock(*invited.Trusted)
}

// observeRecovery finds the recovery records that the pods are to have, and how far they are with them.
func (r *Reader) observeRecovery(ctx context.Context, o *view.Observation) error {
	n := o.Network
	kept := &corev1.ConfigMap{}
	found, err := r.Objects.GetCached(ctx, desired.RecoveriesName(n.Name), kept)
	if err != nil {
		return err
	}
	if found && kube.Owns(n, kept) {
		o.KeptRecoveries = kept
	}

	observeInvitedRecords(o)
	in := recoveryInput(o)
	if in.Spec != nil {
		given := &corev1.ConfigMap{}
		found, err := r.Objects.Get(ctx, in.Spec.ConfigMap, given) // it lacks the label that the cache selects
		if err != nil {
			return err
		}
		if found {
			in.Files = kube.FilesOf(given)
		}
	}

	o.Recovery = recovering.Decide(in)
	if !o.Rehearsal { // the backup may end before that block
		o.InvitedBlock = invitedBlock(o.Invitation, &o.Recovery)
	}
	if o.Recovery.List != nil {
		o.Begun = in.Genesis.String()
	}

	parent, lost := recovering.Rewind(in.Highest, o.Recovery.List, in.Last)
	if lost && o.Recovery.Adopted { // all later steps, and the next status, continue from the record's parent
		o.Network = n.DeepCopy()
		o.Network.Status.HighestBlock = &parent
		o.Network.Status.Height = min(n.Status.Height, parent.Height)
		o.Check.Replaced = false
	}
	return nil
}

// observeInvitedRecords finds the records of the invitation. They are too large for the annotations in which the
// genesis keeps the rest of it, so they come from the live settings or the durable copy once its ConfigMap is deleted.
func observeInvitedRecords(o *view.Observation) {
	if o.Invitation == nil {
		return
	}
	o.InvitedRecords = o.Invitation.Recoveries
	for _, copied := range []*corev1.ConfigMap{o.LiveConfig, o.KeptRecoveries} {
		if o.InvitedRecords == nil && copied != nil {
			o.InvitedRecords = recovering.ParseOwn(copied.Data[desired.InvitedRecoveryKey], o.Invitation.Genesis.Hash())
		}
	}

	complete := *o.Invitation
	complete.Recoveries = o.InvitedRecords
	if o.Genesis != nil && o.Genesis.ConfigMap.Annotations[desired.FingerprintAnnotation] == complete.Fingerprint() {
		o.Invitation = &complete
	}
}

// recoveryInput is what package recovering needs, apart from the ConfigMap of the spec.
func recoveryInput(o *view.Observation) recovering.Input {
	n := o.Network
	in := recovering.Input{
		Spec:    n.Spec.Recovery,
		Paused:  n.Spec.Paused,
		Invited: o.InvitedRecords,
		Last:    n.Status.Recovery,
		Highest: view.HighestBlock(&n.Status),
	}

	genesisHash := cmp.Or(o.Cluster().KnownGenesisHash(), o.Cluster().GenesisDecision().Hash, o.Begun)
	if o.Invitation != nil {
		genesisHash = o.Invitation.Genesis.Hash().String()
	}
	_ = in.Genesis.UnmarshalText([]byte(genesisHash)) // it stays zero without a genesis

	if o.LiveConfig != nil {
		in.Live = o.LiveConfig.Data[desired.RecoveryKey]
	}
	if o.KeptRecoveries != nil {
		in.Kept = o.KeptRecoveries.Data[desired.RecoveryKey]
	}
	for _, v := range o.Pods.WithGenesis() {
		if !o.Cluster().MayBeStranger(v) {
			in.Pods = append(in.Pods, recovering.Pod{Name: v.Pod.Name, Node: v.Node, Outdated: o.PodTemplate().Outdated(v)})
		}
	}
	return in
}
