package database

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Undo describes how the books return to the chain after a loss.
type Undo struct {
	Loss   api.Loss   // has undone the blocks
	Losses api.Losses // all that the chain has

	// From is the first height that the books give up: the first lost one, or the next if that block has not changed.
	From uint64
	// Resume is the chain's block at From, or at the first height of the export if that is later.
	Resume *api.Block
}

// Undo moves the entries of lost blocks to the view lost_entries, and sets the cursor before [Undo.Resume]. It returns how
// many it has moved. Books that began in a lost block also lose their openings, which the next pass writes again.
//
// All of this is one transaction, so a crash leaves the books before or after it. If nothing has to be removed, it needs
// no privilege beyond those of [Books.Append].
func (b *Books) Undo(ctx context.Context, u *Undo) (moved int64, err error) {
	var state State
	err = b.writeWithin(ctx, b.target.slowTimeout, func(ctx context.Context, tx pgx.Tx) (err error) {
		moved, err = b.removeLost(ctx, tx, u)
		if err != nil {
			return err
		}
		if err := b.rewind(ctx, tx, u); err != nil {
			return err
		}
		if err := b.storeLosses(ctx, tx, u.Losses); err != nil {
			return err
		}

		state, err = readState(ctx, tx)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("move the lost entries out of the books: %w", b.withRemedy(err))
	}

	b.state = state
	b.losses = u.Losses
	b.numbers = newNumbers()
	return moved, nil
}

// errNoLostRows means that the schema lacks layouts/001-losses.sql.
var errNoLostRows = errors.New("this role may not create the view lost_entries")

// issueHeight is SQL for the height in the name of an asset, as in [issuedAt]. It is NULL for POS.
const issueHeight = `CAST(substring(asset FROM '^[^.]*[.]([0-9]+)[.]') AS numeric)`

// removeLost removes all that the books have from lost blocks, and returns the number of entries among it.
func (b *Books) removeLost(ctx context.Context, tx pgx.Tx, u *Undo) (moved int64, err error) {
	since, err := lastTimeBelow(ctx, tx, u.From)
	if err != nil {
		return 0, err
	}

	var hasEntries, hasOthers bool
	err = tx.QueryRow(ctx, `
		SELECT EXISTS (SELECT FROM entry_rows WHERE time >= $1 AND height >= $2),
		       EXISTS (SELECT FROM difference_rows WHERE height >= $2) OR EXISTS (SELECT FROM asset_numbers WHERE `+issueHeight+` >= $2)`,
		since, u.From).Scan(&hasEntries, &hasOthers)
	if err != nil || !hasEntries && !hasOthers {
		return 0, err
	}

	if hasEntries {
		moved, err = b.moveEntries(ctx, tx, u, since)
		if err != nil {
			return 0, err
		}
	}
	if _, err := tx.Exec(ctx, `DELETE FROM difference_rows WHERE height >= $1`, u.From); err != nil {
		return 0, err
	}
	if _, err := tx.Exec(ctx, `DELETE FROM asset_numbers WHERE `+issueHeight+` >= $1::bigint`, u.From); err != nil {
		return 0, err
	}

	// To [findDamage], accounts without any entry are the sign of a failed restore.
	_, err = tx.Exec(ctx, `
		DELETE FROM account_numbers
		WHERE NOT EXISTS (SELECT FROM entry_rows)
		  AND number NOT IN (SELECT issuer FROM asset_numbers WHERE issuer IS NOT NULL UNION SELECT account FROM difference_rows)`)
	return moved, err
}

func (b *Books) moveEntries(ctx context.Context, tx pgx.Tx, u *Undo, since time.Time) (moved int64, err error) {
	if !b.keepsLosses {
		return 0, errNoLostRows
	}

	const columns = `id, time, account, counterparty, kind, asset, amount, units, memo, memo_bytes, transaction, approved_by,
		position, height, index, line`
	_, err = tx.Exec(ctx, `
		INSERT INTO lost_rows (`+columns+`, recovery, first_lost_height, noticed_at)
		SELECT `+columns+`, $3::text, $4::bigint, now() FROM entries WHERE time >= $1 AND height >= $2
		ON CONFLICT DO NOTHING`,
		since, u.From, u.Loss.Recovery.String(), u.Loss.FirstHeight)
	if err != nil {
		return 0, err
	}

	result, err := tx.Exec(ctx, `DELETE FROM entry_rows WHERE time >= $1 AND height >= $2`, since, u.From)
	return result.RowsAffected(), err
}

// rewind sets the cursor back, and makes a check due.
func (b *Books) rewind(ctx context.Context, tx pgx.Tx, u *Undo) error {
	resume := u.Resume
	err := advance(ctx, tx, `
		UPDATE export_state SET cursor = $2, block_hash = $3, height = $4, exported_until = $5 WHERE cursor = $1`,
		b.state.Cursor, api.CursorAt(b.state.Genesis, resume.Height), resume.Header.Parent.String(), resume.Height-1, resume.Time.Time)
	if err != nil {
		return err
	}
	if err := b.forgetCurrent(ctx, tx); err != nil {
		return err
	}

	keepsOpenings := u.From >= b.state.From
	if keepsOpenings {
		return invalidateCheck(ctx, tx)
	}
	_, err = tx.Exec(ctx, `
		UPDATE export_state
		SET opening_time = $1, complete = false, checked_at = NULL, pass_cursor = '', pass_key = NULL, pass_asset = ''`,
		resume.Time.Add(-time.Millisecond))
	return err
}

// withRemedy adds what an administrator must do about an error of [Books.Undo].
func (b *Books) withRemedy(err error) error {
	switch {
	case errors.Is(err, errNoLostRows):
		return fmt.Errorf("%w; stop this exporter, and start it once with the role that owns the tables", err)
	case sqlState(err) == noPrivilege:
		return fmt.Errorf("%[1]w; the owner of the tables must run: "+
			"GRANT DELETE ON %[2]s.entry_rows, %[2]s.difference_rows, %[2]s.asset_numbers, %[2]s.account_numbers TO %[3]s; "+
			"GRANT SELECT, INSERT ON %[2]s.entries, %[2]s.lost_rows TO %[3]s",
			err, b.quotedSchema(), pgx.Identifier{b.role}.Sanitize())
	case sqlState(err) == stillReferenced:
		return fmt.Errorf("%w; drop that constraint, or delete your rows that refer to lost ones", err)
	}
	return err
}
