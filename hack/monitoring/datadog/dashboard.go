package datadog

// Final needs more than this share of the stake, in percent.
const quorum = 66.67

func dashboard() object {
	widgets, _ := rows(append(firstScreen(),
		validators(), transactions(), consensus(), nodeResources(), backup(), operator(), staking(),
		group("Logs", nodeLogs(), companionLogs()),
	))
	var choices []object
	for _, c := range [][2]string{{"env", "env"}, {"namespace", "kube_namespace"}, {"network", "posnet_network"}} {
		choices = append(choices, object{"name": c[0], "prefix": c[1], "available_values": []string{}, "defaults": []string{"*"}})
	}
	return object{
		"title":              "posnet",
		"description":        "Proof-of-stake networks, as their nodes and the operator see them. What to do: " + runbook,
		"layout_type":        "ordered",
		"reflow_type":        "fixed",
		"template_variables": choices,
		"widgets":            widgets,
	}
}

func validators() widget {
	return group("Validators",
		table(12, 3, "Nodes", "A node that is down has no row. Normal: all sign and are in the set, with no lag and few misses.",
			ofPods("Signing", "max:validator_signing", yellow("<", 1), green(">=", 1)),
			ofPods("In set", "max:validator_active"),
			ofPods("Jailed", "max:validator_jailed", red(">", 0)),
			ofPods("Stopped", "sum:node_stopped", red(">", 0)),
			ofPods("Stake (%)", "100 * max:validator_stake / max:total_stake"),
			ofPods("Blocks proposed", "sum:blocks_forged.count"),
			ofPods("Missed proposals", "sum:proposals_missed.count", yellow(">", 0)),
			ofPods("Disk sync (s)", syncTime, yellow(">", maxSyncTime)).tagged(ofVotes),
			ofPods("Block lag", "max:catchup_lag_blocks", yellow(">", 10)),
		),
		graph("Stake online (%)", "A quorum needs more than two thirds. Normal: 100. The worst view also falls if one node starts "+
			"or is cut off. In a long time range, only that line shows a short outage.", "line",
			ofNetworks("best view", stakeOnline).lowest(),
			ofNetworks("worst view", "100 * min:online_stake / max:total_stake").lowest()).
			with("markers", []object{{"value": "y = 66.67", "display_type": "error dashed", "label": "quorum"}}),
		graph("Missed votes", "Normal: near 0, except after a restart.", "bars", ofPods("missed", "sum:votes_missed.count")),
		graph("Double signs", "Normal: 0. Otherwise two processes share a key, or there is an attack.", "bars",
			ofNetworks("double signs", "max:consensus_equivocations.count")),
	)
}

// Every node counts every final transaction, so one node's count is the network's.
func transactions() widget {
	return group("Transactions and clients",
		graph("Throughput (tx/s)", "Normal: the rate at which clients submit. A node that catches up raises it.", "line",
			ofNetworks("finalized", "max:transactions_final.rate")),
		graph("Finality (s)", "From a transaction's submission until it is final. Normal: below 1.", "line",
			ofNetworks("p50", "p50:transaction_latency_seconds"), ofNetworks("p99", "p99:transaction_latency_seconds")),
		graph("Mempool usage (%)", "From 50, clients are refused unless they pay a higher fee. Normal: near 0.", "line",
			ofPods("usage", "100 * max:mempool_transactions / max:mempool_max_transactions")),
		graph("Rejected transactions", "pool_full means overload, and other reasons are client errors. Normal: 0.", "bars",
			series{name: "rejected", expression: "sum:mempool_rejected.count", by: []string{"reason"}}.tagged("!reason:duplicate")),
		graph("Refused requests", "401: wrong token. 403: read-only token. 426: HTTP instead of HTTPS. 429: rate limit. Normal: 0.",
			"bars", series{name: "refused", expression: "sum:http_refusals.count", by: []string{"code"}}),
		graph("Export and webhook lag (s)", "Normal: a few seconds.", "line",
			series{name: "export", expression: "min:export_lag_seconds", by: eachProgram},
			series{name: "webhook", expression: "min:follow_lag_seconds", by: eachProgram}),
		table(12, 2, "Certificate and client Secrets", "Normal: more than 7 days, and ready is 1. Empty if not configured.",
			ofNetworks("Certificate expiry (days)", "min:http_certificate_remaining_seconds / 86400",
				red("<", 1), yellow("<", minCertificateLife/day), green(">=", minCertificateLife/day)),
			ofNetworks("Secrets ready", "min:operator_network_condition", yellow("<", 1), green(">=", 1)).
				tagged("type:clientsready,!reason:stopped,!reason:held"),
		),
	)
}

