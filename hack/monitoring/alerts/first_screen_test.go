package alerts

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/monitoring/grafana"
)

// history is the values of series, in the notation of promtool, for each minute from 0 to 10.
type history map[string]string

// targets abbreviate the labels of the series in a history.
var targets = strings.NewReplacer(
	"NODE", `namespace="shop",network="web",job="posnet-node",pod="web-0"`,
	"PEER", `namespace="shop",network="web",job="posnet-node",pod="web-1"`,
	"WRITER", `namespace="shop",network="web",job="posnet-backup"`,
	"EXPORT", `namespace="shop",network="web",job="posnet-export",component="export-books"`,
	"WEBHOOK", `namespace="shop",network="web",job="posnet-webhook",component="webhook-orders"`,
	"DESK", `namespace="shop",network="web",job="posnet-desk",component="desk-finance",pod="web-desk-finance-a"`,
	"SECOND", `namespace="shop",network="web",component="second"`,
	"SERVING{", `posnet_operator_network_desk_serving{namespace="shop",name="web",component="desk-finance",`,
	"DECLARED{", `posnet_operator_network_declared_pod{namespace="shop",name="web",`,
	"CONDITION{", `posnet_operator_network_condition{namespace="shop",name="web",`,
	"DELIVERY{", `posnet_operator_network_delivery_current{namespace="shop",name="web",`,
)

// authorityExpiry is the operator's series, which includes ca.crt.
const authorityExpiry = `posnet_operator_network_certificate_expiry_timestamp_seconds{namespace="shop",name="web"}`

// emptyBlocks is a node whose chain grows without payments.
var emptyBlocks = history{
	"up{NODE}": "1x10", "posnet_chain_height{NODE}": "1+6x10", "posnet_transactions_final_total{NODE}": "5x10",
	"posnet_total_stake{NODE}": "4x10", "posnet_online_stake{NODE}": "4x10",
}

// firstScreenCase is what the first query of a panel gives after ten minutes of emptyBlocks with some changes.
type firstScreenCase struct {
	name, panel string
	changes     history
	want        any // a value, one or more samples of promtool, or nil for none
}

func TestTheStateIsNotHealthyWhileClientsAreRefused(t *testing.T) {
	t.Parallel()
	const healthy, idle, refused, someRefused, expired, noAPI = 3, 4, 8, 9, 10, 11
	const unauthorized, final = `posnet_http_refusals_total{NODE,code="401"}`, "posnet_transactions_final_total{NODE}"
	const requests, rejected = `posnet_http_requests_total{NODE,code="401"}`, "posnet_mempool_rejected_total{NODE,reason="
	checkPanels(t, []firstScreenCase{
		{"every client has an old token", "Chain status", history{unauthorized: "0x9 20"}, refused},
		{"others still pay", "Chain status", history{unauthorized: "0+20x10", final: "0+9x10"}, someRefused},
		{"one 401 before a reread", "Chain status", history{unauthorized: "0x9 1"}, idle},
		{"the refusals have ended", "Chain status", history{unauthorized: "0+20x7 140x2"}, idle},
		{"only the operator and browsers", "Chain status", history{unauthorized: "0x10", requests: "0+20x10"}, idle},
		{"no client trusts the certificate", "Chain status", history{"posnet_http_tls_failures_total{NODE}": "0+20x10"}, refused},
		{"every fee is too low", "Chain status", history{rejected + `"fee_too_low"}`: "0+20x10"}, idle},
		{"the only payer lacks funds", "Chain status", history{rejected + `"insufficient_balance"}`: "0x9 3"}, idle},
		{"some payers lack funds", "Chain status", history{rejected + `"insufficient_balance"}`: "0+20x10", final: "0+9x10"}, healthy},
		{"repeated transactions", "Chain status", history{rejected + `"duplicate"}`: "0+20x10"}, idle},
		{"an expired certificate", "Chain status",
			history{"posnet_http_certificate_expiry_timestamp_seconds{NODE}": "500x10"}, expired},
		{"an expired authority", "Chain status", history{authorityExpiry: "500x10"}, expired},
		{"no pod is ready", "Chain status", history{`CONDITION{type="Ready",reason="NoAPI"}`: "0x10"}, noAPI},
	})
}

