package payments

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
)

const runPayees = 1000

// measureRun lets the command line of each build pay a file at a distant node.
func (b *benchmark) measureRun(ctx context.Context) error {
	seconds := map[*side][]float64{}
	for round := range b.Rounds {
		for _, s := range b.inTurns(round) {
			took, err := b.payFile(ctx, s)
			if err != nil {
				return fmt.Errorf("%s: %w", s.Name, err)
			}
			seconds[s] = append(seconds[s], took.Seconds())
			b.w.Notef("  %s: %.2f s", s.Name, took.Seconds())
		}
	}

	title := fmt.Sprintf("a run of %d rows, with a round trip of %s", b.Payments, roundTrip)
	table := b.sheet.Table(partRun, title, figure.Column("seconds", "seconds"))
	for _, s := range b.sides {
		table.Add(s.key, s.Name, figure.MedianOf(seconds[s]))
	}
	if other := seconds[b.other]; len(other) > 0 {
		table.Add("ratio", b.ratioTitle(), figure.Ratio(figure.MedianOf(seconds[b.this]), figure.MedianOf(other)))
	}
	return nil
}

// payFile times one run. Its chain is new, because the search for earlier payments would slow down the later rounds.
func (b *benchmark) payFile(ctx context.Context, s *side) (time.Duration, error) {
	l, err := b.open(ctx, s, oneValidator, runPayees)
	if err != nil {
		return 0, err
	}
	defer l.Close()

	rows := []byte("to,amount,memo\n")
	for i := range b.Payments {
		rows = fmt.Appendf(rows, "%s,%d,invoice-%d\n", l.payees[i%runPayees], amount, i)
	}
	if err := os.WriteFile(filepath.Join(l.Dir, "run.csv"), rows, 0o600); err != nil {
		return 0, err
	}
	proxy, err := startDistantProxy(l.Nodes[0].URL())
	if err != nil {
		return 0, err
	}
	defer proxy.Close()

	began := time.Now()
	err = l.Run(ctx, []string{
		"tx", "deal", "--parts", "run.csv", "--asset", l.asset, "--once", "suppliers", "--key-file", payerKey,
		"--node", proxy.URL, "--wait", "--timeout", countTimeout.String(),
	})
	if err != nil {
		return 0, err
	}
	took := time.Since(began)

	l.paid += b.Payments
	return took, l.verify(ctx)
}
