package grafana

import "github.com/grafana/grafana-foundation-sdk/go/timeseries"

// deskState gives one number for the worst of a network's desks. The first line that is true counts.
// Only the operator knows of one that has no pod. Without the operator, a target that has gone must not look unused.
const deskState = `0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `, state="Stopped"}) + 4
or 0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `, state="Held"}) + 5
or 0 * max(min by (component) (posnet_desk_stuck{$S}) == 1) + 1
or 0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `, state="Failing"}) + 2
or 0 * max(max by (component) (up{$S, job="posnet-desk"}) == 0) + 3
or 0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `} == 0) + 6
or 0 * max(posnet_desk_disk_unwritable{$S} == 1) + 10
or 0 * max(posnet_desk_refused_requests{$S} > 0) + 7
or 0 * max(posnet_desk_damaged_requests{$S} > 0) + 8
or 0 * max(posnet_desk_chat_failing{$S} == 1) + 11
or 0 * max(posnet_desk_address_book_stale{$S} == 1) + 9
or 0 * (max(max_over_time(up{$S, job="posnet-desk"}[1h]) unless on (component) posnet_desk_stuck{$S})
  unless max(posnet_operator_network_ready{` + ofNetwork + `})) + 3
or 0 * max(posnet_desk_stuck{$S})
or 0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `})`

var deskWords = []word{
	{"0", "Serving", "green"}, {"1", "Stuck", "red"}, {"2", "Failing", "red"}, {"3", "Down", "red"},
	{"4", "Stopped", "blue"}, {"5", "Held", "blue"}, {"6", "Starting", "blue"},
	{"7", "Request refused", "orange"}, {"8", "Request damaged", "orange"}, {"9", "Bad address book", "orange"},
	{"10", "Cannot write", "red"}, {"11", "Chat failing", "orange"},
}

func deskRequests() *timeseries.PanelBuilder {
	return chart("Open desk requests",
		"Incomplete: approvals are missing. Complete: about to be sent. Pending: sent, but not final. "+
			"Normal: only incomplete requests wait for more than seconds.", "none",
		series{"{{component}} {{status}}", from(oneNetwork)(`max by (component, status) (posnet_desk_open_requests{$S})`)}).Decimals(0)
}
