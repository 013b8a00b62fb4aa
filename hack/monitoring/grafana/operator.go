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
	return p.on(board("posnet-operator", "posnet / Operator", "All networks at a glance, and the operator that looks after them.").
		Variables([]cog.Builder[dashboard.VariableModel]{
			datasource(),
			several("namespace", "Namespace", `label_values(posnet_operator_network_ready, namespace)`),
			several("network", "Network", `label_values(posnet_operator_network_ready{namespace=~"$namespace"}, name)`),
		}).
		Link(to("posnet / Network", "posnet-network")).Link(to("posnet / Node", "posnet-node")).
		Annotation(starts(q(`max by (pod) (process_start_time_seconds{$S})`))).Annotation(alerts(`namespace=~"$namespace"`)))
}

func overview(p *page) {
	q, own := from(someNetworks), from(theOperator)
	// Without a network there are no series, and zero is true as long as the operator answers.
	total := func(title, about, expr string) *stat.PanelBuilder {
		return number(title, about, "none", series{title, q(expr) + own(` or 0 * max(up{$S} == 1)`)})
	}
	p.row("At a glance")
	p.line(4,
		total("Networks", "PoSNetworks that the operator looks after.", `count(max by (namespace, name) (posnet_operator_network_ready{$S}))`),
		total("Ready", "A transfer sent now becomes final. Should be as many as there are networks.",
			`sum(max by (namespace, name) (posnet_operator_network_ready{$S}))`).Thresholds(colours("text", step{1, "green"})),
		total("Degraded", "Something needs a person, even while transfers become final. Should be 0; the table says what it is.",
			`sum(max by (namespace, name) (posnet_operator_network_degraded{$S}))`).Thresholds(judged("green", step{1, "orange"})),
		total("Stalled", "Nothing more happens until a person acts. Should be 0; the table says why.",
			`sum(max by (namespace, name) (posnet_operator_network_condition{$S, type="Stalled"}))`).Thresholds(judged("green", fine...)),
		verdict("Operator", "While it is down networks run on, and nothing is repaired, scaled or updated.",
			own(`max(up{$S}) or vector(0)`), word{"0", "Down", "red"}, word{"1", "Up", "green"}),
		number("Leader", "The pod that does the work; its log is the one to read. An operator that runs alone needs no election.", "none",
			series{"{{pod}}", own(`max by (pod) (leader_election_master_status{$S} == 1)
or on () label_replace(0 * (max(leader_election_master_status{$S}) == 0), "pod", "none", "", "")
or on () max by (pod) (up{$S} == 1)
or on () label_replace(vector(0), "pod", "none", "", "")`)}).
			Thresholds(judged("red", step{1, "green"})).TextMode(common.BigValueTextModeName),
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
	toNetwork := leads("Look at this network",
		"/d/posnet-network?${datasource:queryparam}&var-namespace=${__data.fields.namespace}&var-network=${__value.text}&${__url_time_range}")
	p.add(width, 9, lines("Each network",
		"One line a network, with its conditions. Reason: what is wrong, or the change that is being carried out; "+
			"it is a heading of docs/troubleshooting.md, which says what to do.",
		"key",
		column{
			title: "Network", label: "name", look: toNetwork,
			expr: from(someNetworks)(`max by (key, namespace, name) (label_join(posnet_operator_network_ready{$S}, "key", "/", "namespace", "name"))`),
		},
		column{title: "Namespace", label: "namespace"},
		condition("Ready", "green", "red"),
		condition("Available", "green", "red"),
		condition("Stalled", "red", "green"),
		condition("Degraded", "orange", "green"),
		condition("Progressing", "blue", "green"),
		condition("FaultTolerant", "green", "orange"),
		column{title: "Reason", label: "reason", wide: 190, expr: strings.Replace(each(reason), "max by (key)", "max by (key, reason)", 1)},
		column{title: "Height", expr: each(`posnet_operator_network_height{$S}`), look: unit("locale", 0)},
		column{title: "Stake online", expr: each(`posnet_operator_network_online_stake_ratio{$S}`),
			look: append(unit("percentunit", 1), property{Id: "custom.cellOptions", Value: map[string]any{"type": "color-text"}},
				limits(grey, step{0, "red"}, step{0.66667, "orange"}, step{0.75001, "green"})[0])},
		column{title: "Validators ready", expr: each(`posnet_operator_network_validators_ready{$S}`), look: unit("none", 0)},
		column{title: "Declared", expr: each(`posnet_operator_network_validators{$S}`), look: unit("none", 0)},
	))
}

func work(p *page) {
	q := from(theOperator)
	p.row("Work of the operator")
	p.line(8,
		chart("Time of a pass", "Seconds to look at a network and put right what differs. Below a second is normal.", "s",
			series{"p50", q(`histogram_quantile(0.5, sum by (le) (rate(controller_runtime_reconcile_time_seconds_bucket{$S}[$R])))`)},
			series{"p95", q(`histogram_quantile(0.95, sum by (le) (rate(controller_runtime_reconcile_time_seconds_bucket{$S}[$R])))`)}),
		chart("Failed passes a second", "By the step that failed. Single ones are tried again and do no harm; a line that stays is in the operator's log.", "none",
			series{"{{step}}", q(`sum by (step) (rate(posnet_operator_step_errors_total{$S}[$R])) or on () label_replace(vector(0), "step", "none", "", "")`)}),
		chart("Writes to the Kubernetes API a second", "By verb and kind. Flat at 0 while nothing changes; otherwise another client reverts what the operator corrects.", "none",
			series{"{{verb}} {{kind}}", q(`sum by (verb, kind) (rate(posnet_operator_api_writes_total{$S}[$R]))`)}),
	)
	p.line(8,
		chart("Networks that wait for a pass", "Near 0 is normal. If it stays above, the operator does not keep up: give it more workers or processor.", "none",
			series{"{{name}}", q(`sum by (name) (workqueue_depth{$S}) or on () label_replace(vector(0), "name", "none", "", "")`)}),
		chart("Failed requests to nodes a second", "The operator asks nodes over port 8050. Some fail while pods start; "+
			"if it lasts, a NetworkPolicy may be in the way.", "none",
			series{"failed", q(`sum(rate(posnet_operator_node_errors_total{$S}[$R])) or vector(0)`)}),
		chart("Answers of the Kubernetes API a second", "By status code. 409 means that two wrote at once, and is tried again; 403 that a role lacks a right.", "reqps",
			series{"{{code}}", q(`sum by (code) (rate(rest_client_requests_total{$S}[$R])) or on () label_replace(vector(0), "code", "none", "", "")`)}),
	)
}
