package grafana

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

// node is the dashboard that looks into one node or several.
func node() (dashboard.Dashboard, error) {
	p := &page{}
	q := from(someNodes)
	nodeOverview(p)
	storage(p, someNodes)
	blockProcessing(p)
	peers(p)
	api(p)
	pods := several("pod", "Pod", `label_values(up{job="posnet-node", `+oneNetwork+`}, pod)`)
	return p.on(board("posnet-node", "posnet / Node", "Disk, peers, API and process of one node or several of a network.").
		Variables(append(ofNodes(), pods)).Link(others()).
		Annotation(starts(q(`max by (pod) (process_start_time_seconds{$S})`))).Annotation(alerts(oneNetwork)))
}

// nodeOverview shows which node is failing, and which resource it lacks.
func nodeOverview(p *page) {
	q := from(someNodes)
	p.add(16, 7, nodeTable("Nodes", someNodes))
	p.add(8, 7, statusHistory(someNodes))
	p.line(6, processor(q), memory(q),
		bounded(chart("Disk sync duration p99", "Of the slowest file: WAL, signer or store. Normal: milliseconds. "+
			"Above 100 ms, or 20 ms on average, the disk is too slow for a validator.", "s",
			series{"{{pod}}", q(`max by (pod) (` + quantile("0.99", "posnet_fsync_seconds", "$R", "pod", "file") + `)`)}),
			step{0.1, "red"}),
	)
	p.line(6,
		chart("Connected peers", "Relayed: the most peers that one node reaches through another. "+
			"Normal: in a small network, each node is connected to all others.", "none",
			series{"{{pod}}", q(`sum by (pod) (posnet_peers{$S})`)},
			series{"relayed", q(`max(posnet_peers_relayed{$S})`)}).Decimals(0),
		bounded(chart("API error rate", "Share of responses with status 5xx. A node that is not ready returns 503. Normal: 0%.",
			"percentunit", series{"{{pod}}", q(`sum by (pod) (rate(posnet_http_requests_total{$S, code=~"5.."}[$R]))
/ (sum by (pod) (rate(posnet_http_requests_total{$S}[$R])) > 0) or 0 * max by (pod) (up{$S} == 1)`)}).
			AxisSoftMax(0.1), step{0.05, "red"}),
		rare("Logged warnings and errors", "Read them with kubectl logs. Normal: no errors, and few warnings.", "suffix:/min",
			series{"{{level}}", q(`60 * sum by (level) (rate(posnet_log_messages_total{$S, level=~"warn|error"}[$R]))`)}).
			OverrideByName("error", painted("red")).OverrideByName("warn", painted("orange")),
	)
}

func blockProcessing(p *page) {
	q := from(someNodes)
	p.row("Block processing and catch-up")
	p.line(7,
		chart("Block execution duration p95", "Time to apply a block's transactions. Normal: similar on all nodes. "+
			"One that is far slower lacks CPU.", "s",
			series{"{{pod}}", q(quantile("0.95", "posnet_block_execute_seconds", "$R", "pod"))}),
		chart("Block commit duration p95", "Time to write a block and its state to disk. Normal: milliseconds, more for large blocks.",
			"s", series{"{{pod}}", q(quantile("0.95", "posnet_block_commit_seconds", "$R", "pod"))}),
	)
	p.line(7,
		rare("Catch-up lag", "Blocks that the node lacks while it is behind. Normal: 0, or falling after a restart.", "none",
			series{"{{pod}}", q(`max by (pod) (posnet_catchup_lag_blocks{$S})`)}),
		rare("Catch-up rate", "Blocks fetched from peers. Normal: 0, unless the node is behind.", "suffix:/s",
			series{"{{pod}}", q(`max by (pod) (rate(posnet_catchup_blocks_total{$S}[$R]))`)}),
		chart("Snapshot sync progress", "Share of the state downloaded. Normal: 0%, unless the node joins by snapshot.", "percentunit",
			series{"{{pod}}", q(`max by (pod) (posnet_snapshot_progress_ratio{$S})`)}).Max(1),
	)
}

func peers(p *page) {
	q := from(someNodes)
	traffic := func(direction string) series {
		return series{"{{pod}}", q(`sum by (pod) (rate(posnet_peer_bytes_total{$S, direction="` + direction + `"}[$R]))`)}
	}
	const about = "Before compression. Normal: follows the transaction rate."

	p.row("Peers and connections")
	p.line(7, chart("Peer traffic in", about, "Bps", traffic("in")), chart("Peer traffic out", about, "Bps", traffic("out")), files(q))
	p.line(7,
		rare("Dropped messages", "A queue was full, because the node or its peer is too slow. Normal: 0.", "suffix:/s",
			series{"{{pod}} {{direction}}", q(`sum by (pod, direction) (rate(posnet_peer_messages_dropped_total{$S}[$R]))`)}),
		rare("Peer bans", "Normal: 0. If one of your own nodes is banned, it runs another version or chain.", "none",
			series{"{{pod}} {{reason}}", q(`sum by (pod, reason) (increase(posnet_peer_bans_total{$S}[$R]))` +
				counted("posnet_peer_bans_total", "reason"))}),
		rare("Private chain peers", "The most that one node has, by admission. Strangers receive nothing. "+
			"Not private: admitted peers that serve the chain to anyone. Normal: only members and guests, or none on an open chain.",
			"none",
			series{"{{admission}}", q(`max by (admission) (posnet_peers_by_admission{$S})` + orNone("admission", "$N"))},
			series{"not private", q(`max(posnet_peers_not_private{$S}) or 0 * max(up{$N} == 1)`)}),
	)
}

func api(p *page) {
	q := from(someNodes)
	p.row("API")
	p.line(8,
		chart("Request rate", "By route, summed over the selected nodes. Normal: follows the load of your applications.", "reqps",
			series{"{{route}}", q(`sum by (route) (rate(posnet_http_requests_total{$S}[$R]))` +
				counted("posnet_http_requests_total", "route"))}),
		chart("Request duration p95", "By route. Normal: milliseconds, except for requests that wait for a block.", "s",
			series{"{{route}}", q(quantile("0.95", "posnet_http_request_duration_seconds", "$R", "route"))}),
	)
}
