package charts_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
)

func TestTheImageIsPinnedInEveryUsualForm(t *testing.T) {
	t.Parallel()
	digits := strings.Repeat("ab", 32)
	for _, c := range []struct{ repository, tag, image, label string }{
		{"posnet", "v1.2.0", "posnet:v1.2.0", "v1.2.0"},
		{"posnet", "_dev_", "posnet:_dev_", "dev"},
		{"posnet", "sha256:" + digits, "posnet@sha256:" + digits, digits[:63]},
		{"posnet", "v1.2.0@sha256:" + digits, "posnet:v1.2.0@sha256:" + digits, "v1.2.0"},
		{"posnet@sha256", digits, "posnet@sha256:" + digits, digits[:63]},
	} {
		pod := operatorPod(t, "--set", "image.repository="+c.repository, "--set", "image.tag="+c.tag)
		if got := pod.Spec.Containers[0].Image; got != c.image {
			t.Errorf("the image is %s, want %s", got, c.image)
		}
		label := pod.Labels["tags.datadoghq.com/version"]
		if label != c.label || len(validation.IsValidLabelValue(label)) > 0 {
			t.Errorf("%s has the version label %q, want %q", c.image, label, c.label)
		}
	}
}

func TestTheOperatorLeavesADeadMachineSoonUnlessItsOwnerSaysOtherwise(t *testing.T) {
	t.Parallel()
	const patient = `tolerations=[{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 600}]`
	for want, values := range map[int64]string{20: `tolerations=[{"key": "dedicated", "operator": "Exists"}]`, 600: patient} {
		tolerations := operatorPod(t, "--set-json", values).Spec.Tolerations
		for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
			first := slices.IndexFunc(tolerations, func(o corev1.Toleration) bool { return o.Key == taint || o.Key == "" })
			if first < 0 || *tolerations[first].TolerationSeconds != want {
				t.Errorf("%s is not tolerated for %d s: %+v", taint, want, tolerations)
			}
		}
	}
}

func TestExtraMetricsOfTheOperatorKeepTheNamesOfTheFirstVersion(t *testing.T) {
	t.Parallel()
	pod := operatorPod(t, "--set", "datadog.extraMetrics={posnet_operator_api_writes_total,workqueue_depth}")
	var checks map[string]struct {
		Instances []struct {
			Namespace string
			Metrics   []any             // a name, or a name with its new one
			Prefix    string            `json:"raw_metric_prefix"`
			Rename    map[string]string `json:"rename_labels"`
		}
	}
	if err := json.Unmarshal([]byte(pod.Annotations["ad.datadoghq.com/operator.checks"]), &checks); err != nil {
		t.Fatal(err)
	}
	instances := checks["openmetrics"].Instances
	if len(instances) != 2 {
		t.Fatalf("the check has the instances %+v, want the standard one and another", instances)
	}

	extra := instances[1]
	if want := []any{"posnet_operator_api_writes", "workqueue_depth"}; !slices.Equal(extra.Metrics, want) {
		t.Errorf("the extra metrics are %v, want %v", extra.Metrics, want)
	}
	if extra.Namespace != "posnet" || extra.Prefix != "" || len(extra.Rename) > 0 {
		t.Errorf("the extra metrics are renamed: %+v", extra)
	}
}

func TestEveryAlertLinksToItsRunbook(t *testing.T) {
	t.Parallel()
	// hack/scripts/release.sh adds the repository as the chart's home.
	released := t.TempDir()
	if err := os.CopyFS(released, os.DirFS("posnet")); err != nil {
		t.Fatal(err)
	}
	const metadata = "{apiVersion: v2, name: posnet, version: 1.2.0, appVersion: 1.2.0, home: 'https://git.example/a/b'}"
	if err := os.WriteFile(filepath.Join(released, "Chart.yaml"), []byte(metadata), 0o600); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct{ chart, value, page string }{
		"a checkout":             {"posnet", "", ""},
		"a checkout with a page": {"posnet", "https://docs.example/help", "https://docs.example/help"},
		"a release":              {released, "", "https://git.example/a/b/blob/v1.2.0/docs/troubleshooting.md"},
		"a release with a page":  {released, "https://docs.example/help", "https://docs.example/help"},
	} {
		objects := renderChart(t, c.chart, "--set", "monitoring.rules.enabled=true,monitoring.runbookURL="+c.value)
		alerts := alertsOf(t, objects["PrometheusRule team-a"])
		if len(alerts) == 0 {
			t.Fatalf("%s has no alerts", name)
		}
		for _, a := range alerts {
			want := ""
			if c.page != "" {
				want = c.page + strings.TrimPrefix(a.Annotations["runbook"], "docs/troubleshooting.md")
			}
			if a.Annotations["runbook_url"] != want || a.Annotations["runbook"] == "" {
				t.Errorf("%s: %s has the annotations %v, want the link %q", name, a.Alert, a.Annotations, want)
			}
		}
	}
}

type alert struct {
	Alert       string
	Annotations map[string]string
}

func alertsOf(t *testing.T, rule *unstructured.Unstructured) (all []alert) {
	t.Helper()
	type group struct{ Rules []alert }
	for _, g := range convert[struct{ Spec struct{ Groups []group } }](t, rule).Spec.Groups {
		for _, r := range g.Rules {
			if r.Alert != "" { // not a recording rule
				all = append(all, r)
			}
		}
	}
	return all
}

func operatorPod(t *testing.T, args ...string) corev1.PodTemplateSpec {
	t.Helper()
	return convert[appsv1.Deployment](t, render(t, args...)["Deployment team-a"]).Spec.Template
}

func convert[T any](t *testing.T, object *unstructured.Unstructured) (typed T) {
	t.Helper()
	text, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &typed); err != nil {
		t.Fatal(err)
	}
	return typed
}