func TestBooksLookCurrentOnlyWhileTheyAre(t *testing.T) {
	t.Parallel()
	const current, stuck, failing, behind, noAnswer, stopped = 0, 1, 2, 3, 4, 5
	const lag, export = "posnet_export_lag_seconds{EXPORT}", `DELIVERY{component="export-books",state=`
	const operator = `posnet_operator_network_ready{namespace="shop",name="web"}`
	checkPanels(t, []firstScreenCase{
		{"only a webhook is declared", "Exports", history{"posnet_follow_lag_seconds{WEBHOOK}": "1x10"}, nil},
		{"only an export is declared", "Webhooks", history{lag: "1x10", export + `"Current"}`: "1x10"}, nil},
		{"a healthy export", "Exports", history{lag: "1x10", export + `"Current"}`: "1x10"}, current},
		{"a slow database", "Exports", history{lag: "400x10"}, behind},
		{"a refused entry", "Webhooks", history{"posnet_follow_stuck{WEBHOOK}": "1x10"}, stuck},
		{"the exporter hangs", "Exports", history{"up{EXPORT}": "0x10", export + `"Current"}`: "1x10"}, noAnswer},
		{"a second export has no pod", "Exports", history{lag: "1x10", `DELIVERY{component="export-b",state="Failing"}`: "0x10"}, failing},
		{"exporter and operator are gone", "Exports", history{"up{EXPORT}": "1x5 stale", lag: "1x5 stale"}, noAnswer},
		{"one of two exporters and the operator are gone", "Exports",
			history{"up{EXPORT}": "1x5 stale", "posnet_export_lag_seconds{SECOND}": "1x10"}, noAnswer},
		{"an export without an operator", "Exports", history{"up{EXPORT}": "1x10", lag: "1x10"}, current},
		{"webhook and operator are gone", "Webhooks", history{"up{WEBHOOK}": "1x5 stale"}, noAnswer},
		{"the export was removed", "Exports", history{"up{EXPORT}": "1x5 stale", operator: "1x10"}, nil},
		{"a stopped network", "Exports", history{export + `"Stopped"}`: "0x10"}, stopped},
	})
}

func TestDesksLookServingOnlyWhileTheyAre(t *testing.T) {
	t.Parallel()
	const serving, stuck, failing, noAnswer, stopped, starting, refused = 0, 1, 2, 3, 4, 6, 7
	const cannotWrite, chatFailing = 10, 11
	const isStuck, serves = "posnet_desk_stuck{DESK}", `SERVING{state="Serving"}`
	const operator = `posnet_operator_network_ready{namespace="shop",name="web"}`
	checkPanels(t, []firstScreenCase{
		{"no desk is declared", "Desks", history{"up{EXPORT}": "0x10"}, nil},
		{"a healthy desk", "Desks", history{"up{DESK}": "1x10", isStuck: "0x10", serves: "1x10"}, serving},
		{"no node answers it", "Desks", history{isStuck: "1x10", serves: "1x10"}, stuck},
		{"its Secret is missing", "Desks", history{`SERVING{state="Failing"}`: "0x10"}, failing},
		{"it hangs", "Desks", history{"up{DESK}": "0x10", serves: "1x10"}, noAnswer},
		{"it starts", "Desks", history{`SERVING{state="Starting"}`: "0x10"}, starting},
		{"an approved payment fails", "Desks", history{"posnet_desk_refused_requests{DESK}": "1x10", serves: "1x10"}, refused},
		{"its disk is full", "Desks", history{"posnet_desk_disk_unwritable{DESK}": "1x10", serves: "1x10"}, cannotWrite},
		{"its chat refuses", "Desks", history{"posnet_desk_chat_failing{DESK}": "1x10", serves: "1x10"}, chatFailing},
		{"desk and operator are gone", "Desks", history{"up{DESK}": "1x5 stale"}, noAnswer},
		{"one of two desks and the operator are gone", "Desks",
			history{"up{DESK}": "1x5 stale", "posnet_desk_stuck{SECOND}": "0x10"}, noAnswer},
		{"the desk was removed", "Desks", history{"up{DESK}": "1x5 stale", operator: "1x10"}, nil},
		{"a stopped network", "Desks", history{`SERVING{state="Stopped"}`: "0x10"}, stopped},
		{"a desk is no node", "Validators", history{"up{DESK}": "1x10", "up{NODE}": "0x10"}, ofPod("web-0", 0)},
	})
}

