package volumes

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// ClaimPlan is which volume claims a network needs.
type ClaimPlan struct {
	Replicas int32
	Size     resource.Quantity // what each claim has to ask for
	Stopped  bool              // no claim is created, since a person may be restoring volumes
}

// DeleteEmptyClaims deletes claims without a volume that were created for an earlier PoSNetwork of this name, or for a
// spec that has been corrected since then: they may ask for a storage class that does not exist. It returns the others.
func (s *Syncer) DeleteEmptyClaims(ctx context.Context, in *Input) (kept []*corev1.PersistentVolumeClaim, err error) {
	for _, c := range in.Claims {
		if !in.isDiscarded(c) {
			kept = append(kept, c)
			continue
		}
		err := s.Objects.Writer("delete", c).Delete(ctx, c, client.Preconditions{UID: &c.UID, ResourceVersion: &c.ResourceVersion})
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("delete the volume claim %s, which never had a volume: %w", c.Name, err)
		}
	}
	return kept, nil
}

// isDiscarded reports whether [Syncer.DeleteEmptyClaims] deletes a claim.
func (in *Input) isDiscarded(c *corev1.PersistentVolumeClaim) bool {
	return !in.IsUserClaim(c) && view.IsEmptyClaim(c) && c.DeletionTimestamp.IsZero() && isOutdatedClaim(in.Network, c)
}

// ClaimIsDue reports whether a pod is about to get a new claim: it has none, or its claim is being deleted.
func (in *Input) ClaimIsDue(plan ClaimPlan) bool {
	if plan.Stopped {
		return false
	}
	for ordinal := range plan.Replicas {
		if c := in.Claim(ordinal); c == nil || !c.DeletionTimestamp.IsZero() || in.isDiscarded(c) {
			return true
		}
	}
	return false
}

// isOutdatedClaim reports whether a claim was created for an earlier network of this name, or for another spec.storage.
func isOutdatedClaim(n *v1alpha1.PoSNetwork, c *corev1.PersistentVolumeClaim) bool {
	want := desired.Claim(n, 0, desired.VolumeSize(n))
	_, known := c.Annotations[desired.StorageAnnotation]
	otherSpec := known && !isCreatedAs(want, c)
	return c.CreationTimestamp.Before(&n.CreationTimestamp) || otherStorage(want, c) || otherSpec
}

// isCreatedAs reports whether a claim was created for the declared storage, whatever admission has made of it.
func isCreatedAs(want, c *corev1.PersistentVolumeClaim) bool {
	return c.Annotations[desired.StorageAnnotation] == want.Annotations[desired.StorageAnnotation]
}

// otherStorage reports whether a claim asks for another storage class or access mode than the declared one.
func otherStorage(want, c *corev1.PersistentVolumeClaim) bool {
	if isCreatedAs(want, c) {
		return false
	}
	class := want.Spec.StorageClassName
	otherClass := class != nil && (c.Spec.StorageClassName == nil || *class != *c.Spec.StorageClassName)
	return otherClass || !slices.Equal(want.Spec.AccessModes, c.Spec.AccessModes)
}

// EnsureClaims updates the volume claims, and creates missing ones before the StatefulSet controller does: its template
// has the metadata of the day on which it was created, and not the size to which the volumes have grown.
func (s *Syncer) EnsureClaims(ctx context.Context, in *Input, plan ClaimPlan) (problem.List, error) {
	ofMetadata, err := in.tolerateRefusedClaim(s.syncClaimMetadata(ctx, in))
	if kube.Classify(err) == kube.ClassFailed && in.Genesis != nil { // as while a webhook is down; no pod needs the metadata
		temporary := kube.Refused(err)
		temporary.Transient = true
		ofMetadata, err = problem.List{temporary}, nil
	}
	if err != nil {
		return nil, err
	}

	ofNew, err := in.tolerateRefusedClaim(s.createClaims(ctx, in, plan))
	return append(ofMetadata, ofNew...), err
}

