package pruning

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/node/internal/metrics"
)

func TestTheMetricsShowTheStateAndTheSpaceThatItMayTake(t *testing.T) {
	t.Parallel()
	const limit = 32 << 20
	dir := t.TempDir()
	db := noisy(t, dir, 20)
	if err := db.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	p := &Pruner{
		Dir: dir, Store: db, Metrics: metrics.New(), Log: slog.New(slog.DiscardHandler),
		Keep: func() (uint64, bool) { return 0, false }, Size: func() uint64 { return limit },
	}
	m := &p.Metrics.Storage

	// RunState counts first, and then runs until its context ends. A slow machine gets more time.
	for wait := time.Millisecond; wait < time.Minute && testutil.ToFloat64(m.StateRecords) == 0; wait *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), wait)
		if err := p.RunState(ctx, 1000); err != nil {
			t.Error(err)
		}
		cancel()
		p.measure()
	}

	if got := testutil.ToFloat64(m.StateRecords); got != 1 {
		t.Errorf("%v records, want 1", got)
	}
	if got := testutil.ToFloat64(m.StateBytes); got == 0 || got >= 64<<10 {
		t.Errorf("the state takes %v bytes, want more than 0 and less than a block", got)
	}
	if got := testutil.ToFloat64(m.DiskLimit); got != limit {
		t.Errorf("the limit is %v, want %v", got, limit)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}
