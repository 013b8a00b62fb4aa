package desired_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/desired"
)

// The agent of a machine has a tag "env" for everything on it; a pod has one of its own only if its owner sets it.
func TestOnlyTheOwnerSetsTheEnvironment(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		`{}`:                                     "",
		`{telemetry: {datadog: {env: staging}}}`: "staging",
	} {
		set, err := desired.StatefulSet(input(network(t, "demo", spec)))
		if err != nil {
			t.Fatal(err)
		}
		got, labelled := set.Spec.Template.Labels["tags.datadoghq.com/env"]
		if got != want || labelled != (want != "") {
			t.Errorf("%s gives the label %q (there: %t), want %q", spec, got, labelled, want)
		}
		variable := false
		for _, v := range set.Spec.Template.Spec.Containers[0].Env {
			variable = variable || v.Name == "DD_ENV"
		}
		if variable != (want != "") {
			t.Errorf("%s: DD_ENV is set: %t", spec, variable)
		}
	}
}

func TestTheAgentChecksNodesThatAreNotReady(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{`{}`: "true", `{telemetry: {datadog: {enabled: false}}}`: ""} {
		if got := podAnnotations(t, spec)["ad.datadoghq.com/tolerate-unready"]; got != want {
			t.Errorf("%s gives tolerate-unready %q, want %q", spec, got, want)
		}
	}
}

func TestExtraMetricsBringBackWhatTheFirstVersionSent(t *testing.T) {
	t.Parallel()
	// Version 0.1.0 sent these, and sent no histogram as a distribution.
	lost := []string{
		"build_info", "consensus_block_interval_seconds", "consensus_height", "http_request_duration_seconds",
		"http_requests", "log_messages", "mempool_bytes", "peer_bans", "consensus_finality_seconds", "fsync_seconds",
	}
	exposed := readFile(t, "../../node/internal/metrics/testdata/metrics.golden")
	listed := []string{"posnet_votes_missed_total"} // is sent anyway, and must not count twice
	for _, name := range lost {
		found := regexp.MustCompile(`(?m)^(posnet_` + name + `(_total)?)\{`).FindStringSubmatch(exposed)
		if found == nil {
			t.Fatalf("nodes do not expose %s", name)
		}
		listed = append(listed, found[1])
	}

	type instance struct {
		Metrics       []string
		Distributions bool `json:"histogram_buckets_as_distributions"`
	}
	annotations := podAnnotations(t, `{telemetry: {datadog: {extraMetrics: [`+strings.Join(listed, ", ")+`]}}}`)
	checks := decode[map[string]struct{ Instances []instance }](t, annotations["ad.datadoghq.com/node.checks"])
	got := checks["openmetrics"].Instances
	if len(got) != 2 || !got[0].Distributions {
		t.Fatalf("the check has the instances %+v, want the standard one and another", got)
	}
	if !slices.Equal(got[1].Metrics, lost) || got[1].Distributions {
		t.Errorf("the extra instance is %+v, want %v without distributions", got[1], lost)
	}
}

func podAnnotations(t *testing.T, spec string) map[string]string {
	t.Helper()
	set, err := desired.StatefulSet(input(network(t, "demo", spec)))
	if err != nil {
		t.Fatal(err)
	}
	return set.Spec.Template.Annotations
}

// Who installs with kustomize sees the same of the operator as who installs with Helm.
func TestTheOperatorHasTheSameDatadogAnnotationsEitherWay(t *testing.T) {
	t.Parallel()
	chart := datadogAnnotations(t, "../../charts/posnet/templates/deployment.yaml")
	kustomize := datadogAnnotations(t, "../../config/manager/deployment.yaml")
	if len(chart) != 3 || chart["ad.datadoghq.com/tolerate-unready"] != `"true"` {
		t.Fatalf("the chart has the annotations %v for Datadog, want checks, logs and tolerate-unready", chart)
	}
	for name, want := range chart {
		if got := kustomize[name]; got != want {
			t.Errorf("%s differs\nchart:     %s\nkustomize: %s", name, want, got)
		}
		if !json.Valid([]byte(want)) {
			t.Errorf("%s is not JSON: %s", name, want)
		}
	}
}

// datadogAnnotations are those of a manifest, with the chart's default for what Helm would fill in.
func datadogAnnotations(t *testing.T, file string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if strings.HasPrefix(name, "ad.datadoghq.com/") {
			value = strings.ReplaceAll(value, "{{ .Values.datadog.service | quote }}", `"posnet-operator"`)
			value = strings.ReplaceAll(value, `{{ include "posnet.datadogExtraInstance" . }}`, "")
			found[name] = strings.Trim(value, "'")
		}
	}
	return found
}
