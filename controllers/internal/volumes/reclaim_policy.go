package volumes

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/internal/retained"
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

// policyChange is what is to become of the reclaim policy of a volume.
type policyChange int

const (
	keepPolicy    policyChange = iota
	retainPolicy               // it becomes Retain
	releasePolicy              // it becomes what it was before that
)

// checkedPolicy is the result of the last check of a claim's volume.
type checkedPolicy struct {
	claim   types.UID
	policy  policyChange // what was wanted
	seen    sighting     // from which the mark was computed
	checked time.Time

	policyDiffers bool // the policy has yet to be changed
	refused       bool // the operator may not read the volume, or may not change its policy
	markRefused   bool // it may not write this mark, and does not try again
}

// SyncReclaimPolicies applies spec.storage.retention to the volumes of the validators, the desks, the webhooks and the
// backup, and marks the retained ones with what they hold. Before the genesis they have nothing to lose, and those of a
// rehearsal or an unfinished restore are copies: they keep their policy, but their class may retain them. During a pause
// it only reads. The result is valid after an error too.
func (s *Syncer) SyncReclaimPolicies(ctx context.Context, in *Input) (Reclaiming, error) {
	retain := desired.Retained(in.Network)
	onlyMarks := in.Genesis == nil || in.Rehearsal || (in.Restoring && retain)
	claims, err := s.claimsWithData(ctx, in)

	var result Reclaiming
	checks := map[string]checkedPolicy{}
	for _, c := range claims {
		wanted := checkedPolicy{claim: c.UID, policy: releasePolicy, seen: in.sight(c)}
		switch {
		case onlyMarks:
			wanted.policy = keepPolicy
		case retain:
			wanted.policy = retainPolicy
		case wanted.seen.mark.Role == retained.Backup: // whatever happens to the network, it never becomes easier to delete
			wanted.policy = keepPolicy
		}

		check, done, syncErr := s.checkVolume(ctx, in, c, wanted)
		err = errors.Join(err, syncErr)
		if done {
			checks[c.Name] = check
		}
		if check.policyDiffers {
			result.Differs = fmt.Sprintf("spec.storage.retention is not applied yet to the volume of claim %s", c.Name)
		}
		if check.refused && check.policy == retainPolicy {
			result.Impossible = "the operator may not read or change PersistentVolumes, so it cannot make them outlive " +
				"their claims and the namespace: see docs/backup.md#retain-the-volumes"
		}
	}
	s.Memory.policies = checks
	return result, err
}

// claimsWithData are the bound claims of the network, and that of its backup.
func (s *Syncer) claimsWithData(ctx context.Context, in *Input) (bound []*corev1.PersistentVolumeClaim, err error) {
	n := in.Network
	var backupClaim string
	if n.Spec.Backup != nil {
		backupClaim = n.Spec.Backup.ClaimName
	}
	add := func(c *corev1.PersistentVolumeClaim) {
		if view.Bound(c) && c.Spec.VolumeName != "" {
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

	if backupClaim != "" {
		c := &corev1.PersistentVolumeClaim{}
		_, err = s.Objects.Get(ctx, backupClaim, c)
		add(c)
	}
	return bound, err
}

// checkVolume gives the volume of a claim its policy and its mark, unless the same was wanted of it lately. It reports
// whether nothing is left to do.
func (s *Syncer) checkVolume(
	ctx context.Context, in *Input, c *corev1.PersistentVolumeClaim, check checkedPolicy,
) (_ checkedPolicy, done bool, _ error) {
	last := s.Memory.policies[c.Name]
	unchanged := last.claim == check.claim && last.policy == check.policy && reflect.DeepEqual(last.seen, check.seen)
	if unchanged && s.Now().Sub(last.checked) < PolicyCheckInterval {
		return last, true, nil
	}
	check.checked, check.markRefused = s.Now(), unchanged && last.markRefused

	volume := &corev1.PersistentVolume{}
	err := s.Objects.APIReader.Get(ctx, client.ObjectKey{Name: c.Spec.VolumeName}, volume)
	switch {
	case apierrors.IsNotFound(err):
		return check, true, nil
	case kube.Classify(err) == kube.ClassRefused:
		check.refused = true
		return check, true, nil
	case err != nil:
		check.policyDiffers = check.policy != keepPolicy
		return check, false, fmt.Errorf("get PersistentVolume %s: %w", c.Spec.VolumeName, err)
	}

	// Networks may share the claim of a backup. If each put its mark back, they would take turns for ever.
	keepsMark := check.markRefused || (unchanged && check.seen.mark.Role == retained.Backup)

	// One write has both, so that no volume is retained without its mark.
	next := withPolicy(volume, c, check.policy)
	changesPolicy := next.Spec.PersistentVolumeReclaimPolicy != volume.Spec.PersistentVolumeReclaimPolicy
	if mark := check.seen.markFor(next, c, s.Now()); mark != "" && !keepsMark {
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, retained.Annotation, mark)
	}
	if reflect.DeepEqual(volume, next) {
		return check, true, nil
	}

	if in.Network.Spec.Paused {
		check.policyDiffers = changesPolicy
		return check, false, nil
	}
	err = s.Objects.Patch(ctx, volume, next)
	if kube.Classify(err) == kube.ClassRefused {
		check.refused, check.markRefused = changesPolicy, !changesPolicy
		return check, true, nil
	}
	check.policyDiffers = changesPolicy && err != nil
	return check, err == nil, err
}

// withPolicy returns a copy of a claim's volume that is retained, or has its former policy back.
func withPolicy(volume *corev1.PersistentVolume, c *corev1.PersistentVolumeClaim, change policyChange) *corev1.PersistentVolume {
	// Kubernetes deletes a volume without a claim as soon as its policy allows that. The patch fails if it has lost it since.
	ref := volume.Spec.ClaimRef
	staysBound := volume.Status.Phase == corev1.VolumeBound && ref != nil && ref.UID == c.UID && c.DeletionTimestamp.IsZero()
	former := volume.Annotations[FormerPolicyAnnotation]

	next := volume.DeepCopy()
	switch {
	case change == retainPolicy && !Retained(volume):
		metav1.SetMetaDataAnnotation(&next.ObjectMeta, FormerPolicyAnnotation, string(volume.Spec.PersistentVolumeReclaimPolicy))
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	case change == releasePolicy && former != "" && staysBound:
		delete(next.Annotations, FormerPolicyAnnotation)
		next.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimPolicy(former)
	}
	return next
}
