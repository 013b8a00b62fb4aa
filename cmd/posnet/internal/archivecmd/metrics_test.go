package archivecmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// Dashboards, alerts and docs/metrics.md are checked against this list.
func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	registry := newRegistry(func() progress.Status { return progress.Status{} }, health.NewMonitor(nil), time.Now)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}

	var list strings.Builder
	var names []string
	for _, f := range families {
		if strings.HasPrefix(f.GetName(), "posnet_") {
			names = append(names, f.GetName())
			fmt.Fprintf(&list, "%s{} %s\n    %s\n", f.GetName(), strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}
	if problems, err := testutil.GatherAndLint(registry, names...); err != nil || len(problems) > 0 {
		t.Errorf("the metrics break conventions: %v %v", problems, err)
	}

	golden.Check(t, "testdata/metrics.golden", list.String())
}

func TestTheMetricsDescribeTheStatus(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	ago := func(seconds int) time.Time { return now.Add(-time.Duration(seconds) * time.Second) }

	for name, c := range map[string]struct {
		status progress.Status
		want   map[string]float64 // all other metrics are 0
	}{
		"the bucket has never answered": {
			progress.Status{StartedAt: ago(70), Problem: "access denied", Failures: 3},
			map[string]float64{"lag_seconds": 70, "failing": 1, "failures_total": 3},
		},
		"the first snapshot fails": {
			progress.Status{StartedAt: ago(70), CompleteAt: now, FirstHeight: 1, Height: 9, SnapshotProblem: "no node answers"},
			map[string]float64{"first_height": 1, "height": 9, "snapshot_age_seconds": 70, "snapshot_overdue_seconds": 70, "failing": 1},
		},
		"a snapshot is due": {
			progress.Status{CompleteAt: now, Height: 9, SnapshotHeight: 5, SnapshotDueAt: ago(40)},
			map[string]float64{"height": 9, "snapshot_overdue_seconds": 40},
		},
		"the chain has been idle for long": {
			progress.Status{CompleteAt: ago(2), FirstHeight: 1, Height: 9, Time: ago(9000), SnapshotHeight: 5, SnapshotTime: ago(9060)},
			map[string]float64{"first_height": 1, "height": 9, "lag_seconds": 2, "snapshot_age_seconds": 60},
		},
		"objects have disappeared": {
			progress.Status{
				CompleteAt: now, MissingBlocks: 4, Filling: true, UncheckedBlocks: 7,
				Warnings: []string{"one", "two"}, OtherChains: []chain.Hash{{1}},
			},
			map[string]float64{"missing_blocks": 4, "filling": 1, "unchecked_blocks": 7, "warnings": 2, "other_chains": 1},
		},
		"there is a gap, and the time of the snapshot is unknown": {
			progress.Status{CompleteAt: now, FirstHeight: 8, Height: 9, Time: now, SnapshotHeight: 8, Gap: &progress.Gap{First: 3, Last: 7}},
			map[string]float64{"first_height": 8, "height": 9, "gap_blocks": 5},
		},
	} {
		status := func() progress.Status { return c.status }
		families, err := newRegistry(status, health.NewMonitor(nil), func() time.Time { return now }).Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			metric, own := strings.CutPrefix(f.GetName(), "posnet_backup_")
			got := f.GetMetric()[0].GetGauge().GetValue() + f.GetMetric()[0].GetCounter().GetValue()
			if own && got != c.want[metric] {
				t.Errorf("%s: %s is %v, want %v", name, metric, got, c.want[metric])
			}
		}
	}
}
