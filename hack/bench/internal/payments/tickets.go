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
	// CachedTickets is about how many tickets the cache of a node with the default memory limit holds.
	CachedTickets = 175_000

	// defaultLimitMiB is the memory limit of a pod. A node derives limitSetting from it, and its cache from that.
	defaultLimitMiB = 512
	limitSetting    = "GOMEMLIMIT=460MiB"

	// ticketsPerJob keeps a job well within the validity of its transactions.
	ticketsPerJob = 100_000
)

// Tickets measures what used tickets cost. A validator with the settings of the default memory limit gets many named
// payments, and then takes turns with validators of new chains.
type Tickets struct {
	Count    int // of used tickets before the first round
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
	b := newBenchmark(w, sheet, Settings{Other: NoOther})
	if err := b.prepare(ctx); err != nil {
		return err
	}
	large, err := b.openWithTickets(ctx, posnet.Spec{Name: "tickets"}, t.Count)
	if err != nil {
		return err
	}
	defer large.Close()

	// Neither load lets a new chain outgrow its cache by much.
	callers := calling{client: clientGo, callers: manyCallers, outbox: true}
	batched := min(t.Count, CachedTickets/2)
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

// openWithTickets opens a ledger of one validator, and makes so many named payments.
func (b *benchmark) openWithTickets(ctx context.Context, spec posnet.Spec, count int) (*ledger, error) {
	spec.Validators = 1
	spec.Env = []string{limitSetting}
	l, err := openLedger(ctx, b.w, spec, b.this.payers, usualPayees)
	if err != nil {
		return nil, err
	}

	for l.paid < count {
		got, err := l.send(ctx, min(count-l.paid, ticketsPerJob), costBatch, 1)
		if err != nil {
			l.Close()
			return nil, err
		}
		if count > ticketsPerJob {
			b.w.Notef("%d of %d tickets: %s", l.paid, count, got)
		}
	}
	return l, nil
}

// takeTurns runs a load on the large chain, and then on a new one.
func (b *benchmark) takeTurns(ctx context.Context, load *ticketLoad, large *ledger) error {
	onLarge, err := load.run(large)
	if err != nil {
		return err
	}

	fresh, err := b.openWithTickets(ctx, posnet.Spec{Name: "new", Second: true}, costBatch)
	if err != nil {
		return err
	}
	defer fresh.Close()
	onFresh, err := load.run(fresh)
	if err != nil {
		return err
	}

	load.large = append(load.large, onLarge)
	load.fresh = append(load.fresh, onFresh)
	b.w.Notef("  %s: %s; on a new chain %s", load.title, onLarge, onFresh)
	return nil
}

func (t *Tickets) addTables(sheet *figure.Sheet, loads []*ticketLoad, peakMiB float64) {
	rate := goal{atLeast: true, limit: 0.7}
	table := sheet.Table("tickets", fmt.Sprintf("named payments after %d tickets", t.Count),
		figure.Column("perSecond", "a second"), figure.Column("newPerSecond", "new chain"),
		figure.Column("serverMicros", "server µs"), figure.Column("newServerMicros", "new chain"),
		figure.Column("ratio", "rate, times"), figure.Column("goal", "goal"))
	for _, load := range loads {
		large, fresh := figure.Median(load.large, perSecond), figure.Median(load.fresh, perSecond)
		ratio := figure.Ratio(large, fresh)
		row := table.Add(load.key, load.title, large, fresh,
			figure.Median(load.large, serverMicros), figure.Median(load.fresh, serverMicros), ratio, rate.limit)
		row.Remark = rate.verdict(ratio)
	}

	memory := goal{limit: defaultLimitMiB}
	table = sheet.Table("ticketsMemory", "its node", figure.Column("mib", "MiB"), figure.Column("goal", "goal"))
	table.Add("peak", "highest memory", peakMiB, memory.limit).Remark = memory.verdict(peakMiB)
}
