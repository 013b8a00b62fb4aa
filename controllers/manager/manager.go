// Package manager has a controller-runtime manager call the reconciler: on every change of a network or of its objects, and for several
// networks concurrently. Its tests run with the race detector, and are those that need a real API server.
package manager

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
)

// Owned are the kinds of objects that a network consists of. Those with the operator's label are watched, and cached.
var Owned = []client.Object{
	&appsv1.StatefulSet{}, &corev1.Service{}, &corev1.ServiceAccount{}, &corev1.ConfigMap{}, &policyv1.PodDisruptionBudget{},
	&networkingv1.NetworkPolicy{}, &networkingv1.Ingress{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{},
}

// Uncached are the kinds that the operator may not watch. It reads them from the API server.
var Uncached = []client.Object{&corev1.Secret{}, &appsv1.Deployment{}, &batchv1.CronJob{}, &batchv1.Job{}}

// Transform makes cached objects smaller. Networks keep their managed fields, which alone show that a field was set to "".
func Transform(o any) (any, error) {
	if _, isNetwork := o.(*v1alpha1.PoSNetwork); isNetwork {
		return o, nil
	}
	return cache.TransformStripManagedFields()(o)
}

// The backoff of a reconcile that fails. Nodes are polled and deadlines checked only in reconciles, so its limit is far
// below the default of 17 minutes.
const (
	firstRetryDelay = 5 * time.Millisecond
	maxRetryDelay   = 30 * time.Second
)

// podWatcher is a reconciler that needs the last state of deleted pods.
type podWatcher interface {
	PodDeleted(*corev1.Pod)
}

func deletedPods(watcher podWatcher) handler.EventHandler {
	return handler.Funcs{
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if pod, ok := e.Object.(*corev1.Pod); ok {
				watcher.PodDeleted(pod)
			}
		},
	}
}

// NewReconciler returns a reconciler on the manager's clients.
func NewReconciler(mgr ctrl.Manager, nodes controllers.Nodes, c controllers.Config) *controllers.Reconciler {
	return &controllers.Reconciler{
		Client: mgr.GetClient(), Reader: mgr.GetAPIReader(), Nodes: nodes,
		Events: mgr.GetEventRecorder(controllers.FieldOwner), Log: slog.Default(), Config: c, Now: time.Now,
	}
}

// Add registers a reconciler of PoSNetworks and its watches. At most workers networks are reconciled concurrently, and no network by two of them.
func Add(mgr ctrl.Manager, r reconcile.Reconciler, workers int) error {
	// Pods, volumes and retained objects have no owner reference to the network; their label names it.
	byLabel := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []reconcile.Request {
		name := o.GetLabels()[desired.NetworkLabel]
		if name == "" {
			return nil
		}
		return []reconcile.Request{{Namespace: o.GetNamespace(), Name: name}}
	})
	changed := builder.WithPredicates(predicate.ResourceVersionChangedPredicate{})
	backoff := workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](firstRetryDelay, maxRetryDelay)
	// The priority queue ranks the networks that exist at the start last, so they would starve while others are polled.
	options := controller.Options{MaxConcurrentReconciles: workers, RateLimiter: backoff, UsePriorityQueue: new(false)}
	b := ctrl.NewControllerManagedBy(mgr).Named("posnetwork").For(&v1alpha1.PoSNetwork{}, changed).WithOptions(options)
	for _, kind := range Owned {
		b.Watches(kind, byLabel, changed)
	}
	if watcher, ok := r.(podWatcher); ok {
		b.Watches(&corev1.Pod{}, deletedPods(watcher))
	}
	if err := b.Complete(r); err != nil {
		return fmt.Errorf("set up the PoSNetwork controller: %w", err)
	}
	return nil
}
