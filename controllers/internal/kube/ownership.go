package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
)

// Owns reports whether an object belongs to the network: by its controller, or by its labels after a restore from a
// backup.
func Owns(n *v1alpha1.PoSNetwork, o client.Object) bool {
	if owner := metav1.GetControllerOfNoCopy(o); owner != nil {
		return owner.UID == n.UID
	}
	return HasOwnLabels(n, o)
}

// HasOwnLabels reports whether an object has the labels that the operator gives only to what it creates.
func HasOwnLabels(n *v1alpha1.PoSNetwork, o client.Object) bool {
	return o.GetLabels()[desired.ManagedByLabel] == desired.ManagedBy && o.GetLabels()[desired.NetworkLabel] == n.Name
}

// RefuseOtherNetwork refuses a Secret or a genesis that another PoSNetwork controls: the garbage collector is about to
// delete those of an earlier one. Any other controller may supply what the operator only reads.
func RefuseOtherNetwork(n *v1alpha1.PoSNetwork, o client.Object) error {
	if owner := metav1.GetControllerOfNoCopy(o); owner == nil || owner.Kind != v1alpha1.Kind || owner.UID == n.UID {
		return nil
	}
	return Foreign(o)
}

// How External Secrets and Sealed Secrets mark a Secret that they write without being its owner.
const (
	externalSecretsAnnotation = "reconcile.external-secrets.io/data-hash" //nolint:gosec // the name of an annotation
	SealedSecretsAnnotation   = "sealedsecrets.bitnami.com/managed"
)

// ManagedElsewhere reports whether another controller writes an object. The operator reads it, and never claims it.
func ManagedElsewhere(o client.Object) bool {
	if owner := metav1.GetControllerOfNoCopy(o); owner != nil && owner.Kind != v1alpha1.Kind {
		return true
	}
	annotations := o.GetAnnotations()
	return annotations[externalSecretsAnnotation] != "" || annotations[SealedSecretsAnnotation] == "true"
}

// Foreign is the problem of an object that belongs to something else. That of an earlier network of the same name may
// take minutes to be deleted: a cloud removes its load balancer first.
func Foreign(o client.Object) error {
	if o.GetDeletionTimestamp() != nil {
		return &problem.BlockedError{Problem: earlierOwner(o)}
	}
	remedy := "rename or delete one of them"
	if _, isAccount := o.(*corev1.ServiceAccount); isAccount {
		remedy += ", or set spec.podTemplate.serviceAccountName to use it"
	}
	return problem.Blocked(v1alpha1.ReasonConflict, "%s exists and does not belong to this network: %s", ObjectName(o), remedy)
}

func earlierOwner(o client.Object) policy.Problem {
	return policy.Problem{
		Reason:    v1alpha1.ReasonWaitingForDeletion,
		Message:   ObjectName(o) + " of an earlier owner is still being deleted",
		Transient: true,
		Object:    strings.ToLower(ObjectName(o)),
	}
}

// WithoutOwner removes the references to an owner. It modifies refs.
func WithoutOwner(refs []metav1.OwnerReference, kind, name string) []metav1.OwnerReference {
	return slices.DeleteFunc(refs, func(ref metav1.OwnerReference) bool { return ref.Kind == kind && ref.Name == name })
}

// confirmOwner must be called before a network is written as an owner of an object that exists. It fails with a
// conflict if the network is being deleted: the garbage collector would delete the chain despite `kubectl delete
// --cascade=orphan`.
func (k *Objects) confirmOwner(ctx context.Context, old, next metav1.Object) error {
	for _, ref := range next.GetOwnerReferences() {
		known := func(have metav1.OwnerReference) bool { return have.UID == ref.UID }
		if ref.Kind != v1alpha1.Kind || slices.ContainsFunc(old.GetOwnerReferences(), known) {
			continue
		}
		n := &v1alpha1.PoSNetwork{}
		err := k.APIReader.Get(ctx, client.ObjectKey{Namespace: old.GetNamespace(), Name: ref.Name}, n)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("confirm the owner of %s: %w", old.GetName(), err)
		}
		if err != nil || n.UID != ref.UID || !n.DeletionTimestamp.IsZero() {
			networks := schema.GroupResource{Group: v1alpha1.Group, Resource: "posnetworks"}
			return apierrors.NewConflict(networks, ref.Name, errors.New("it is being deleted"))
		}
	}
	return nil
}
