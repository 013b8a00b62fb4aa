package payments

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// statementRows is the number of payments in the statement's period.
	statementRows = 200
	// readings is how often a statement is read. The median counts.
	readings = 5
	// laterParts is the size of the deals in which the later payments are made.
	laterParts = 100
)

// measureStatement compares the cost of a statement whose period has just ended with its cost after many more payments.
func (b *benchmark) measureStatement(ctx context.Context) error {
	table := b.sheet.Table("statement", "CPU time of a statement of 200 payments",
		figure.Column("freshMs", "at once, ms"), figure.Column("laterMs", fmt.Sprintf("after %d more, ms", b.Later)))
	for _, s := range b.sides {
		if err := b.ageStatement(ctx, s, table); err != nil {
			return fmt.Errorf("%s: %w", s.Name, err)
		}
	}
	return nil
}

func (b *benchmark) ageStatement(ctx context.Context, s *side, table *figure.Table) error {
	l, err := b.open(ctx, s, oneValidator, usualPayees)
	if err != nil {
		return err
	}
	defer l.Close()

	end, err := l.fillPeriod(ctx)
	if err != nil {
		return err
	}
	fresh, freshMillis, err := l.statement(ctx, end)
	if err != nil {
		return err
	}

	deals := (b.Later + laterParts - 1) / laterParts
	if _, err := l.send(ctx, deals, 5, laterParts); err != nil {
		return err
	}
	later, laterMillis, err := l.statement(ctx, end)
	if err != nil {
		return err
	}

	if rows := bytes.Count(fresh, []byte("invoice-")); rows != statementRows {
		return fmt.Errorf("the statement has %d of %d payments", rows, statementRows)
	}
	if !bytes.Equal(fresh, later) {
		return errors.New("later payments have changed the statement")
	}
	table.Add(s.key, s.Name, freshMillis, laterMillis)
	return l.verify(ctx)
}

// fillPeriod makes the payments of the statement, and one after its period. It returns the end of the period.
func (l *ledger) fillPeriod(ctx context.Context) (time.Time, error) {
	if _, err := l.send(ctx, statementRows, 20, 1); err != nil {
		return time.Time{}, err
	}

	end := time.Now().Add(1500 * time.Millisecond).Truncate(time.Second)
	if err := workspace.Pause(ctx, time.Until(end)); err != nil {
		return time.Time{}, err
	}
	_, err := l.send(ctx, 1, 1, 1)
	return end, err
}

// statement returns the payer's statement up to a time, and the CPU time that the command and the node take for it.
func (l *ledger) statement(ctx context.Context, until time.Time) (csv []byte, millis float64, err error) {
	query := l.Command("query", "statement", payerKey, "--asset", l.asset, "--until", until.UTC().Format(time.RFC3339), "--output", "csv")
	node := l.Nodes[0]

	var out bytes.Buffer
	var all []float64
	for range readings {
		before, err := node.CPU()
		if err != nil {
			return nil, 0, err
		}

		out.Reset()
		query.Stdout = &out
		command, err := query.Run(ctx, l.w.Records)
		if err != nil {
			return nil, 0, err
		}

		after, err := node.CPU()
		if err != nil {
			return nil, 0, err
		}
		all = append(all, 1000*(command+after-before))
	}
	return out.Bytes(), figure.MedianOf(all), nil
}
