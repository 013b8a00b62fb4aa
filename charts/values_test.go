// Package charts_test holds the schema of the chart's values to what the operator accepts: a value it would not start with
// is refused by Helm, before anything is changed.
package charts_test

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"sigs.k8s.io/yaml"
)

// schema is compiled by the library that Helm validates values with.
func schema(t *testing.T) *jsonschema.Schema {
	t.Helper()
	s, err := jsonschema.NewCompiler().Compile(filepath.Join("posnet", "values.schema.json"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// values are the chart's own with others laid over them, as Helm does it for the first level.
func values(t *testing.T, over string) any {
	t.Helper()
	defaults, err := os.ReadFile(filepath.Join("posnet", "values.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]any{}
	for _, text := range []string{string(defaults), over} {
		some := map[string]any{}
		if err := yaml.Unmarshal([]byte(text), &some); err != nil {
			t.Fatal(err)
		}
		maps.Copy(all, some)
	}
	text, err := yaml.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	if text, err = yaml.YAMLToJSON(text); err != nil {
		t.Fatal(err)
	}
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestValuesThatStopTheOperatorAreRefused(t *testing.T) {
	t.Parallel()
	s := schema(t)
	for _, over := range []string{
		"pollInterval: 500ms", "pollInterval: 0.9s", "pollInterval: 0s", "pollInterval: 15", `pollInterval: "15"`, "pollInterval: 0.001h",
		"pollInterval: 999999999h", "pollInterval: 5ms",
		"canaryPeriod: 500ms", "canaryPeriod: 30",
		"workers: 0", `workers: "4"`,
		"log: {level: verbose}",
		"image: {repository: localhost/posnet:v1}",
		`nodeImage: "localhost/posnet v1"`,
		"extraArgs: [-h]", "extraArgs: [--node-timeout 5s]", "extraArgs: [--node-timeout=0s]",
		"extraArgs: [--node-timeout=2m]", "extraArgs: [--node-timeout=5]", "extraArgs: [--poll-interval=500ms]", "extraArgs: [--canary-period=0s]",
		"extraArgs: [--workers=0]", "extraArgs: [--node-timeout=0.0s]", "extraArgs: [--node-timeout=60001ms]",
		"extraArgs: [--node-timeout=1m1s]", "extraArgs: [--poll-interval=0.5s]", "extraArgs: [--poll-interval=0m]",
		"image: {repository: posnet@sha256}", "image: {repository: posnet@sha256, tag: v1}",
		"image: {repository: posnet, tag: 'v1@sha256:00'}",
		"datadog: {extraMetrics: [posnet.peers]}", "monitoring: {runbookURL: docs/troubleshooting.md}",
		"extraArgs: [--metrics-address=9090]", "extraArgs: [--graceful-shutdown=10]", "extraArgs: [--kube-api-qps=many]",
	} {
		if err := s.Validate(values(t, over)); err == nil {
			t.Errorf("%s is accepted", over)
		}
	}
}

func TestValuesThatWorkAreAccepted(t *testing.T) {
	t.Parallel()
	s := schema(t)
	for _, over := range []string{
		"{}",
		"pollInterval: 1s", "pollInterval: 1m30s", "pollInterval: 1500ms", "pollInterval: 2.5s", "pollInterval: 0.5m", "pollInterval: 10s500ms",
		"canaryPeriod: 1s", "extraArgs: [--canary-period=2s]",
		"{replicas: 0, leaderElection: false}", "{replicas: 1, leaderElection: false}", "{replicas: 3, leaderElection: true}",
		"{replicas: 2, leaderElection: false}", // the notes warn of it
		"image: {repository: 'localhost:5000/team/posnet'}", "nodeImage: 'localhost:5000/posnet@sha256:00'",
		"extraArgs: [--node-timeout=5s]", "extraArgs: [--node-timeout=1m, --metrics-address=0, --graceful-shutdown=1m30s]",
		"extraArgs: [--kube-api-qps=0.5]", "extraArgs: [--lease-duration=60s, --lease-renewal=40s, --lease-retry=5s]",
		"extraArgs: [--poll-interval=5s, --workers=2, --leader-elect, --log-level=debug]", // the last one wins, as it always did
		"extraArgs: [--node-timeout=0.5s]", "extraArgs: [--node-timeout=0.5m]", "extraArgs: [--node-timeout=1m0s]",
		"extraArgs: [--node-timeout=1s500ms]", "extraArgs: [--node-timeout=15000ms]",
		"extraArgs: [--poll-interval=1m0s]", "extraArgs: [--poll-interval=0.5m]", "extraArgs: [--poll-interval=1s500ms]",
		"image: {repository: posnet@sha256, tag: " + strings.Repeat("ab", 32) + "}",
		"image: {repository: 'posnet:v1', tag: 'sha256:" + strings.Repeat("ab", 32) + "'}",
		"image: {repository: '[2001:db8::1]:5000/posnet'}",
		"extraArgs: [--node-timeout, 5s]",
		"image: {repository: posnet, tag: 'v1.2.0@sha256:" + strings.Repeat("ab", 32) + "'}",
		"extraArgs: [--a-flag-of-a-later-version=yes]",
	} {
		if err := s.Validate(values(t, over)); err != nil {
			t.Errorf("%s is refused: %v", over, err)
		}
	}
}
