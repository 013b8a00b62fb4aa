package grafana

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

// node is the dashboard that looks into one node or several.
func node() (dashboard.Dashboard, error) {
	p := &page{}
	q := from(someNodes)
	p.row("Validators")
	p.add(width, 6, history("State", stateMeans, stateWords, series{"{{pod}}", q(state)}))
	disk(p)
	growth(p, someNodes)
	peers(p)
	catchUp(p)
	api(p)
	process(p)
	pods := several("pod", "Pod", `label_values(up{job="posnet-node", `+oneNetwork+`}, pod)`)
	return p.on(board("posnet-node", "posnet / Node", "Disk, peers, API and process of one node or several of a network.").
		Variables(append(ofNodes(), pods)).Link(others()).
		Annotation(starts(q(`max by (pod) (process_start_time_seconds{$S})`))).Annotation(alerts(oneNetwork)))
}

func disk(p *page) {
	q := from(someNodes)
	p.row("Disk")
	p.line(8,
		bounded(chart("Free space", "Of the volume with the node's data. Enlarge all volumes of the network below 10%. "+
			"With less than 64 MiB a node signs nothing.", "percentunit",
			series{"{{pod}}", q(`max by (pod) (posnet_disk_free_bytes{$S} / posnet_disk_size_bytes{$S})`)}).
			Max(1), step{0.1, "red"}),
		bounded(chart("Slowest syncs", "Seconds in which 99 of 100 syncs end, by file. A vote waits for wal and signer. "+
			"Milliseconds are normal; above 0.1 seconds the disk is too slow for a validator.", "s",
			series{"{{pod}} {{file}}", q(`histogram_quantile(0.99, sum by (pod, file, le) (rate(posnet_fsync_seconds_bucket{$S}[$R])))`)}),
			step{0.1, "red"}),
		chart("Making blocks durable, p95", "Seconds to write a decided block with its state. It grows with the disk's load and the size of blocks.", "s",
			series{"{{pod}}", q(`histogram_quantile(0.95, sum by (pod, le) (rate(posnet_block_commit_seconds_bucket{$S}[$R])))`)}),
		chart("Executing blocks, p95", "Seconds to apply the transactions of a block. If one node is far above the others, its processor is short.", "s",
			series{"{{pod}}", q(`histogram_quantile(0.95, sum by (pod, le) (rate(posnet_block_execute_seconds_bucket{$S}[$R])))`)}),
	)
}

func peers(p *page) {
	q := from(someNodes)
	p.row("Peers")
	p.line(8,
		chart("Connected peers", "In a small network each node is connected to all others. At 0 it is alone, and sees no blocks. "+
			"Relayed: the most peers that one node reaches through another.", "none",
			series{"{{pod}}", q(`sum by (pod) (posnet_peers{$S})`)},
			series{"relayed", q(`max(posnet_peers_relayed{$S})`)}),
		chart("Messages a second", "By kind and direction, of the chosen nodes together. Much more than usual without more transactions: "+
			"a client or peer repeats itself.", "none",
			series{"{{kind}} {{direction}}", q(`sum by (kind, direction) (rate(posnet_peer_messages_total{$S}[$R]))`)}),
		chart("Bytes a second", "By kind and direction, of the chosen nodes together, before compression.", "Bps",
			series{"{{kind}} {{direction}}", q(`sum by (kind, direction) (rate(posnet_peer_bytes_total{$S}[$R]))`)}),
	)
	p.line(7,
		chart("Dropped messages a second", "A queue was full: the node or its peer does not keep up. Should be 0.", "none",
			series{"{{pod}} {{direction}}", q(`sum by (pod, direction) (rate(posnet_peer_messages_dropped_total{$S}[$R]))`)}),
		chart("Banned peers", "Bans between one point of the chart and the next, by reason. Should be 0; a peer of your own that is banned runs another version, "+
			"or another chain.", "none",
			series{"{{pod}} {{reason}}", q(`sum by (pod, reason) (increase(posnet_peer_bans_total{$S}[$R]))` + counted("posnet_peer_bans_total", "reason"))}),
		chart("Peers of a private chain", "The most that one node has, by admission. Strangers receive nothing. Not private: "+
			"admitted peers that serve the chain to anyone; should be 0. 0 on an open chain.", "none",
			series{"{{admission}}", q(`max by (admission) (posnet_peers_by_admission{$S})
or on () label_replace(vector(0), "admission", "open chain", "", "")`)},
			series{"not private", q(`max(posnet_peers_not_private{$S}) or vector(0)`)}),
	)
}

func catchUp(p *page) {
	q := from(someNodes)
	p.row("Catching up")
	p.line(7,
		chart("Blocks behind", "Up to the highest block that the node knows of. It falls to 0 after a start and stays there.", "none",
			series{"{{pod}}", q(`max by (pod) (posnet_catchup_lag_blocks{$S})`)}),
		chart("Blocks fetched a second", "From peers, while the node is behind; else 0.", "none",
			series{"{{pod}}", q(`max by (pod) (rate(posnet_catchup_blocks_total{$S}[$R]))`)}),
		chart("State taken over", "Only while a node joins by snapshot: how much of the state it has. Else 0.", "percentunit",
			series{"{{pod}}", q(`max by (pod) (posnet_snapshot_progress_ratio{$S})`)}).Max(1),
	)
}

func api(p *page) {
	q := from(someNodes)
	p.row("API")
	p.line(8,
		chart("Requests a second", "By route, of the chosen nodes together.", "reqps",
			series{"{{route}}", q(`sum by (route) (rate(posnet_http_requests_total{$S}[$R]))` + counted("posnet_http_requests_total", "route"))}),
		bounded(chart("Failed requests", "Share of the answers with status 5xx. Should be 0; 503 is what a node says that is not ready.", "percentunit",
			series{"{{pod}}", q(`sum by (pod) (rate(posnet_http_requests_total{$S, code=~"5.."}[$R]))
/ (sum by (pod) (rate(posnet_http_requests_total{$S}[$R])) > 0) or 0 * max by (pod) (up{$S})`)}).
			AxisSoftMax(0.1), step{0.05, "red"}),
		chart("Time to answer, p95", "By route. Requests that wait for a block take as long as it does; others take milliseconds.", "s",
			series{"{{route}}", q(`histogram_quantile(0.95, sum by (route, le) (rate(posnet_http_request_duration_seconds_bucket{$S}[$R])))
or on () label_replace(vector(0), "route", "none", "", "")`)}),
	)
}

// process is what every program has: processor, memory, files, and the log.
func process(p *page) {
	q := from(someNodes)
	p.row("Process")
	p.line(8, processor(q), memory(q), files(q),
		chart("Log lines a second", "By level. No errors and few warnings are normal; read them with kubectl logs.", "none",
			series{"{{level}}", q(`sum by (level) (rate(posnet_log_messages_total{$S}[$R]))`)}).
			OverrideByName("error", painted("red")).OverrideByName("warn", painted("orange")),
	)
}