func TestTheFirstScreenTellsWhatIsUnknownFromWhatIsWell(t *testing.T) {
	t.Parallel()
	const certificate, disk, says = "Certificate expiry", "Disk full in", "PoSNetwork: {{reason}}"
	const stable, fullIn = `CONDITION{type="Progressing",reason="Stable"}`, "posnet_disk_full_in_seconds{NODE}"
	const starting = `posnet_disk_full_in_seconds{namespace="shop",network="web",pod="web-1"}`
	reason := func(name string, value int) any {
		return map[string]any{"labels": `{reason="` + name + `"}`, "value": value}
	}
	checkPanels(t, []firstScreenCase{
		{"no TLS", certificate, nil, nil},
		{"no node answers", certificate, history{"up{NODE}": "0x10"}, -1},
		{"an hour is left", certificate, history{"posnet_http_certificate_expiry_timestamp_seconds{NODE}": "4200x10"}, 3600},
		{"the authority ends first", certificate,
			history{"posnet_http_certificate_expiry_timestamp_seconds{NODE}": "4200x10", authorityExpiry: "660x10"}, 60},
		{"a pod has an older certificate", certificate,
			history{"posnet_http_certificate_expiry_timestamp_seconds{NODE}": "660x10", authorityExpiry: "4200x10"}, 60},
		{"all nodes have just started", disk, history{starting: "-1x10"}, -1},
		{"one node has just started", disk, history{starting: "-1x10", fullIn: "7200x10"}, 7200},
		{"no payments", "Finality p99", history{`posnet_transaction_latency_seconds_bucket{NODE,le="+Inf"}`: "5x10"}, nil},
		{"no operator", says, nil, nil},
		{"the operator is gone", says,
			history{`posnet_operator_network_ready{namespace="shop",name="web"}`: "1x5 stale"}, reason("Unknown", -1)},
		{"no backup", "Backup", nil, nil},
		{"nothing can tell of a backup", "Backup", history{"up{NODE}": "0x10"}, -1},
		{"writer and operator are gone", "Backup", history{"up{WRITER}": "1x5 stale"}, 5},
		{"the writer hangs", "Backup", history{"up{WRITER}": "0x10", `CONDITION{type="BackedUp",reason="BackedUp"}`: "1x10"}, 5},
		{"only the operator knows of a gap", "Backup",
			history{"posnet_backup_height{WRITER}": "9x10", `CONDITION{type="BackedUp",reason="Gap"}`: "0x10"}, 3},
		{"a validator that is down has left the set", "Validators offline", history{
			"posnet_validators_offline{NODE}":                                       "0x10",
			"posnet_total_stake{NODE}":                                              "75x10",
			`posnet_operator_network_validators{namespace="shop",name="web"}`:       "4x10",
			`posnet_operator_network_validators_ready{namespace="shop",name="web"}`: "3x10",
		}, 1},
		{"all is well", says, history{stable: "0x10"}, reason("Stable", 0)},
		{"a problem", says, history{stable: "0x10", `CONDITION{type="Degraded",reason="DiskFull"}`: "1x10"}, reason("DiskFull", 2)},
	})
}

func networkQuery(name string) string { return panelQuery("posnet-network", name) }

// panelQuery is the first query of a dashboard with this title or legend.
func panelQuery(dashboard, name string) string {
	queries := grafana.Queries()
	at := slices.IndexFunc(queries, func(q grafana.Query) bool {
		return q.Dashboard == dashboard && (q.Panel == name || q.Legend == name)
	})
	return grafana.Expand(queries[at].Expr, variables)
}

var variables = map[string]string{"cluster": "", "namespace": "shop", "network": "web", "pod": "web-0"}

// checkPanels lets promtool evaluate the cases.
func checkPanels(t *testing.T, cases []firstScreenCase) {
	t.Helper()
	tests := make([]any, 0, len(cases))
	for _, c := range cases {
		tests = append(tests, c.forPromtool(networkQuery(c.panel)))
	}
	runTests(t, tests)
}

func runTests(t *testing.T, tests []any, ruleFiles ...string) {
	t.Helper()
	text, err := json.Marshal(map[string]any{"tests": tests, "rule_files": ruleFiles})
	if err != nil {
		t.Fatal(err)
	}

	file := filepath.Join(t.TempDir(), "panels.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	runPromtool(t, "test", "rules", file)
}

func (c firstScreenCase) forPromtool(query string) map[string]any {
	all := maps.Clone(emptyBlocks)
	maps.Copy(all, c.changes)
	input := make([]any, 0, len(all))
	for series, values := range all {
		input = append(input, map[string]any{"series": targets.Replace(series), "values": values})
	}

	var samples []any
	switch want := c.want.(type) {
	case nil:
	case []any:
		samples = want
	case int:
		samples = []any{map[string]any{"value": want}}
	default:
		samples = []any{want}
	}

	return map[string]any{
		"name": c.name, "interval": "1m", "input_series": input,
		"promql_expr_test": []any{map[string]any{"eval_time": "10m", "expr": query, "exp_samples": samples}},
	}
}
