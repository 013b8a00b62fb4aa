package alerts

import (
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/posnet/posnet/hack/monitoring/grafana"
	"github.com/posnet/posnet/hack/monitoring/names"
)

// Companions have the labels of their network, so only the job tells their series from those of nodes.
func TestEveryQueryOfASharedMetricNamesItsJob(t *testing.T) {
	t.Parallel()
	known, err := names.Load(root)
	if err != nil {
		t.Fatal(err)
	}
	queries := grafana.Queries()
	for name, r := range load(t) {
		queries = append(queries, grafana.Query{Dashboard: "alerts", Panel: name, Expr: r.Expr})
	}

	checked := 0
	for _, q := range queries {
		expr, err := parser.NewParser(parser.Options{}).ParseExpr(grafana.Expand(q.Expr, nil))
		if err != nil {
			t.Fatalf("%s, %s: %v", q.Dashboard, q.Panel, err)
		}
		parser.Inspect(expr, func(n parser.Node, path []parser.Node) error {
			s, isSelector := n.(*parser.VectorSelector)
			if !isSelector || !known.Shared(s.Name) || slices.ContainsFunc(path, matchesOnJob) {
				return nil
			}
			checked++
			if job := jobOf(s); job == "" || isCompanion(job) && !showsCompanions(q) {
				t.Errorf("%s, %s: %s may select a companion", q.Dashboard, q.Panel, s)
			}
			return nil
		})
	}
	if checked == 0 {
		t.Error("no query was checked")
	}
}

// jobOf is the one job that a selector names, or "".
func jobOf(s *parser.VectorSelector) string {
	for _, m := range s.LabelMatchers {
		if m.Name == "job" && m.Type == labels.MatchEqual {
			return m.Value
		}
	}
	return ""
}

func matchesOnJob(n parser.Node) bool {
	e, isBinary := n.(*parser.BinaryExpr)
	return isBinary && e.VectorMatching != nil && e.VectorMatching.On && slices.Contains(e.VectorMatching.MatchingLabels, "job")
}

func isCompanion(job string) bool { return job != "posnet-node" && job != "posnet-operator" }

func showsCompanions(q grafana.Query) bool {
	return slices.ContainsFunc([]string{"Backup", "Export", "Webhook", "Desk"}, func(kind string) bool {
		return strings.Contains(q.Panel, kind) || strings.Contains(q.Legend, kind)
	})
}
