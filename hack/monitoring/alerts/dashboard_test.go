package alerts

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/monitoring/grafana"
)

// stateCase is a test for promtool, of a network whose nodes all answer and hear each other.
const stateCase = `
- interval: 15s
  input_series:
  - {series: 'up{namespace="shop",network="web"}', values: 1x20}
  - {series: 'posnet_total_stake{namespace="shop",network="web"}', values: 4x20}
  - {series: 'posnet_online_stake{namespace="shop",network="web"}', values: 4x20}
  - {series: 'posnet_chain_height{namespace="shop",network="web"}', values: %s}
  - {series: 'posnet_operator_network_condition{namespace="shop",name=%q,type="Degraded",reason=%q}', values: 1x20}
  promql_expr_test:
  - {eval_time: 5m, expr: %q, exp_samples: [{labels: '{}', value: %d}]}
`

func TestTheDashboardCallsNoSplitOrLostChainAlive(t *testing.T) {
	t.Parallel()
	queries := grafana.Queries()
	at := slices.IndexFunc(queries, func(q grafana.Query) bool { return q.Dashboard == "posnet-network" && q.Panel == "State" })
	expr := grafana.Expand(queries[at].Expr, map[string]string{"namespace": "shop", "network": "web"})

	const alive, disagree, lost = 3, 6, 7
	text := []byte("tests:")
	for _, c := range []struct {
		heights, network, reason string
		want                     int
	}{
		{"1+1x20", "web", "NodesDisagree", disagree},
		{"0x20", "web", "ChainLost", lost},
		{"1+1x20", "web", "DiskNearlyFull", alive},
		{"1+1x20", "other", "NodesDisagree", alive},
	} {
		text = fmt.Appendf(text, stateCase, c.heights, c.network, c.reason, expr, c.want)
	}

	file := filepath.Join(t.TempDir(), "state.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	runPromtool(t, "test", "rules", file)
}
