package payments

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

const (
	// growthBatch is the number of payments in a block at the end of the growth: that of a busy application.
	growthBatch = manyCallers
	// paymentsPerReading is the number of payments after which the size of the state is read.
	paymentsPerReading = 10_000
	// lastRecords is how many records are added under the default memory limit. At five million, the node reclaims space
	// twice meanwhile.
	lastRecords = 250_000

	// runBatch is how many deals of a payment run are sent at once, and runRows the rows of each. They fill two blocks.
	runBatch = 100
	runRows  = usualPayees // so each row has another payee, and is an invoice of its own
)

// ampleMemory lets a node cache the tree of five million records, of which it then reads nothing back.
var ampleMemory = []string{"env", "GOMEMLIMIT=14GiB"}

// growth is what one build has measured while its state grew.
type growth struct {
	from    int // the number of records before which nothing counts
	records int // tickets and invoices so far

	recordBytes []float64       // of the state for each record, at each reading
	latencies   []time.Duration // of each batch
	peakMiB     float64
}

// measureGrowth gives the state of each build so many records. Their nodes have started with [ampleMemory], and are left
// suspended, with the default limit.
//
// A node runs only during its turn. Otherwise it would reclaim space while it has no load, at the other's expense.
func (b *benchmark) measureGrowth(ctx context.Context, all ledgers, count int) error {
	last := min(lastRecords, count/2)
	from := count - last*3/4 // the caches are full by then
	found := map[*side]*growth{b.this: {from: from}, b.other: {from: from}}
	defer b.addGrowth(fmt.Sprintf("from %d to %d records", from, count), found)

	for _, s := range b.sides {
		g, l := found[s], all[s]
		err := g.fill(ctx, l, count-last, hasVersion4(s.Tree))
		if err == nil {
			err = g.finish(ctx, l, count, hasVersion4(s.Tree))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	return nil
}

// fill adds records in the quickest way, and then restarts the node with the default memory limit. With invoices that is by
// payment runs, which need one signature for many records. The tree does not depend on the kind of a record.
func (g *growth) fill(ctx context.Context, l *ledger, records int, hasInvoices bool) error {
	batch, rows, recordsOfEach := costBatch, 1, 1
	if hasInvoices {
		batch, rows, recordsOfEach = runBatch, runRows, runRows+1
	}

	for g.records < records {
		deals := min(records-g.records, lastRecords)/recordsOfEach + 1
		if _, err := l.send(ctx, deals, batch, rows); err != nil {
			return err
		}
		g.records += deals * recordsOfEach
		l.w.Notef("  %s: %d records", filepath.Base(l.Dir), g.records)
	}

	node := l.Nodes[0]
	if err := node.Stop(); err != nil {
		return err
	}
	node.Wrapper = nil
	return l.StartAll(ctx)
}

// finish makes named payments with memos until the state has so many records, and suspends the node.
func (g *growth) finish(ctx context.Context, l *ledger, records int, hasInvoices bool) (err error) {
	node, recordsOfEach := l.Nodes[0], 1
	if hasInvoices {
		recordsOfEach = 2
	}

	for g.records < records {
		got, err := l.send(ctx, min((records-g.records)/recordsOfEach+1, paymentsPerReading), growthBatch, 1)
		if err != nil {
			return err
		}
		g.records += got.Paid * recordsOfEach
		m, err := node.Metrics(ctx)
		if err != nil {
			return err
		}
		g.add(g.records, figure.Ratio(m.Sum("posnet_state_bytes"), m.Sum("posnet_state_records")), got.latencies)
	}

	if g.peakMiB, err = node.PeakMiB(); err != nil {
		return err
	}
	return node.Suspend()
}

// add notes a reading at so many records, and the batches since the last one.
func (g *growth) add(records int, recordBytes float64, latencies []time.Duration) {
	if records < g.from {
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
		figure.Column("mostBytes", "most bytes a record"), figure.Column("lastBytes", "at the end"),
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
