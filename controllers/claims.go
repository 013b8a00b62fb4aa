package controllers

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
)

// claimPlan is which volume claims a network needs.
type claimPlan struct {
	replicas int32
	size     resource.Quantity // what each claim has to ask for
	stopped  bool              // no claim is created, since a person may be restoring volumes
}

// deleteEmptyClaims deletes claims without a volume that were created for an earlier PoSNetwork of this name, or for a
// spec that has been corrected since then: they may ask for a storage class that does not exist. It returns the others.
func (r *Reconciler) deleteEmptyClaims(
	ctx context.Context, n *v1alpha1.PoSNetwork, claims []*corev1.PersistentVolumeClaim,
) (kept []*corev1.PersistentVolumeClaim, err error) {
	for _, c := range claims {
		if !isEmptyClaim(c) || !c.DeletionTimestamp.IsZero() || !isOutdatedClaim(n, c) {
			kept = append(kept, c)
			continue
		}
		err := r.writer("delete", c).Delete(ctx, c, client.Preconditions{UID: &c.UID, ResourceVersion: &c.ResourceVersion})
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("delete the volume claim %s, which never had a volume: %w", c.Name, err)
		}
	}
	return kept, nil
}

// isEmptyClaim reports whether a claim has never had a volume and does not wait for data. Claims of snapshots wait, and
// so do those with a selector, such as Velero's while it restores a volume.
func isEmptyClaim(c *corev1.PersistentVolumeClaim) bool {
	return c.Status.Phase == corev1.ClaimPending && c.Spec.VolumeName == "" && !restoresData(c)
}

// isOutdatedClaim reports whether a claim was created for an earlier network of this name, or for another spec.storage.
func isOutdatedClaim(n *v1alpha1.PoSNetwork, c *corev1.PersistentVolumeClaim) bool {
	want := desired.Claim(n, 0, desired.VolumeSize(n))
	createdFor, known := c.Annotations[desired.StorageAnnotation]
	otherSpec := known && createdFor != want.Annotations[desired.StorageAnnotation]
	return c.CreationTimestamp.Before(&n.CreationTimestamp) || otherStorage(want, c) || otherSpec
}

// otherStorage reports whether a claim asks for another storage class or access mode than the declared one.
func otherStorage(want, c *corev1.PersistentVolumeClaim) bool {
	class := want.Spec.StorageClassName
	otherClass := class != nil && (c.Spec.StorageClassName == nil || *class != *c.Spec.StorageClassName)
	return otherClass || !slices.Equal(want.Spec.AccessModes, c.Spec.AccessModes)
}

// ensureClaims updates the volume claims, and creates missing ones before the StatefulSet controller does: its template
// has the size, the storage class and the metadata with which the network was created.
func (r *Reconciler) ensureClaims(ctx context.Context, o *observation, plan claimPlan) (problems, error) {
	if err := r.syncClaimMetadata(ctx, o); err != nil {
		return o.tolerateRefusedClaim(err)
	}
	if plan.stopped {
		return nil, nil
	}

	for ordinal := range plan.replicas {
		// A pod on a machine has a volume, even if its claim was deleted by force: a person may still restore that.
		v := o.pod(ordinal)
		scheduled := v != nil && v.pod.Spec.NodeName != ""
		if o.claim(ordinal) != nil || scheduled {
			continue
		}
		if err := r.createClaim(ctx, o.net, desired.Claim(o.net, ordinal, plan.size)); err != nil {
			return o.tolerateRefusedClaim(err)
		}
	}
	return nil, nil
}

// tolerateRefusedClaim turns a refused write of a claim into a problem if there is a chain, which needs the next steps.
func (o *observation) tolerateRefusedClaim(err error) (problems, error) {
	if o.genesis == nil || !claimRefused(err) {
		return nil, err
	}
	return problems{problem(v1alpha1.ReasonObjectRefused,
		"the API server refuses a request, so spec.storage is not in effect for each volume claim: %v", err)}, nil
}

// claimRefused reports whether a quota, an admission policy or the storage class does not allow a claim.
func claimRefused(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err)
}

func (r *Reconciler) createClaim(ctx context.Context, n *v1alpha1.PoSNetwork, c *corev1.PersistentVolumeClaim) error {
	err := r.writer("create", c).Create(ctx, c, client.FieldOwner(FieldOwner))
	if apierrors.IsForbidden(err) { // a quota refuses a claim that exists too, and the cache may not have it yet
		exists, _ := read(ctx, r.Reader, n, c.Name, &corev1.PersistentVolumeClaim{})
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
func (r *Reconciler) syncClaimMetadata(ctx context.Context, o *observation) error {
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		a, answers := o.answeredAddress(ordinal)
		inUse := answers || o.genesis != nil && bound(c)
		if !inUse || !c.DeletionTimestamp.IsZero() {
			continue
		}

		err := r.syncMetadata(ctx, o.net, c, func(m *metav1.ObjectMeta) {
			desired.DisablePruning(m)
			if answers {
				m.Annotations[desired.AddressAnnotation] = a.String()
			}
			// Earlier versions had the StatefulSet own them.
			m.OwnerReferences = withoutOwner(m.OwnerReferences, "StatefulSet", o.net.Name)
			if !desired.Retained(o.net) {
				m.OwnerReferences = append(m.OwnerReferences, desired.PlainReference(o.net))
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
