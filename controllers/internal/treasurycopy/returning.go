package treasurycopy

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
)

// putBack creates the treasury's Secret from the copy of a network that returns. It returns nil if the key stays away:
// a secret store would find its Secret taken, and could not write it.
func (s *Syncer) putBack(
	ctx context.Context, in *Input, kept *corev1.Secret, bound []*corev1.PersistentVolume,
) (*corev1.Secret, error) {
	isEntitled := hasOwnerAmong(bound, kept) && in.hasNameOf(kept)
	if !isEntitled || kept.Annotations[storeAnnotation] == "true" {
		return nil, nil
	}

	name := desired.TreasuryName(in.Network.Name)
	original := desired.AccountSecret(in.Network, name, kept.Data[desired.AccountKey], string(kept.Data[desired.AddressKey]))
	if err := s.Objects.Create(ctx, original); err != nil { // which fails if a Secret has appeared meanwhile
		return nil, err
	}
	s.Objects.Eventf(original, corev1.EventTypeNormal, "TreasuryPutBack", "PutBackTreasury",
		"The network has returned to its volumes, so Secret %s was restored from the operator's copy %s", name, kept.Name)
	return original, nil
}

// JoinWaits is why a network must not join its chain yet; empty if it may. A join begins with a new treasury, which would
// take the place of the one that is about to return. Only the node on a reserved volume shows whether this is a return.
// The status then records its genesis, and from there on no treasury is created.
func (s *Syncer) JoinWaits(ctx context.Context, in *Input) (string, error) {
	n := in.Network
	beginsJoin := n.Spec.Join != nil && n.Spec.Restore == nil && n.Status.GenesisHash == "" && in.Genesis == nil
	if s.Namespace == "" || s.Namespaced || !beginsJoin || in.GenesisInConflict() {
		return "", nil
	}
	original, err := s.Objects.Secret(ctx, desired.TreasuryName(n.Name))
	if err != nil || original != nil {
		return "", err
	}

	var all corev1.PersistentVolumeList
	if err := s.Objects.APIReader.List(ctx, &all); err != nil && !kube.LacksRight(err) {
		return "", fmt.Errorf("list the PersistentVolumes: %w", err)
	}
	for i := range all.Items {
		volume := &all.Items[i]
		ref := volume.Spec.ClaimRef
		if volume.Annotations[VolumeAnnotation] == "" || ref == nil || ref.Namespace != n.Namespace {
			continue
		}

		ordinal, ofValidator := desired.ClaimOrdinal(n.Name, ref.Name)
		isReserved := ref.UID == "" || volume.Status.Phase == corev1.VolumeBound
		pod := in.Pod(ordinal)
		hasNoChain := pod != nil && pod.Node != nil && pod.Node.GenesisHash == ""
		if ofValidator && ordinal < desired.Replicas(n) && isReserved && !hasNoChain {
			return fmt.Sprintf("the node on PersistentVolume %s has yet to report its chain", volume.Name), nil
		}
	}
	return "", nil
}
