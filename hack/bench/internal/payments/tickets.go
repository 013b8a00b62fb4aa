package payments

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// CachedTickets is about how many tickets and invoices the cache of a node with the default memory limit holds.
	CachedTickets = 175_000

	// limitSetting is what a node derives from a pod's default memory limit of 512 MiB. Its cache follows from that.
	limitSetting = "GOMEMLIMIT=460MiB"
)

// Tickets measures what used tickets and paid invoices cost. A validator gets many of them, and then takes turns with
// validators of new chains, all with the settings of the default memory limit.
type Tickets struct {
	Count    int    // of these records before the first round
	Other    string // a build whose growth is compared with this one's, or [NoOther]
	Rounds   int
	Duration time.Duration // of 100 callers
}

// ticketLoad is a load, and its samples of each round.
type ticketLoad struct {
	key, title   string
	run          func(*ledger) (sample, error)
	large, fresh []sample
}

// Run measures, and fills the sheet.
func (t *Tickets) Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
	b := newBenchmark(w, sheet, Settings{Other: t.Other})
	if err := b.prepare(ctx); err != nil {
		return err
	}
	spec := posnet.Spec{Name: "-tickets", Validators: 1, Env: []string{limitSetting}, Wrapper: ampleMemory}
	all, err := b.openAll(ctx, spec, usualPayees)
	defer all.close()
	if err != nil {
		return err
	}
	if err := b.measureGrowth(ctx, all, t.Count); err != nil {
		return err
	}

	large := all[b.this]
	if err := large.Nodes[0].Resume(); err != nil {
		return err
	}

	// Neither load lets a new chain outgrow its cache by much. Each payment adds two records.
	callers := calling{client: clientGo, callers: manyCallers}
	batched := min(t.Count, CachedTickets/4)
	loads := []*ticketLoad{
		{key: "callers", title: callers.String(), run: func(l *ledger) (sample, error) {
			return l.pay(ctx, callers, t.Duration)
		}},
		{key: "batches", title: "batches of 1,000", run: func(l *ledger) (sample, error) {
			return l.send(ctx, batched, costBatch, 1)
		}},
	}
	for range t.Rounds {
		for _, load := range loads {
			if err := b.takeTurns(ctx, load, large); err != nil {
				return fmt.Errorf("%s: %w", load.title, err)
			}
		}
	}

	mib, err := large.Nodes[0].PeakMiB()
	if err != nil {
		return err
	}
	t.addTables(sheet, loads, mib)
	return large.verify(ctx)
}

// takeTurns runs a load on the large chain, and then on a new one. The large one is suspended meanwhile, so that its
// compactions slow only its own payments.
func (b *benchmark) takeTurns(ctx context.Context, load *ticketLoad, large *ledger) error {
	onLarge, err := load.run(large)
	if err != nil {
		return err
	}
	if err := large.Nodes[0].Suspend(); err != nil {
		return err
	}

	spec := posnet.Spec{Name: "-new", Validators: 1, Env: []string{limitSetting}, PortOffset: 16}
	fresh, err := b.open(ctx, b.this, spec, usualPayees)
	if err != nil {
		return err
	}
	defer fresh.Close()
	if _, err := fresh.send(ctx, costBatch, costBatch, 1); err != nil { // the payees get their holdings
		return err
	}
	onFresh, err := load.run(fresh)
	if err != nil {
		return err
	}

	load.large = append(load.large, onLarge)
	load.fresh = append(load.fresh, onFresh)
	b.w.Notef("  %s: %s; on a new chain %s", load.title, onLarge, onFresh)
	return large.Nodes[0].Resume()
}

func (t *Tickets) addTables(sheet *figure.Sheet, loads []*ticketLoad, peakMiB float64) {
	table := sheet.Table("tickets", fmt.Sprintf("named payments after %d records", t.Count),
		figure.Column("perSecond", "a second"), figure.Column("newPerSecond", "new chain"),
		figure.Column("serverMicros", "server µs"), figure.Column("newServerMicros", "new chain"),
		figure.Column("ratio", "rate, times"))
	for _, load := range loads {
		large, fresh := figure.Median(load.large, perSecond), figure.Median(load.fresh, perSecond)
		ratio := figure.Ratio(large, fresh)
		table.Add(load.key, load.title, large, fresh,
			figure.Median(load.large, serverMicros), figure.Median(load.fresh, serverMicros), ratio)
	}

	sheet.Table("ticketsMemory", "its node", figure.Column("mib", "MiB")).Add("peak", "highest memory", peakMiB)
}
