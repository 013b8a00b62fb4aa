package datadog

// lagAlerts are about a chain that runs, but does not keep pace.
var lagAlerts = []alert{
	{
		// A monitor can only add counts up, so a number stands for the duration: a refused client retries once a second.
		heading: "PosnetPoolFull", priority: 2, name: "A mempool is full",
		message: "At least 300 transactions in ten minutes got pool_full: they arrive faster than they become final.",
		window:  "sum(last_10m)", expression: "sum:mempool_rejected.count", only: "reason:pool_full", by: eachNetwork,
		comparator: ">=", threshold: 300, transient: true,
	},
	{
		heading: "PosnetSlowFinality", priority: 2, name: "Finality is slow",
		message: "More than one block in 20 takes over a second. A disk, a CPU or the network between the nodes is too slow.",
		window:  "percentile(last_15m)", expression: "p95:consensus_finality_seconds", by: eachNetwork,
		comparator: ">", threshold: 1, transient: true,
	},
	{
		// A node measures only the proposals of others, so one whose clock is wrong sees the difference in all of them.
		heading: "PosnetClocksDiffer", priority: 3, name: "Clocks differ",
		message: "The clock of {{pod_name.name}} and the times of the others' blocks differ by more than a second. " +
			"On a halted or idle chain, this is the difference at the last block.",
		window: "min(last_15m)", expression: "abs(max:proposal_time_offset_seconds)", by: eachPod,
		comparator: ">", threshold: 1, transient: true,
	},
	{
		heading: "PosnetNodeBehind", priority: 3, name: "A node is behind",
		message: "{{pod_name.name}} has lacked more than 20 blocks for 15 minutes. If its lag falls, it is still catching up.",
		window:  "min(last_15m)", expression: "max:catchup_lag_blocks", by: eachPod,
		comparator: ">", threshold: 20, transient: true,
	},
}
