package volumes

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
)

// A claim goes with its namespace, and its volume with the claim, unless the volume's reclaim policy is Retain.

const (
	// FormerPolicyAnnotation on a PersistentVolume is the reclaim policy that spec.storage.retention has replaced.
	FormerPolicyAnnotation = v1alpha1.Group + "/former-reclaim-policy"
	// PolicyCheckInterval is how often the reclaim policy of a volume is read again. Volumes are not watched.
	PolicyCheckInterval = time.Minute
)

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

// Reclaiming is how far the reclaim policies of a network's volumes follow spec.storage.retention.
type Reclaiming struct {
	// Differs is what has yet to be changed, and Impossible why the operator cannot retain a volume. Either may be empty.
	Differs, Impossible string
}

// checkedPolicy is the result of the last check of a claim's volume.
type checkedPolicy struct {
	claim   types.UID
	retain  bool // what was wanted
	refused bool // the operator may not read the volume, or may not change it
	checked time.Time
}

// SyncReclaimPolicies applies spec.storage.retention to the volumes of the validators, the desks, the webhooks and the
// backup. Before the genesis they have nothing to lose, and those of a rehearsal or an unfinished restore are copies.
// During a pause it only reads. The result is valid after an error too.
func (s *Syncer) SyncReclaimPolicies(ctx context.Context, in *Input) (Reclaiming, error) {
	retain := desired.Retained(in.Network)
	if in.Genesis == nil || in.Rehearsal || (in.Restoring && retain) {
		return Reclaiming{}, nil
	}
	claims, err := s.claimsWithData(ctx, in, retain)

	var result Reclaiming
	checks := map[string]checkedPolicy{}
	for _, c := range claims {
		check := s.Memory.policies[c.Name]
		if check.claim != c.UID || check.retain != retain || s.Now().Sub(check.checked) >= PolicyCheckInterval {
			done, syncErr := s.syncReclaimPolicy(ctx, in, c, retain)
			refused := kube.Classify(syncErr) == kube.ClassRefused
			if !done && !refused {
				result.Differs = fmt.Sprintf("spec.storage.retention is not applied yet to the volume of claim %s", c.Name)
				err = errors.Join(err, syncErr)
				continue
			}
			check = checkedPolicy{claim: c.UID, retain: retain, refused: refused, checked: s.Now()}
		}

		checks[c.Name] = check
		if check.refused && retain {
			result.Impossible = "the operator may not read or change PersistentVolumes, so it cannot make them outlive " +
				"their claims and the namespace: see docs/backup.md#retain-the-volumes"
		}
	}
	s.Memory.policies = checks
	return result, err
}

// claimsWithData are the bound claims of the network. That of the backup is among them only if it is to be retained:
// whatever happens to the network, its backup never becomes easier to delete.
func (s *Syncer) claimsWithData(ctx context.Context, in *Input, retain bool) (bound []*corev1.PersistentVolumeClaim, err error) {
	n := in.Network
	var backupClaim string
	if n.Spec.Backup != nil {
		backupClaim = n.Spec.Backup.ClaimName
	}
	add := func(c *corev1.PersistentVolumeClaim) {
		if view.Bound(c) && c.Spec.VolumeName != "" && (retain || c.Name != backupClaim) {
			bound = append(bound, c)
		}
	}

	for _, c := range in.Claims {
		add(c)
	}
	var labelled corev1.PersistentVolumeClaimList
	if err := s.Objects.List(ctx, map[string]string{desired.NetworkLabel: n.Name}, &labelled); err != nil {
		return bound, err
	}
	for i := range labelled.Items {
		if companion.IsData(n, &labelled.Items[i]) {
			add(&labelled.Items[i])
		}
	}

	if backupClaim != "" && retain {
		c := &corev1.PersistentVolumeClaim{}
		_, err = s.Objects.Get(ctx, backupClaim, c)
		add(c)
	}
	return bound, err
}

// syncReclaimPolicy retains the volume of a claim, or puts its former policy back. It reports whether nothing is left to do.
func (s *Syncer) syncReclaimPolicy(ctx context.Context, in *Input, c *corev1.PersistentVolumeClaim, retain bool) (bool, error) {
	volume := &corev1.PersistentVolume{}
	if err := s.Objects.APIReader.Get(ctx, client.ObjectKey{Name: c.Spec.VolumeName}, volume); err != nil {
		err = client.IgnoreNotFound(fmt.Errorf("get PersistentVolume %s: %w", c.Spec.VolumeName, err))
		return err == nil, err
	}

	// Kubernetes deletes a volume without a claim as soon as its policy allows that. The patch fails if it has lost it since.
	ref := volume.Spec.ClaimRef
	staysBound := volume.Status.Phase == corev1.VolumeBound && ref != nil && ref.UID == c.UID && c.DeletionTimestamp.IsZero()
	former := volume.Annotations[FormerPolicyAnnotation]

	next := volume.DeepCopy()
	switch {
	case retain && !Retained(volume):
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, FormerPolicyAnnotation, string(volume.Spec.PersistentVolumeReclaimPolicy))
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	case !retain && former != "" && staysBound:
		delete(next.Annotations, FormerPolicyAnnotation)
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimPolicy(former)
	default:
		return true, nil
	}

	if in.Network.Spec.Paused {
		return false, nil
	}
	err := s.Objects.Patch(ctx, volume, next)
	return err == nil, err
}
