package controllers

import (
	"context"
	"fmt"
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// read reads an object of the network; found is false if there is none.
func read(
	ctx context.Context, from client.Reader, n *v1alpha1.PoSNetwork, name string, into client.Object,
) (found bool, err error) {
	err = from.Get(ctx, client.ObjectKey{Namespace: n.Namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T %s: %w", into, name, err)
	}
	return err == nil, nil
}

// patchIfChanged patches the difference between two versions of an object, if there is one. A concurrent change is a
// conflict.
func (r *Reconciler) patchIfChanged(ctx context.Context, old, next client.Object) error {
	if reflect.DeepEqual(old, next) { // as at rest, and much faster than computing a patch
		return nil
	}
	plain, err := client.MergeFrom(old).Data(next)
	if err != nil {
		return fmt.Errorf("compare two versions of %s: %w", old.GetName(), err)
	}
	if string(plain) == "{}" {
		return nil
	}
	if err := r.confirmOwner(ctx, old, next); err != nil {
		return err
	}
	patch := client.MergeFromWithOptions(old, client.MergeFromWithOptimisticLock{})
	if err := r.writer("patch", next).Patch(ctx, next, patch, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("patch %s: %w", old.GetName(), err)
	}
	return nil
}

// create fails if the object exists.
func (r *Reconciler) create(ctx context.Context, o client.Object) error {
	if err := r.writer("create", o).Create(ctx, o, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("create %s: %w", objectName(o), err)
	}
	return nil
}

// remove deletes an object that the spec does not ask for any more, if it is the network's.
func (r *Reconciler) remove(ctx context.Context, n *v1alpha1.PoSNetwork, o client.Object) error {
	found, err := read(ctx, r.Client, n, o.GetName(), o)
	if err != nil || !found || !owns(n, o) {
		return err
	}

	err = r.writer("delete", o).Delete(ctx, o)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %T: %w", o, err)
	}
	return nil
}

// objectName is the kind and the name of an object, such as "Service web-api".
func objectName(o client.Object) string {
	return reflect.TypeOf(o).Elem().Name() + " " + o.GetName()
}