func consensus() widget {
	return group("Consensus",
		graph("Block finality (s)", "From a block's proposal until it is final. Normal: below 1.", "line",
			ofNetworks("p50", "p50:consensus_finality_seconds"), ofNetworks("p99", "p99:consensus_finality_seconds")),
		graph("Consensus round", "Normal: 0. It rises when a proposer fails.", "line", ofNetworks("round", "max:consensus_round")),
		graph("Clock skew (s)", "Time in other validators' proposals minus each node's clock. Normal: within 1.", "line",
			ofPods("highest", "max:proposal_time_offset_seconds"), ofPods("lowest", "min:proposal_time_offset_seconds").lowest()),
	)
}

func nodeResources() widget {
	return group("Storage and peers",
		graph("Disk free (%)", "Normal: above 20.", "line", ofPods("free", diskFree).lowest()),
		graph("Disk used by state (%)", "Pruning cannot free it. Normal: below 50.", "line",
			ofPods("state", "100 * max:state_bytes / max:disk_limit_bytes")),
		graph("State records", "Normal: grows with use.", "line", ofNetworks("records", "max:state_records")),
		graph("Disk sync duration p99 (s)", "Normal: milliseconds. Above 0.1, the disk is too slow for a validator.", "line",
			series{name: "p99", expression: "p99:fsync_seconds", by: append([]string{"file"}, eachPod...)}),
		graph("Connected peers", "Normal: in a small network, both directions add up to all other nodes.", "line",
			series{name: "peers", expression: "min:peers", by: append([]string{"direction"}, eachPod...)}.lowest()),
		graph("Catch-up lag (blocks)", "Normal: 0, or falling after a restart.", "line", ofPods("lag", "max:catchup_lag_blocks")),
	)
}

// Amounts are in base units, of which a POS has a million.
func staking() widget {
	owner := func(name, expression string, formats ...object) series {
		return series{name: name, expression: expression, by: eachOwner, formats: formats}
	}
	return group("Staking, owners and protocol",
		table(8, 3, "Staking", "Normal: all validators have the same upgrade height, which is 0 without a scheduled upgrade.",
			ofPods("Bonded stake (POS)", "max:validator_bonded_stake / 1000000"),
			ofPods("Rewards (POS)", "sum:validator_rewards.count / 1000000"),
			ofPods("Unclaimed rewards (POS)", "max:validator_rewards_due / 1000000"),
			ofPods("Upgrade height", "max:protocol_upgrade_height"),
		),
		graph("Excluded validators", "By the reason for which they are not in the set. Normal: none.", "line",
			series{name: "excluded", expression: "cutoff_min(max:validator_outside, 1)", by: append([]string{"reason"}, eachPod...)}),
		table(6, 2, "Validator set", "Normal: changes only when you scale, unstake or upgrade.",
			ofNetworks("Validators", "max:validators"),
			ofNetworks("Unbonding (POS)", "max:leaving_stake / 1000000"),
			ofNetworks("Protocol version", "max:protocol_version"),
		),
		table(6, 2, "Stake by owner", "Empty if no node names an owner. Normal: each is fully online, with less than a third.",
			owner("Stake (%)", "100 * max:owner_stake / max:total_stake", yellow(">=", 100-quorum)),
			owner("Online (%)", "100 * max:owner_online_stake / max:owner_stake", red("<=", 0), yellow("<", 100), green(">=", 100)),
		),
	)
}

func operator() widget {
	condition := func(name, tags string, formats ...object) series {
		s := ofNetworks(name, "max:operator_network_condition", formats...).tagged(tags)
		s.by = append([]string{"reason"}, eachNetwork...)
		return s
	}
	return group("Operator",
		table(12, 2, "Conditions", "Each reason is a heading in "+runbook+". Normal: only the reason stable.",
			condition("Available", "type:available,!reason:quorumonline", red("<", 1)),
			condition("Degraded", "type:degraded,!reason:asexpected", yellow(">", 0)),
			condition("Progressing", "type:progressing"),
		),
		graph("Condition history", "The conditions that are True. Normal: neither degraded nor stalled.", "line", series{
			name: "True", expression: "cutoff_min(max:operator_network_condition, 1)", by: append([]string{"type", "reason"}, eachNetwork...),
		}),
		graph("Validators ready", "Normal: as many as desired.", "line",
			ofNetworks("ready", "max:operator_network_validators_ready").lowest(),
			ofNetworks("desired", "max:operator_network_validators").lowest()),
		graph("Reconcile errors", "By the failed step. Normal: 0, or single errors, which are retried.", "bars",
			series{name: "errors", expression: "sum:operator_step_errors.count", by: []string{"step"}}),
		logs(4, "Actions, warnings and errors of the operator", "source:posnet-operator", operatorFields),
	)
}

const chosenLogs = " $env $namespace $network"

func nodeLogs() widget {
	return logs(6, "Warnings and errors of nodes", nodeTrouble+onlyNodes+chosenLogs, podFields)
}

func companionLogs() widget {
	const title = "Warnings and errors of backups, exports, webhooks and desks"
	return logs(4, title, nodeTrouble+onlyCompanions+chosenLogs, podFields)
}