// RefreshOwnedClaims returns the claims after [Syncer.EnsureClaims]. It reads those again that are to be retained and
// still belonged to the network, since the status would otherwise warn of an owner that has just been removed.
func (s *Syncer) RefreshOwnedClaims(ctx context.Context, in *Input) []*corev1.PersistentVolumeClaim {
	claims := slices.Clone(in.Claims)
	isNetwork := func(ref metav1.OwnerReference) bool { return ref.UID == in.Network.UID }
	for i, c := range claims {
		if !desired.Retained(in.Network) || !view.Bound(c) || !slices.ContainsFunc(c.OwnerReferences, isNetwork) {
			continue
		}
		current := &corev1.PersistentVolumeClaim{}
		if found, _ := s.Objects.Get(ctx, c.Name, current); found && current.UID == c.UID { // after an error, the warning stays
			claims[i] = current
		}
	}
	return claims
}

func (s *Syncer) createClaims(ctx context.Context, in *Input, plan ClaimPlan) error {
	if plan.Stopped {
		return nil
	}

	for ordinal := range plan.Replicas {
		// A pod on a machine has a volume, even if its claim was deleted by force: a person may still restore that.
		v := in.Pod(ordinal)
		scheduled := v != nil && v.Pod.Spec.NodeName != ""
		if in.Claim(ordinal) != nil || scheduled {
			continue
		}
		if err := s.createClaim(ctx, desired.Claim(in.Network, ordinal, plan.Size)); err != nil {
			return kube.WithRemedy(err, "correct spec.storage")
		}
	}
	return nil
}

// tolerateRefusedClaim turns a refused write of a claim into a problem if there is a chain, which needs the next steps.
func (in *Input) tolerateRefusedClaim(err error) (problem.List, error) {
	if in.Genesis == nil || !claimRefused(err) {
		return nil, err
	}
	refused := kube.Refused(err)
	refused.Message = "spec.storage is not in effect for each volume claim, because " + refused.Message
	return problem.List{refused}, nil
}

// claimRefused reports whether a quota, an admission policy or the storage class does not allow a claim.
func claimRefused(err error) bool {
	return kube.Classify(err) == kube.ClassRefused
}

func (s *Syncer) createClaim(ctx context.Context, c *corev1.PersistentVolumeClaim) error {
	err := s.Objects.Writer("create", c).Create(ctx, c, client.FieldOwner(kube.FieldOwner))
	if apierrors.IsForbidden(err) { // a quota refuses a claim that exists too, and the cache may not have it yet
		exists, _ := s.Objects.Get(ctx, c.Name, &corev1.PersistentVolumeClaim{})
		if exists {
			return nil
		}
	}
	if client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create volume claim %s: %w", c.Name, err)
	}
	return nil
}

// syncClaimMetadata records the validator's address on each volume claim, and makes the network its owner only if its
// data is to be deleted with it. It runs before the steps that give stake to the keys on the volumes. A claim is not
// changed before it is bound, since each write restarts the binding.
func (s *Syncer) syncClaimMetadata(ctx context.Context, in *Input) error {
	for _, c := range in.ManagedClaims() {
		ordinal, _ := desired.ClaimOrdinal(in.Network.Name, c.Name)
		a, answers := in.AnsweredAddress(ordinal)
		inUse := answers || in.Genesis != nil && view.Bound(c)
		if !inUse || !c.DeletionTimestamp.IsZero() {
			continue
		}

		err := s.Objects.SyncMetadata(ctx, c, func(m *metav1.ObjectMeta) {
			desired.DisablePruning(m)
			if answers {
				m.Annotations[desired.AddressAnnotation] = a.String()
			}
			if in.Rehearsal {
				m.Annotations[desired.RehearsalAnnotation] = "true"
			}
			// Earlier versions had the StatefulSet own them.
			m.OwnerReferences = kube.WithoutOwner(m.OwnerReferences, "StatefulSet", in.Network.Name)
			if !desired.Retained(in.Network) {
				m.OwnerReferences = append(m.OwnerReferences, desired.PlainReference(in.Network))
			}
		})
		if err != nil {
			return err
		}
	}
	return s.releaseUserClaims(ctx, in)
}
