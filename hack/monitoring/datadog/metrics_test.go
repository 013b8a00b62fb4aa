package datadog_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sent is a metric as the agent sends it.
type sent struct {
	kind string // count, gauge or distribution
	tags []string
	from []string // the manifests of its senders
	used bool
}

// instance is the part of the agent's check that names and tags come from.
type instance struct {
	Namespace     string            `json:"namespace"`
	Prefix        string            `json:"raw_metric_prefix"`
	Metrics       []any             `json:"metrics"` // a name, or a name with its new one
	Distributions bool              `json:"histogram_buckets_as_distributions"`
	Rename        map[string]string `json:"rename_labels"`
	Tags          []string          `json:"tags"`
	Ignore        []string          `json:"ignore_tags"`
	Interval      int               `json:"min_collection_interval"`
	MaxSeries     int               `json:"max_returned_metrics"`
}

// A query as in "sum:posnet.votes_missed.count{$env} by {pod_name}.as_count()".
var query = regexp.MustCompile(
	`(avg|max|min|sum|p\d\d):(posnet\.[a-z_]+)(\.count)?\{([^}]*)\}(?: by \{([^}]*)\})?((?:\.\w+\([^)]*\))*)`)

// The manifests with the checks of nodes and of the operator.
const (
	nodes    = "controllers/desired/testdata/defaults.yaml"
	operator = "config/manager/deployment.yaml"
)

// allSent is what the agent sends of all programs, by name.
func allSent(t *testing.T) map[string]*sent {
	t.Helper()
	metrics := map[string]*sent{}
	arrives(t, metrics, nodes, "node/internal/metrics/testdata/metrics.golden")
	arrives(t, metrics, operator, "controllers/testdata/metrics.golden")
	arrives(t, metrics, "examples/export/deployment.yaml", "internal/books/exporter/testdata/metrics.golden")
	arrives(t, metrics, "controllers/testdata/export-annotations.yaml", "internal/books/exporter/testdata/metrics.golden")
	arrives(t, metrics, "controllers/testdata/webhook-annotations.yaml", "internal/books/follower/testdata/metrics.golden")
	arrives(t, metrics, "controllers/testdata/writer-annotations.yaml", "cmd/posnet/internal/archivecmd/testdata/metrics.golden")
	arrives(t, metrics, "controllers/testdata/desk-annotations.yaml", "cmd/posnet/internal/deskcmd/testdata/metrics.golden")
	return metrics
}

// So no query about nodes can select a companion.
func TestNoCompanionSendsAMetricOfNodes(t *testing.T) {
	t.Parallel()
	for name, m := range allSent(t) {
		want := []string{nodes}
		if name == "posnet.http_certificate_remaining_seconds" {
			want = []string{nodes, operator} // which knows ca.crt
		}
		if slices.Contains(m.from, nodes) && !slices.Equal(m.from, want) {
			t.Errorf("%s comes from %v, want %v", name, m.from, want)
		}
	}
}

func TestQueriesAskForWhatTheAgentSends(t *testing.T) {
	t.Parallel()
	metrics, all := allSent(t), files(t)
	choices := variables(t, all["dashboard.json"])
	for _, name := range []string{"dashboard.json", "monitors.json", "export-monitor.json"} {
		var content any
		if err := json.Unmarshal(all[name], &content); err != nil {
			t.Fatal(err)
		}
		for _, text := range queries(content) {
			found := query.FindAllStringSubmatch(text, -1)
			if len(found) != strings.Count(text, "posnet.") {
				t.Errorf("%s: this test does not understand %s", name, text)
			}
			for _, q := range found {
				if m := metrics[q[2]]; m != nil {
					m.used = true
					m.answers(t, q, choices)
				} else {
					t.Errorf("%s: the agent sends no %s", name, q[2])
				}
			}
		}
	}
	for name, m := range metrics {
		if !m.used {
			t.Errorf("%s costs money, and no widget and no monitor uses it", name)
		}
	}
}

// answers checks that a query, in the parts that the expression above finds, fits the metric's kind and its tags.
func (m *sent) answers(t *testing.T, q []string, choices map[string]string) {
	t.Helper()
	if counted := m.kind == "count"; counted != (q[3] != "") {
		t.Errorf("%s is a %s: %s", q[2], m.kind, q[0])
	}
	limitsFill := strings.Contains(q[6], ".fill(") || (m.kind == "count" && strings.Contains(q[6], ".as_count()"))
	if limitsFill == (m.kind == "distribution") {
		t.Errorf("wrong fill for a %s: %s", m.kind, q[0])
	}
	if slices.Contains(m.from, operator) && strings.Contains(q[4], "$env") {
		t.Errorf("the operator does not have the env of its networks: %s", q[0])
	}
	if q[1] != "avg" && (m.kind == "distribution") != strings.HasPrefix(q[1], "p") {
		t.Errorf("%s of a %s: %s", q[1], m.kind, q[0])
	}
	for _, tag := range slices.Concat(strings.Split(q[4], ","), strings.Split(q[5], ",")) {
		if choice, is := strings.CutPrefix(tag, "$"); is {
			tag = choices[choice]
		}
		tag, _, _ = strings.Cut(strings.TrimPrefix(tag, "!"), ":")
		if tag != "" && tag != "*" && !slices.Contains(m.tags, tag) {
			t.Errorf("%s has no tag %q: %s", q[2], tag, q[0])
		}
	}
}

