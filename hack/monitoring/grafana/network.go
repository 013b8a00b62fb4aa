package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// network is the dashboard that answers whether a network is alive, and what is the matter if not.
func network() (dashboard.Dashboard, error) {
	p := &page{}
	alive(p)
	backup(p)
	validators(p)
	rewards(p)
	consensus(p)
	transactions(p)
	growth(p, oneNetwork)
	return p.on(board("posnet-network", "posnet / Network", "Is a network alive, may one more validator fail, and which one is in trouble?").
		Variables(ofNodes()).Link(others()).
		Annotation(starts(from(oneNetwork)(`max by (pod) (process_start_time_seconds{$N})`))).Annotation(alerts(oneNetwork)))
}

// degraded selects the condition Degraded of the chosen network.
const degraded = `namespace="$namespace", name="$network", type="Degraded"`

// life gives one number for how a network is. The first line that is true counts; the others have no value then, or the same
// labels. A height that stands is a halt only if work has waited all the time. The alert knows that sooner, and who comes from it
// should not read that all is well. What was two minutes ago counts only while a node answers.
// Without any pod there is no "up" either, and the alert has it from the operator.
// Only the operator knows that a chain is split or lost: the nodes look alive or idle then.
const life = `0 * max(posnet_operator_network_condition{` + degraded + `, reason="NodesDisagree"} == 1) + 6
or 0 * max(posnet_operator_network_condition{` + degraded + `, reason="ChainLost"} == 1) + 7
or 0 * (max(posnet_total_stake{$S}) == 0) + 5
or 0 * (max(posnet_online_stake{$S}) <= 2/3 * max(posnet_total_stake{$S})) + 1
or 0 * max(ALERTS{alertname="PosnetChainHalted", alertstate="firing", $S}) + 2
or 0 * (max(max_over_time(posnet_chain_height{$S}[2m])) > max(min_over_time(posnet_chain_height{$S}[2m])) and max(posnet_chain_height{$S})) + 3
or 0 * (max(min_over_time(posnet_block_due{$S}[2m])) == 1 and max(posnet_chain_height{$S})) + 2
or 0 * max(posnet_chain_height{$S}) + 4
or 0 * max(up{$N})
or 0 * max(ALERTS{alertname="PosnetNetworkDown", alertstate="firing", $S})`

func alive(p *page) {
	q := from(oneNetwork)
	p.row("Is it alive?")
	p.add(6, 5, verdict("State",
		"Alive: blocks follow each other. Idle: nothing waits, which is well. Halted: work waits and no block comes. "+
			"No quorum: a third of the stake or more is away, or the nodes here are cut off from it. Down: no node here answers. "+
			"Nodes disagree: pods have different blocks at one height. Chain lost: too many volumes are gone.",
		q(life),
		word{"0", "Down", "red"}, word{"1", "No quorum", "red"}, word{"2", "Halted", "red"},
		word{"3", "Alive", "green"}, word{"4", "Idle", "green"}, word{"5", "No genesis yet", "blue"},
		word{"6", "Nodes disagree", "red"}, word{"7", "Chain lost", "red"}).NoValue("Not scraped"))
	p.add(6, 5, verdict("May one more validator fail?",
		"Yes: any one of those online may stop, and transfers still become final. No: bring back who is away before you restart anybody. "+
			"Fewer than four equal validators never survive a failure. Whether a machine with several of them may fail: FaultTolerant in posnet / Operator.",
		q(`max(posnet_fault_tolerant{$S}) or 0 * max(up{$N})`),
		word{"0", "No", "orange"}, word{"1", "Yes", "green"}))
	p.add(4, 5, number("Stake online",
		"Share of the stake whose validators vote. 100% is normal; at two thirds or less nothing becomes final.", "percentunit",
		series{"online", q(`max(posnet_online_stake{$S}) / max(posnet_total_stake{$S} > 0)`)}).
		Decimals(1).Thresholds(colours("red", step{0.66667, "orange"}, step{0.75001, "green"})))
	p.add(4, 5, number("Height", "The last final block. It grows while there is work, and stands while the chain idles.", "locale").
		Targets(overTime([]series{{"height", q(`max(posnet_chain_height{$S})`)}})).GraphMode(common.BigValueGraphModeArea))
	p.add(4, 5, number("Nodes", "Nodes that Prometheus reaches, and those that it does not. The second number should be 0.", "none",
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
		series{"stopped", q(`sum(posnet_node_stopped{$S})`)}).Thresholds(colours("green", fine...)))
	p.add(4, 4, number("Contradictions", "Times in the chosen range that a key signed two different messages for one round. "+
		"More than 0: two processes use one key, or there is an attack.", "none",
		series{"proofs", q(`sum(max by (kind) (increase(posnet_consensus_equivocations_total{$S}[$__range])))`)}).
		Decimals(0).Thresholds(colours("green", step{0.5, "red"})))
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
		bounded(chart("Waiting, of what the pool holds", "The fullest pool, by number and by size. Near 0 is normal; at 100% transactions are refused.",
			"percentunit",
			series{"number", q(`max(posnet_mempool_transactions{$S} / posnet_mempool_max_transactions{$S}) or vector(0)`)},
			series{"size", q(`max(posnet_mempool_bytes{$S} / posnet_mempool_max_bytes{$S}) or vector(0)`)}).
			Max(1), step{0.8, "red"}),
		chart("Refused transactions a second", "By reason, at the node that refused most. pool_full: the network has more to do than it can; "+
			"others are mistakes of clients.", "none",
			series{"{{reason}}", q(`max by (reason) (rate(posnet_mempool_rejected_total{$S}[$R]))` + counted("posnet_mempool_rejected_total", "reason"))}),
		chart("Size of blocks", "Encoded. It grows with the load; there is no value while the chain idles.", "bytes",
			series{"p50", q(`histogram_quantile(0.5, sum by (le) (rate(posnet_block_size_bytes_bucket{$S}[$R])))`)},
			series{"p95", q(`histogram_quantile(0.95, sum by (le) (rate(posnet_block_size_bytes_bucket{$S}[$R])))`)}),
	)
}
