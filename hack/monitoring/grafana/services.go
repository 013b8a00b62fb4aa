package grafana

import (
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
)

// operatorState has the reason of the most important condition. It has no value for a network without an operator.
const operatorState = `max by (reason) (
0 * (posnet_operator_network_condition{` + ofNetwork + `, type="Stalled"} == 1) + 4
or on () 0 * posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason=~"Stopped|WaitingForGenesis"} + 5
or on () 0 * (posnet_operator_network_condition{` + ofNetwork + `, type="Available"} == 0) + 3
or on () 0 * (posnet_operator_network_condition{` + degraded + `} == 1) + 2
or on () posnet_operator_network_condition{` + ofNetwork + `, type="Progressing"}
or on () label_replace(
  0 * max(max_over_time(posnet_operator_network_ready{` + ofNetwork + `}[1d])) - 1, "reason", "Unknown", "", ""))`

var operatorWords = []word{
	{"-1", noData, grey}, {"0", "OK", "green"}, {"1", "Progressing", "blue"}, {"2", "Degraded", "orange"},
	{"3", "Unavailable", "red"}, {"4", "Action needed", "red"}, {"5", "Not running", "blue"},
}

// certificateExpiry is the earliest one of the certificate and its CAs. Only the operator knows those in ca.crt.
const certificateExpiry = `min(posnet_http_certificate_expiry_timestamp_seconds{$S}
  or posnet_operator_network_certificate_expiry_timestamp_seconds{` + ofNetwork + `})`

// certificateLasts is the time until then. It is -1 while neither a node nor the operator can tell.
const certificateLasts = `clamp_min(` + certificateExpiry + ` - time(), 0)
or (vector(-1) unless max(up{$N}) == 1)`

const clientsReady = `0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady"}
  and on () posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 2
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady", reason="Held"}) + 3
or max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady"})`

var clientWords = []word{{"0", "Not ready", "orange"}, {"1", "Ready", "green"}, {"2", "Stopped", "blue"}, {"3", "Held", "blue"}}

const servicesMean = `Shows only what the network uses, and the worst of several exports, webhooks or desks. Normal: all green.

- PoSNetwork: its most important condition, as the operator reports it. The reason is a heading in docs/troubleshooting.md.
- Stuck: all attempts have failed for 30 seconds.
- Behind: the lag exceeds five minutes.
- Failing: the status of the PoSNetwork says why.
- Held: waits until you open the restored network.
- Request refused: a desk cannot send an approved request. Its log explains this and its other states.
- Certificate expiry: the time left for the API's certificate or its CA.`

// services has a value for each optional feature. Grafana omits a query without a result, so a feature that is not
// configured takes no room.
func services() *stat.PanelBuilder {
	recent := func(counts string) string { return `round(sum(` + within("5m", counts) + `))` + whileUp }
	states := func(all ...word) []property { return []property{{Id: "mappings", Value: words(all...)}} }
	errorCount := limits(grey, step{0, "green"}, step{1, "text"}, step{3, "orange"})
	expiry := slices.Concat(unit("s", 0), states(word{"-1", noData, grey}, word{"0", "Expired", "red"}),
		limits(grey, step{0, "red"}, step{86400, "orange"}, step{7 * 86400, "green"}))

	values := []struct {
		legend, expr string
		look         []property
	}{
		{"Refused requests (5m)", recent(refusedRequests), errorCount},
		{"Rejected tx (5m)", recent(refusedTransactions), errorCount},
		{"TLS errors (5m)", recent(failedHandshakes), errorCount},
		{"Certificate expiry", certificateLasts, expiry},
		{"Client Secrets", clientsReady, states(clientWords...)},
		{"Exports", exportState, states(deliveryWords...)},
		{"Webhooks", webhookState, states(deliveryWords...)},
		{"Desks", deskState, states(deskWords...)},
		{"PoSNetwork: {{reason}}", operatorState, states(operatorWords...)},
	}

	all := make([]series, 0, len(values))
	for _, v := range values {
		all = append(all, series{v.legend, from(oneNetwork)(v.expr)})
	}
	panel := number("Clients and services", servicesMean, "locale", all...).
		Orientation(common.VizOrientationVertical).Text(fontSize(18))
	for i, v := range values {
		panel.OverrideByQuery(ref(i), v.look)
	}
	return panel
}
