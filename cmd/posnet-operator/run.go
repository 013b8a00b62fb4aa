package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/manager"
	"github.com/posnet/posnet/pkg/telemetry"
)

func run(ctx context.Context, o options) error {
	logger, err := setupLogging(o)
	if err != nil {
		return err
	}
	kube, err := config.GetConfig()
	if err != nil {
		return fmt.Errorf("find the cluster: %w; run in a cluster, or set KUBECONFIG", err)
	}
	kube.QPS, kube.Burst = o.kubeAPIQPS, o.kubeAPIBurst
	manager.EvictOnce(kube)
	o.Version, o.Namespaced = telemetry.Build().Version, len(o.watchNamespaces) > 0
	o.DetectedDomain, o.HelmRelease = detectDomain(os.DirFS("/"), o.Namespace), os.Getenv("HELM_RELEASE")
	kube.UserAgent = "posnet-operator/" + o.Version
	namespaces, err := checkNamespaces(ctx, kube, o.watchNamespaces, logger)
	if err != nil {
		return err
	}
	mgr, err := newManager(kube, o, namespaces.Served)
	if err != nil {
		return err
	}
	if o.ClusterAssignsUID, err = onOpenShift(mgr.GetRESTMapper()); err != nil {
		return err
	}
	nodes := chainclient.New(o.nodeTimeout)
	defer nodes.CloseIdle()
	if len(o.watchNamespaces) == 0 || len(namespaces.Served) > 0 { // a cache without namespaces would watch all
		if err := manager.Add(mgr, manager.NewReconciler(mgr, nodes, o.Config), o.workers); err != nil {
			return err
		}
	}
	if err := errors.Join(mgr.Add(namespaces), addChecks(mgr)); err != nil {
		return err
	}
	build := telemetry.Build()
	logger.InfoContext(ctx, "operator starting", slog.String("version", build.Version), slog.String("revision", build.Revision),
		slog.String("image", o.Image), slog.String("namespace", o.Namespace),
		slog.String("cluster_domain", o.ClusterDomain), slog.String("detected_domain", o.DetectedDomain))
	err = mgr.Start(ctx)
	if errors.Is(err, manager.ErrNamespacesChanged) && ctx.Err() == nil {
		logger.Info("operator restarting", slog.String("reason", err.Error()))
		return restart()
	}
	if err != nil {
		return fmt.Errorf("run the operator: %w", err)
	}
	logger.Info("operator stopped")
	return nil
}

func setupLogging(o options) (*slog.Logger, error) {
	level, err := telemetry.ParseLevel(o.logLevel)
	if err != nil {
		return nil, fmt.Errorf("--log-level: %w", err)
	}
	format, err := telemetry.ParseFormat(o.logFormat)
	if err != nil {
		return nil, fmt.Errorf("--log-format: %w", err)
	}
	logging := telemetry.NewLogging(telemetry.LogOptions{Level: level, Format: format, Service: logService})
	logging.SetDefault()
	ctrl.SetLogger(logging.Logr())
	klog.SetLoggerWithOptions(logr.FromSlogHandler(withoutTerminatingNamespaces(logging.Logger.Handler())), klog.ContextualLogger(true))
	if err := metrics.Registry.Register(logging.Messages); err != nil {
		return nil, fmt.Errorf("register log metrics: %w", err)
	}
	return logging.Logger, nil
}

func newScheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	return scheme
}

func newManager(kube *rest.Config, o options, served []string) (ctrl.Manager, error) {
	// Caches hold what the operator made and nothing else of the cluster.
	byObject := map[client.Object]cache.ByObject{}
	for _, kind := range manager.Owned {
		byObject[kind] = cache.ByObject{Label: labels.SelectorFromSet(labels.Set{desired.ManagedByLabel: desired.ManagedBy})}
	}
	namespaces := map[string]cache.Config{} // if empty: all
	for _, n := range served {
		namespaces[n] = cache.Config{}
	}
	mgr, err := ctrl.NewManager(kube, ctrl.Options{
		Scheme:                        newScheme(),
		Metrics:                       metricsserver.Options{BindAddress: o.metricsAddress},
		HealthProbeBindAddress:        o.healthAddress,
		LeaderElection:                o.leaderElect,
		LeaderElectionID:              "posnet-operator", // the name of the Lease
		LeaderElectionNamespace:       o.Namespace,
		LeaderElectionReleaseOnCancel: true,
		LeaseDuration:                 &o.leaseDuration,
		RenewDeadline:                 &o.leaseRenewal,
		RetryPeriod:                   &o.leaseRetry,
		GracefulShutdownTimeout:       &o.gracefulShutdown,
		Cache: cache.Options{
			ByObject: byObject, DefaultNamespaces: namespaces, DefaultTransform: manager.Transform,
		},
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: manager.Uncached}},
	})
	if err != nil {
		return nil, fmt.Errorf("set up the manager: %w", err)
	}
	return mgr, nil
}

// onOpenShift reports whether the cluster is an OpenShift, whose default policy refuses fixed user ids.
func onOpenShift(mapper apimeta.RESTMapper) (bool, error) {
	_, err := mapper.KindsFor(schema.GroupVersionResource{Group: "security.openshift.io", Resource: "securitycontextconstraints"})
	if err != nil && !apimeta.IsNoMatchError(err) {
		return false, fmt.Errorf("ask whether the cluster is an OpenShift: %w", err)
	}
	return err == nil, nil
}

func addChecks(mgr ctrl.Manager) error {
	// An operator that waits for the lease is ready too: it fills its caches all the same. Once ready it stays so: a leader begins more
	// watches later.
	var ready atomic.Bool
	caches := func(r *http.Request) error {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		if !ready.Load() && !mgr.GetCache().WaitForCacheSync(ctx) {
			return errors.New("caches are not filled yet")
		}
		ready.Store(true)
		return nil
	}
	return errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("caches", caches))
}