// arrives adds what the agent makes of a pod with the check in a manifest, where golden lists what the pod exposes.
func arrives(t *testing.T, metrics map[string]*sent, manifest, golden string) {
	t.Helper()
	found := regexp.MustCompile(`ad\.datadoghq\.com/[-\w]+\.checks: '(.*)'`).FindSubmatch(read(t, manifest))
	if found == nil {
		t.Fatalf("%s has no check for the agent", manifest)
	}
	var checks map[string]struct {
		Instances []instance `json:"instances"`
	}
	if err := json.Unmarshal(found[1], &checks); err != nil {
		t.Fatal(err)
	}
	check := checks["openmetrics"].Instances[0]
	if check.Interval != 0 {
		t.Errorf("%s changes the interval of its check, on which fills and rates rely", manifest)
	}
	if manifest == operator && check.MaxSeries < 100_000 {
		t.Errorf("%s drops the series of many networks", manifest)
	}
	tags := []string{"env", "service", "version"}
	if !slices.Contains(check.Ignore, "^kube_namespace:") {
		tags = append(tags, "kube_namespace")
	}
	for _, tag := range check.Tags {
		key, _, _ := strings.Cut(tag, ":")
		tags = append(tags, key)
	}
	exposed := regexp.MustCompile(`(?m)^(\w+)\{(.*)\} (\w+)$`).FindAllStringSubmatch(string(read(t, golden)), -1)
	for _, entry := range check.Metrics {
		name, sentAs := namesOf(entry)
		if name == "controller_runtime_max_concurrent_reconciles" { // a library's, so in no golden list
			metrics[check.Namespace+"."+sentAs] = &sent{kind: "gauge", tags: tags, from: []string{manifest}}
			continue
		}
		at := slices.IndexFunc(exposed, func(e []string) bool {
			family := e[1]
			if e[3] == "counter" {
				family = strings.TrimSuffix(family, "_total")
			}
			return family == check.Prefix+name
		})
		if at < 0 {
			t.Errorf("%s allows %s, which is not in %s", manifest, name, golden)
			continue
		}
		m := &sent{kind: exposed[at][3], tags: slices.Clone(tags)}
		switch {
		case m.kind == "counter":
			m.kind = "count"
		case m.kind == "histogram" && check.Distributions:
			m.kind = "distribution"
		}
		for _, label := range strings.Split(exposed[at][2], ",") {
			if renamed, ok := check.Rename[label]; ok {
				label = renamed
			}
			m.tags = append(m.tags, label)
		}
		if other := metrics[check.Namespace+"."+sentAs]; other != nil {
			m.from = other.from
		}
		m.from = append(m.from, manifest)
		metrics[check.Namespace+"."+sentAs] = m
	}
}

// namesOf returns the name that an entry of a check's metrics selects, and the one under which it is sent.
func namesOf(entry any) (name, sentAs string) {
	renames, _ := entry.(map[string]any)
	for from, to := range renames {
		return from, to.(string)
	}
	return entry.(string), entry.(string)
}

// queries are all strings under the key "query" that ask for metrics.
func queries(content any) (found []string) {
	switch v := content.(type) {
	case []any:
		for _, inner := range v {
			found = append(found, queries(inner)...)
		}
	case map[string]any:
		for key, inner := range v {
			if text, ok := inner.(string); ok && key == "query" && strings.Contains(text, "posnet.") {
				found = append(found, text)
			}
			found = append(found, queries(inner)...)
		}
	}
	return found
}

// variables are the choices at the top of the dashboard, each with the tag it chooses by.
func variables(t *testing.T, dashboard []byte) map[string]string {
	t.Helper()
	var d struct {
		Variables []struct {
			Name   string `json:"name"`
			Prefix string `json:"prefix"`
		} `json:"template_variables"`
	}
	if err := json.Unmarshal(dashboard, &d); err != nil {
		t.Fatal(err)
	}
	tags := map[string]string{}
	for _, v := range d.Variables {
		tags[v.Name] = v.Prefix
	}
	return tags
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	text, err := os.ReadFile(root + "/" + file)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
