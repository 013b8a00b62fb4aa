package volumes

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// AdmitGenesis returns why no new chain may begin on the network's volumes, or beside those of an earlier network.
func (s *Syncer) AdmitGenesis(ctx context.Context, in *Input) (problem.List, error) {
	if foreign := in.foreignClaims(); len(foreign) > 0 {
		return problem.List{problem.New(v1alpha1.ReasonForeignClaim,
			"no chain begins on the volume of another application, which the label %s of claim %s names: "+
				"delete this PoSNetwork, and give it another name; if the volume is meant for this network, then %s",
			desired.NameLabel, desired.ClaimName(in.Network.Name, foreign[0]), in.labelAdvice(foreign))}, nil
	}

	remains, _, err := s.remains(ctx, in)
	if err != nil || len(remains) == 0 {
		return nil, err
	}
	return in.oldVolumes(remains, "no new chain begins; to continue its chain", desired.BeginAnewAdvice(in.Network)), nil
}

// AdmitJoin returns why a network that has not joined yet must not do so with new keys: those with its stake may be on the
// volumes of an earlier network, and the chain may have halted without them.
func (s *Syncer) AdmitJoin(ctx context.Context, in *Input) (problem.List, error) {
	newest := in.Recovery.List
	if !newest.Includes(in.InvitedRecords) {
		newest = in.InvitedRecords
	}
	record := newest.Newest()

	remains, returned, err := s.remains(ctx, in)
	remains = slices.DeleteFunc(remains, func(v *corev1.PersistentVolume) bool { return endedBy(record, retained.Parse(v.Annotations)) })
	hasHeir := slices.ContainsFunc(in.Pods, func(v *view.Pod) bool { return v.Node != nil && isHeir(v.Node.Address, record, remains) })
	if err != nil || returned || hasHeir || len(remains) == 0 {
		return nil, err
	}
	return in.oldVolumes(remains, "this one does not join with new keys; to continue with the old validators",
		desired.JoinAnewAdvice(in.Network)), nil
}

// isHeir reports whether a recovery, which may be nil, continues the chain with the new keys of a pod. Keys from
// keysSecretRef may be those of an old volume, which alone has the record of what they have signed.
func isHeir(address chain.Address, record *recovery.Record, remains []*corev1.PersistentVolume) bool {
	if record == nil || !record.HasMember(address) {
		return false
	}
	return !slices.ContainsFunc(remains, func(volume *corev1.PersistentVolume) bool {
		mark := retained.Parse(volume.Annotations)
		return mark != nil && mark.Validator == address.String()
	})
}

// endedBy reports whether a recovery has continued the chain without the validator of a volume. Both may be nil.
func endedBy(record *recovery.Record, mark *retained.Mark) bool {
	if record == nil || mark == nil || slices.Contains(mark.Recoveries, retained.RecoveryID(record.ID.String())) {
		return false
	}
	address, err := chain.ParseAddress(mark.Validator)
	return err == nil && !record.HasMember(address)
}

// WithOldVolumes adds retained volumes to the problems of a network that is to be restored or recovered. Git applies a
// network again with the spec.restore and spec.recovery of an earlier loss, whose remedies would give up the blocks on
// those volumes. It changes only what the status says, and so stops neither.
func (s *Syncer) WithOldVolumes(ctx context.Context, in *Input, found problem.List) (problem.List, error) {
	isRefusal := func(p policy.Problem) bool { return p.Reason == v1alpha1.ReasonRecoveryRefused }
	cannotRestore := in.Restoring && problem.Has(found, v1alpha1.ReasonStartAtRisk)
	isStuck := !in.GenesisDecision().Exists() && (cannotRestore || slices.ContainsFunc(found, isRefusal))
	restored := slices.IndexFunc(found, func(p policy.Problem) bool { return p.Reason == v1alpha1.ReasonRestored })
	if in.Rehearsal || (!isStuck && restored < 0) {
		return found, nil
	}

	remains, returned, err := s.remains(ctx, in)
	found = slices.Clone(found)
	switch {
	case returned && isStuck && cannotRestore:
		return slices.Insert(found, 0, problem.New(v1alpha1.ReasonOldVolumes,
			"the claims are bound to volumes with the ledger, which need no backup: remove spec.restore until the network is ready")), nil
	case returned || len(remains) == 0:
		return found, err
	case isStuck:
		const consequence = "no backup may be needed; to continue its chain without a loss"
		first := in.oldVolumes(remains, consequence, "if they are unusable, see docs/backup.md#restore")
		return append(first, slices.DeleteFunc(found, isRefusal)...), nil
	}

	found[restored].Message = fmt.Sprintf("%s may have later blocks than the backup: to continue on them without a loss, "+
		"see docs/backup.md#restore-a-namespace; %s", volumeNames(remains), found[restored].Message)
	return found, nil
}

