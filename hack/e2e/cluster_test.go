package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/hack/testing/require"
)

// Names of what the chart installs with the release name used here.
const (
	system   = "posnet-system"
	release  = "posnet"
	operator = "posnet-operator"
)

// repository is the root of the repository, seen from here.
const repository = "../.."

// env is the cluster under test.
type env struct {
	config *rest.Config
	api    client.Client
	image  string
	posnet string
	helm   string
}

// shared is made by the first test that needs a cluster; setupFailed says why it could not be made.
var (
	setup       sync.Once
	shared      *env
	setupFailed error
)

// needsCluster skips the test where there is no cluster.
func needsCluster(t *testing.T) {
	t.Helper()
	if os.Getenv("POSNET_TEST_KUBECONFIG") == "" {
		t.Skip("needs a cluster: run `make e2e`, or set the variables that the package comment names")
	}
}

// cluster returns the cluster with the operator that all parallel tests share. Call it after [parallel].
func cluster(t *testing.T) *env {
	t.Helper()
	needsCluster(t)
	setup.Do(func() { shared, setupFailed = prepare() })
	if setupFailed != nil {
		t.Fatalf("prepare the cluster: %v", setupFailed)
	}
	return shared
}

// onlyInFull skips a test, or a part of one, that `make test` leaves to `make test-all`.
func onlyInFull(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("runs without -short only: make test-all")
	}
}

// onlyInFullOrOnOtherKubernetes is [onlyInFull] for a test that depends on the version of Kubernetes. A short run
// includes it if KUBERNETES_VERSION chooses one, as the kind older-e2e does.
func onlyInFullOrOnOtherKubernetes(t *testing.T) {
	t.Helper()
	if os.Getenv("KUBERNETES_VERSION") == "" {
		onlyInFull(t)
	}
}

func prepare() (*env, error) {
	if os.Getenv("POSNET_E2E_POSNET") == "" {
		return nil, errors.New("POSNET_E2E_POSNET is not set")
	}
	e, err := connect()
	if err != nil {
		return nil, err
	}
	return e, e.install()
}

// connect reaches the cluster and installs nothing.
func connect() (*env, error) {
	e := &env{image: os.Getenv("POSNET_E2E_IMAGE"), posnet: os.Getenv("POSNET_E2E_POSNET"), helm: os.Getenv("POSNET_E2E_HELM")}
	if e.helm == "" || !strings.Contains(e.image, ":") {
		return nil, errors.New("POSNET_E2E_HELM and POSNET_E2E_IMAGE, as repository:tag, must be set")
	}
	var err error
	if e.config, err = clientcmd.BuildConfigFromFlags("", os.Getenv("POSNET_TEST_KUBECONFIG")); err != nil {
		return nil, err
	}
	e.config.QPS, e.config.Burst = 200, 400
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	if e.api, err = client.New(e.config, client.Options{Scheme: scheme}); err != nil {
		return nil, err
	}
	return e, e.installMonitoringKinds()
}

// installMonitoringKinds makes the cluster one that has the kinds of the Prometheus operator.
func (e *env) installMonitoringKinds() error {
	dir := os.Getenv("POSNET_E2E_MONITORING_CRDS")
	if dir == "" {
		return errors.New("POSNET_E2E_MONITORING_CRDS is not set")
	}
	args := []string{"apply", "--server-side", "--force-conflicts"}
	for _, kind := range []string{"podmonitors", "servicemonitors", "prometheusrules"} {
		args = append(args, "-f", filepath.Join(dir, "monitoring.coreos.com_"+kind+".yaml"))
	}
	if _, err := kubectl(args...); err != nil {
		return err
	}
	_, err := kubectl("wait", "--for=condition=Established", "--timeout=60s", "crd/podmonitors.monitoring.coreos.com",
		"crd/servicemonitors.monitoring.coreos.com", "crd/prometheusrules.monitoring.coreos.com")
	return err
}

// kubectl runs kubectl for the cluster under test.
func kubectl(args ...string) (string, error) {
	program := os.Getenv("POSNET_TEST_KUBECTL")
	if program == "" {
		program = "kubectl"
	}
	return run(context.Background(), program, append([]string{"--kubeconfig", os.Getenv("POSNET_TEST_KUBECONFIG")}, args...)...)
}

// canary is how long the first pod must run on a new template before the next one is replaced. By default that is half a minute, which each
// rollout here would wait for.
const canary = "canaryPeriod=2s"

// install brings the operator in with the chart, as a user does who has the Prometheus operator and Grafana.
func (e *env) install() error {
	return e.installAs(release, repository+"/charts/posnet", e.image, "--set", canary, "--set", "monitoring.podMonitor.enabled=true", "--set",
		"monitoring.serviceMonitor.enabled=true", "--set", "monitoring.rules.enabled=true", "--set", "monitoring.dashboards.enabled=true")
}

