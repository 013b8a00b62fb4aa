package e2e

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// operatorMetric reads one sample of the operator's metrics.
func (n *network) operatorMetric(name string) float64 {
	n.t.Helper()
	var value float64
	eventually(n.t, "the operator shows "+name, func(ctx context.Context) error {
		var pods corev1.PodList
		if err := n.api.List(ctx, &pods, client.InNamespace(system), client.MatchingLabels{"app.kubernetes.io/component": "operator"}); err != nil {
			return err
		}
		if len(pods.Items) != 1 {
			return io.ErrUnexpectedEOF
		}
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.proxied(n.t, system, pods.Items[0].Name, 8080)+"/metrics", nil)
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			if v, ok := strings.CutPrefix(lines.Text(), name+" "); ok {
				value, err = strconv.ParseFloat(v, 64)
				return err
			}
		}
		return os.ErrNotExist
	})
	return value
}

// The operator reports a missing permission in status and in its metrics, the runbook finds it, and the operator recovers once the
// permission is granted. The test is not parallel, because every network in the cluster is Degraded while it runs.
func TestTheOperatorReportsAMissingPermission(t *testing.T) {
	needsCluster(t)
	e, err := prepare()
	must(t, err)
	n := e.apply(t, e.namespace(t), small(t, v1alpha1.DeleteData))
	n.ready()
	granted := &rbacv1.ClusterRole{}
	must(t, e.api.Get(t.Context(), client.ObjectKey{Name: system + "-" + operator}, granted))
	revoked := granted.DeepCopy()
	for i, rule := range revoked.Rules {
		if slices.Contains(rule.Resources, "secrets") {
			revoked.Rules[i].Verbs = slices.DeleteFunc(rule.Verbs, func(verb string) bool { return verb == "get" })
		}
	}
	change := func(ctx context.Context, from, to *rbacv1.ClusterRole) error {
		return e.api.Patch(ctx, to.DeepCopy(), client.MergeFrom(from))
	}
	const failures = `controller_runtime_reconcile_total{controller="posnetwork",result="error"}`
	before := n.operatorMetric(failures)
	must(t, change(t.Context(), granted, revoked))
	t.Cleanup(func() { _ = change(context.Background(), revoked, granted) })
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonObjectRefused)
	eventually(t, "the operator counts a failure", func(context.Context) error {
		if now := n.operatorMetric(failures); now <= before {
			return fmt.Errorf("%.0f failures, as before", now)
		}
		return nil
	})
	n.runbook("PosnetOperatorFails")
	must(t, change(t.Context(), revoked, granted))
	n.condition(v1alpha1.ConditionDegraded, metav1.ConditionFalse)
	n.ready()
}

// Everything that can be rendered is what the API server would take.
func TestRenderedManifestsPassADryRun(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := cluster(t)
	// The namespaces that the values name.
	for _, name := range []string{"team-a", "team-b"} {
		o := &corev1.Namespace{Name: name}
		must(t, client.IgnoreAlreadyExists(e.api.Create(t.Context(), o)))
		t.Cleanup(func() { _ = e.api.Delete(context.Background(), o) })
	}
	rendered := map[string]string{}
	values, err := filepath.Glob(repository + "/charts/posnet/ci/*.yaml")
	must(t, err)
	for _, file := range append([]string{""}, values...) {
		// Another release name: what is rendered must not be what is installed.
		args := []string{"template", "other", repository + "/charts/posnet", "--namespace", system}
		if file != "" {
			args = append(args, "--values", file)
		}
		out, err := run(t.Context(), e.helm, args...)
		must(t, err)
		rendered["chart "+filepath.Base(file)] = out
	}
	for _, dir := range []string{"config/default", "config/namespaced", "config/samples", "config/monitoring"} {
		out, err := kubectl("kustomize", filepath.Join(repository, dir))
		must(t, err)
		// Under other names too: Helm has installed objects of these names.
		rendered[dir] = strings.ReplaceAll(out, operator, "other-operator")
	}
	for name, text := range rendered {
		file := filepath.Join(t.TempDir(), "rendered.yaml")
		must(t, os.WriteFile(file, []byte(text), 0o600))
		if out, err := kubectl("apply", "--server-side", "--force-conflicts", "--dry-run=server", "-f", file); err != nil {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}

// The ClusterRole admin in one namespace is enough to install the operator for it, with Helm and without.
func TestWhoAdministersANamespaceInstallsTheOperatorThere(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := cluster(t)
	namespace := e.namespace(t)
	owner := "owner-of-" + namespace
	must(t, e.api.Create(t.Context(), &rbacv1.RoleBinding{
		Name: "owner", Namespace: namespace,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "admin"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: owner}},
	}))
	as := []string{"--kubeconfig", os.Getenv("POSNET_TEST_KUBECONFIG"), "--namespace", namespace, "--kube-as-user", owner}
	eventually(t, "the rights of the owner take effect", func(context.Context) error {
		_, err := kubectl("auth", "can-i", "create", "roles", "--namespace", namespace, "--as", owner)
		return err
	})
	_, err := run(t.Context(), e.helm, append([]string{
		"install", "ours", repository + "/charts/posnet", "--set", "watchNamespaces={" + namespace + "}", "--set", "crds.install=false",
		"--set", "rbac.aggregate=false", "--set", "replicas=0",
	}, as...)...)
	must(t, err)
	_, err = run(t.Context(), e.helm, append([]string{"uninstall", "ours"}, as...)...)
	must(t, err)
	text, err := kubectl("kustomize", filepath.Join(repository, "config/namespaced"))
	must(t, err)
	file := filepath.Join(t.TempDir(), "rendered.yaml")
	// Not a dry run: a binding needs a role that exists.
	must(t, os.WriteFile(file, []byte(strings.NewReplacer("team-a", namespace, "replicas: 1", "replicas: 0").Replace(text)), 0o600))
	_, err = kubectl("apply", "--server-side", "--as", owner, "-f", file)
	must(t, err)
}
