package charts_test

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestTheChartIsASubchartWithAnAliasAndACondition(t *testing.T) {
	t.Parallel()
	parent := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(parent, "charts/posnet"), os.DirFS("posnet")))
	const metadata = `{apiVersion: v2, name: platform, version: 1.0.0,
  dependencies: [{name: posnet, alias: ledger, version: "*", condition: "ledger.enabled,global.ledger"}]}`
	require.NoError(t, os.WriteFile(filepath.Join(parent, "Chart.yaml"), []byte(metadata), 0o600))

	for _, off := range []string{"ledger.enabled=false", "global.ledger=false"} {
		if renderChart(t, parent, "--set", off)["Deployment team-a"] != nil {
			t.Errorf("%s installs the operator", off)
		}
	}

	objects := renderChart(t, parent,
		"--set", "ledger.enabled=true,ledger.fullnameOverride=ledger,ledger.deploymentAnnotations.owner=ann",
		"--set-json", `global={"commonLabels":{"cost":12345678},"imagePullSecrets":["a",{"name":"b"}],"other":1}`)
	d := convert[appsv1.Deployment](t, objects["Deployment team-a"])
	pod := d.Spec.Template
	if d.Name != "ledger" || d.Annotations["owner"] != "ann" || pod.Labels["cost"] != "12345678" {
		t.Errorf("the Deployment has %+v, and its pods have %v", d.ObjectMeta, pod.Labels)
	}
	if secrets := pod.Spec.ImagePullSecrets; len(secrets) != 2 || secrets[0].Name != "a" || secrets[1].Name != "b" {
		t.Errorf("the pull secrets are %v, want a and b", secrets)
	}
}

func TestCommonLabelsAreOnEveryObjectAndInNoSelector(t *testing.T) {
	t.Parallel()
	args := []string{"--values", "posnet/ci/everything.yaml", "--set", `commonLabels.app\.kubernetes\.io/name=other`}
	d := convert[appsv1.Deployment](t, render(t, args...)["Deployment team-a"])
	released := map[string]string{
		"app.kubernetes.io/name": "posnet", "app.kubernetes.io/instance": "ours", "app.kubernetes.io/component": "operator",
	}
	if !maps.Equal(d.Spec.Selector.MatchLabels, released) {
		t.Errorf("the selector is %v, so no release can upgrade", d.Spec.Selector.MatchLabels)
	}

	pod := metav1.PartialObjectMetadata{Kind: "Pod", ObjectMeta: d.Spec.Template.ObjectMeta}
	for _, o := range append(documents[metav1.PartialObjectMetadata](t, helmTemplate(t, "posnet", args...)), pod) {
		if o.Kind != "" && (o.Labels["cost-center"] != "42" || o.Labels["app.kubernetes.io/name"] != "posnet") {
			t.Errorf("%s %s has the labels %v", o.Kind, o.Name, o.Labels)
		}
	}
}

// After --reuse-values, newer values are absent. Another subchart may give a global value another type.
func TestAbsentAndForeignValuesChangeNothing(t *testing.T) {
	t.Parallel()
	want := helmTemplate(t, "posnet")
	for _, global := range []string{
		`{"commonLabels":"text","imagePullSecrets":"text"}`,
		`{"commonLabels":{"a":null,"b":{"c":"d"},"e":"{{ .Release.Name }}"},"imagePullSecrets":[null,{"secret":"a"}]}`,
	} {
		got := helmTemplate(t, "posnet", "--set", "commonLabels=null,fullnameOverride=null,deploymentAnnotations=null",
			"--set-json", "global="+global)
		if !bytes.Equal(got, want) {
			t.Errorf("with the global values %s, the manifests differ from the default ones", global)
		}
	}
}