// installAs installs a chart with an image under the name of a release: in posnet-system or, for another one, in a namespace
// of its name.
func (e *env) installAs(name, chart, image string, more ...string) error {
	namespace := system
	if name != release {
		namespace = name
	}
	repository, tag, _ := strings.CutLast(image, ":")
	args := []string{
		"--kubeconfig", os.Getenv("POSNET_TEST_KUBECONFIG"), "upgrade", "--install", name, chart, "--namespace", namespace, "--create-namespace",
		"--set", "image.repository=" + repository, "--set", "image.tag=" + tag, "--set", "pollInterval=3s",
		"--wait", "--timeout", patience.String(),
	}
	_, err := run(context.Background(), e.helm, append(args, more...)...)
	return err
}

// run runs a program and returns what it printed; its error has what it said.
func run(ctx context.Context, name string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, name, args...)
	var out, complaint bytes.Buffer
	command.Stdout, command.Stderr = &out, &complaint
	if err := command.Run(); err != nil {
		return out.String(), fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, complaint.String())
	}
	return out.String(), nil
}

// patience is how long a condition may take on a machine that does other work too, while other tests stop the operator.
const patience = 6 * time.Minute

// eventually waits until done returns nil and fails with what it returned last.
func eventually(t *testing.T, what string, done func(context.Context) error) {
	t.Helper()
	var last error
	began := time.Now()
	err := wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, patience, true, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
		defer cancel()
		err := done(ctx)
		if last == nil || time.Since(began) < patience-time.Second { // the last try may fail only because the time is up
			last = err
		}
		return err == nil, nil
	})
	if err != nil {
		t.Fatalf("waited for: %s\nlast seen: %v", what, last)
	}
	if took := time.Since(began); took >= time.Second {
		t.Logf("after %.1f s: %s", took.Seconds(), what) // where the time of a run goes
	}
}

var must = require.NoError

// namespace makes a namespace that goes when the test ends.
func (e *env) namespace(t *testing.T) string {
	t.Helper()
	n := &corev1.Namespace{
		GenerateName: "e2e-", Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	}
	must(t, e.api.Create(t.Context(), n))
	t.Cleanup(func() {
		if t.Failed() {
			describeNamespace(t, n.Name)
		}
		if t.Failed() && os.Getenv("POSNET_E2E_KEEP") != "" {
			t.Logf("kept namespace %s", n.Name)
			return
		}
		if err := e.api.Delete(context.Background(), n); err != nil && !apierrors.IsNotFound(err) {
			t.Errorf("delete namespace %s: %v", n.Name, err)
		}
		e.dropVolumes(t, n.Name)
	})
	return n.Name
}

// dropVolumes lets the retained volumes of a namespace go with their claims, and those of the namespaces named after it.
func (e *env) dropVolumes(t *testing.T, namespace string) {
	ctx := context.Background()
	// Otherwise the operator retains them again. A test may have removed it with its CRD.
	_ = e.api.DeleteAllOf(ctx, &v1alpha1.PoSNetwork{}, client.InNamespace(namespace))

	var volumes corev1.PersistentVolumeList
	must(t, e.api.List(ctx, &volumes))
	drop := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`))
	for _, volume := range volumes.Items {
		if claim := volume.Spec.ClaimRef; claim != nil && strings.HasPrefix(claim.Namespace, namespace) {
			must(t, client.IgnoreNotFound(e.api.Patch(ctx, &volume, drop)))
		}
	}
}

// proxied serves what a pod serves at port on a loopback address, by the API server's proxy. The pod may be replaced by
// another of its name at any time.
func (e *env) proxied(t *testing.T, namespace, pod string, port int) string {
	t.Helper()
	target, err := url.Parse(strings.TrimSuffix(e.config.Host, "/") + fmt.Sprintf("/api/v1/namespaces/%s/pods/%s:%d/proxy", namespace, pod, port))
	must(t, err)
	transport, err := rest.TransportFor(e.config)
	must(t, err)
	proxy := &httputil.ReverseProxy{
		Transport: transport,
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(target) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}

// scaleOperator sets the number of operators and waits until it is reached. If the test fails, one is started again for the other tests.
func (e *env) scaleOperator(t *testing.T, replicas int32) {
	t.Helper()
	key := client.ObjectKey{Namespace: system, Name: operator}
	d := &appsv1.Deployment{Namespace: key.Namespace, Name: key.Name}
	scale := func(ctx context.Context, to int32) error {
		return e.api.Patch(ctx, d, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, to)))
	}
	t.Cleanup(func() {
		if t.Failed() {
			must(t, scale(context.Background(), 1))
		}
	})
	must(t, scale(t.Context(), replicas))
	eventually(t, fmt.Sprintf("%d operators run", replicas), func(ctx context.Context) error {
		var pods corev1.PodList
		if err := e.api.List(ctx, &pods, client.InNamespace(system), client.MatchingLabels{"app.kubernetes.io/component": "operator"}); err != nil {
			return err
		}
		if len(pods.Items) != int(replicas) {
			return fmt.Errorf("%d pods", len(pods.Items))
		}
		if err := e.api.Get(ctx, key, d); err != nil {
			return err
		}
		if d.Status.ReadyReplicas != replicas {
			return fmt.Errorf("%d ready", d.Status.ReadyReplicas)
		}
		return nil
	})
}
