package alerts

import (
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/posnet/posnet/hack/monitoring/grafana"
)

// clusterPrefix begins each summary.
const clusterPrefix = "{{ with $labels.cluster }}{{ . }}: {{ end }}"

func parse(t *testing.T, query string) parser.Expr {
	t.Helper()
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return expr
}

func TestEveryRuleKeepsClustersApart(t *testing.T) {
	t.Parallel()
	for _, r := range allRules(t) {
		if r.Alert != "" && !strings.HasPrefix(r.Annotations["summary"], clusterPrefix) {
			t.Errorf("%s: its summary does not name the cluster", r.Alert)
		}
		parser.Inspect(parse(t, r.Expr), func(n parser.Node, _ []parser.Node) error {
			if mixesClusters(n) {
				t.Errorf("%s mixes clusters in %s", r.Alert+r.Record, n)
			}
			return nil
		})
	}
}

func mixesClusters(n parser.Node) bool {
	switch e := n.(type) {
	case *parser.AggregateExpr:
		return slices.Contains(e.Grouping, "cluster") == e.Without
	case *parser.BinaryExpr:
		m := e.VectorMatching
		return m != nil && slices.Contains(m.MatchingLabels, "cluster") != m.On
	}
	return false
}

func TestEveryPanelShowsOneClusterAndNeedsNoSuchLabel(t *testing.T) {
	t.Parallel()
	selectsProd := func(m *labels.Matcher) bool {
		return m.Name == "cluster" && m.Matches("prod") && m.Matches("") && !m.Matches("staging")
	}
	for _, q := range grafana.Queries() {
		expr := parse(t, grafana.Expand(q.Expr, map[string]string{"cluster": "prod"}))
		for _, selector := range parser.ExtractSelectors(expr) {
			if !slices.ContainsFunc(selector, selectsProd) {
				t.Errorf("%s, %s: %v does not select the cluster", q.Dashboard, q.Panel, selector)
			}
		}
	}
}
