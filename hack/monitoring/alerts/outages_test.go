package alerts

import (
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/posnet/posnet/hack/monitoring/grafana"
)

func ofPod(pod string, value int) any {
	return map[string]any{"labels": `{pod="` + pod + `"}`, "value": value}
}

func TestTheStatusTellsLoadFromIdlenessAndFailures(t *testing.T) {
	t.Parallel()
	const down, noQuorum, healthy, idle, degraded, exceeded = 0, 1, 3, 4, 13, 2
	const absent = `posnet_operator_network_validators_absent{namespace="shop",name="web"}`
	const status, final, online = "Chain status", "posnet_transactions_final_total{NODE}", "posnet_online_stake{NODE}"
	checkPanels(t, []firstScreenCase{
		{"payments", status, history{final: "0+9x10"}, healthy},
		{"empty blocks", status, nil, idle},
		{"no blocks are due", status, history{"posnet_chain_height{NODE}": "7x10"}, idle},
		{"a pod is down", status, history{final: "0+9x10", "up{PEER}": "0x10"}, degraded},
		{"another owner's validator is down", status, history{"posnet_validators_offline{NODE}": "1x10"}, degraded},
		{"it has left the set", status, history{absent: "1x10"}, degraded},
		{"it still counts", "Validators offline", history{absent: "1x10", "posnet_validators_offline{NODE}": "0x10"}, 1},
		{"half are down", status, history{online: "2x10", "up{PEER}": "0x10"}, noQuorum},
		{"a node that is behind sees a quorum", status, history{
			online: "2x10", "posnet_online_stake{PEER}": "3x10", "posnet:outdated_view{PEER}": "9x10",
		}, noQuorum},
		{"too many have failed", "Fault tolerance", history{online: "2x10", "posnet_fault_tolerant{NODE}": "0x10"}, exceeded},
		{"all have just failed", status, history{
			"up{NODE}": "1x9 0", final: "0+9x9 stale", online: "4x9 stale", "posnet_chain_height{NODE}": "1+6x9 stale",
		}, down},
	})
}

func TestTheTableNamesTheValidatorThatHasFailed(t *testing.T) {
	t.Parallel()
	const missing, down, isolated, slow, up = -1, 0, 3, 6, 8
	const table, online = "Validators", "posnet_online_stake{NODE}"
	signing := func(h history, pods ...string) history {
		for _, pod := range pods {
			h["posnet_validator_active{"+pod+"}"], h["posnet_validator_signing{"+pod+"}"] = "1x10", "1x10"
		}
		return h
	}
	states := func(first, second int) []any { return []any{ofPod("web-0", first), ofPod("web-1", second)} }

	checkPanels(t, []firstScreenCase{
		{"the survivor has no quorum", table, signing(history{"up{PEER}": "0x10", online: "2x10"}, "NODE"), states(up, down)},
		{"one is cut off", table,
			signing(history{online: "1x10", "posnet_online_stake{PEER}": "3x10"}, "NODE", "PEER"), states(isolated, up)},
		{"a pod cannot be scheduled", table,
			signing(history{"up{PEER}": "1x5 stale", "posnet_validators_offline{NODE}": "1x10"}, "NODE"), states(up, missing)},
		{"a pod has always been Pending", table,
			signing(history{`DECLARED{pod="web-1"}`: "1x10"}, "NODE"), states(up, missing)},
		{"one was scaled away, and another validator fails", table, signing(history{
			`DECLARED{pod="web-0"}`: "1x10", "up{PEER}": "1x5 stale", "posnet_validators_offline{NODE}": "1x10",
		}, "NODE"), ofPod("web-0", up)},
		{"a pod is Pending, and the operator is too old to name it", table, signing(history{
			declared: "2x10", `posnet:network_declared:timestamp{namespace="shop",network="web"}`: "1x10",
			"up{PEER}": "1x5 stale", "posnet_validators_offline{NODE}": "1x10",
		}, "NODE"), states(up, missing)},
		{"the operator is scraped without honor_labels", table, signing(history{
			`posnet_operator_network_validators{namespace="shop",name="web",pod="operator"}`: "1x10",
			`DECLARED{pod="operator"}`: "1x10",
		}, "NODE"), ofPod("web-0", up)},
		{"one disk is slow", table, signing(history{
			"posnet_fsync_seconds_sum{NODE}": "0+1x10", "posnet_fsync_seconds_count{NODE}": "0+100x10",
			"posnet_fsync_seconds_sum{PEER}": "0+3x10", "posnet_fsync_seconds_count{PEER}": "0+100x10",
		}, "NODE", "PEER"), states(up, slow)},
		{"a pod was scaled away", table, signing(history{"up{PEER}": "1x5 stale"}, "NODE"), ofPod("web-0", up)},
	})
}

