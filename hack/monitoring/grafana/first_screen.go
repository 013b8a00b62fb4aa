package grafana

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
)

const (
	// grey is the colour of what is neither good nor bad, because it is unknown or not in use.
	grey = "#808080"
	// notConfigured is what a panel shows for a feature that the network does not use.
	notConfigured = "Not configured"
)

// firstScreen has what the users of a network feel. It fits on a laptop without scrolling.
func firstScreen(p *page) {
	paymentTiles(p)
	refusalTile(p)
	reserveTiles(p)
	bookTiles(p)
	operatorTiles(p)
}

// Counts of what the nodes have refused within $W. Nodes of 0.4.0 and earlier count requests only by route.
const (
	refusedRequests = `(increase(posnet_http_refusals_total{$S}[$W])
  or on (pod) increase(posnet_http_requests_total{$S, code=~"401|403|429"}[$W]))`
	failedHandshakes    = `increase(posnet_http_tls_failures_total{$S}[$W])`
	refusedTransactions = `increase(posnet_mempool_rejected_total{$S, reason!="duplicate"}[$W])`
)

func within(window, count string) string { return strings.ReplaceAll(count, "$W", window) }

// repeated has a value if something was counted three times in five minutes, and again in the last two. So the one 401
// after which a client rereads its token has no effect. The limit is lower than 3, because increase extrapolates.
func repeated(counts ...string) string {
	all := "sum(" + strings.Join(counts, "\n  or ") + ")"
	return "(" + within("5m", all) + " > 2.5\n  and " + within("2m", all) + " > 0)"
}

// degraded selects the condition Degraded of the chosen network.
const degraded = ofNetwork + `, type="Degraded"`

// life gives one number for how a network is. The first line that is true counts; the others have no value then, or the same
// labels. A height that stands is a halt only if work has waited all the time. The alert knows that sooner, and who comes from it
// should not read that all is well. What was two minutes ago counts only while a node answers.
// Without any pod there is no "up" either, and the alert has it from the operator.
// Only the operator knows that a chain is split or lost: the nodes look alive or idle then.
// Empty blocks continue while clients are refused, so refusals come before the height. Their alerts also see rare ones.
var life = `0 * max(posnet_operator_network_condition{` + degraded + `, reason="NodesDisagree"} == 1) + 6
or 0 * max(posnet_operator_network_condition{` + degraded + `, reason="ChainLost"} == 1) + 7
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 12
or 0 * (max(posnet_total_stake{$S}) == 0) + 5
or 0 * (max(posnet_online_stake{$S}) <= 2/3 * max(posnet_total_stake{$S})) + 1
or 0 * max(ALERTS{alertname="PosnetChainHalted", alertstate="firing", $S}) + 2
or 0 * (max(min_over_time(posnet_block_due{$S}[2m])) == 1 and max(posnet_chain_height{$S}) unless ` + rising + `) + 2
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Ready", reason="NoAPI"}) + 11
or 0 * (` + certificateExpiry + ` <= time()) + 10
or 0 * ((` + repeated(refusedRequests, failedHandshakes, refusedTransactions) + ` or ` + refusalAlerts + `)
  and max(increase(posnet_transactions_final_total{$S}[2m])) == 0) + 8
or 0 * ((` + repeated(refusedRequests, failedHandshakes) + ` or ` + refusalAlerts + `) and max(posnet_chain_height{$S})) + 9
or 0 * (` + rising + ` and max(posnet_chain_height{$S})) + 3
or 0 * max(posnet_chain_height{$S}) + 4
or 0 * max(up{$N})
or 0 * max(ALERTS{alertname="PosnetNetworkDown", alertstate="firing", $S})`

const (
	rising        = `max(max_over_time(posnet_chain_height{$S}[2m])) > max(min_over_time(posnet_chain_height{$S}[2m]))`
	refusalAlerts = `max(ALERTS{alertname=~"PosnetClientsRefused|PosnetHandshakesFail", alertstate="firing", $S})`
)

// latency is a quantile of the time from submission to final. It has no value, instead of NaN, while none is submitted.
func latency(quantile, window string) string {
	buckets := `sum by (le) (rate(posnet_transaction_latency_seconds_bucket{$S}[` + window + `]))`
	return `histogram_quantile(` + quantile + `, ` + buckets + `) >= 0`
}

func paymentTiles(p *page) {
	q := from(oneNetwork)
	p.add(8, 4, verdict("State",
		"Alive: blocks follow each other. Idle: nothing waits, which is well. Clients refused: nodes refuse them, and no payment "+
			"becomes final. Some clients refused: others still pay. Halted: work waits and no block comes. "+
			"No quorum: a third of the stake or more is away, or the nodes here are cut off from it. Down: no node here answers. "+
			"No API: no pod is ready. Nodes disagree: pods have different blocks at one height. Chain lost: too many volumes are gone.",
		q(life),
		word{"0", "Down", "red"}, word{"1", "No quorum", "red"}, word{"2", "Halted", "red"},
		word{"3", "Alive", "green"}, word{"4", "Idle", "green"}, word{"5", "No genesis yet", "blue"},
		word{"6", "Nodes disagree", "red"}, word{"7", "Chain lost", "red"},
		word{"8", "Clients refused", "red"}, word{"9", "Some clients refused", "orange"},
		word{"10", "Certificate expired", "red"}, word{"11", "No API", "red"}, word{"12", "Stopped", "blue"},
	).NoValue("Not scraped"))
	p.add(8, 4, number("Do payments go through?",
		"Transactions that became final in the last five minutes, and those in the fullest pool now.", "locale",
		series{"final in 5 minutes", q(`round(max(increase(posnet_transactions_final_total{$S}[5m])))`)},
		series{"waiting", q(`max(posnet_mempool_transactions{$S})`)}))
	p.add(8, 4, number("How fast?",
		"From the submission of a transaction to a node until it is final there, in the last five minutes. "+
			"A client adds its own network's delay. Less than a second is normal.", "s",
		series{"median", q(latency("0.5", "5m"))},
		series{"95 of 100", q(latency("0.95", "5m"))}).
		Thresholds(judged("green", step{1, "orange"}, step{5, "red"})).NoValue("None timed"))
}

