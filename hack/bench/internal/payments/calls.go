package payments

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

// manyCallers is the number of callers of a busy application.
const manyCallers = 100

var clientTitles = map[string]string{
	clientGo: "Go", clientTypeScript: "TypeScript", clientPython: "Python", clientPostgres: "PostgreSQL",
}

// calling is a way to pay.
type calling struct {
	client  string
	callers int
	batched bool // only for PostgreSQL: a library always gathers its calls
	distant bool // only for a library: its node is a [roundTrip] away
}

func (c calling) key() string { return fmt.Sprintf("%s/%d%s", c.client, c.callers, c.variant("/")) }

func (c calling) String() string {
	return fmt.Sprintf("%s, %d at once%s", clientTitles[c.client], c.callers, c.variant(", "))
}

func (c calling) variant(separator string) string {
	switch {
	case c.batched:
		return separator + "batched"
	case c.distant:
		return separator + roundTrip.String()
	default:
		return ""
	}
}

// calls has a sample for each round of each way to pay.
type calls map[calling][]sample

// payInTurns measures one way to pay with each build, and adds the samples to found.
func (b *benchmark) payInTurns(
	ctx context.Context, all ledgers, round int, c calling, duration time.Duration, found map[*side]calls,
) error {
	for _, s := range b.inTurns(round) {
		got, err := all[s].pay(ctx, c, duration)
		if err != nil {
			return fmt.Errorf("%s, %s: %w", s.Name, c, err)
		}
		found[s][c] = append(found[s][c], got)
		b.w.Notef("  %s, %s: %s", s.Name, c, got)
	}
	return nil
}

// callColumns are the figures of a way to pay.
var callColumns = []struct {
	key, title string
	of         func(sample) float64
}{
	{"perSecond", "a second", perSecond},
	{"p50Ms", "p50 ms", func(s sample) float64 { return s.P50 }},
	{"p99Ms", "p99 ms", func(s sample) float64 { return s.P99 }},
	{"requests", "requests", func(s sample) float64 { return s.Requests }},
	{"clientMicros", "client µs", func(s sample) float64 { return s.ClientMicros }},
	{"serverMicros", "server µs", serverMicros},
	{"perBlock", "in a block", perBlock},
	{"blockMs", "server ms a block", func(s sample) float64 { return s.ServerMicros * perBlock(s) / 1000 }},
}

func perBlock(s sample) float64 { return figure.Ratio(float64(s.Paid), s.Heights) }

// medians returns a value for each of the columns.
func medians(rounds []sample) []float64 {
	var values []float64
	for _, column := range callColumns {
		values = append(values, figure.Median(rounds, column.of))
	}
	return values
}

func (b *benchmark) callsTable(key, title string) *figure.Table {
	var names []figure.Name
	for _, column := range callColumns {
		names = append(names, figure.Column(column.key, column.title))
	}
	return b.sheet.Table(key, title, names...)
}

// addCalls adds a table of those rows that were measured.
func (b *benchmark) addCalls(key, title string, rows []calling, found calls) {
	table := b.callsTable(key, title)
	for _, c := range rows {
		if len(found[c]) > 0 {
			table.Add(c.key(), c.String(), medians(found[c])...)
		}
	}
}

// addComparison adds a table for each build, and one of their ratios.
func (b *benchmark) addComparison(key, title string, rows []calling, found map[*side]calls) {
	for _, s := range b.sides {
		b.addCalls(key+"/"+s.key, title+" of "+s.Name, rows, found[s])
	}

	table := b.callsTable(key+"/ratio", b.ratioTitle())
	for _, c := range rows {
		this, other := found[b.this][c], found[b.other][c]
		if len(this) > 0 && len(other) > 0 {
			table.Add(c.key(), c.String(), ratios(medians(this), medians(other))...)
		}
	}
}

func (b *benchmark) ratioTitle() string { return b.this.Name + ", times " + b.other.Name }

func ratios(this, other []float64) []float64 {
	values := make([]float64, len(this))
	for i := range values {
		values[i] = figure.Ratio(this[i], other[i])
	}
	return values
}