func TestTheOperatorIsUpOnlyWhileAReplicaReconciles(t *testing.T) {
	t.Parallel()
	const up, noLeader = 1, 2
	const first, second = `{job="posnet-operator",pod="a"}`, `{job="posnet-operator",pod="b"}`
	const leads = "leader_election_master_status"

	var tests []any
	for _, c := range []firstScreenCase{
		{"no leader election", "Operator", history{"up" + first: "1x10"}, up},
		{"a leader and a standby", "Operator",
			history{"up" + first: "1x10", leads + first: "1x10", "up" + second: "1x10", leads + second: "0x10"}, up},
		{"only a standby", "Operator", history{"up" + first: "0x10", "up" + second: "1x10", leads + second: "0x10"}, noLeader},
	} {
		tests = append(tests, c.forPromtool(panelQuery("posnet-operator", c.panel)))
	}
	runTests(t, tests)
}

func TestNoPanelShowsAValueWhileItsSourceIsDown(t *testing.T) {
	t.Parallel()
	// These titles and legends have a word for that case, such as Down, and so has the status of each pod.
	word := func(value int) any { return map[string]any{"value": value} }
	outages := map[string]any{
		"Chain status": word(0), "Backup": word(5), "Exports": word(4), "Webhooks": word(4), "Desks": word(3),
		"Certificate expiry": word(-1), "Operator": word(0), "Leader": ofPod("none", 0),
		"PoSNetwork: {{reason}}": map[string]any{"labels": `{reason="Unknown"}`, "value": -1},
	}

	var tests []any
	for _, q := range grafana.Queries() {
		var want []any
		switch {
		case outages[q.Panel] != nil:
			want = []any{outages[q.Panel]}
		case outages[q.Legend] != nil:
			want = []any{outages[q.Legend]}
		case strings.Contains(q.Expr, "posnet_validator_jailed"):
			want = []any{ofPod("web-0", 0)}
		}

		query := grafana.Expand(q.Expr, variables)
		tests = append(tests, map[string]any{
			"name": q.Dashboard + ", " + q.Panel, "interval": "1m", "input_series": endedSeries(t, query),
			"promql_expr_test": []any{map[string]any{"eval_time": "10m", "expr": query, "exp_samples": want}},
		})
	}
	runTests(t, tests)
}

// endedSeries has a series for each selector of a query, from a target that fails in the eighth minute.
func endedSeries(t *testing.T, query string) (input []any) {
	t.Helper()
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
	if err != nil {
		t.Fatal(err)
	}

	for _, selector := range parser.ExtractSelectors(expr) {
		series := map[string]string{"pod": "web-0"}
		for _, m := range selector {
			if m.Matches(m.Value) {
				series[m.Name] = m.Value
			}
		}
		values := "1+1x7 stale"
		if series["__name__"] == "up" {
			values = "1x7 0x2"
		}
		input = append(input, map[string]any{"series": labels.FromMap(series).String(), "values": values})
	}
	return input
}
