package datadog

// Limits of a healthy backup, in seconds.
const (
	maxLag           = 10 * 60
	maxSnapshotDelay = 24 * 60 * 60
)

// snapshotOverdue comes from the operator: the writer's Datadog check does not send it.
const snapshotOverdue = "min:operator_network_backup_snapshot_overdue_seconds"

// running is 1, and 0 for a stopped network. Only the operator's metrics need it: a stopped network has no writer.
const running = "clamp_max(max:operator_network_validators, 1)"

// backup shows how far the continuous backups reach. Two writers overlap during an update, and the better one counts.
func backup() widget {
	return group("Backup",
		table(8, 3, "Backup status", "Empty without a running backup. Normal: nothing is red.",
			ofNetworks("Lag (s)", "min:backup_lag_seconds", red(">", maxLag), green("<=", maxLag)),
			ofNetworks("Failing", "min:backup_failing", red(">", 0)),
			ofNetworks("Last block", "max:backup_height"),
			ofNetworks("Chain height", "max:chain_height"),
			ofNetworks("Snapshot age (h)", "min:backup_snapshot_age_seconds / 3600"),
			ofNetworks("Snapshot overdue (h)", snapshotOverdue+" / 3600", red(">", maxSnapshotDelay/3600)),
			ofNetworks("Missing blocks", "max:backup_gap_blocks", red(">", 0)),
			ofNetworks("Warnings", "max:operator_network_backup_warnings", red(">", 0)),
			ofNetworks("Other chains", "max:operator_network_backup_other_chains", red(">", 0)),
			ofNetworks("Verification failed", "max:operator_network_backup_verification_failed", red(">", 0)),
		),
		graph("Backup lag (s)", "Normal: seconds under load, and up to five minutes for empty blocks.", "line",
			ofNetworks("lag", "min:backup_lag_seconds")).
			with("markers", []object{{"value": "y = 600", "display_type": "error dashed", "label": "behind"}}),
	)
}

// backupAlerts are about the backup and the archive pods. Neither stops payments, so none of them pages.
var backupAlerts = []alert{
	{
		heading: "PosnetBackupBehind", priority: 2, name: "The backup is behind",
		message: "Payments of the last ten minutes would be lost with the cluster, and pruning waits. Repair what the writer's log names.",
		window:  "min(last_1m)", expression: "min:backup_lag_seconds", by: eachNetwork, comparator: ">", threshold: maxLag,
		transient: true,
	},
	{
		// A query cannot tell an absent writer from one that is not wanted. The operator can.
		heading: "PosnetBackupWriterDown", priority: 2, name: "The backup's writer is absent or failing",
		message: "Nothing is backed up, and pruning waits. " + why,
		window:  "max(last_10m)", expression: "max:operator_network_condition", scope: backedUpOrFailing, by: eachNetwork,
		comparator: "<", threshold: 1,
	},
	{
		heading: "PosnetBackupGap", priority: 2, name: "The backup has a gap",
		message: "A restore cannot pass the missing blocks. The writer stores those that a node still has. " + why,
		window:  "min(last_5m)", expression: "max:backup_gap_blocks", by: eachNetwork, comparator: ">=", threshold: 1,
		transient: true,
	},
	{
		// A restarted writer does not know what an emptied backup had. The operator does.
		heading: "PosnetBackupGap", priority: 2, name: "The backup has lost blocks",
		message: "Its objects were deleted or hidden. The writer stores the blocks that a node still has. " + why,
		window:  "min(last_5m)", expression: "max:operator_network_backup_lost_blocks * " + running, by: eachNetwork,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "PosnetBackupSnapshotOld", priority: 3, name: "The backup has no recent snapshot",
		message: "One has been due for more than a day, so a restore takes longer than it should. The writer's log says why.",
		window:  "min(last_30m)", expression: snapshotOverdue, by: eachNetwork,
		comparator: ">", threshold: maxSnapshotDelay, transient: true,
	},
	{
		heading: "BackupWarning", priority: 2, name: "The backup's writer has a warning",
		message: "Blocks are stored, but something else writes to the backup or deletes from it. " + why,
		window:  "min(last_5m)", expression: "max:operator_network_backup_warnings * " + running, by: eachNetwork,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "OtherChain", priority: 2, name: "The backup's location has another chain",
		message: "This network may have begun an empty chain where it should have been restored. " + why,
		window:  "min(last_5m)", expression: "max:operator_network_backup_other_chains * " + running, by: eachNetwork,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		heading: "PosnetBackupNotVerified", priority: 2, name: "The verification of the backup has failed",
		message: "The backup may not be restorable. The log of the verification's Job names the object or the setting at fault.",
		window:  "min(last_5m)", expression: "max:operator_network_backup_verification_failed * " + running, by: eachNetwork,
		comparator: ">=", threshold: 1, transient: true,
	},
	{
		// A query cannot read the clock. For a whole day, the last success has been the same as a week before.
		heading: "PosnetBackupNotVerified", priority: 3, name: "The verification of the backup is overdue",
		message: "None has passed for eight days. Look at the verification's CronJob and its pods.",
		window:  "max(last_1d)", by: eachNetwork, comparator: "<", threshold: 0, transient: true,
		expression: "max:operator_network_backup_verified_timestamp_seconds" +
			" - week_before(max:operator_network_backup_verified_timestamp_seconds) - " + running,
	},
	{
		heading: "RecordsMissing", priority: 3, name: "The backup lacks records of a desk",
		message: "Blocks are stored, but who entered, approved and rejected requests would be lost with the cluster. " + why,
		window:  "max(last_15m)", expression: "max:operator_network_condition", scope: backedUpOrLacksRecords, by: eachNetwork,
		comparator: "<", threshold: 1,
	},
	{
		heading: "VolumeFilling", priority: 3, name: "A volume is 60 % full, and nothing will make room",
		message: "Payments pause when the volumes are full. " + why,
		window:  "max(last_30m)", expression: "max:operator_network_condition", scope: "type:storagesufficient", by: eachNetwork,
		comparator: "<", threshold: 1, transient: true,
	},
	{
		heading: "ArchivePodIncomplete", priority: 3, name: "An archive pod lacks blocks",
		message: "Old statements and exports may lack a source. " + why,
		window:  "min(last_5m)", expression: "max:operator_network_archive_missing_blocks * " + running, by: eachNetwork,
		comparator: ">=", threshold: 1,
	},
}

// backedUpOrFailing selects the condition BackedUp with these two reasons. The first keeps a short failure from alerting.
const backedUpOrFailing = "type:backedup,!reason:notconfigured,!reason:notyetknown,!reason:stopped," +
	"!reason:behind,!reason:gap,!reason:verificationfailed,!reason:recordsmissing"

// backedUpOrLacksRecords does the same for the reason RecordsMissing.
const backedUpOrLacksRecords = "type:backedup,!reason:notconfigured,!reason:notyetknown,!reason:stopped," +
	"!reason:behind,!reason:gap,!reason:verificationfailed,!reason:failing,!reason:rehearsal"
