package datadog

// Limits of healthy books and certificates, in seconds.
const (
	maxDeliveryLag     = 5 * 60
	minCertificateLife = 7 * day
	day                = 24 * 60 * 60
)

// ofNetworks is a series with a line or a row for each network.
func ofNetworks(name, expression string, formats ...object) series {
	return series{name: name, expression: expression, by: eachNetwork, formats: formats}
}

// tagged restricts a series to those with more tags.
func (s series) tagged(tags string) series {
	s.tags = tags
	return s
}

// lowest makes a graph show the lowest value of each interval.
func (s series) lowest() series {
	s.lowIsBad = true
	return s
}

// ofPods is a series with a line or a row for each pod.
func ofPods(name, expression string, formats ...object) series {
	return series{name: name, expression: expression, by: eachPod, formats: formats}
}

// Expressions in percent. Every node knows the stake, and one that is cut off sees less of it, so the best view counts.
const (
	stakeOnline = "100 * max:online_stake / max:total_stake"
	diskFree    = "100 * min:disk_free_bytes / max:disk_size_bytes"
)

// firstScreen answers the first questions of the person on call, without scrolling.
func firstScreen() []widget {
	return []widget{chainStatus(), diskAndBackup(), signers(), blockRate(), monitorSummary(), payments(), services()}
}

func chainStatus() widget {
	return table(7, 2, "Chain status", "Normal: ready and fault tolerant are 1, so that one validator may fail, and none is offline.",
		ofNetworks("Ready", "min:operator_network_ready", red("<", 1), green(">=", 1)),
		ofNetworks("Stake online (%)", stakeOnline, red("<=", quorum), yellow("<", 100), green(">=", 100)),
		ofNetworks("Validators offline", "min:validators_offline", red(">", 0)),
		ofNetworks("Fault tolerant", "max:fault_tolerant", yellow("<", 1), green(">=", 1)),
	)
}

func diskAndBackup() widget {
	return table(5, 2, "Disk and backup", "Normal: more than 14 days, and backup current is 1. "+
		"The first cell is empty for half an hour after a node has started, and the second without a backup.",
		ofNetworks("Disk full in (days)", "cutoff_min(min:disk_full_in_seconds, 0) / 86400",
			red("<", 3), yellow("<", 14), green(">=", 14)),
		ofNetworks("Backup current", "min:operator_network_condition", red("<", 1), green(">=", 1)).
			tagged("type:backedup,!reason:stopped"),
	)
}

// signers is a graph, because a pod that is down sends nothing, and a table would omit it. It covers an hour, because the
// intervals of a longer range would outlast an outage.
func signers() widget {
	return graph("Validators up", "Normal: 1 for each pod. A pod at 0 is down, does not sign, or was removed.", "line",
		series{name: "up", expression: "default_zero(max:validator_signing)", by: []string{"pod_name", "kube_namespace"}}.lowest()).
		with("time", object{"live_span": "1h"}).
		with("legend_layout", "vertical").with("legend_columns", []string{"value"})
}

// blockRate leaves out the height 0, which a node reports while it starts.
func blockRate() widget {
	return graph("New blocks", "Normal: rises with the load, from one block per spec.params.maxIdle.", "bars",
		ofNetworks("blocks", "diff(cutoff_min(max:chain_height, 1))"))
}

func monitorSummary() widget {
	return widget{4, 3, object{
		"type": "manage_status", "title": "Monitors", "query": `tag:"` + monitorTag + `"`, "summary_type": "monitors",
		"display_format": "countsAndList", "color_preference": "text", "sort": "status,asc", "hide_zero_counts": true,
	}}
}

// payments has no green count of errors: Datadog also counts 0 while nothing is sent.
func payments() widget {
	// A single 401 is normal after a token has changed. More may be the mistake of one payer, so they are not red.
	repeated := yellow(">=", 3)
	return table(7, 2, "Transactions", "Normal: finality below one second, and no errors.",
		ofNetworks("Finalized (tx/s)", "max:transactions_final.rate"),
		ofNetworks("Finality p99 (s)", "p99:transaction_latency_seconds", red(">", 5), yellow(">", 1), green(">", 0)),
		ofNetworks("Refused requests", "sum:http_refusals.count", repeated),
		ofNetworks("TLS errors", "sum:http_tls_failures.count", repeated),
		ofNetworks("Rejected tx", "sum:mempool_rejected.count", repeated).tagged("!reason:duplicate"),
	)
}

// services has a row only for what is configured. It asks the operator, which also knows of a program that does not run.
func services() widget {
	healthy := func(name, expression string) series {
		s := ofNetworks(name, expression, red("<", 1), green(">=", 1)).tagged("!state:stopped,!state:held")
		s.by = append([]string{"component"}, eachNetwork...)
		return s
	}
	return table(5, 2, "Exports, webhooks and desks", "Normal: 1. Empty if none is configured, or the operator is down.",
		healthy("Current", "min:operator_network_delivery_current"),
		healthy("Serving", "min:operator_network_desk_serving"),
	)
}
