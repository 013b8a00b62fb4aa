package payments

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/postgres"
)

// manyCallers is the number of callers for which there are goals.
const manyCallers = 100

// libraries are posnet's clients, by their names for a person.
var libraries = []figure.Name{
	{Key: clientGo, Title: "Go"}, {Key: clientTypeScript, Title: "TypeScript"}, {Key: clientPython, Title: "Python"},
}

// calling is a way to pay.
type calling struct {
	client  string
	callers int
	outbox  bool

	fourValidators bool // false: one
}

// headline is how most users pay.
var headline = calling{client: clientGo, callers: manyCallers, outbox: true, fourValidators: true}

func (c calling) key() string {
	if c == headline {
		return "headline"
	}
	if c.outbox {
		return fmt.Sprintf("%s/%d/outbox", c.client, c.callers)
	}
	return fmt.Sprintf("%s/%d", c.client, c.callers)
}

func (c calling) String() string {
	title := "PostgreSQL"
	for _, library := range libraries {
		if library.Key == c.client {
			title = library.Title
		}
	}

	title = fmt.Sprintf("%s, %d at once", title, c.callers)
	if c.outbox {
		title += ", outbox"
	}
	if c.fourValidators {
		title += ", four validators"
	}
	return title
}

// callings lists the ways to pay through the libraries, in the order of the table.
func (s Settings) callings() []calling {
	var all []calling
	if s.hasHeadline() {
		all = append(all, headline)
	}
	for _, library := range libraries {
		if !s.uses(library.Key) {
			continue
		}
		for _, callers := range s.Callers {
			for _, outbox := range []bool{false, true} {
				all = append(all, calling{client: library.Key, callers: callers, outbox: outbox})
			}
		}
	}
	return all
}

func (s Settings) hasHeadline() bool {
	return s.uses(headline.client) && slices.Contains(s.Callers, headline.callers)
}

// measureClients lets the libraries of each build pay, in turns with PostgreSQL.
func (b *benchmark) measureClients(ctx context.Context) error {
	defer b.addClients()

	all, err := b.openAll(ctx, oneValidator, usualPayees)
	defer all.close()
	if err != nil {
		return err
	}
	four, err := b.openForHeadline(ctx)
	defer four.close()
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

	for round := 1; round <= b.Rounds; round++ {
		b.w.Notef("round %d of %d", round, b.Rounds)
		if database != nil {
			if err := b.payInPostgres(ctx, database); err != nil {
				return err
			}
		}
		for _, c := range b.callings() { // Go comes first, next to PostgreSQL
			at := all
			if c.fourValidators {
				at = four
			}
			if err := b.payInTurns(ctx, at, c); err != nil {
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
	return errors.Join(all.verify(ctx), four.verify(ctx))
}

// openForHeadline opens no ledger if the headline is not measured.
func (b *benchmark) openForHeadline(ctx context.Context) (ledgers, error) {
	if !b.hasHeadline() {
		return nil, nil
	}
	return b.openAll(ctx, fourValidators, usualPayees)
}

// payInTurns measures one way to pay. To save time, the other build runs only for a lone caller and for the goals.
func (b *benchmark) payInTurns(ctx context.Context, all ledgers, c calling) error {
	duration := b.Duration
	if c.callers < manyCallers {
		duration /= 2 // they reach their pace at once
	}

	for _, s := range b.sides {
		if s == b.other && c.callers != 1 && c.callers != manyCallers {
			continue
		}
		got, err := all[s].pay(ctx, c, duration)
		if err != nil {
			return fmt.Errorf("%s, %s: %w", s.Name, c, err)
		}
		s.calls[c] = append(s.calls[c], got)
		b.w.Notef("  %s, %s: %s", s.Name, c, got)
	}
	return nil
}

func (b *benchmark) payInPostgres(ctx context.Context, database *postgres.Server) error {
	for _, callers := range b.Callers {
		r, err := database.Pay(ctx, callers, b.Duration)
		if err != nil {
			return err
		}

		paid := float64(len(r.Latencies))
		got := sample{
			Paid: len(r.Latencies), PerSecond: r.PerSecond, Requests: postgres.Statements,
			ClientMicros: 1e6 * r.ClientCPU / paid, ServerMicros: 1e6 * r.ServerCPU / paid,
		}
		got.P50, got.P99 = percentiles(r.Latencies)
		b.postgres[callers] = append(b.postgres[callers], got)
		b.w.Notef("  %s: %s", calling{client: clientPostgres, callers: callers}, got)
	}
	return nil
}

// addClients adds a table for each build, and one for PostgreSQL.
func (b *benchmark) addClients() {
	for _, s := range b.sides {
		table := b.callsTable("clients/"+s.key, "clients of "+s.Name)
		for _, c := range b.callings() {
			addCalls(table, c, s.calls[c])
		}
	}

	table := b.callsTable("clients/"+clientPostgres, "pgbench")
	for _, callers := range b.Callers {
		addCalls(table, calling{client: clientPostgres, callers: callers}, b.postgres[callers])
	}
}

func (b *benchmark) callsTable(key, title string) *figure.Table {
	return b.sheet.Table(key, title,
		figure.Column("perSecond", "a second"), figure.Column("p50Ms", "p50 ms"), figure.Column("p99Ms", "p99 ms"),
		figure.Column("requests", "requests"),
		figure.Column("clientMicros", "client µs"), figure.Column("serverMicros", "server µs"))
}

// addCalls adds the medians of the rounds, if there was one.
func addCalls(table *figure.Table, c calling, rounds []sample) {
	if len(rounds) == 0 {
		return
	}
	table.Add(c.key(), c.String(),
		figure.Median(rounds, perSecond),
		figure.Median(rounds, func(s sample) float64 { return s.P50 }),
		figure.Median(rounds, func(s sample) float64 { return s.P99 }),
		figure.Median(rounds, requests),
		figure.Median(rounds, func(s sample) float64 { return s.ClientMicros }),
		figure.Median(rounds, serverMicros))
}
