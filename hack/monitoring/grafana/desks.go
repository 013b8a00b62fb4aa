package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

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
or 0 * max(posnet_desk_stuck{$S})
or 0 * max(posnet_operator_network_desk_serving{` + ofNetwork + `})
or 0 * (max(max_over_time(up{$S, job="posnet-desk"}[1h])) unless max(posnet_operator_network_ready{` + ofNetwork + `})) + 3`

func deskVerdict() *stat.PanelBuilder {
	return verdict("Desks",
		"The worst of the approval desks. Stuck: all attempts have failed for 30 seconds. Failing: the status of the network says why. "+
			"Request refused: one has all approvals, and cannot be sent. The desk's log names a damaged request, and the fault of an "+
			"address book, a disk or a chat.",
		from(oneNetwork)(deskState),
		word{"0", "Serving", "green"}, word{"1", "Stuck", "red"}, word{"2", "Failing", "red"}, word{"3", "No answer", "red"},
		word{"4", "Stopped", "blue"}, word{"5", "Held", "blue"}, word{"6", "Starting", "blue"},
		word{"7", "Request refused", "orange"}, word{"8", "Request damaged", "orange"}, word{"9", "Invalid address book", "orange"},
		word{"10", "Cannot write", "red"}, word{"11", "Chat failing", "orange"},
	).NoValue(notConfigured)
}

func deskRequests() *timeseries.PanelBuilder {
	return chart("Requests that wait at desks",
		"Incomplete: approvals are missing. Complete: it is about to be sent. Pending: it is sent, and not final yet.", "none",
		series{"{{component}} {{status}}", from(oneNetwork)(`max by (component, status) (posnet_desk_open_requests{$S})`)}).Decimals(0)
}
