package payments

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

const (
	// growthBatch is the number of payments in a block while a state grows: that of a busy application.
	growthBatch = manyCallers
	// ticketsPerReading is the number of payments after which the size of the state is read.
	ticketsPerReading = 10_000
	// ticketsPerTurn is the number of payments after which the other build continues.
	ticketsPerTurn = 100_000
	// largeState is the number of tickets from which the fixed size of a database hardly counts.
	largeState = 500_000
)

// growth is what one build has measured while its state grew.
type growth struct {
	from int // the number of tickets before which nothing counts

	recordBytes []float64       // of the state for each record, at each reading
	latencies   []time.Duration // of each batch
	peakMiB     float64
}

// measureGrowth makes so many named payments with each build, in turns. It leaves the nodes suspended.
//
// A node runs only during its turn. Otherwise it would reclaim space while it has no load, at the other's expense.
func (b *benchmark) measureGrowth(ctx context.Context, all ledgers, count int) error {
	from := min(largeState, count/2)
	found := map[*side]*growth{b.this: {from: from}, b.other: {from: from}}
	defer b.addGrowth(fmt.Sprintf("from %d to %d tickets", from, count), found)

	for paid := 0; paid < count; paid += ticketsPerTurn {
		for _, s := range b.sides {
			if err := found[s].takeTurn(ctx, all[s], min(paid+ticketsPerTurn, count)); err != nil {
				return fmt.Errorf("%s: %w", s.Name, err)
			}
			b.w.Notef("  %s: %d of %d tickets", s.Name, all[s].paid, count)
		}
	}
	return nil
}

// takeTurn pays until the ledger has so many tickets.
func (g *growth) takeTurn(ctx context.Context, l *ledger, tickets int) (err error) {
	node := l.Nodes[0]
	if err := node.Resume(); err != nil {
		return err
	}

	for l.paid < tickets {
		got, err := l.send(ctx, min(tickets-l.paid, ticketsPerReading), growthBatch, 1)
		if err != nil {
			return err
		}
		m, err := node.Metrics(ctx)
		if err != nil {
			return err
		}
		g.add(l.paid, figure.Ratio(m.Sum("posnet_state_bytes"), m.Sum("posnet_state_records")), got.latencies)
	}

	if g.peakMiB, err = node.PeakMiB(); err != nil {
		return err
	}
	return node.Suspend()
}

// add notes a reading at so many tickets, and the batches since the last one.
func (g *growth) add(tickets int, recordBytes float64, latencies []time.Duration) {
	if tickets < g.from {
		return
	}
	g.latencies = append(g.latencies, latencies...)
	if figure.Measured(recordBytes) { // old releases lack the metrics
		g.recordBytes = append(g.recordBytes, recordBytes)
	}
}

// figures returns the values of a row of [benchmark.addGrowth]. It needs a batch that has counted.
func (g *growth) figures() []float64 {
	most, last := math.NaN(), math.NaN()
	if len(g.recordBytes) > 0 {
		most, last = slices.Max(g.recordBytes), g.recordBytes[len(g.recordBytes)-1]
	}
	p50, p99 := percentiles(g.latencies)
	return []float64{most, last, p50, p99, figure.Milliseconds(slices.Max(g.latencies)), g.peakMiB}
}

func (b *benchmark) addGrowth(title string, found map[*side]*growth) {
	table := b.sheet.Table("growth", title,
		figure.Column("mostBytes", "most bytes a name"), figure.Column("lastBytes", "at the end"),
		figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms"), figure.Column("longestMs", "longest ms"),
		figure.Column("mib", "highest memory, MiB"))
	for _, s := range []*side{b.this, b.other} {
		if len(found[s].latencies) == 0 {
			return
		}
		table.Add(s.key, s.Name, found[s].figures()...)
	}
	table.Add("ratio", b.ratioTitle(), ratios(found[b.this].figures(), found[b.other].figures())...)
}
