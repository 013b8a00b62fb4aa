package payments

import (
	"context"
	"slices"

	"github.com/posnet/posnet/hack/bench/internal/postgres"
)

// callings lists the ways to pay through the libraries, in the order of the table.
func (s Settings) callings() []calling {
	var all []calling
	for _, library := range []string{clientGo, clientTypeScript, clientPython} {
		if !s.uses(library) {
			continue
		}
		for _, callers := range s.Callers {
			all = append(all, calling{client: library, callers: callers})
			if callers == 1 { // its time is that of its round trips
				all = append(all, calling{client: library, callers: 1, distant: true})
			}
		}
	}
	return all
}

// postgresCallings lists the ways to pay in PostgreSQL.
func (s Settings) postgresCallings() []calling {
	var all []calling
	for _, batched := range []bool{false, true} {
		for _, callers := range s.Callers {
			all = append(all, calling{client: clientPostgres, callers: callers, batched: batched})
		}
	}
	return all
}

// measureClients lets the libraries of each build pay, in turns with PostgreSQL.
func (b *benchmark) measureClients(ctx context.Context) error {
	found, inPostgres := map[*side]calls{b.this: {}, b.other: {}}, calls{}
	defer func() {
		b.addCalls(partClients+"/"+clientPostgres, "pgbench", b.postgresCallings(), inPostgres)
		b.addComparison(partClients, "clients", b.callings(), found)
	}()

	all, err := b.openAll(ctx, oneValidator, usualPayees)
	defer all.close()
	if err != nil {
		return err
	}

	var database *postgres.Server
	if b.uses(clientPostgres) {
		if database, err = postgres.Start(ctx, b.w, slices.Max(b.Callers)); err != nil {
			return err
		}
		defer database.Close()
		b.w.Notef("PostgreSQL %s is running", database.Version)
	}

	for round := range b.Rounds {
		b.w.Notef("round %d of %d", round+1, b.Rounds)
		if database != nil {
			if err := b.payInPostgres(ctx, database, inPostgres); err != nil {
				return err
			}
		}
		for _, c := range b.callings() { // Go comes first, next to PostgreSQL
			duration := b.Duration
			if c.callers < manyCallers {
				duration /= 2 // they reach their pace at once
			}
			if err := b.payInTurns(ctx, all, round, c, duration, found); err != nil {
				return err
			}
		}
	}

	if database != nil {
		if err := database.Verify(ctx); err != nil {
			return err
		}
		b.w.Note("the books of PostgreSQL add up")
	}
	return all.verify(ctx)
}

func (b *benchmark) payInPostgres(ctx context.Context, database *postgres.Server, found calls) error {
	for _, c := range b.postgresCallings() {
		load := postgres.OneByOne(c.callers)
		if c.batched {
			load = postgres.Batched(c.callers)
		}
		r, err := database.Pay(ctx, load, b.Duration)
		if err != nil {
			return err
		}

		paid := float64(r.Paid)
		got := sample{
			Paid: r.Paid, PerSecond: r.PerSecond, Requests: float64(r.Requests) / paid,
			ClientMicros: 1e6 * r.ClientCPU / paid, ServerMicros: 1e6 * r.ServerCPU / paid,
		}
		got.P50, got.P99 = percentiles(r.Latencies)
		found[c] = append(found[c], got)
		b.w.Notef("  %s: %s", c, got)
	}
	return database.Settle(ctx)
}
