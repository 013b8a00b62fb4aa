package grafana

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/common"
)

// Counts of what the nodes have refused within $W.
const (
	refusedRequests     = `increase(posnet_http_refusals_total{$S}[$W])`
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

// finalRate is that of the median node: every node counts every transaction, and one that catches up counts faster.
const finalRate = `quantile(0.5, rate(posnet_transactions_final_total{$S}[$W]))`

func throughput(p *page) {
	q := from(oneNetwork)
	p.add(3, 6, number("Transactions",
		"Finalized: the average of the last two minutes. Pending: those in the fullest mempool. A transaction holds one "+
			"payment or a batch. Normal: no more are pending than are finalized in a few seconds.", "locale",
		series{"Finalized", q(within("2m", finalRate) + whileUp)},
		series{"Pending", q(`max(posnet_mempool_transactions{$S})`)}).
		Orientation(common.VizOrientationHorizontal).OverrideByName("Finalized", unit("suffix:tx/s", 1)))
	p.add(9, 6, chart("Throughput", "Finalized transactions per second. Normal: the rate at which clients submit.", "suffix:tx/s",
		series{"finalized", q(within("$R", finalRate))}).AxisSoftMax(1).FillOpacity(15))
}

func finality(p *page) {
	q := from(oneNetwork)
	const latency = "posnet_transaction_latency_seconds"
	const about = "Time from a transaction's submission to a node until it is final there. Normal: below one second. "
	p.add(3, 6, number("Finality p99", about+"Covers the last two minutes, and is N/A if none was finalized.", "s",
		series{"p99", q(quantile("0.99", latency, "2m") + " >= 0" + whileUp)}).
		Thresholds(judged("green", step{1, "orange"}, step{5, "red"})).NoValue("N/A"))
	p.add(9, 6, chart("Finality", about+"There is a gap while none is finalized.", "s", percentiles(q, latency)...))
}

func clientErrors(p *page) {
	q := from(oneNetwork)
	p.row("Mempool and client errors")
	p.line(8,
		bounded(chart("Mempool usage", "The fullest mempool. From 50%, it refuses clients unless they pay a higher fee. "+
			"Normal: near 0%.", "percentunit",
			series{"by count", q(`max(posnet_mempool_transactions{$S} / posnet_mempool_max_transactions{$S})`)},
			series{"by size", q(`max(posnet_mempool_bytes{$S} / posnet_mempool_max_bytes{$S})`)}).
			Max(1), step{0.5, "red"}),
		rare("Rejected transactions", "By reason, at the node that rejects most. pool_full means overload, and other reasons "+
			"are client errors. Duplicates do not count. Normal: 0.", "suffix:tx/s",
			series{"{{reason}}", q(`max by (reason) (rate(posnet_mempool_rejected_total{$S, reason!="duplicate"}[$R]))` +
				counted("posnet_mempool_rejected_total", "reason"))}),
		rare("Dropped transactions", "Accepted, and then removed without becoming final: expired, replaced or no longer valid. "+
			"By reason, at the node that drops most. Normal: 0.", "suffix:tx/s",
			series{"{{reason}}", q(`max by (reason) (rate(posnet_mempool_dropped_total{$S}[$R]))` +
				counted("posnet_mempool_dropped_total", "reason"))}),
		rare("Refused requests", "401: a wrong or missing token. 403: a read-only token submits. 426: HTTP instead of HTTPS. "+
			"429: rate limit. TLS: failed handshakes. Normal: 0, or a single 401 after a token rotation.", "reqps",
			series{"{{code}}", q(`sum by (code) (rate(posnet_http_refusals_total{$S}[$R]))`)},
			series{"TLS", q(`sum(rate(posnet_http_tls_failures_total{$S}[$R]))`)}),
	)
}
