package kube

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"time"

	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// FieldOwner is the field manager of the operator's writes.
const FieldOwner = "posnet-operator"

// Objects reads and writes the objects of one network, during one reconcile.
type Objects struct {
	Network *v1alpha1.PoSNetwork
	// Cache reads from caches (but not Secrets, Deployments, CronJobs and Jobs). Writes go through [Objects.writer].
	Cache client.Client
	// APIReader reads from the API server.
	APIReader client.Reader
	Events    events.EventRecorder
	Log       *slog.Logger // its lines name the network
	Now       func() time.Time
	Memory    *Memory

	isUrgent bool // see [Objects.Urgent]
}

// Get reads an object in the network's namespace from the API server; found is false if there is none.
func (k *Objects) Get(ctx context.Context, name string, into client.Object) (found bool, err error) {
	return read(ctx, k.APIReader, k.Network, name, into)
}

// GetCached is [Objects.Get] from the cache, which may lag, and lacks objects without the operator's label.
func (k *Objects) GetCached(ctx context.Context, name string, into client.Object) (found bool, err error) {
	return read(ctx, k.Cache, k.Network, name, into)
}

// List finds objects in the network's namespace that the operator has labelled.
func (k *Objects) List(ctx context.Context, labels map[string]string, into client.ObjectList) error {
	if err := k.Cache.List(ctx, into, client.InNamespace(k.Network.Namespace), client.MatchingLabels(labels)); err != nil {
		return fmt.Errorf("list %T: %w", into, err)
	}
	return nil
}

// Delete fails with a conflict if the object has changed since it was read.
func (k *Objects) Delete(ctx context.Context, o client.Object) error {
	unchanged := client.Preconditions{UID: new(o.GetUID()), ResourceVersion: new(o.GetResourceVersion())}
	err := k.Writer("delete", o).Delete(ctx, o, unchanged)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", ObjectName(o), err)
	}
	return nil
}

// Owns reports whether an object is the network's, and written by no other controller.
func (k *Objects) Owns(o client.Object) bool { return Owns(k.Network, o) && !ManagedElsewhere(o) }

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

// Patch patches the difference between two versions of an object, if there is one. A concurrent change is a
// conflict.
func (k *Objects) Patch(ctx context.Context, old, next client.Object) error {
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
	if err := k.confirmOwner(ctx, old, next); err != nil {
		return err
	}
	patch := client.MergeFromWithOptions(old, client.MergeFromWithOptimisticLock{})
	if err := k.Writer("patch", next).Patch(ctx, next, patch, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("patch %s: %w", old.GetName(), err)
	}
	return nil
}

// Create fails if the object exists.
func (k *Objects) Create(ctx context.Context, o client.Object) error {
	if err := k.Writer("create", o).Create(ctx, o, client.FieldOwner(FieldOwner)); err != nil {
		return fmt.Errorf("create %s: %w", ObjectName(o), err)
	}
	return nil
}

// Remove deletes an object that the spec does not ask for any more, if it is the network's.
func (k *Objects) Remove(ctx context.Context, o client.Object) error {
	found, err := k.GetCached(ctx, o.GetName(), o)
	if err != nil || !found || !Owns(k.Network, o) {
		return err
	}

	err = k.Writer("delete", o).Delete(ctx, o)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %T: %w", o, err)
	}
	return nil
}

// ObjectName is the kind and the name of an object, such as "Service web-api".
func ObjectName(o client.Object) string {
	return reflect.TypeOf(o).Elem().Name() + " " + o.GetName()
}
