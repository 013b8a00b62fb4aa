package controllers

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/backup"
)

var (
	verificationFailed = networkGauge("posnet_operator_network_backup_verification_failed",
		"1 if the last verification of the backup has failed or none can start, else 0; only with spec.backup.verify.")
	verifiedAt = networkGauge("posnet_operator_network_backup_verified_timestamp_seconds",
		"When a verification of the backup last succeeded, or else when it was set up; only with spec.backup.verify.")

	backupLostBlocks = networkGauge("posnet_operator_network_backup_lost_blocks",
		"Blocks that the backup has had and no longer reaches, also if its writer has restarted since.")
	backupOtherChains = networkGauge("posnet_operator_network_backup_other_chains",
		"Other chains at the location of the backup, at most 8; 0 if spec.backup.otherChains is Allow.")
	backupWarnings = networkGauge("posnet_operator_network_backup_warnings",
		"Warnings of the backup's writer in status.backup.warnings.")
	backupSnapshotOverdue = networkGauge("posnet_operator_network_backup_snapshot_overdue_seconds",
		"For how long a snapshot has been due and not stored, with a writer of any release; 0 while none answers.")
)

// updateBackupMetrics leaves the series as they are if result is nil.
func updateBackupMetrics(n *v1alpha1.PoSNetwork, result *backup.Result) {
	if result == nil {
		return
	}
	updateVerificationMetrics(n, result.Verification)

	set := func(g *prometheus.GaugeVec, value float64) {
		if result.Status == nil {
			g.DeleteLabelValues(n.Namespace, n.Name)
			return
		}
		g.WithLabelValues(n.Namespace, n.Name).Set(value)
	}
	set(backupLostBlocks, float64(backup.LostBlocks(result.Status)))
	set(backupOtherChains, float64(len(backup.OtherChains(result.Status))))
	set(backupWarnings, float64(len(backup.WriterWarnings(result.Status))))
	set(backupSnapshotOverdue, result.SnapshotOverdue.Seconds())
}

// updateVerificationMetrics takes nil for a network without a verification.
func updateVerificationMetrics(n *v1alpha1.PoSNetwork, v *backup.Verification) {
	switch {
	case v == nil:
		verificationFailed.DeleteLabelValues(n.Namespace, n.Name)
	case v.Failure == "":
		verificationFailed.WithLabelValues(n.Namespace, n.Name).Set(0)
	default:
		verificationFailed.WithLabelValues(n.Namespace, n.Name).Set(1)
	}

	if v == nil || v.Since.IsZero() {
		verifiedAt.DeleteLabelValues(n.Namespace, n.Name)
		return
	}
	verifiedAt.WithLabelValues(n.Namespace, n.Name).Set(float64(v.Since.Unix()))
}
