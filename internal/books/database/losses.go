package database

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// LossGuide is the place in the manual that says what a loss does to the books.
const LossGuide = "docs/export.md#after-a-loss"

// Losses returns the losses that the books have been compared with. They may have been written after further ones:
// releases up to 0.5.0 store none, and neither does a role that may not add the column.
func (b *Books) Losses() api.Losses { return b.losses }

// SetLosses records that the books have nothing from the blocks that these losses have undone.
func (b *Books) SetLosses(ctx context.Context, losses api.Losses) error {
	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) error { return b.storeLosses(ctx, tx, losses) })
	if err != nil {
		return fmt.Errorf("store the losses of the chain: %w", err)
	}

	b.losses = losses
	return nil
}

func (b *Books) storeLosses(ctx context.Context, tx pgx.Tx, losses api.Losses) error {
	if !b.keepsLosses {
		return nil
	}

	text, err := json.Marshal(losses)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, `UPDATE export_state SET losses = $1::text::jsonb`, string(text))
	return err
}

// readLosses also works in a schema that lacks the column.
func readLosses(ctx context.Context, tx pgx.Tx) (losses api.Losses, err error) {
	var text string
	if err := tx.QueryRow(ctx, `SELECT coalesce(to_jsonb(x) ->> 'losses', 'null') FROM export_state x`).Scan(&text); err != nil {
		return nil, fmt.Errorf("read the losses: %w", err)
	}
	if err := json.Unmarshal([]byte(text), &losses); err != nil {
		return nil, fmt.Errorf("%w: the table export_state is damaged: %w", ErrRefused, err)
	}
	return losses, nil
}

// BlockRows are the stored entries of one block, with enough of each to tell it from an entry of another branch.
type BlockRows struct {
	Height uint64 // 0: there is no such block
	rows   []rowIdentity
}

type rowIdentity struct {
	index, line int32
	millis      int64
	units       int64
	transaction chain.Hash // zero for what the block itself paid out
}

// Equal reports whether the rows are these entries of the chain.
func (r BlockRows) Equal(entries []api.Entry) bool {
	return slices.EqualFunc(r.rows, entries, func(stored rowIdentity, e api.Entry) bool {
		index, line, err := parseEntryID(e.ID)
		row := rowIdentity{index: index, line: line, millis: e.Time.UnixMilli(), units: int64(e.Amount)}
		if e.Transaction != nil {
			row.transaction = *e.Transaction
		}
		return err == nil && row == stored
	})
}

// FirstRowsFrom returns the rows of the first block from a height on that has any. Openings belong to no block.
func (b *Books) FirstRowsFrom(ctx context.Context, height uint64) (block BlockRows, err error) {
	err = b.read(ctx, b.target.slowTimeout, func(ctx context.Context, tx pgx.Tx) error {
		since, err := lastTimeBelow(ctx, tx, height)
		if err != nil {
			return err
		}

		rows, _ := tx.Query(ctx, `
			SELECT height, index, line, time, units, transaction
			FROM entry_rows
			WHERE (time, height) = (
				SELECT time, height FROM entry_rows WHERE time >= $1 AND height >= $2 AND kind <> 'opening' ORDER BY time LIMIT 1)
			ORDER BY index, line`, since, height)
		var (
			row         rowIdentity
			blockTime   time.Time
			transaction []byte
		)
		_, err = pgx.ForEachRow(rows, []any{&block.Height, &row.index, &row.line, &blockTime, &row.units, &transaction}, func() error {
			row.millis = blockTime.UnixMilli()
			row.transaction = chain.Hash{}
			copy(row.transaction[:], transaction)
			block.rows = append(block.rows, row)
			return nil
		})
		return err
	})
	if err != nil {
		return BlockRows{}, fmt.Errorf("read the entries from block %d: %w", height, err)
	}
	return block, nil
}

// lastTimeBelow returns a time before which no row has this height or a later one. With it, a query for such rows can use
// the index of times: there is none of heights.
func lastTimeBelow(ctx context.Context, tx pgx.Tx, height uint64) (last time.Time, err error) {
	const query = `SELECT coalesce((SELECT time FROM entry_rows WHERE height < $1 ORDER BY time DESC LIMIT 1), 'epoch')`
	err = tx.QueryRow(ctx, query, height).Scan(&last)
	return last, err
}
