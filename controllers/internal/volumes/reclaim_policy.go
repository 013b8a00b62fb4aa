package volumes

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
)

// retainPatch makes a PersistentVolume outlive its claim.
const retainPatch = `{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}`

// Retained reports whether a volume, which may be nil, is known to outlive its claim.
func Retained(volume *corev1.PersistentVolume) bool {
	return volume != nil && volume.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimRetain
}

// retainVolume makes a volume outlive its claim, and reports whether it does. volume is nil if it could not be read.
func (s *Syncer) retainVolume(ctx context.Context, volume *corev1.PersistentVolume) (bool, error) {
	if volume == nil || Retained(volume) {
		return volume != nil, nil
	}
	next := volume.DeepCopy()
	next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain

	err := s.Objects.Writer("patch", next).Patch(ctx, next, client.MergeFrom(volume), client.FieldOwner(kube.FieldOwner))
	if err != nil && !kube.LacksRight(err) {
		return false, fmt.Errorf("retain PersistentVolume %s: %w", volume.Name, err)
	}
	return err == nil, nil
}

// ReclaimPolicyDiffers names the volumes that would be deleted with their claims although others are retained; empty:
// none. The volume of a successor or of a new pod has the policy of its storage class, not that of the other volumes.
func (in *Input) ReclaimPolicyDiffers() string {
	var unprotected []string
	var ordinals []int32
	anyRetained := false
	for ordinal := range desired.Replicas(in.Network) {
		switch volume := in.Volumes[ordinal]; {
		case Retained(volume):
			anyRetained = true
		case volume != nil:
			unprotected = append(unprotected, volume.Name)
			ordinals = append(ordinals, ordinal)
		}
	}
	if !anyRetained || len(unprotected) == 0 || !desired.Retained(in.Network) {
		return ""
	}

	named := unprotected[:min(len(unprotected), maxNamedVolumes)]
	return fmt.Sprintf("%s bound with reclaimPolicy Delete while other volumes have Retain, "+
		"so deleting the claim or the namespace would delete the keys: run kubectl patch pv %s -p '%s'",
		in.claimsAre(ordinals), strings.Join(named, " "), retainPatch)
}
