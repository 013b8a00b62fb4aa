package datadog

// Final needs more than this share of the stake, in percent.
const quorum = 66.67

func dashboard() object {
	widgets, _ := rows(append(firstScreen(),
		transactions(), backup(), alive(), consensus(), machines(), operator(), validators(), rewards(), nodeLogs(), companionLogs(),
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

// Every node knows the chain and the stake. One that is cut off sees less of it, so the best view counts.
func alive() widget {
	condition := func(name, tags string) series {
		return ofNetworks(name, "max:operator_network_condition", red(">", 0)).tagged(tags)
	}
	return group("Chain",
		table(8, 4, "Networks",
			ofNetworks("stake online, %", "100 * max:online_stake / max:total_stake", red("<=", quorum), yellow("<=", 75), green(">", 75)),
			ofNetworks("one more may fail", "max:fault_tolerant", yellow("<", 1), green(">=", 1)),
			condition("nodes disagreed", nodesDisagree),
			condition("chain was lost", chainLost),
			ofNetworks("validators", "max:validators"),
			ofNetworks("offline", "min:validators_offline", yellow(">", 0)),
			ofNetworks("stopped permanently", "sum:node_stopped", red(">", 0)),
			ofNetworks("a block is due, % of nodes", "100 * avg:block_due"),
			ofNetworks("height", "max:chain_height"),
			ofNetworks("protocol", "max:protocol_version"),
		),
		widget{4, 4, object{
			"type": "manage_status", "title": "Monitors", "query": `tag:"` + monitorTag + `"`, "summary_type": "monitors",
			"display_format": "countsAndList", "color_preference": "text", "sort": "status,asc", "hide_zero_counts": true,
		}},
		graph("Stake online, %", "line", ofNetworks("online", "100 * max:online_stake / max:total_stake")).
			with("markers", []object{{"value": "y = 66.67", "display_type": "error dashed", "label": "nothing is final at or below"}}),
		graph("New blocks (none while idle)", "bars", ofNetworks("blocks", "diff(max:chain_height)")),
		graph("A block is due, % of nodes (a stall, if none comes)", "area", ofNetworks("due", "100 * avg:block_due")),
	)
}

func validators() widget {
	pod := func(name, expression string, formats ...object) series {
		return series{name: name, expression: expression, by: eachPod, formats: formats}
	}
	owner := func(name, expression string, formats ...object) series {
		return series{name: name, expression: expression, by: eachOwner, formats: formats}
	}
	return group("Validators",
		table(12, 3, "Owners, by the names that nodes claim; empty if none claims one",
			owner("stake, POS", "max:owner_stake / 1000000"),
			owner("share of stake, %", "100 * max:owner_stake / max:total_stake", yellow(">=", 100-quorum)),
			owner("of its stake online, %", "100 * max:owner_online_stake / max:owner_stake", red("<=", 0), yellow("<", 100), green(">=", 100)),
		),
		table(12, 5, "Nodes; counts are of the time shown",
			pod("may sign", "max:validator_signing", yellow("<", 1), green(">=", 1)),
			pod("in the set", "max:validator_active"),
			pod("jailed", "max:validator_jailed", red(">", 0)),
			pod("stopped permanently", "sum:node_stopped", red(">", 0)),
			pod("share of stake, %", "100 * max:validator_stake / max:total_stake"),
			pod("blocks forged", "sum:blocks_forged.count"),
			pod("votes missed", "sum:votes_missed.count", yellow(">", 0)),
			pod("proposals missed", "sum:proposals_missed.count", yellow(">", 0)),
			pod("blocks behind", "max:catchup_lag_blocks", yellow(">", 10)),
		),
		graph("May sign", "line", pod("signs", "max:validator_signing")),
		graph("Votes missed", "bars", pod("missed", "sum:votes_missed.count")),
		graph("Blocks behind", "line", pod("behind", "max:catchup_lag_blocks")),
	)
}

// Amounts are in base units, of which a POS has a million.
func rewards() widget {
	pod := func(name, expression string, formats ...object) series {
		return series{name: name, expression: expression, by: eachPod, formats: formats}
	}
	return group("Stake and rewards, in POS",
		table(12, 4, "Validators; what they earned is of the time shown",
			pod("staked to it", "max:validator_bonded_stake / 1000000"),
			pod("kept out of the set", "max:validator_outside", yellow(">", 0)),
			pod("earned, with its stakers", "sum:validator_rewards.count / 1000000"),
			pod("to be collected by stakers", "max:validator_rewards_due / 1000000"),
		),
		graph("Kept out, by reason", "line",
			series{name: "out", expression: "cutoff_min(max:validator_outside, 1)", by: append([]string{"reason"}, eachPod...)}),
		graph("Leaves, and is not paid out yet", "area", series{name: "leaves", expression: "max:leaving_stake / 1000000", by: eachNetwork}),
		graph("Height of the next version of the protocol (0: not wanted)", "line",
			series{name: "height", expression: "max:protocol_upgrade_height", by: eachPod}),
	)
}

func consensus() widget {
	return group("Consensus",
		graph("Seconds to finality", "line",
			series{name: "p50", expression: "p50:consensus_finality_seconds"},
			series{name: "p95", expression: "p95:consensus_finality_seconds"},
			series{name: "p99", expression: "p99:consensus_finality_seconds"}),
		graph("Round being decided (0 unless a forger failed)", "line",
			series{name: "round", expression: "max:consensus_round", by: eachNetwork}),
		graph("Contradictions signed by a validator", "bars",
			series{name: "seen", expression: "max:consensus_equivocations.count", by: append([]string{"kind"}, eachNetwork...)}),
	)
}

// Every node counts every final transaction, so one node's count is the network's.
func transactions() widget {
	return group("Transactions",
		graph("Final, a second", "line", series{name: "final", expression: "max:transactions_final.rate", by: eachNetwork}),
		graph("Waiting, % of what fits", "line",
			series{name: "waiting", expression: "100 * max:mempool_transactions / max:mempool_max_transactions", by: eachPod}),
		graph("Seconds from submission to final", "line",
			ofNetworks("p50", "p50:transaction_latency_seconds"), ofNetworks("p95", "p95:transaction_latency_seconds")),
		graph("Refused, by reason", "bars",
			series{name: "refused", expression: "sum:mempool_rejected.count", by: []string{"reason"}}.tagged("!reason:duplicate")),
		graph("Refused requests, by status", "bars", series{name: "refused", expression: "sum:http_refusals.count", by: []string{"code"}}),
		graph("Lag of exports and webhooks, seconds", "line",
			series{name: "export", expression: "min:export_lag_seconds", by: eachProgram},
			series{name: "webhook", expression: "min:follow_lag_seconds", by: eachProgram}),
	)
}

func machines() widget {
	return group("Machines",
		graph("Disk free, %", "line", series{name: "free", expression: "100 * min:disk_free_bytes / max:disk_size_bytes", by: eachPod}),
		graph("State, which pruning cannot free, % of the disk", "line",
			series{name: "state", expression: "100 * max:state_bytes / max:disk_limit_bytes", by: eachPod}),
		graph("Records in the state", "line", series{name: "records", expression: "max:state_records", by: eachNetwork}),
		graph("Seconds to sync to disk, p99", "line",
			series{name: "sync", expression: "p99:fsync_seconds", by: append([]string{"file"}, eachPod...)}),
		graph("Peers", "line", series{name: "peers", expression: "sum:peers", by: eachPod}),
		graph("Others' block time less own clock, seconds", "line",
			series{name: "offset", expression: "max:proposal_time_offset_seconds", by: eachPod}),
	)
}

func operator() widget {
	return group("Operator",
		graph("Conditions that are True, with their reason", "line", series{
			name: "is True", expression: "cutoff_min(max:operator_network_condition, 1)", by: append([]string{"type", "reason"}, eachNetwork...),
		}),
		graph("Validators ready, of those declared", "line",
			series{name: "ready", expression: "max:operator_network_validators_ready", by: eachNetwork},
			series{name: "declared", expression: "max:operator_network_validators", by: eachNetwork}),
		graph("Passes with a failed step, by step", "bars",
			series{name: "failed", expression: "sum:operator_step_errors.count", by: []string{"step"}, scope: chosenEnv}),
		logs(4, "Warnings and errors of the operator", troubleOf("posnet-operator")+" $env"),
	)
}

func nodeLogs() widget {
	return logs(6, "Warnings and errors of nodes", troubleOf("posnet")+onlyNodes+" $env $namespace $network")
}

func companionLogs() widget {
	const title = "Warnings and errors of backups, exports, webhooks and desks"
	return logs(4, title, troubleOf("posnet")+onlyCompanions+" $env $namespace $network")
}
