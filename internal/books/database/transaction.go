package database

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// longestTimeout keeps every limit within the range of PostgreSQL's settings.
const longestTimeout = 7 * 24 * time.Hour

// ErrTooSlow means that sums, a migration or an [Undo] have exceeded their limit. [Target.WithMoreTime] raises it.
var ErrTooSlow = errors.New("the next attempt may take twice as long")

// work is the body of a transaction. Its context ends at the transaction's deadline.
type work func(context.Context, pgx.Tx) error

// transact runs a transaction with a deadline. Every statement of this package runs in one, and so leaves nothing on a
// connection of a pooler.
func (b *Books) transact(ctx context.Context, limit time.Duration, do work) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	options := pgx.TxOptions{BeginQuery: b.begin(limit)}
	err := pgx.BeginTxFunc(limited, b.conn, options, func(tx pgx.Tx) error { return do(limited, tx) })

	timedOut := err != nil && limited.Err() != nil && ctx.Err() == nil
	switch {
	case !timedOut:
		return err
	case limit > b.target.timeout:
		return fmt.Errorf("the database has not answered within %s; %w", limit, ErrTooSlow)
	default:
		return fmt.Errorf("the database has not answered within %s (--timeout)", limit)
	}
}

// begin returns the statements that begin a transaction. The timeouts end it on the server if the exporter has given up.
// Compiling a query just in time takes longer than any of the exporter's queries.
func (b *Books) begin(limit time.Duration) string {
	return fmt.Sprintf(`
		BEGIN ISOLATION LEVEL READ COMMITTED;
		SET LOCAL search_path = %s;
		SET LOCAL statement_timeout = %d;
		SET LOCAL lock_timeout = %[3]d;
		SET LOCAL idle_in_transaction_session_timeout = %[3]d;
		SET LOCAL jit = off`,
		b.quotedSchema(), (limit + time.Second).Milliseconds(), (b.target.timeout + time.Second).Milliseconds())
}

func (b *Books) quotedSchema() string { return pgx.Identifier{b.target.Schema}.Sanitize() }

// exclusively runs a transaction that has the lock of the schema.
func (b *Books) exclusively(ctx context.Context, limit time.Duration, do work) error {
	return b.transact(ctx, limit, func(ctx context.Context, tx pgx.Tx) error {
		if err := b.lockTransaction(ctx, tx); err != nil {
			return err
		}
		return do(ctx, tx)
	})
}

// read runs a transaction on the books that this connection knows.
func (b *Books) read(ctx context.Context, limit time.Duration, do work) error {
	return b.exclusively(ctx, limit, func(ctx context.Context, tx pgx.Tx) error {
		version, err := readVersion(ctx, tx)
		if err != nil {
			return err
		}
		if version != b.version {
			return errChanged
		}
		return do(ctx, tx)
	})
}

// write runs a transaction that changes the books that this connection knows, and gives them a new version.
func (b *Books) write(ctx context.Context, do work) error {
	return b.writeWithin(ctx, b.target.timeout, do)
}

// writeWithin is [Books.write] with another deadline.
func (b *Books) writeWithin(ctx context.Context, limit time.Duration, do work) error {
	next := b.version
	err := b.exclusively(ctx, limit, func(ctx context.Context, tx pgx.Tx) (err error) {
		next.row, err = nextRowVersion(ctx, tx, b.version)
		if err != nil {
			return err
		}
		return do(ctx, tx)
	})
	if err != nil {
		return err
	}

	b.version = next
	return nil
}
