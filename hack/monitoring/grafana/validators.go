package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

// nodeState is the status of each pod. The first line that is true counts. Lower numbers are worse, and sort first.
const nodeState = `0 * (max by (pod) (posnet_node_stopped{$S}) == 1) + 1
or 0 * (max by (pod) (posnet_validator_jailed{$S}) == 1) + 2
or 0 * (` + isolated + `) + 3
or 0 * (max by (pod) (posnet_catchup_lag_blocks{$S}) > 20) + 5
or 0 * (` + slow + `) + 6
or 0 * (max by (pod) (posnet_validator_active{$S} * posnet_validator_signing{$S}) == 1) + 8
or 0 * (max by (pod) (posnet_validator_active{$S}) == 1) + 4
or 0 * max by (pod) (posnet_validator_active{$S}) + 7
or 0 * max by (pod) (up{$N})`

// isolated selects the pods that see no quorum, and less stake than another node does.
const isolated = `max by (pod) (posnet_online_stake{$S} <= 2/3 * posnet_total_stake{$S})
  < on () group_left () max(posnet_online_stake{` + oneNetwork + `}` + unlessOutdated + `)`

// slow shows a slow disk at once. Missed proposals count only through the alert, because a node that returns counts
// those of its absence.
const slow = `(sum by (pod) (rate(posnet_fsync_seconds_sum{$S, file!="store"}[5m]))
  / sum by (pod) (rate(posnet_fsync_seconds_count{$S, file!="store"}[5m])) > 0.02
  or max by (pod) (ALERTS{alertname="PosnetValidatorSlow", alertstate="firing", ` + oneNetwork + `}))
  and on (pod) posnet_validator_active{$S} * posnet_validator_signing{$S} == 1`

// missingPods should run and are no targets, such as a Pending one. The operator names them, and the rules remember
// them while it is down. Without either, they are the pods that ran in the time range, while a validator is missing.
// An operator that is scraped without honor_labels seems to name its own pod.
func missingPods(selector string) string {
	pods := ""
	if selector == someNodes {
		pods = `, pod=~"$pod"`
	}
	return `
or 0 * max by (pod) (posnet_operator_network_declared_pod{` + ofNetwork + pods + `}
  unless on (pod) posnet_operator_network_validators{` + ofNetwork + `}
  or posnet:pod_expected{` + oneNetwork + pods + `}) - 1
or 0 * (max by (pod) (max_over_time(up{$N}[$__range])) and on () ` + validatorMissing + `
  unless on () posnet_operator_network_declared_pod{` + ofNetwork + `}
  unless on () (posnet:network_declared:timestamp{` + oneNetwork + `}
    unless on () posnet_operator_network_validators{` + ofNetwork + `} > 0)) - 1`
}

var nodeWords = []word{
	{"-1", "Missing", "red"}, {"0", "Down", "red"}, {"1", "Stopped", "red"}, {"2", "Jailed", "red"},
	{"3", "Isolated", "red"}, {"4", "Not signing", "orange"}, {"5", "Catching up", "orange"},
	{"6", "Slow", "orange"}, {"7", "Not in set", "blue"}, {"8", "Up", "green"},
}

const nodeWordsMean = `

- Down: the scrape fails.
- Missing: the pod should run, but is Pending or does not exist.
- Stopped: refuses to sign until a person acts.
- Jailed: has double-signed, and is excluded for the unbonding time.
- Isolated: reaches no quorum, and fewer validators than other nodes do.
- Not signing: has just started, or its disk is full.
- Slow: delays payments at its turns, because a disk sync takes over 20 ms, or it keeps missing its proposals.
- Not in set: only follows the chain. The network's Staking table says why.`

// blockLag compares with the highest node a minute ago, since nodes are not scraped at one moment.
const blockLag = `clamp_min(
  max(posnet_chain_height{` + oneNetwork + `} offset 1m) - on () group_right () max by (pod) (posnet_chain_height{$S}), 0)`

// stakeShare keeps the last value of a pod that is down, because that much stake is missing.
const stakeShare = `(max by (pod) (posnet_validator_stake{$S})
  or max by (pod) (last_over_time(posnet_validator_stake{$S}[$__range])) and on (pod) up{$N})
/ on () group_left () max(posnet_total_stake{` + oneNetwork + `} > 0)`

// nodeTable lists the selected nodes. Failed ones come first, so that they are visible in a network of any size.
func nodeTable(title, selector string) *table.PanelBuilder {
	q := from(selector)
	percent, count := unit("percentunit", 0), unit("locale", 0)
	toNode := leads("Node dashboard",
		"/d/posnet-node?${datasource:queryparam}&${cluster:queryparam}"+
			"&${namespace:queryparam}&${network:queryparam}&var-pod=${__value.text}&${__url_time_range}")
	const about = "The declared pods, and any other node that Prometheus scrapes, failed ones first. " +
		"Block lag compares with the highest node a minute ago. "
	return lines(title, about+"Normal: Up, without block lag."+nodeWordsMean, "pod",
		column{title: "Pod", label: "pod", wide: 170, look: toNode},
		column{title: "Status", expr: q(nodeState + missingPods(selector)), wide: 120, look: filled(nodeWords...)},
		column{title: "Stake", expr: q(stakeShare), look: percent},
		column{title: "Block lag", expr: q(blockLag), look: append(tinted(step{1, "orange"}, step{100, "red"}), count...)},
		column{title: "Peers", expr: q(`sum by (pod) (posnet_peers{$S})`), look: count},
		column{title: "Disk free", expr: q(diskFree),
			look: append(tinted(step{0, "red"}, step{0.1, "orange"}, step{0.2, "text"}), percent...)},
		column{title: "Uptime", expr: q(`time() - max by (pod) (process_start_time_seconds{$N})`), look: unit("s", 1)},
		column{title: "Version", expr: q(`max by (pod, version) (posnet_build_info{$S})`), label: "version",
			look: []property{{Id: "custom.align", Value: "right"}}},
	).SortBy(ascending("Status", "Pod"))
}

func statusHistory(selector string) *statetimeline.PanelBuilder {
	return history("Status history", "Normal: Up."+nodeWordsMean, nodeWords, series{"{{pod}}", from(selector)(nodeState)})
}

func validators(p *page) {
	q := from(oneNetwork)
	perMinute := func(counter string) series {
		return series{"{{pod}}", q(`60 * max by (pod) (rate(` + counter + `{$S}[$R]))`)}
	}

	p.row("Validator history")
	p.add(20, 6, statusHistory(oneNetwork))
	p.add(4, 6, number("Double signs", "How often a key signed two different messages for one round, in the time range. "+
		"Normal: 0. Otherwise two processes share a key, or there is an attack.", "none",
		series{"Double signs", q(`sum(max by (kind) (increase(posnet_consensus_equivocations_total{$S}[$__range])))` + whileUp)}).
		Decimals(0).Thresholds(judged("green", step{0.5, "red"})))
	p.line(8,
		chart("Blocks proposed", "Final blocks by proposer. Normal: proportional to stake, on average.", "suffix:/min",
			perMinute("posnet_blocks_forged_total")),
		rare("Missed proposals", "Rounds in which it was the validator's turn, and its block was not finalized. Normal: 0.",
			"suffix:/min", perMinute("posnet_proposals_missed_total")),
		rare("Missed votes", "Blocks finalized without the validator's vote. "+
			"Normal: near 0, except after a restart. A validator with a slow disk leaves out the votes that are not needed.",
			"suffix:/min", perMinute("posnet_votes_missed_total")),
	)
}
