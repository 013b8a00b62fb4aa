package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// network is the dashboard that shows what the users of a network feel, and below that why.
func network() (dashboard.Dashboard, error) {
	p := &page{}
	firstScreen(p)
	transactions(p)
	books(p)
	backup(p)
	blocksAndNodes(p)
	consensus(p)
	growth(p, oneNetwork)
	validators(p)
	rewards(p)
	return p.on(board("posnet-network", "posnet / Network", "Do payments go through, and are backup and books current?").
		Variables(ofNodes()).Link(others()).
		Annotation(starts(from(oneNetwork)(`max by (pod) (process_start_time_seconds{$N})`))).Annotation(alerts(oneNetwork)))
}

func blocksAndNodes(p *page) {
	q := from(oneNetwork)
	p.row("Chain")
	p.add(8, 4, number("Stake online",
		"Share of the stake whose validators vote. 100% is normal; at two thirds or less nothing becomes final.", "percentunit",
		series{"online", q(`max(posnet_online_stake{$S}) / max(posnet_total_stake{$S} > 0)`)}).
		Decimals(1).Thresholds(judged("red", step{0.66667, "orange"}, step{0.75001, "green"})))
	p.add(8, 4, number("Height", "The last final block. It grows while there is work, and stands while the chain idles.", "locale").
		Targets(overTime([]series{{"height", q(`max(posnet_chain_height{$S})`)}})).GraphMode(common.BigValueGraphModeArea))
	p.add(8, 4, number("Nodes", "Nodes that Prometheus reaches, and those that it does not. The second number should be 0.", "none",
		series{"answer", q(`sum(up{$N}) or vector(0)`)}, series{"down", q(`count(up{$N} == 0) or vector(0)`)}).
		OverrideByName("down", limits("green", fine...)))

	p.add(4, 4, number("Since the last block", "Long is well while no block is due.", "s",
		series{"age", q(`clamp_min(time() - max(posnet_last_block_timestamp_seconds{$S}), 0)`)}).Decimals(0))
	p.add(4, 4, verdict("Is a block due?", "Yes: something waits for a block, which should come within seconds. No: the chain idles.",
		q(`max(posnet_block_due{$S})`), word{"0", "No", "green"}, word{"1", "Yes", "blue"}))
	p.add(8, 4, number("Validators", "Those in the current set; those without recent votes, which should be 0; "+
		"and those without a node here, since they run elsewhere or their pod is gone.", "none",
		series{"in the set", q(`max(posnet_validators{$S})`)},
		series{"offline", q(`min(posnet_validators_offline{$S})`)},
		series{"not here", q(`clamp_min(max(posnet_validators{$S}) - sum(posnet_validator_active{$S}) - (count(up{$N} == 0) or vector(0)), 0)`)}).
		OverrideByName("offline", limits("green", fine...)))
	p.add(4, 4, number("Stopped permanently", "Validators here that refuse to sign until a person acts: NodeStopped in docs/troubleshooting.md. "+
		"Should be 0.", "none",
		series{"stopped", q(`sum(posnet_node_stopped{$S})`)}).Thresholds(judged("green", fine...)))
	p.add(4, 4, number("Contradictions", "Times in the chosen range that a key signed two different messages for one round. "+
		"More than 0: two processes use one key, or there is an attack.", "none",
		series{"proofs", q(`sum(max by (kind) (increase(posnet_consensus_equivocations_total{$S}[$__range])))`)}).
		Decimals(0).Thresholds(judged("green", step{0.5, "red"})))
}

