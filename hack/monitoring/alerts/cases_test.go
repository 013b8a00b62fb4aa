package alerts

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v3"
)

const casesDir = root + "/config/monitoring/prometheus/"

var caseFiles = []string{"alerts_test.yaml", "alerts_long_test.yaml"}

// scenario is a test for promtool, as far as it matters here.
type scenario struct {
	Name        string
	InputSeries []struct{ Series string } `yaml:"input_series"`
	Tests       []expectation             `yaml:"promql_expr_test"`
}

type expectation struct {
	Samples []struct{ Labels string } `yaml:"exp_samples"`
}

func scenarios(t *testing.T) (all []scenario) {
	t.Helper()
	for _, name := range caseFiles {
		text, err := os.ReadFile(casesDir + name)
		if err != nil {
			t.Fatal(err)
		}
		var file struct{ Tests []scenario }
		if err := yaml.Unmarshal(text, &file); err != nil {
			t.Fatal(err)
		}
		all = append(all, file.Tests...)
	}
	return all
}

// metric parses the name of a series.
func metric(t *testing.T, series string) map[string]string {
	t.Helper()
	m, err := parser.NewParser(parser.Options{}).ParseMetric(series)
	if err != nil {
		t.Fatalf("%s: %v", series, err)
	}
	return m.Map()
}

// expectedAlerts are the labels that the tests expect of each alert that fires.
func expectedAlerts(t *testing.T) map[string]map[string]string {
	t.Helper()
	fire := map[string]map[string]string{}
	for _, s := range scenarios(t) {
		for _, test := range s.Tests {
			for _, sample := range test.Samples {
				m := metric(t, sample.Labels)
				fire[m["alertname"]] = m
			}
		}
	}
	return fire
}

func TestEveryAlertFiresInATestAndIsSilentInAnother(t *testing.T) {
	t.Parallel()
	fire := expectedAlerts(t)
	var silent []map[string]bool // the metrics of scenarios where nothing fires
	for _, s := range scenarios(t) {
		if slices.ContainsFunc(s.Tests, func(e expectation) bool { return len(e.Samples) > 0 }) {
			continue
		}
		there := map[string]bool{}
		for _, in := range s.InputSeries {
			there[metric(t, in.Series)[model.MetricNameLabel]] = true
		}
		silent = append(silent, there)
	}
	for name, r := range load(t) {
		if fire[name] == nil {
			t.Errorf("%s fires in no test", name)
		}
		expr, err := parser.NewParser(parser.Options{}).ParseExpr(r.Expr)
		if err != nil {
			t.Fatal(err)
		}
		var used []string
		parser.Inspect(expr, func(n parser.Node, _ []parser.Node) error {
			if s, ok := n.(*parser.VectorSelector); ok && !isFromRules(s.Name) {
				used = append(used, s.Name)
			}
			return nil
		})
		if !slices.ContainsFunc(silent, func(there map[string]bool) bool {
			return !slices.ContainsFunc(used, func(m string) bool { return !there[m] })
		}) {
			t.Errorf("%s: no test has all of %v and expects nothing to fire", name, used)
		}
	}
}

// isFromRules reports whether the rules write a metric themselves, so that no test has it as input.
func isFromRules(name string) bool { return name == "ALERTS" || strings.HasPrefix(name, "posnet:") }

// promtool does what Prometheus does: it reads the rules, and evaluates them over time.
func TestPromtoolAgrees(t *testing.T) {
	t.Parallel()
	runPromtool(t, "check", "rules", "--lint-fatal", rules)
	for _, name := range caseFiles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runPromtool(t, "test", "rules", casesDir+name)
		})
	}
}

func runPromtool(t *testing.T, args ...string) {
	t.Helper()
	promtool := os.Getenv("POSNET_PROMTOOL")
	if promtool == "" {
		const missing = "POSNET_PROMTOOL names no promtool: make monitoring-test builds one"
		if testing.Short() {
			t.Skip(missing)
		}
		t.Fatal(missing)
	}
	cmd := exec.CommandContext(t.Context(), promtool, args...)
	cmd.Env = append(os.Environ(), "GOGC=800") // its heap is small, and nearly all of it is garbage
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool %v: %v\n%s", args, err, out)
	}
}