func refusalTile(p *page) {
	count := func(legend, counts string) series {
		return series{legend, from(oneNetwork)(`round(sum(` + within("5m", counts) + `))`)}
	}
	p.add(12, 3, number("Are clients refused?",
		"Refusals in the last five minutes. 401: a wrong or missing token. 403: a read-only token submits. 426: http:// instead of "+
			"https://. 429: above the rate limit. TLS: failed handshakes. Transactions: refused by the pool, such as for a lack of funds; "+
			"a repeated one does not count. A single 401 is normal after a token has changed.", "locale",
		series{"{{code}}", from(oneNetwork)(`round(sum by (code) (` + within("5m", refusedRequests) + `))`)},
		count("TLS", failedHandshakes),
		count("transactions", refusedTransactions)).
		Thresholds(judged("green", step{1, "text"}, step{3, "red"})))
}

// diskLasts is the shortest forecast of the nodes, up to a year. It is -1 while none has one.
const diskLasts = `clamp_max(min(posnet_disk_full_in_seconds{$S} >= 0), 365 * 86400) or max(posnet_disk_full_in_seconds{$S})`

// reserveTiles show what the network can still take.
func reserveTiles(p *page) {
	q := from(oneNetwork)
	p.add(6, 3, verdict("May one more validator fail?",
		"Yes: any one of those online may stop, and transfers still become final. No: bring back who is away before you restart "+
			"anybody. Fewer than four equal validators never survive a failure. Whether a machine with several of them may fail: "+
			"FaultTolerant in posnet / Operator.",
		q(`max(posnet_fault_tolerant{$S}) or 0 * max(up{$N})`),
		word{"0", "No", "orange"}, word{"1", "Yes", "green"}))

	free := append(unit("percentunit", 0), limits("red", step{0.1, "orange"}, step{0.2, "text"})...)
	p.add(6, 3, number("How long does the disk last?",
		"Of the node whose disk is full first, at the pace of the last six hours. While pruning frees space, only the growth of the "+
			"state counts. A node measures for half an hour after its start.", "s",
		series{"lasts", q(diskLasts)},
		series{"free", q(`min(posnet_disk_free_bytes{$S} / (posnet_disk_size_bytes{$S} > 0))`)}).
		Decimals(0).Thresholds(judged("red", step{3 * 86400, "orange"}, step{14 * 86400, "green"})).
		Mappings(words(word{"-1", "Measuring", grey}, word{"31536000", "Over a year", "green"})).
		OverrideByName("free", free))
}

// operatorSays is the reason that matters most, with 0 for well, 1 for a change, 2 for a problem and 3 for an outage.
const operatorSays = `max by (reason) (
0 * (posnet_operator_network_condition{` + ofNetwork + `, type="Stalled"} == 1) + 3
or on () 0 * posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason=~"Stopped|WaitingForGenesis"} + 1
or on () 0 * (posnet_operator_network_condition{` + ofNetwork + `, type="Available"} == 0) + 3
or on () 0 * (posnet_operator_network_condition{` + degraded + `} == 1) + 2
or on () posnet_operator_network_condition{` + ofNetwork + `, type="Progressing"}
or on () label_replace(vector(-1), "reason", "Unknown", "", ""))`

// certificateExpiry is the earliest one of the certificate and its authorities. Only the operator knows those in ca.crt.
const certificateExpiry = `min(posnet_http_certificate_expiry_timestamp_seconds{$S}
  or posnet_operator_network_certificate_expiry_timestamp_seconds{` + ofNetwork + `})`

// certificateLasts is the time until then. It is -1 while neither a node nor the operator can tell.
const certificateLasts = `clamp_min(` + certificateExpiry + ` - time(), 0)
or (vector(-1) unless max(up{$N}) == 1)`

const clientsReady = `0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady"}
  and on () posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 2
or 0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady", reason="Held"}) + 3
or max(posnet_operator_network_condition{` + ofNetwork + `, type="ClientsReady"})`

func operatorTiles(p *page) {
	q := from(oneNetwork)
	p.add(8, 3, number("The operator says",
		"The reason of the condition that matters most. It is a heading of docs/troubleshooting.md, which says what to do. "+
			"Unknown: no operator reports this network.", "none",
		series{"{{reason}}", q(operatorSays)}).
		Thresholds(judged("green", step{1, "blue"}, step{2, "orange"}, step{3, "red"})).
		ColorMode(common.BigValueColorModeBackgroundSolid).TextMode(common.BigValueTextModeName))
	p.add(8, 3, number("The certificate lasts", "Until the certificate of the API, or one of its authorities, expires.", "s",
		series{"lasts", q(certificateLasts)}).
		Decimals(0).Thresholds(judged("red", step{86400, "orange"}, step{7 * 86400, "green"})).
		Mappings(words(word{"-1", "Unknown", grey}, word{"0", "Expired", "red"})).
		ColorMode(common.BigValueColorModeBackgroundSolid).NoValue(notConfigured))
	p.add(8, 3, verdict("Secrets of clients", "Ready: each entry of spec.api.clients has a Secret whose token the nodes accept.",
		q(clientsReady), word{"0", "Not ready", "orange"}, word{"1", "Ready", "green"}, word{"2", "Stopped", "blue"},
		word{"3", "Held", "blue"},
	).NoValue(notConfigured))
}
