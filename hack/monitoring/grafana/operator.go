package grafana

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
)

// operator is the dashboard of all networks as the operator sees them, and of the operator.
func operator() (dashboard.Dashboard, error) {
	p := &page{}
	overview(p)
	networks(p)
	work(p)
	q := from(theOperator)
	p.row("Process")
	p.line(8, processor(q), memory(q), files(q))
	return p.on(board("posnet-operator", "posnet / Operator", "The status of all networks, and the health of the operator.").
		Variables([]cog.Builder[dashboard.VariableModel]{
			datasource(),
			cluster(),
			several("namespace", "Namespace", `label_values(posnet_operator_network_ready{`+oneCluster+`}, namespace)`),
			several("network", "Network",
				`label_values(posnet_operator_network_ready{`+oneCluster+`, namespace=~"$namespace"}, name)`),
		}).
		Link(to("posnet / Network", "posnet-network")).Link(to("posnet / Node", "posnet-node")).
		Annotation(starts(q(`max by (pod) (process_start_time_seconds{$S})`))).
		Annotation(alerts(oneCluster + `, namespace=~"$namespace"`)))
}

func overview(p *page) {
	q, own := from(someNetworks), from(theOperator)
	// Without a network there are no series. Zero is true as long as the leader is up: a standby reports no networks.
	orZero := own(`
or 0 * (max(up{$S} == 1) unless max(leader_election_master_status{$S}) == 0)`)
	total := func(title, about, selected string) *stat.PanelBuilder {
		return number(title, about, "none", series{title, q(`count(max by (namespace, name) (`+selected+`))`) + orZero})
	}

	p.add(4, 3, verdict("Operator",
		"Normal: Up. Otherwise networks keep running, but nothing is repaired, scaled or updated. "+
			"No leader: only standby replicas answer.",
		own(`0 * (max(leader_election_master_status{$S}) == 0) + 2 or max(up{$S}) or vector(0)`),
		word{"0", "Down", "red"}, word{"1", "Up", "green"}, word{"2", "No leader", "red"}))
	p.add(3, 3, total("Networks", "PoSNetworks that the operator manages. Normal: all that you have created, except rehearsals.",
		`posnet_operator_network_ready{$S}`))
	p.add(4, 3, total("Not ready", "Networks that cannot finalize a payment now, except those that you have stopped. Normal: 0.",
		`posnet_operator_network_ready{$S} == 0
unless on (namespace, name) posnet_operator_network_condition{$S, type="Available", reason="Stopped"}`).
		Thresholds(judged("green", step{1, "red"})))
	p.add(4, 3, total("Degraded", "Networks that need attention, even if payments succeed. Normal: 0.",
		`posnet_operator_network_degraded{$S} == 1`).Thresholds(judged("green", step{1, "orange"})))
	p.add(4, 3, total("Stalled", "Networks that the operator cannot repair until a person acts. Normal: 0.",
		`posnet_operator_network_condition{$S, type="Stalled"} == 1`).Thresholds(judged("green", step{1, "red"})))
	p.add(5, 3,
		number("Leader", "The operator pod that reconciles, and whose log to read. Normal: one pod.", "none",
			series{"{{pod}}", own(`max by (pod) (leader_election_master_status{$S} == 1)
or on () label_replace(0 * (max(leader_election_master_status{$S}) == 0), "pod", "none", "", "")
or on () max by (pod) (up{$S} == 1)
or on () label_replace(vector(0), "pod", "none", "", "")`)}).
			Thresholds(judged("red", step{1, "green"})).TextMode(common.BigValueTextModeName).Text(fontSize(14)),
	)
}

// each gives one series for each network, with the only label that a table can join by.
func each(expr string) string {
	return from(someNetworks)(`max by (key) (label_join(` + expr + `, "key", "/", "namespace", "name"))`)
}

// condition is a column with a condition as a coloured word. Yes and no are the colours of True and False.
func condition(name, yes, no string) column {
	return column{
		title: name, expr: each(`posnet_operator_network_condition{$S, type="` + name + `"}`),
		look: filled(word{"1", "True", yes}, word{"0", "False", no}),
	}
}

