package datadog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

const (
	runbook = "docs/troubleshooting.md"
	// monitorTag is how the dashboard and the user's notification rule find the monitors.
	monitorTag = "service:posnet"
	why        = "Its conditions say why: `kubectl describe posnet {{posnet_network.name}} -n {{kube_namespace.name}}`"
)

// alert is a monitor that looks at each network, pod or export by itself.
type alert struct {
	heading    string // of the runbook; empty: its beginning, which tells how to read a network's conditions
	name       string
	message    string
	priority   int    // 1 pages someone, 2 is for today, 3 for this week
	tag        string // in addition to monitorTag, so that a notification rule can select this monitor alone
	window     string
	expression string // without a scope, it has a value while the group lives: a monitor without data stays as it was
	by         []string
	comparator string
	threshold  float64
	noData     int    // minutes without data after which it alerts; 0: never
	scope      string // tags that its series have only during the problem, so that it resolves without data; empty: all series
	only       string // tags that select among series that are always there
	atOnce     bool   // it judges a new network without the usual grace
	transient  bool   // its series end when a feature is turned off or the network is stopped, and it resolves then
}

// A disk is slow if the syncs before votes and proposals take longer than maxSyncTime seconds on average.
const (
	syncTime    = "avg:fsync_seconds.distribution"
	ofVotes     = "!file:store"
	maxSyncTime = 0.02
)

