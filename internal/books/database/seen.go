package database

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// GuardsPeriods reports whether the schema has export.seen_until, without which balance_at answers for any time.
func (b *Books) GuardsPeriods() bool { return b.guardsPeriods }

// MarkCurrent records that the books have all blocks of a node that was current when it was asked. seenUntil is the end of
// the last period that this vouches for, or zero. It does nothing unless [Books.GuardsPeriods].
func (b *Books) MarkCurrent(ctx context.Context, asked, seenUntil time.Time) error {
	if !b.guardsPeriods {
		return nil
	}

	// Only the age of the answer is taken from this machine, so its clock may be wrong. That of the database keeps a node
	// whose clock is ahead from vouching for the future.
	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `
			UPDATE export_state
			SET current_at = now() - $1::interval, seen_until = greatest(seen_until, least($2, now() - $1::interval))`,
			time.Since(asked), seenUntil)
		return err
	})
	if err != nil {
		return fmt.Errorf("record that the books are current: %w", err)
	}
	return nil
}

// forgetCurrent withdraws what [Books.MarkCurrent] has recorded.
func (b *Books) forgetCurrent(ctx context.Context, tx pgx.Tx) error {
	if !b.guardsPeriods {
		return nil
	}
	_, err := tx.Exec(ctx, `UPDATE export_state SET seen_until = NULL, current_at = NULL`)
	return err
}
