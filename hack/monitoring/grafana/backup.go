package grafana

import "github.com/grafana/grafana-foundation-sdk/go/stat"

// Selectors of the operator's metrics: the chosen network, and its condition BackedUp.
const (
	ofNetwork = `namespace="$namespace", name="$network"`
	backedUp  = ofNetwork + `, type="BackedUp"`
)

// snapshotOverdue is for how long a snapshot has been due. A writer of 0.5.0 reports only the age, and one is due after a day.
const snapshotOverdue = `(min(posnet_backup_snapshot_overdue_seconds{$S})
  or clamp_min(min(posnet_backup_snapshot_age_seconds{$S}) - 86400, 0))`

// backupState gives one number for how the backup is. The first line that is true counts.
// Without the writer's metrics, the operator tells a backup that is not wanted from one whose writer is missing.
const backupState = `0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 6
or 0 * max(posnet_backup_failing{$S} == 1) + 1
or 0 * max(posnet_backup_stuck{$S} == 1) + 1
or 0 * max(posnet_backup_lag_seconds{$S} > 600) + 2
or 0 * max(posnet_backup_gap_blocks{$S} > 0) + 3
or 0 * max(posnet_operator_network_backup_lost_blocks{` + ofNetwork + `} > 0) + 3
or 0 * (` + snapshotOverdue + ` > 86400) + 2
or 0 * max(posnet_operator_network_backup_verification_failed{` + ofNetwork + `} == 1) + 4
or 0 * max(posnet_operator_network_backup_other_chains{` + ofNetwork + `} > 0) + 8
or 0 * max(posnet_backup_warnings{$S} > 0 or posnet_operator_network_backup_warnings{` + ofNetwork + `} > 0) + 9
or 0 * max(posnet_backup_height{$S} > 0)
or 0 * max(posnet_backup_height{$S}) + 7
or 0 * max(posnet_operator_network_condition{` + backedUp + `} == 1)
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason="Behind"}) + 2
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason="Gap"}) + 3
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason=~"Failing|NotYetKnown"}) + 5`

func backupVerdict() *stat.PanelBuilder {
	return verdict("Backup",
		"Backed up: the backup follows the chain. Behind: it lags by ten minutes, or a snapshot has been due for a day. Failing: the "+
			"writer cannot store. Gap: it lacks blocks. No writer: spec.backup is set, and its pod does not answer. "+
			"Other chain: its location also has another chain. Warning: see the condition BackedUp.",
		from(oneNetwork)(backupState),
		word{"0", "Backed up", "green"}, word{"1", "Failing", "red"}, word{"2", "Behind", "red"}, word{"3", "Gap", "orange"},
		word{"4", "Not verified", "red"}, word{"5", "No writer", "red"}, word{"6", "Stopped", "blue"}, word{"7", "Starting", "blue"},
		word{"8", "Other chain", "orange"}, word{"9", "Warning", "orange"},
	).NoValue(notConfigured)
}

// backup shows how far the continuous backup reaches. Without one, the panels are blank.
func backup(p *page) {
	q := from(oneNetwork)
	p.row("Backup")
	p.add(5, 4, number("Backup lag", "For how long a final block may have been missing from the backup. "+
		"Payments are stored within seconds, and empty blocks within five minutes.", "s",
		series{"lag", q(`min(posnet_backup_lag_seconds{$S})`)}).Decimals(0).Thresholds(judged("green", step{600, "red"})))
	p.add(9, 4, number("Blocks in the backup", "The backup has every block from the first to the last. The chain may be a little ahead.",
		"locale",
		series{"first", q(`max(posnet_backup_first_height{$S})`)},
		series{"last", q(`max(posnet_backup_height{$S})`)},
		series{"chain", q(`max(posnet_chain_height{$S}) and max(posnet_backup_height{$S})`)}))
	p.add(5, 4, number("Snapshot overdue", "For how long a snapshot has been due. One is due when the blocks since the last "+
		"outweigh it, so the newest may be months old.", "s",
		series{"overdue", q(snapshotOverdue)}).Decimals(0).Thresholds(judged("green", step{86400, "red"})))
	p.add(5, 4, number("Blocks in a gap", "Blocks that were pruned too early, or deleted from the backup. Should be 0.", "locale",
		series{"gap", q(`max(posnet_backup_gap_blocks{$S})`)}).Thresholds(judged("green", fine...)))
}
