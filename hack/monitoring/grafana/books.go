package grafana

import "strings"

// deliveryState gives one number for the worst of a network's exports or webhooks. The first line that is true counts.
// Only the operator knows of one that has no pod. Without the operator, a target that has gone must not look unused.
// Two pods of one export overlap during an update, and the better one counts.
const deliveryState = `0 * max(posnet_operator_network_delivery_current{$declared, state="Stopped"}) + 5
or 0 * max(posnet_operator_network_delivery_current{$declared, state="Held"}) + 8
or 0 * max(min by (component) (posnet_$program_stuck{$S}) == 1) + 1
or 0 * max(posnet_operator_network_delivery_current{$declared, state="Failing"}) + 2
or 0 * max(min by (component) (posnet_$program_lag_seconds{$S}) > 300) + 3
or 0 * max(posnet_operator_network_delivery_current{$declared, state="Behind"}) + 3
or 0 * max(max by (component) (up{$S, job="posnet-$kind"}) == 0) + 4
or 0 * max(posnet_operator_network_delivery_current{$declared} == 0) + 6
or 0 * (max(max_over_time(up{$S, job="posnet-$kind"}[1h]) unless on (component) posnet_$program_lag_seconds{$S})
  unless max(posnet_operator_network_ready{` + ofNetwork + `})) + 4
or 0 * max(posnet_$program_lag_seconds{$S})
or 0 * max(posnet_operator_network_delivery_current{$declared})`

var deliveryWords = []word{
	{"0", "Current", "green"}, {"1", "Stuck", "red"}, {"2", "Failing", "red"}, {"3", "Behind", "red"}, {"4", "Down", "red"},
	{"5", "Stopped", "blue"}, {"6", "Starting", "blue"}, {"7", "Books differ", "red"}, {"8", "Held", "blue"},
}

// stateOf is deliveryState for a kind of component, and the program that names its metrics.
func stateOf(kind, program string) string {
	declared := ofNetwork + `, component=~"` + kind + `-.+"`
	return strings.NewReplacer("$declared", declared, "$kind", kind, "$program", program).Replace(deliveryState)
}

var (
	exportState  = "0 * max(posnet_export_differences{$S} > 0) + 7\nor " + stateOf("export", "export")
	webhookState = stateOf("webhook", "follow")
)

// books shows how far each export and webhook lags, and what waits at each desk.
func books(p *page) {
	q := from(oneNetwork)
	const about = "How long a final entry may have been waiting. Normal: a few seconds. Empty if none is running."
	p.row("Exports, webhooks and desks")
	p.line(7,
		bounded(chart("Export lag", about, "s",
			series{"{{database}}.{{schema}} {{component}}", q(`min by (component, database, schema) (posnet_export_lag_seconds{$S})`)}),
			step{300, "red"}),
		bounded(chart("Webhook lag", about, "s",
			series{"{{component}}", q(`min by (component) (posnet_follow_lag_seconds{$S})`)}),
			step{300, "red"}),
		chart("Webhook deliveries", "Entries that receivers have accepted, and failed attempts. Normal: no failures.", "reqps",
			series{"{{component}} accepted", q(`sum by (component) (rate(posnet_follow_entries_total{$S}[$R]))`)},
			series{"{{component}} failed", q(`sum by (component) (rate(posnet_follow_failures_total{$S}[$R]))`)}).AxisSoftMax(1),
		deskRequests(),
	)
}
