package kube

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// SyncMetadata edits the metadata of an object that is not applied as a whole, and adds spec.metadata. It removes the
// network from the owners, unless edit adds it again: for a reference with the UID of a deleted one, the garbage
// collector would delete the object. The network never owns a Secret that the user has made.
func (k *Objects) SyncMetadata(
	ctx context.Context, o client.Object, edit func(*metav1.ObjectMeta),
) error {
	next := o.DeepCopyObject().(client.Object)
	m := metav1.ObjectMeta{
		Labels:          next.GetLabels(),
		Annotations:     next.GetAnnotations(),
		OwnerReferences: WithoutOwner(next.GetOwnerReferences(), v1alpha1.Kind, k.Network.Name),
	}
	edit(&m)
	if _, isSecret := o.(*corev1.Secret); isSecret && !HasOwnLabels(k.Network, o) {
		m.OwnerReferences = WithoutOwner(m.OwnerReferences, v1alpha1.Kind, k.Network.Name)
	}
	desired.InheritMetadata(k.Network, &m)
	next.SetLabels(m.Labels)
	next.SetAnnotations(m.Annotations)
	next.SetOwnerReferences(m.OwnerReferences)
	return k.unlessUndone(o, next, func() error { return k.Patch(ctx, o, next) })
}

// unlessUndone makes a patch of metadata, unless admission has just undone the same one: a policy may set another value for a
// label of spec.metadata. The patch must leave the API server's answer in next.
func (k *Objects) unlessUndone(old, next client.Object, patch func() error) error {
	before, wanted := metadataOf(old), metadataOf(next)
	if k.Memory.undone[ObjectName(old)] == before+wanted {
		return nil
	}
	if err := patch(); err != nil {
		return err
	}

	if before != wanted && metadataOf(next) == before {
		if k.Memory.undone == nil {
			k.Memory.undone = map[string]string{}
		}
		k.Memory.undone[ObjectName(old)] = before + wanted
	}
	return nil
}

// metadataOf has the part of an object that the operator patches.
func metadataOf(o client.Object) string {
	var owners []types.UID
	for _, ref := range o.GetOwnerReferences() {
		owners = append(owners, ref.UID)
	}
	return fmt.Sprintf("%q %q %q %q", o.GetUID(), o.GetLabels(), o.GetAnnotations(), owners)
}

// PatchPod uses no optimistic locking: the kubelet often writes to a starting pod, and the patch has only our own keys.
func (k *Objects) PatchPod(ctx context.Context, old, next *corev1.Pod) error {
	err := k.unlessUndone(old, next, func() error {
		return k.Writer("patch", next).Patch(ctx, next, client.MergeFrom(old), client.FieldOwner(FieldOwner))
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate pod %s: %w", old.Name, err)
	}
	return nil
}

// SyncUnlessManagedElsewhere edits the metadata of a Secret or the genesis. If another controller manages the object,
// it only removes the network from its owners.
func (k *Objects) SyncUnlessManagedElsewhere(
	ctx context.Context, o client.Object, edit func(*metav1.ObjectMeta),
) error {
	if !ManagedElsewhere(o) {
		return k.SyncMetadata(ctx, o, edit)
	}
	released := o.DeepCopyObject().(client.Object)
	released.SetOwnerReferences(WithoutOwner(released.GetOwnerReferences(), v1alpha1.Kind, k.Network.Name))
	return k.Patch(ctx, o, released)
}
