package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
)

// Selectors of the operator's metrics: the chosen network, and its condition BackedUp.
const (
	ofNetwork = oneCluster + `, namespace="$namespace", name="$network"`
	backedUp  = ofNetwork + `, type="BackedUp"`
)

// snapshotOverdue is for how long a snapshot has been due.
const snapshotOverdue = `min(posnet_backup_snapshot_overdue_seconds{$S})`

// backupState gives one number for how the backup is. The first line that is true counts.
// Without the writer's metrics, the operator tells a backup that is not wanted from one whose writer is missing.
const backupState = `0 * max(posnet_operator_network_condition{` + ofNetwork + `, type="Available", reason="Stopped"}) + 6
or 0 * (max(up{$S, job="posnet-backup"}) == 0) + 5
or 0 * max(posnet_backup_failing{$S} == 1) + 1
or 0 * max(posnet_backup_stuck{$S} == 1) + 1
or 0 * max(posnet_backup_lag_seconds{$S} > 600) + 2
or 0 * max(posnet_backup_gap_blocks{$S} > 0) + 3
or 0 * max(posnet_operator_network_backup_lost_blocks{` + ofNetwork + `} > 0) + 3
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason="Gap"}) + 3
or 0 * (` + snapshotOverdue + ` > 86400) + 2
or 0 * max(posnet_operator_network_backup_verification_failed{` + ofNetwork + `} == 1) + 4
or 0 * max(posnet_operator_network_backup_other_chains{` + ofNetwork + `} > 0) + 8
or 0 * max(posnet_backup_warnings{$S} > 0 or posnet_operator_network_backup_warnings{` + ofNetwork + `} > 0) + 9
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason="RecordsMissing"}) + 9
or 0 * max(posnet_backup_height{$S} > 0)
or 0 * max(posnet_backup_height{$S}) + 7
or 0 * max(posnet_operator_network_condition{` + backedUp + `} == 1)
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason="Behind"}) + 2
or 0 * max(posnet_operator_network_condition{` + backedUp + `, reason=~"Failing|NotYetKnown"}) + 5
or 0 * (max(max_over_time(up{$S, job="posnet-backup"}[1d])) unless ` + operatorReports + `) + 5
or (vector(0) unless max(up{$N}) == 1 unless ` + operatorReports + `) - 1`

const operatorReports = `max(posnet_operator_network_condition{` + ofNetwork + `})`

func backupStatus() *stat.PanelBuilder {
	return verdict("Backup", `Normal: Current.

- Behind: the lag exceeds ten minutes, or a snapshot is a day overdue.
- Failing: the writer cannot store blocks.
- Gap: blocks are missing, or cannot be read.
- Writer down: its pod does not answer.
- Not verified: the last verification has failed.
- Other chain: the location also holds another chain.
- Warning: see the condition BackedUp.`,
		from(oneNetwork)(backupState),
		word{"0", "Current", "green"}, word{"1", "Failing", "red"}, word{"2", "Behind", "red"}, word{"3", "Gap", "orange"},
		word{"4", "Not verified", "red"}, word{"5", "Writer down", "red"}, word{"6", "Stopped", "blue"}, word{"7", "Starting", "blue"},
		word{"8", "Other chain", "orange"}, word{"9", "Warning", "orange"}, word{"-1", noData, grey},
	).ColorMode(common.BigValueColorModeValue).NoValue("Not configured")
}

// backup shows how far the continuous backup reaches.
func backup(p *page) {
	q := from(oneNetwork)
	p.row("Backup")
	p.add(10, 6, bounded(chart("Backup lag", "How long a final block may have been missing from the backup. "+
		"Normal: seconds under load, and up to five minutes for empty blocks.", "s",
		series{"lag", q(`min(posnet_backup_lag_seconds{$S})`)}), step{600, "red"}))
	p.add(6, 6, number("Backup range", "The backup has every block from the first to the last. "+
		"Normal: the last is close to the chain's height.", "locale",
		series{"First block", q(`max(posnet_backup_first_height{$S})`)},
		series{"Last block", q(`max(posnet_backup_height{$S})`)}))
	p.add(4, 6, number("Snapshot overdue", "A snapshot is due when the blocks since the last one exceed its size, "+
		"which may take months. Normal: 0.", "s",
		series{"Overdue", q(snapshotOverdue)}).Decimals(0).Thresholds(judged("green", step{86400, "red"})))
	p.add(4, 6, number("Missing blocks", "Blocks in the newest gap: pruned too early, or deleted from the backup. Normal: 0.", "locale",
		series{"Missing", q(`max(posnet_backup_gap_blocks{$S})`)}).Thresholds(judged("green", step{1, "red"})))
}
