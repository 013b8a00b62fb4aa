package controllers

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/observe"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// FieldOwner is the field manager of the operator's writes.
const FieldOwner = kube.FieldOwner

// The operator uses every right that these markers grant. Secrets are read one by one and never listed or cached. Where
// the operator changes owner references, OpenShift demands the right to delete (admission plugin
// OwnerReferencesPermissionEnforcement).
//
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks,verbs=get;list;watch
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks/status,verbs=patch
// +kubebuilder:rbac:groups=posnet.dev,resources=posnetworks/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=apps,resources=controllerrevisions,verbs=get
// +kubebuilder:rbac:groups="",resources=services;configmaps;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies;ingresses,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;patch;delete
// +kubebuilder:rbac:groups="",resources=pods/eviction,verbs=create
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=events,verbs=list
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
//
// It creates a pod as a dry run, and lists quotas, to learn when a refused rollout can continue.
//
// +kubebuilder:rbac:groups="",resources=pods,verbs=create
// +kubebuilder:rbac:groups="",resources=resourcequotas,verbs=list
//
// An operator that is limited to namespaces has no rights to machines, volumes and classes, and works without them.
//
// +kubebuilder:rbac:groups="",resources=nodes,verbs=get;list
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get;list;patch
// +kubebuilder:rbac:groups=scheduling.k8s.io,resources=priorityclasses,verbs=get
// +kubebuilder:rbac:groups=node.k8s.io,resources=runtimeclasses,verbs=get
//
// The Lease with which operators elect their leader, and its events, are in the operator's own namespace only.
//
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=posnet-system,resources=leases,verbs=get;create;update;patch
// +kubebuilder:rbac:groups="",namespace=posnet-system,resources=events,verbs=create;patch

// Nodes is the operator's access to nodes and to the pods beside them; [chainclient.Client] implements it over HTTP.
type Nodes interface {
	Node(ctx context.Context, host string) (chainclient.Node, error)
	Status(ctx context.Context, host, token string) (chainclient.Status, error)
	TooOld(ctx context.Context, host, token string) (bool, error)
	Validators(ctx context.Context, host, token string) (chainclient.Validators, error)
	Peers(ctx context.Context, host, token string) (chainclient.Peers, error)
	BlockHash(ctx context.Context, host, token string, height uint64) (chain.Hash, error)
	HasTransactions(ctx context.Context, host, token string, after, tip uint64) (bool, error)
	Attest(ctx context.Context, host string, secret []byte, networkUID string, ordinal int32) (chain.Identity, error)
	Genesis(ctx context.Context, host, token string, want chain.Hash) (*chain.Genesis, error)
	Params(ctx context.Context, host, token string) (*chain.Params, error)
	Account(ctx context.Context, host, token string, a chain.Address) (*chainclient.Account, error)
	Submit(ctx context.Context, host, token string, raw []byte) error
	Writer(ctx context.Context, host string) (progress.Status, error)
	Delivery(ctx context.Context, host string) (delivery.Status, error)
}

// Config is what differs between installations of the operator.
type Config struct {
	// Image is the operator's own image, for networks that name none.
	Image string
	// Version is the operator's own version.
	Version string
	// Namespace is where the operator runs; empty outside a cluster.
	Namespace string
	// Namespaced means that the operator serves only some namespaces.
	Namespaced bool
	// ClusterDomain is the DNS domain of the cluster, such as "cluster.local".
	ClusterDomain string
	// DetectedDomain is the DNS domain of the cluster according to the operator's own pod; empty if that is unknown.
	DetectedDomain string
	// HelmRelease is the release that has installed the operator, for commands in messages; empty without one.
	HelmRelease string
	// PollInterval is how often nodes are queried while nothing changes. At least 1 s.
	PollInterval time.Duration
	// CanaryPeriod is how long the first pod must have run on a new template before the next one is replaced.
	CanaryPeriod time.Duration
	// ClusterAssignsUID leaves the user ids of pods to the cluster, as OpenShift requires.
	ClusterAssignsUID bool
}

// reconcileTimeout ends a reconcile that hangs, such as in a read from a cache that cannot be filled, and so frees its
// worker. It leaves time to ask 200 nodes that do not answer.
const reconcileTimeout = 10 * time.Minute

// Reconciler makes each PoSNetwork a running chain. Package manager calls it on changes, for several networks
// concurrently.
type Reconciler struct {
	// Client reads from caches (but not Secrets, Deployments, CronJobs and Jobs) and writes.
	Client client.Client
	// Reader reads from the API server.
	Reader client.Reader
	Nodes  Nodes
	Events events.EventRecorder
	Log    *slog.Logger
	Config Config
	Now    func() time.Time

	mu        sync.Mutex
	memories  map[types.NamespacedName]*memory
	endedPods observe.EndedPods // see [Reconciler.PodDeleted]
}

// Reconcile brings one network closer to its spec. steps.go lists the steps.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()

	n := &v1alpha1.PoSNetwork{}
	err := r.Client.Get(ctx, request.NamespacedName, n)
	switch {
	case apierrors.IsNotFound(err):
		if known := r.forget(request.NamespacedName); known {
			r.logger(request.Namespace, request.Name).InfoContext(ctx, "The network was deleted", slog.String("reason", "NetworkDeleted"))
		}
		return reconcile.Result{}, nil
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("get PoSNetwork: %w", err)
	case !n.DeletionTimestamp.IsZero():
		// Owner references delete the objects, and the StatefulSet controller the volumes.
		return reconcile.Result{}, nil
	}
	return r.newReconciliation(n).run(ctx)
}

// retryAfter is the result of a reconcile that an error has ended. A conflict is usual, and not worth a log line.
func retryAfter(err error) (reconcile.Result, error) {
	if kube.Classify(err) == kube.ClassConflict {
		return reconcile.Result{RequeueAfter: conflictRetryDelay}, nil
	}
	return reconcile.Result{}, err
}