func volumeNames(volumes []*corev1.PersistentVolume) string {
	var names []string
	for _, volume := range volumes {
		names = append(names, volume.Name)
	}
	return policy.FirstOf(names, 3, ", ", "the PersistentVolumes %s")
}

// oldVolumes is the problem that gives both ways on.
func (in *Input) oldVolumes(remains []*corev1.PersistentVolume, consequence, alternative string) problem.List {
	return problem.List{problem.New(v1alpha1.ReasonOldVolumes,
		"an earlier network of this name has left %s, so %s, "+
			"run kubectl posnet restore FILE --identity backup.key --volumes --namespace=%s "+
			"(it first says what to delete), or without a saved file see docs/backup.md#return-without-a-saved-file; %s",
		volumeNames(remains), consequence, in.Network.Namespace, alternative)}
}

// foreignClaims are the ordinals whose claims are labelled as another application's. It may delete them by that label.
func (in *Input) foreignClaims() (ordinals []int32) {
	for ordinal := range desired.Replicas(in.Network) {
		if c := in.Claim(ordinal); in.IsUserClaim(c) && desired.OfOtherApplication(c.Labels) {
			ordinals = append(ordinals, ordinal)
		}
	}
	return ordinals
}

// remains are the retained volumes on which a validator of this namespace and name may have had a ledger, and that no pod
// has now. returned means that one of the network's claims is bound to a volume with a ledger. Nothing is found if the
// operator may not list volumes, or if the owner wants a new beginning.
func (s *Syncer) remains(ctx context.Context, in *Input) (remains []*corev1.PersistentVolume, returned bool, _ error) {
	if desired.BeginsAnew(in.Network) || !desired.Retained(in.Network) {
		return nil, false, nil
	}

	var all corev1.PersistentVolumeList
	err := s.Objects.APIReader.List(ctx, &all)
	if apierrors.IsForbidden(err) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("list the PersistentVolumes: %w", err)
	}

	for i := range all.Items {
		volume := &all.Items[i]
		ref := volume.Spec.ClaimRef
		if ref == nil || ref.Namespace != in.Network.Namespace || !Retained(volume) || !volume.DeletionTimestamp.IsZero() {
			continue
		}
		ordinal, ofValidator := desired.ClaimOrdinal(in.Network.Name, ref.Name)
		mark := retained.Parse(volume.Annotations)
		if !ofValidator || (mark != nil && mark.Chain == "") {
			continue
		}

		// The owner may have reserved the volume for its claim again, and not yet deleted the one with the empty volume.
		claim := in.Claim(ordinal)
		displaced := view.Bound(claim) && claim.Spec.VolumeName != volume.Name
		returned = returned || (view.Bound(claim) && !displaced && mark != nil)
		lostItsClaim := ref.UID != "" && (claim == nil || claim.UID != ref.UID) // its phase may not say so yet
		if displaced || lostItsClaim || volume.Status.Phase == corev1.VolumeReleased {
			remains = append(remains, volume)
		}
	}
	return remains, returned, nil
}