// reason tells what is wrong: of the conditions that are not as they should be, the one that matters most.
var reason = strings.Join([]string{
	`(posnet_operator_network_condition{$S, type="Stalled"} == 1`,
	`posnet_operator_network_condition{$S, type="Available"} == 0`,
	`posnet_operator_network_condition{$S, type="Degraded"} == 1`,
	`posnet_operator_network_condition{$S, type="Progressing"} == 1`,
	`posnet_operator_network_condition{$S, type="FaultTolerant"} == 0`,
	`posnet_operator_network_condition{$S, type="StakeSynced"} == 0)`,
}, "\nor on (namespace, name) ")

func networks(p *page) {
	toNetwork := leads("Network dashboard",
		"/d/posnet-network?${datasource:queryparam}&${cluster:queryparam}"+
			"&var-namespace=${__data.fields.namespace}&var-network=${__value.text}&${__url_time_range}")
	p.add(width, 8, lines("Network status",
		"The conditions of each network, unready ones first. Reason names a problem or a change in progress, and is a heading in "+
			"docs/troubleshooting.md. Normal: nothing is red or orange, and all desired validators are ready.",
		"key",
		column{
			title: "Network", label: "name", look: toNetwork,
			expr: from(someNetworks)(`max by (key, namespace, name) (label_join(posnet_operator_network_ready{$S}, "key", "/", "namespace", "name"))`),
		},
		column{title: "Namespace", label: "namespace"},
		condition("Ready", "green", "red"),
		condition("Stalled", "red", "transparent"),
		condition("Degraded", "orange", "transparent"),
		condition("Progressing", "blue", "transparent"),
		condition("FaultTolerant", "green", "orange"),
		column{title: "Reason", label: "reason", wide: 190, expr: strings.Replace(each(reason), "max by (key)", "max by (key, reason)", 1)},
		column{title: "Stake online", expr: each(`posnet_operator_network_online_stake_ratio{$S}`),
			look: append(unit("percentunit", 1), property{Id: "custom.cellOptions", Value: map[string]any{"type": "color-text"}},
				limits(grey, step{0, "red"}, step{0.66667, "orange"}, step{0.75001, "green"})[0])},
		column{title: "Validators ready", wide: 130, expr: each(`posnet_operator_network_validators_ready{$S}`), look: unit("none", 0)},
		column{title: "Desired", wide: 80, expr: each(`posnet_operator_network_validators{$S}`), look: unit("none", 0)},
	).SortBy(ascending("Ready", "Network")))
}

func work(p *page) {
	q := from(theOperator)
	p.line(8,
		chart("Reconcile duration", "Time to check one network and correct it. Normal: below one second.", "s",
			percentiles(q, "controller_runtime_reconcile_time_seconds")...),
		rare("Reconcile errors",
			"By the failed step. Normal: 0, or single errors, which are retried. The log has the causes.", "suffix:/s",
			series{"{{step}}", q(`sum by (step) (rate(posnet_operator_step_errors_total{$S}[$R]))` + orNone("step", "$S"))}),
		rare("Work queue depth", "Networks that wait to be reconciled. Normal: near 0. Otherwise add workers or CPU.", "none",
			series{"{{name}}", q(`sum by (name) (workqueue_depth{$S})` + orNone("name", "$S"))}),
	)

	p.row("Requests")
	p.line(8,
		chart("Kubernetes API requests",
			"By status code. Normal: 2xx, and a few 404 and 409. 403 means that a role lacks a permission.",
			"reqps", series{"{{code}}", q(`sum by (code) (rate(rest_client_requests_total{$S}[$R]))` + orNone("code", "$S"))}),
		rare("Kubernetes API writes",
			"Normal: 0 while nothing changes. Constant writes mean that another client reverts them.", "reqps",
			series{"{{verb}} {{kind}}", q(`sum by (verb, kind) (rate(posnet_operator_api_writes_total{$S}[$R]))`)}),
		rare("Failed node requests", "Normal: 0, except while pods start. Otherwise a NetworkPolicy may block port 8050.", "reqps",
			series{"failed", q(`sum(rate(posnet_operator_node_errors_total{$S}[$R]))`)}),
	)
}
