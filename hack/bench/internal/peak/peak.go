// Package peak has the benchmarks that put four validators under the load of 'posnet bench load'.
//
// The speed of a shared machine changes more from one minute to the next than most things that are worth comparing. So each
// benchmark compares within one run: two networks take the same load in turns, or at the same time.
package peak

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	validators = 4
	// dealsInFlight replaces [posnet.PeakInFlight] for deals of many parts.
	dealsInFlight = 600
)

// Size is the size of the loads.
type Size struct {
	Rounds           int
	Accounts         int // that pay each other
	Warmup, Duration time.Duration
}

// peak is as many transfers as a network takes.
func (s Size) peak() posnet.Load {
	return posnet.Load{Accounts: s.Accounts, InFlight: posnet.PeakInFlight, Warmup: s.Warmup, Duration: s.Duration}
}

// paced is so many transfers a second.
func (s Size) paced(rate int) posnet.Load {
	return posnet.Load{Accounts: s.Accounts, Rate: float64(rate), Warmup: s.Warmup, Duration: s.Duration}
}

// duel is two networks that get the same loads. Its results are for the first, and then for the second.
type duel struct {
	w        *workspace.Workspace
	names    [2]string
	networks [2]*posnet.Network
}

// round is the results of both networks.
type round [2]posnet.Result

// inTurns gives one network after the other a load. They take turns at being first.
func (d duel) inTurns(ctx context.Context, rounds int, l posnet.Load) ([]round, error) {
	all := make([]round, rounds)
	for i := range all {
		for _, side := range []int{i % 2, 1 - i%2} {
			r, err := d.networks[side].Load(ctx, l)
			if err != nil {
				return nil, err
			}
			all[i][side] = r
			d.note(i, rounds, side, r)
		}
	}
	return all, nil
}

// atOnce gives both networks a load at the same time, so that the machine's speed is the same for both at every moment.
func (d duel) atOnce(ctx context.Context, rounds int, l posnet.Load) ([]round, error) {
	all := make([]round, rounds)
	for i := range all {
		var errs [2]error
		var both sync.WaitGroup
		for side, n := range d.networks {
			both.Go(func() { all[i][side], errs[side] = n.Load(ctx, l) })
		}
		both.Wait()
		if err := cmp.Or(errs[0], errs[1]); err != nil {
			return nil, err
		}

		for side, r := range all[i] {
			d.note(i, rounds, side, r)
		}
	}
	return all, nil
}

func (d duel) note(i, rounds, side int, r posnet.Result) {
	d.w.Notef("round %d of %d, %s: %.0f a second, p50 %.0f ms, p99 %.0f ms, %s a node",
		i+1, rounds, d.names[side], r.TxPerSecond(), r.P50, r.P99, humanize.IBytes(uint64(r.NodeMiB*proc.MiB)))
}

// table adds a table for rows of [compare].
func (d duel) table(sheet *figure.Sheet, key, title string) *figure.Table {
	return comparisonTable(sheet, key, title, d.names)
}

func comparisonTable(sheet *figure.Sheet, key, title string, names [2]string) *figure.Table {
	return sheet.Table(key, title,
		figure.Column("this", names[0]), figure.Column("other", names[1]), figure.Column("percent", "difference, %"))
}

// compare returns the median of a figure for each network, and the median of the differences within the rounds.
func compare(rounds []round, of func(posnet.Result) float64) []float64 {
	return []float64{
		figure.Median(rounds, func(r round) float64 { return of(r[0]) }),
		figure.Median(rounds, func(r round) float64 { return of(r[1]) }),
		figure.Median(rounds, func(r round) float64 { return figure.PercentMore(of(r[0]), of(r[1])) }),
	}
}

func perSecond(r posnet.Result) float64  { return r.TxPerSecond() }
func nodeMicros(r posnet.Result) float64 { return r.NodeMicros }

// timed returns how many seconds something takes.
func timed(do func() error) (float64, error) {
	began := time.Now()
	err := do()
	return time.Since(began).Seconds(), err
}
