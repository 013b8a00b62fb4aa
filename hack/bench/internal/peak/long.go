package peak

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// longRate is the transfers a second of each chain while both have a load.
	longRate = 2000
	// signedBytes is the memory of a transfer that is signed ahead, and maxSigned the most that the generator signs.
	signedBytes = 300
	maxSigned   = 20_000_000
)

// Long measures whether a chain stays fast. It grows at its peak, and then takes turns with a new chain. A new node catches
// up with it, and its validators restart.
type Long struct {
	Size
	Transfers int
}

// Run measures, and fills the sheet.
func (l *Long) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	n, err := posnet.Start(ctx, w, posnet.Spec{Name: "old", Validators: validators})
	if err != nil {
		return err
	}
	defer n.Close()

	chain := sheet.Table("chain", "a long chain")
	if err := l.grow(ctx, w, n, chain, sheet); err != nil {
		return err
	}
	if err := l.compare(ctx, w, n, sheet); err != nil {
		return err
	}
	w.Note("a new node catches up")
	if err := catchUp(ctx, n, chain); err != nil {
		return err
	}
	return measureRestarts(ctx, w, n, l.Size, sheet)
}

func (l *Long) grow(ctx context.Context, w *workspace.Workspace, n *posnet.Network, chain *figure.Table, sheet *figure.Sheet) error {
	available, err := proc.AvailableMemory()
	if err != nil {
		return err
	}
	load := l.peak()
	load.Transfers, load.Duration = l.Transfers, 24*time.Hour
	forWarmup := 40_000 * int(l.Warmup.Seconds())
	load.SignedAhead = min(l.Transfers+forWarmup, available/2/signedBytes, maxSigned)
	w.Notef("%d transfers, of which %d are signed ahead", l.Transfers, min(l.Transfers, load.SignedAhead))

	r, err := n.Load(ctx, load)
	if err != nil {
		return err
	}
	disk, err := proc.DiskUsage(n.Nodes[0].Dir)
	if err != nil {
		return err
	}

	chain.Add("transfers", "transfers", float64(r.Final))
	chain.Add("perSecond", "transfers a second", r.TxPerSecond())
	chain.Add("memoryGiB", "memory of all four nodes, GiB", validators*r.NodeMiB/1024)
	chain.Add("generatorPercent", "the generator's share of the machine, %", 100*r.GeneratorCPU/r.Seconds/float64(w.Machine.Cores))
	chain.Add("diskBytes", "disk of a node for a transfer, bytes", float64(disk)/float64(r.Final))
	addMinutes(sheet, r.Minutes)
	return nil
}

// addMinutes adds nothing for a load of less than two minutes, which has none.
func addMinutes(sheet *figure.Sheet, minutes []posnet.Minute) {
	if len(minutes) == 0 {
		return
	}
	table := sheet.Table("minutes", "minute",
		figure.Column("perSecond", "transfers a second"), figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms"))
	add := func(name string, m posnet.Minute) {
		table.Add(name, name, m.TxPerSecond, m.Finality.P50, m.Finality.P99)
	}
	byRate := func(a, b posnet.Minute) int { return cmp.Compare(a.TxPerSecond, b.TxPerSecond) }

	add("first", minutes[0])
	add("last", minutes[len(minutes)-1])
	add("slowest", slices.MinFunc(minutes, byRate))
	add("fastest", slices.MaxFunc(minutes, byRate))
}

func (l *Long) compare(ctx context.Context, w *workspace.Workspace, old *posnet.Network, sheet *figure.Sheet) error {
	young, err := posnet.Start(ctx, w, posnet.Spec{Name: "new", Validators: validators, Second: true})
	if err != nil {
		return err
	}
	defer young.Close()

	// Each load makes accounts of its own. The old chain has those of its first load, so the new one gets as many.
	first := l.peak()
	first.Duration = min(l.Duration, 5*time.Second)
	if _, err := young.Load(ctx, first); err != nil {
		return err
	}

	d := duel{w, [2]string{"long chain", "new chain"}, [2]*posnet.Network{old, young}}
	table := d.table(sheet, "comparison", "comparison")
	peaks, err := d.inTurns(ctx, l.Rounds, l.peak())
	if err != nil {
		return err
	}
	table.Add("perSecond", "peak, transfers a second", compare(peaks, perSecond)...)

	steady := l.paced(longRate)
	steady.Duration += l.Duration / 2
	paced, err := d.atOnce(ctx, 1, steady)
	if err != nil {
		return err
	}
	table.Add("micros", "CPU time of a node for a transfer at 2,000 a second, µs", compare(paced, nodeMicros)...)
	return nil
}

// catchUp lets a node without a state execute the whole chain, and removes it. The validators are idle meanwhile.
func catchUp(ctx context.Context, n *posnet.Network, table *figure.Table) error {
	top, err := n.Nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	chain, err := n.Usage(ctx)
	if err != nil {
		return err
	}
	node, err := n.AddNode(ctx)
	if err != nil {
		return err
	}

	seconds, err := timed(func() error {
		if err := n.StartNode(node); err != nil {
			return err
		}
		return n.Await(ctx, func() error { return node.Reached(ctx, top.Height) })
	})
	node.Kill()
	n.Nodes = n.Nodes[:validators]
	if err != nil {
		return err
	}

	table.Add("catchUpSeconds", "a new node catches up, s", seconds)
	table.Add("catchUpPerSecond", "a new node catches up, transfers a second", chain.Final/seconds)
	return nil
}