func consensus(p *page) {
	q := from(oneNetwork)
	p.row("Consensus")
	p.line(8,
		chart("Time to finality", "From the first proposal of a block until it is final. A healthy network needs less than a second; "+
			"there is no value while the chain idles.", "s",
			series{"p50", q(`histogram_quantile(0.5, sum by (le) (rate(posnet_consensus_finality_seconds_bucket{$S}[$R])))`)},
			series{"p95", q(`histogram_quantile(0.95, sum by (le) (rate(posnet_consensus_finality_seconds_bucket{$S}[$R])))`)},
			series{"p99", q(`histogram_quantile(0.99, sum by (le) (rate(posnet_consensus_finality_seconds_bucket{$S}[$R])))`)}),
		chart("Rounds a block", "1 is normal. More: forgers fail or votes come too late, so look for a node that is away, slow, or has a wrong clock.",
			"none", series{"rounds", q(`sum(rate(posnet_consensus_rounds_per_height_sum{$S}[$R]))
/ sum(rate(posnet_consensus_rounds_per_height_count{$S}[$R]))`)}).Decimals(2).AxisSoftMin(1).AxisSoftMax(2),
		stacked("Where the time of a block goes", "Seconds in each step of consensus, and to make the block durable. "+
			"Propose grows with absent forgers, prevote and precommit with the network, store with slow disks.", "s",
			series{"{{step}}", q(`sum by (step) (rate(posnet_consensus_step_duration_seconds_sum{$S}[$R]))
/ on () group_left () sum(rate(posnet_consensus_finality_seconds_count{$S}[$R]))`)},
			series{"store", q(`sum(rate(posnet_block_commit_seconds_sum{$S}[$R])) / sum(rate(posnet_block_commit_seconds_count{$S}[$R]))`)}),
	)
	p.line(8,
		chart("Blocks a second", "Blocks that became final, as the median node saw it. 0 while the chain idles.", "none",
			series{"blocks", q(`quantile(0.5, rate(posnet_consensus_finality_seconds_count{$S}[$R])) or vector(0)`)}),
		bounded(chart("Stake behind the last block", "Share of the stake that signed the last certificate, and that is online. "+
			"Always above two thirds, or no block becomes final.", "percentunit",
			series{"signed", q(`min(posnet_consensus_precommit_stake_ratio{$S} > 0)`)},
			series{"online", q(`max(posnet_online_stake{$S}) / max(posnet_total_stake{$S} > 0)`)}).
			Max(1), step{0.66667, "red"}),
		chart("Clocks", "Time in the proposals of others less the clock of each node. Within a second is normal. "+
			"One node far from 0: its clock is wrong. At 5 seconds, if the genesis says nothing else, votes are refused.", "s",
			series{"{{pod}}", q(`max by (pod) (posnet_proposal_time_offset_seconds{$S})`)}).AxisSoftMin(-1).AxisSoftMax(1),
	)
}

func transactions(p *page) {
	q := from(oneNetwork)
	p.row("Transactions")
	p.line(8,
		chart("Final transactions a second", "As the median node counts them: every node counts every transaction.", "none",
			series{"final", q(`quantile(0.5, rate(posnet_transactions_final_total{$S}[$R])) or vector(0)`)}),
		chart("From submission to final", "At the node to which a client has submitted. There is no value while none does.", "s",
			series{"p50", q(latency("0.5", "$R"))},
			series{"p95", q(latency("0.95", "$R"))},
			series{"p99", q(latency("0.99", "$R"))}),
		chart("Refused requests a second", "By status code, and failed TLS handshakes. The log of a node has the requests.", "reqps",
			series{"{{code}}", q(`sum by (code) (rate(posnet_http_refusals_total{$S}[$R]))`)},
			series{"TLS", q(`sum(rate(posnet_http_tls_failures_total{$S}[$R]))`)}),
	)
	p.line(8,
		bounded(chart("Waiting, of what the pool holds", "The fullest pool, by number and by size. Near 0 is normal; at 100% transactions are refused.",
			"percentunit",
			series{"number", q(`max(posnet_mempool_transactions{$S} / posnet_mempool_max_transactions{$S}) or vector(0)`)},
			series{"size", q(`max(posnet_mempool_bytes{$S} / posnet_mempool_max_bytes{$S}) or vector(0)`)}).
			Max(1), step{0.8, "red"}),
		chart("Refused transactions a second", "By reason, at the node that refused most. pool_full: the network has more to do than it can; "+
			"others are mistakes of clients. A repeated transaction does not count.", "none",
			series{"{{reason}}", q(`max by (reason) (rate(posnet_mempool_rejected_total{$S, reason!="duplicate"}[$R]))` +
				counted("posnet_mempool_rejected_total", "reason"))}),
		chart("Size of blocks", "Encoded. It grows with the load; there is no value while the chain idles.", "bytes",
			series{"p50", q(`histogram_quantile(0.5, sum by (le) (rate(posnet_block_size_bytes_bucket{$S}[$R])))`)},
			series{"p95", q(`histogram_quantile(0.95, sum by (le) (rate(posnet_block_size_bytes_bucket{$S}[$R])))`)}),
	)
}
