package database

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// entryColumns are in the order of the values of [Books.row].
var entryColumns = []string{
	"height", "index", "line", "time", "account", "asset", "units", "kind",
	"counterparty", "transaction", "memo", "memo_is_text", "approved_by",
}

// Append stores the page of entries that begins at the cursor, together with the cursor of the next one. until is a time
// before which the chain has no entry after this page; the zero time if none is known.
func (b *Books) Append(ctx context.Context, page *api.EntryPage, until time.Time) error {
	if n := len(page.Entries); n > 0 && page.Entries[n-1].Time.After(until) {
		until = page.Entries[n-1].Time.Time
	}

	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) error {
		err := advance(ctx, tx, `
			UPDATE export_state SET cursor = $2, block_hash = $3, height = $4, exported_until = greatest(exported_until, $5)
			WHERE cursor = $1`,
			b.state.Cursor, page.Next, page.BlockHash.String(), page.CompleteHeight(), until)
		if err != nil {
			return err
		}
		return b.copyEntries(ctx, tx, page.Entries)
	})
	if err != nil {
		return fmt.Errorf("store the entries from %s: %w", b.state.Cursor, err)
	}

	b.state.Cursor = page.Next
	b.state.BlockHash = page.BlockHash
	b.state.Height = page.CompleteHeight()
	if until.After(b.state.ExportedUntil) {
		b.state.ExportedUntil = until
	}
	return nil
}

func (b *Books) copyEntries(ctx context.Context, tx pgx.Tx, entries []api.Entry) error {
	if len(entries) == 0 {
		return nil
	}

	accounts := make([]chain.Address, 0, 3*len(entries))
	assets := make([]string, len(entries))
	for i := range entries {
		e := &entries[i]
		assets[i] = e.Asset
		accounts = append(accounts, e.Account)
		accounts = append(accounts, e.ApprovedBy...)
		if e.Counterparty != nil {
			accounts = append(accounts, *e.Counterparty)
		}
	}
	if err := b.numbers.load(ctx, tx, accounts, assets); err != nil {
		return err
	}

	rows := pgx.CopyFromSlice(len(entries), func(i int) ([]any, error) { return b.row(&entries[i]) })
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"entry_rows"}, entryColumns, rows)
	return err
}

// row returns the values of an entry whose numbers are loaded. A nil value is NULL.
func (b *Books) row(e *api.Entry) ([]any, error) {
	index, line, err := parseEntryID(e.ID)
	if err != nil {
		return nil, err
	}

	var counterparty, transaction, memo, approvedBy any
	if e.Counterparty != nil {
		counterparty = b.numbers.accounts[*e.Counterparty]
	}
	if e.Transaction != nil {
		transaction = e.Transaction[:]
	}
	signed := e.MemoBytes()
	if len(signed) > 0 {
		memo = signed
	}
	if len(e.ApprovedBy) > 0 {
		keys := make([]int32, len(e.ApprovedBy))
		for i, key := range e.ApprovedBy {
			keys[i] = b.numbers.accounts[key]
		}
		approvedBy = keys
	}

	return []any{
		int64(e.Height), index, line, e.Time.Time, b.numbers.accounts[e.Account], b.numbers.assets[e.Asset], int64(e.Amount), e.Kind,
		counterparty, transaction, memo, isText(signed), approvedBy,
	}, nil
}

// parseEntryID returns the index and the line in the id of an entry, such as 812-3-0-c1571854.
func parseEntryID(id string) (index, line int32, err error) {
	_, rest, _ := strings.Cut(id, "-")
	indexText, rest, _ := strings.Cut(rest, "-")
	lineText, _, _ := strings.Cut(rest, "-")

	i, indexErr := strconv.ParseUint(indexText, 10, 31)
	l, lineErr := strconv.ParseUint(lineText, 10, 31)
	if indexErr != nil || lineErr != nil {
		return 0, 0, fmt.Errorf("the node sent an entry with the invalid id %q", id)
	}
	return int32(i), int32(l), nil
}

// isText reports whether PostgreSQL accepts a memo as text.
func isText(memo []byte) bool { return utf8.Valid(memo) && !bytes.Contains(memo, []byte{0}) }