// alerts are about the chain, its nodes and the operator. Datadog converts the values of tags to lower case.
var alerts = []alert{
	{
		// A node that is behind takes every validator that is ahead of it for online, even one that is behind too. The
		// Prometheus alerts ignore such a node, but a monitor cannot. So this monitor and those of fault tolerance may stay
		// silent while two nodes are behind. "The chain has halted" still fires once a block is due.
		heading: "PosnetNoQuorum", priority: 1, name: "The chain has no quorum",
		message: "No quorum: at most two thirds of the stake is online, so the chain has halted.",
		window:  "max(last_2m)", expression: "max:online_stake / max:total_stake", by: eachNetwork,
		comparator: "<=", threshold: 0.66667,
	},
	{
		// A block that comes outweighs that one is due. An idle chain owes none, however long it stands, and one node that is cut off
		// with a transaction of its own does not speak for the others.
		// The total stake takes the nodes that cannot open their database out of the average: they report 0 for both.
		heading: "PosnetChainHalted", priority: 1, name: "The chain has halted",
		message: "A block has been due for three minutes.",
		window:  "min(last_3m)", expression: "avg:block_due * max:total_stake / avg:total_stake - diff(max:chain_height)",
		by: eachNetwork, comparator: ">=", threshold: 0.5,
	},
	{
		// Nodes that are all gone report nothing; the operator still does. A network that was deleted has no series and stays quiet, and one
		// that is stopped declares no validators.
		priority: 1, name: "A network is not ready",
		message: "The operator has not seen it Ready for ten minutes. " + why,
		window:  "max(last_10m)", expression: "max:operator_network_ready - clamp_max(max:operator_network_validators, 1)",
		by: eachNetwork, comparator: "<", threshold: 0,
	},
	{
		heading: "NodesDisagree", priority: 1, name: "Pods disagree about a block",
		message: "A payment may be final at one pod and unknown at another. Stop payments, and delete no volume. " + why,
		window:  "max(last_5m)", expression: "max:operator_network_chain_fault", only: "reason:nodesdisagree",
		by: eachNetwork, atOnce: true, comparator: ">=", threshold: 1,
	},
	{
		heading: "ChainLost", priority: 1, name: "Too many volumes are lost",
		message: "The chain has halted. Delete nothing, because a recovery needs the surviving volumes. " + why,
		window:  "max(last_5m)", expression: "max:operator_network_chain_fault", only: "reason:chainlost",
		by: eachNetwork, atOnce: true, comparator: ">=", threshold: 1,
	},
	{
		// The leader sends this metric also without networks. The monitor has no groups, which Datadog would forget
		// after a day. It does not page, because an operator that was uninstalled is just as silent.
		heading: "PosnetOperatorDown", priority: 2, tag: "alert:posnet-operator-down", name: "The operator sends no data",
		message: "The operator, the Datadog agent or the whole cluster is down. Check that the networks run: " +
			"other monitors cannot report an outage of all their nodes now.",
		window: "max(last_5m)", expression: "max:operator_workers", comparator: "<", threshold: 1, noData: 10,
	},
	{
		// A lasting failure is retried at least every 30 seconds.
		heading: "PosnetOperatorFails", priority: 2, name: "The operator keeps failing",
		message: "At least one network is not repaired, changed or scaled. The operator's log names it.",
		window:  "sum(last_30m)", expression: "sum:operator_step_errors.count", comparator: ">=", threshold: 50, transient: true,
	},
	{
		// A pod that is down sends nothing, so the others are counted, by a limit that is the same in all.
		heading: "PosnetNodeDown", priority: 3, name: "A node is down",
		message: "For 15 minutes, not all pods have sent data. " + why,
		window:  "min(last_15m)", by: eachNetwork, comparator: ">=", threshold: 0.5, transient: true,
		expression: "max:operator_network_validators - sum:mempool_max_transactions / max:mempool_max_transactions",
	},
	{
		heading: "PosnetUpgradeNotWanted", priority: 2, name: "Nodes differ about a protocol upgrade",
		message: "Not all nodes have scheduled it for the same height, so the chain may halt there.",
		window:  "min(last_15m)", expression: "max:protocol_upgrade_height - min:protocol_upgrade_height",
		by: eachNetwork, comparator: ">=", threshold: 1,
	},
	{
		heading: "PosnetValidatorSlow", priority: 2, name: "A validator is slow",
		message: "The disk of {{pod_name.name}} takes more than 20 ms for a sync, which delays payments at its turns, and all of them if another validator fails.",
		window:  "min(last_15m)", expression: syncTime, only: ofVotes, by: eachPod,
		comparator: ">", threshold: maxSyncTime,
	},
	{
		heading: "PosnetNodeStopped", priority: 2, name: "A node has stopped signing permanently",
		message: "{{pod_name.name}} has stopped signing: {{reason.name}}. A restart alone does not fix this.",
		window:  "max(last_5m)", expression: "max:node_stopped", by: append([]string{"reason"}, eachPod...), comparator: ">=", threshold: 1,
	},
	{
		// A query cannot weight the forecasts by stake, but the volumes of a network fill at the same pace.
		heading: "PosnetDisksFull", priority: 1, name: "All disks are full within four hours",
		message: "The chain halts then. Enlarge the volumes, or let nodes prune; with a backup, they wait for it.",
		window:  "max(last_15m)", expression: "cutoff_min(max:disk_full_in_seconds, 0)", by: eachNetwork,
		comparator: "<", threshold: 4 * 60 * 60,
	},
	{
		heading: "PosnetDiskFillsUp", priority: 2, name: "A disk is nearly full",
		message: "{{pod_name.name}} has less than 256 MiB left. Below 64 MiB it stops signing, and the others' disks fill as fast.",
		window:  "max(last_5m)", expression: "max:disk_free_bytes", by: eachPod, comparator: "<", threshold: 256 << 20,
	},
	{
		heading: "PosnetStateFillsDisk", priority: 3, name: "The state takes half of a disk",
		message: "Pruning cannot free the state of {{pod_name.name}}. Enlarge the volumes of all nodes, or raise --disk-size.",
		window:  "min(last_1h)", expression: "max:state_bytes / max:disk_limit_bytes", by: eachPod, comparator: ">", threshold: 0.5,
	},
	{
		// Seven more days like the last one, in records of 250 bytes: compactions do not change their number. The most advanced
		// node counts, because one that catches up adds years of records within hours.
		heading: "PosnetStateFillsDisk", priority: 2, name: "The state fills the disks within days",
		message: "It will take 70 % within a week, and pruning cannot free it. Enlarge the volumes of all nodes, or raise --disk-size.",
		window:  "min(last_4h)", by: eachNetwork, comparator: ">", threshold: 0.7,
		expression: "(max:state_bytes + 7 * 250 * (max:state_records - day_before(max:state_records))) / min:disk_limit_bytes",
	},
	{
		// Some networks are made without room for a failure. They are well while everybody is there.
		heading: "PosnetNotFaultTolerant", priority: 3, name: "One more failure halts the chain",
		message: "A validator is offline, or too far behind to vote. If one more fails, the chain may lose its quorum.",
		window:  "min(last_10m)", expression: "clamp_max(min:validators_offline, 1) - max:fault_tolerant", by: eachNetwork,
		comparator: ">=", threshold: 1,
	},
	{
		// A monitor of its own, since a formula has no value where no operator runs.
		heading: "PosnetNotFaultTolerant", priority: 3, name: "A validator has left the set, and one more failure halts the chain",
		message: "It keeps its stake, and needs a running node and new blocks to enter again. If one more fails, the chain may lose its quorum.",
		window:  "min(last_5m)", by: eachNetwork, comparator: ">=", threshold: 1,
		expression: "clamp_max(max:operator_network_validators_absent, 1) - max:fault_tolerant",
	},
	{
		heading: "Listening", priority: 3, name: "A validator does not sign",
		message: "{{pod_name.name}} is in the validator set but is not signing: " +
			"it has reached too few validators since it started, or its disk is full.",
		window: "min(last_5m)", expression: "max:validator_active - max:validator_signing", by: eachPod, comparator: ">=", threshold: 1,
	},
	{
		heading: "PosnetValidatorOutside", priority: 3, name: "A validator is excluded from the set",
		message: "{{pod_name.name}} has stake and is absent, barred, jailed or below the minimum stake. Its stakers earn nothing.",
		window:  "min(last_15m)", expression: "max:validator_outside * clamp_max(max:validator_bonded_stake, 1)", by: eachPod,
		comparator: ">=", threshold: 1,
	},
	{
		priority: 3, name: "A network is degraded",
		message: "The condition Degraded is True. " + why,
		window:  "min(last_5m)", expression: "max:operator_network_degraded", by: eachNetwork, comparator: ">=", threshold: 1,
	},
	{
		heading: "PosnetAccountLowOnFees", priority: 2, name: "An account is short of POS for fees",
		message: "{{address.name}} can pay fewer than 2,000 fees. Send POS to it.",
		window:  "max(last_15m)", expression: "min:account_fees_left", by: append([]string{"address"}, eachNetwork...),
		comparator: "<", threshold: 2000, transient: true,
	},
	{
		heading: "PosnetAccountLowOnFees", priority: 3, name: "An account runs out of POS within a week",
		message: "Seven more days like the last one would leave {{address.name}} without POS for fees. Send POS to it.",
		window:  "max(last_15m)", expression: "8 * min:account_fees_left - 7 * day_before(min:account_fees_left)",
		by: append([]string{"address"}, eachNetwork...), comparator: "<", threshold: 0, transient: true,
	},
	{
		// Only private nodes have this metric. The window leaves time for a rollout that makes the pods private.
		heading: "PosnetPeerNotPrivate", priority: 2, name: "An admitted peer is not private",
		message: "Anyone who reaches that peer can copy the chain.",
		window:  "min(last_10m)", expression: "max:peers_not_private", by: eachNetwork, comparator: ">=", threshold: 1,
		transient: true,
	},
	{
		heading: "PosnetExportCheckFailed", priority: 2, name: "The books differ from the chain",
		message: "A balance in the database differs from the chain. The exporter corrects nothing.",
		window:  "max(last_10m)", expression: "max:export_differences", by: eachExport, comparator: ">=", threshold: 1,
		transient: true,
	},
}

