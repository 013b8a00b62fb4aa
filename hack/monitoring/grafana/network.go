package grafana

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

// network is the dashboard of one network: its health on the first screen, and the details in rows.
func network() (dashboard.Dashboard, error) {
	p := &page{}
	firstScreen(p)
	validators(p)
	consensus(p)
	clientErrors(p)
	storage(p, oneNetwork)
	backup(p)
	books(p)
	owners(p)
	staking(p)
	return p.on(board("posnet-network", "posnet / Network", "Health, validators, transactions, storage and backup of one network.").
		Variables(ofNodes()).Link(others()).
		Annotation(starts(from(oneNetwork)(`max by (pod) (process_start_time_seconds{$N})`))).Annotation(alerts(oneNetwork)))
}

func consensus(p *page) {
	q := from(oneNetwork)
	p.row("Consensus")
	p.line(8,
		bounded(chart("Stake online", "Share of the stake that votes. A quorum needs more than two thirds. Normal: 100%.",
			"percentunit", series{"online", q(`max(posnet_online_stake{$S}) / max(posnet_total_stake{$S} > 0)`)}).
			Max(1), step{0.66667, "red"}),
		chart("Block rate", "Finalized blocks per second. Normal: rises with the load, from one per spec.params.maxIdle.", "suffix:/s",
			series{"blocks", q(`quantile(0.5, rate(posnet_consensus_finality_seconds_count{$S}[$R]))`)}),
		chart("Block finality", "Time from a block's proposal until it is final. Normal: below one second.", "s",
			percentiles(q, "posnet_consensus_finality_seconds")...),
	)
	p.line(8,
		chart("Rounds per block", "Normal: 1. If it is higher, look for a validator that is down, is slow or has a wrong clock.",
			"none", series{"rounds", q(`sum(rate(posnet_consensus_rounds_per_height_sum{$S}[$R]))
/ sum(rate(posnet_consensus_rounds_per_height_count{$S}[$R]))`)}).Decimals(2).AxisSoftMin(1).AxisSoftMax(2),
		stacked("Consensus step duration", "Average per block. Propose grows with offline validators, prevote and precommit "+
			"with network latency, and commit with slow disks. Normal: below one second in total.", "s",
			series{"{{step}}", q(`sum by (step) (rate(posnet_consensus_step_duration_seconds_sum{$S}[$R]))
/ on () group_left () sum(rate(posnet_consensus_finality_seconds_count{$S}[$R]))`)},
			series{"commit", q(`sum(rate(posnet_block_commit_seconds_sum{$S}[$R])) / sum(rate(posnet_block_commit_seconds_count{$S}[$R]))`)}),
		chart("Clock skew", "Time in other validators' proposals minus each node's clock. Blocks are rejected beyond "+
			"spec.params.clockDrift, 5 seconds by default. Normal: within one second.", "s",
			series{"{{pod}}", q(`max by (pod) (posnet_proposal_time_offset_seconds{$S})`)}).AxisSoftMin(-1).AxisSoftMax(1),
	)
}
