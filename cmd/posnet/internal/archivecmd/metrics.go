package archivecmd

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/archive/progress"
)

// newRegistry returns the metrics of a writer. Each scrape computes them from its status.
func newRegistry(status func() progress.Status, monitor *health.Monitor, now func() time.Time) *prometheus.Registry {
	registry := health.NewRegistry()
	registry.MustRegister(monitor.StuckGauge("backup"))

	factory := promauto.With(registry)
	gauge := func(name, help string, value func(progress.Status) float64) {
		factory.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return value(status()) })
	}

	gauge("posnet_backup_height", "The last block that the backup has; 0 if it has none, or until the writer has listed it.",
		func(s progress.Status) float64 { return float64(s.Height) })
	gauge("posnet_backup_first_height",
		"The height from which the backup has every block; 0 if it has none, or no base follows its last gap.",
		func(s progress.Status) float64 { return float64(s.FirstHeight) })
	gauge("posnet_backup_lag_seconds",
		"Seconds for which a final block may have been missing from the backup. Empty blocks wait for up to five minutes.",
		func(s progress.Status) float64 { return s.Lag(now()).Seconds() })
	gauge("posnet_backup_snapshot_age_seconds",
		"Time of the last stored block less that of the newest snapshot. With blocks and no snapshot, seconds since the writer's start.",
		func(s progress.Status) float64 { return s.SnapshotAge(now()).Seconds() })
	gauge("posnet_backup_snapshot_overdue_seconds",
		"Seconds for which a snapshot has been due and not stored. "+
			"One is due when the blocks since the last outweigh it, at most daily.",
		func(s progress.Status) float64 { return s.SnapshotOverdue(now()).Seconds() })
	gauge("posnet_backup_gap_blocks", "Blocks in the newest gap: they were pruned too early, or have disappeared. 0 without a gap.",
		gapBlocks)
	gauge("posnet_backup_missing_blocks", "Blocks in all gaps.",
		func(s progress.Status) float64 { return float64(s.MissingBlocks) })
	gauge("posnet_backup_filling", "1 while the writer stores missing blocks that a node still has, else 0.",
		func(s progress.Status) float64 { return oneIf(s.Filling) })
	gauge("posnet_backup_unchecked_blocks",
		"Older blocks whose objects the writer has not listed since its start. They may hide a gap.",
		func(s progress.Status) float64 { return float64(s.UncheckedBlocks) })
	gauge("posnet_backup_warnings", "Warnings in the writer's status, such as of lost objects or a writer with other recipients.",
		func(s progress.Status) float64 { return float64(len(s.Warnings)) })
	gauge("posnet_backup_other_chains", "Other chains that have an archive at the same location.",
		func(s progress.Status) float64 { return float64(len(s.OtherChains)) })
	gauge("posnet_backup_failing", "1 while the writer cannot store blocks or a snapshot that is due, else 0.", failing)

	factory.NewCounterFunc(prometheus.CounterOpts{
		Name: "posnet_backup_failures_total",
		Help: "Failures of the bucket or the nodes, after which the writer tried again.",
	}, func() float64 { return float64(status().Failures) })
	return registry
}

func gapBlocks(s progress.Status) float64 {
	if s.Gap == nil {
		return 0
	}
	return float64(s.Gap.Blocks())
}

func failing(s progress.Status) float64 { return oneIf(s.Problem != "" || s.SnapshotProblem != "") }

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