// ownExport is for an exporter that the operator does not run. It has a file of its own, because it stays in No Data without one.
// A query cannot read the clock, so it asks whether the timestamp advances. An exporter that has stopped sends nothing.
var ownExport = alert{
	heading: "PosnetExportBehind", priority: 2, name: "An export is behind",
	message: "It has not caught up for five minutes, so recent payments are missing in the database.",
	window:  "max(last_5m)", expression: "diff(max:export_synced_timestamp_seconds)", by: eachExport,
	comparator: "<=", threshold: 0, noData: 10,
}

// subject names the network or the export in a message.
func (a alert) subject() string {
	if len(a.by) == 0 {
		return ""
	}
	if slices.Equal(a.by, eachExport) {
		return "{{database.name}}.{{schema.name}} in {{kube_namespace.name}}: "
	}
	return "{{posnet_network.name}} in {{kube_namespace.name}}: "
}

func monitors() []object {
	var out []object
	for _, a := range slices.Concat(alerts, lagAlerts, clientAlerts, bookAlerts, backupAlerts) {
		out = append(out, a.monitor())
	}
	return out
}

func (a alert) monitor() object {
	link := runbook
	if a.heading != "" {
		link += "#" + strings.ToLower(a.heading)
	}
	options := object{
		"thresholds": object{"critical": a.threshold}, "include_tags": true, "require_full_window": a.needsFullWindow(),
		"notify_no_data": a.noData > 0,
	}
	if len(a.by) > 0 {
		options["new_group_delay"] = a.newGroupDelay()
	}
	if a.noData > 0 {
		options["no_data_timeframe"] = a.noData
	}
	if a.scope != "" || a.transient {
		options["on_missing_data"] = "resolve"
		delete(options, "notify_no_data") // on_missing_data replaces it
	}

	tags := []string{monitorTag}
	if a.tag != "" {
		tags = append(tags, a.tag)
	}

	expression := replaceTerms(a.expression, func(t term) string {
		return t.query(inMonitor, cmp.Or(a.scope, a.only, "*"), series{by: a.by})
	})
	return object{
		"type": "query alert", "name": "posnet: " + a.name, "priority": a.priority, "tags": tags, "options": options,
		"query":   a.window + ":" + expression + " " + a.comparator + " " + strconv.FormatFloat(a.threshold, 'f', -1, 64),
		"message": a.subject() + a.message + "\n\nWhat to do: " + link + " in the repository of posnet.",
	}
}
