package database

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
)

// Scope is what an export covers. It never changes.
type Scope struct {
	Genesis  chain.Hash
	Accounts []chain.Address // none: all accounts
	From     uint64          // the first block; [Books.Load] accepts any for 0
}

// addresses returns the accounts as sorted text without duplicates, and nil for all accounts.
func (s Scope) addresses() []string {
	var all []string
	for _, account := range s.Accounts {
		all = append(all, account.String())
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// check describes how a stored scope differs from the wanted one.
func (s Scope) check(want Scope) error {
	switch {
	case s.Genesis != want.Genesis:
		return fmt.Errorf("holds another chain, with genesis hash %s", s.Genesis)
	case !slices.Equal(s.addresses(), want.addresses()):
		return fmt.Errorf("holds other accounts (%s)", s.describeAccounts())
	case want.From != 0 && s.From != want.From:
		return fmt.Errorf("begins at block %d, not at block %d", s.From, want.From)
	}
	return nil
}

func (s Scope) describeAccounts() string {
	if len(s.Accounts) == 0 {
		return "all"
	}
	return strings.Join(s.addresses(), ",")
}

// State is how far an export has come.
type State struct {
	Scope

	Cursor    string     // of the next page of entries
	BlockHash chain.Hash // of the page that ended at Cursor; zero before the first page
	Height    uint64     // the last block whose entries are all stored

	ExportedUntil time.Time // all entries before it are stored

	// A pass compares all balances with the chain, one page at a time. The first pass also stores the openings: the
	// balances from before the first exported block.

	// Complete means that the first pass has ended, so all openings are stored. Only [Books.Undo] withdraws it.
	Complete bool
	// NeedsRecheck means that a restore, a loss or a missing block has invalidated the last pass. The views show the
	// books as incomplete until the next one has ended. It implies Complete.
	NeedsRecheck bool
	// PassCursor is the cursor of the next page of balances; "" if no pass is running.
	PassCursor string
	// PassAfter is the last balance that the running pass has compared; zero if none is running.
	PassAfter Key
	// CheckedAt is when the last pass ended. Before the first, and with NeedsRecheck, it is when the export was created.
	CheckedAt time.Time
	// Differences is how many balances differed from the chain when they were last compared.
	Differences int
}

// LastBlock is the height of the block with BlockHash. It is above Height if the cursor is within a block.
func (s State) LastBlock() uint64 {
	if strings.HasPrefix(s.Cursor, fmt.Sprintf("%d.0.", s.Height+1)) {
		return s.Height
	}
	return s.Height + 1
}

// BeginsAfterFirstBlock reports whether the export begins after block 1, and so lacks the earlier entries.
func (s Scope) BeginsAfterFirstBlock() bool { return s.From > 1 }

// State returns the state after the last write of this connection.
func (b *Books) State() State { return b.state }

func readState(ctx context.Context, tx pgx.Tx) (State, error) {
	var (
		s                  State
		genesis, blockHash string
		accounts           []string
		passKey            []byte
	)
	err := tx.QueryRow(ctx, `
		SELECT genesis_hash, accounts, from_height, cursor, coalesce(block_hash, ''), height, exported_until,
		       complete, complete AND checked_at IS NULL, pass_cursor, pass_key, pass_asset, coalesce(checked_at, created_at),
		       (SELECT count(*) FROM difference_rows)
		FROM export_state`,
	).Scan(&genesis, &accounts, &s.From, &s.Cursor, &blockHash, &s.Height, &s.ExportedUntil,
		&s.Complete, &s.NeedsRecheck, &s.PassCursor, &passKey, &s.PassAfter.Asset, &s.CheckedAt, &s.Differences)
	if err != nil {
		return s, fmt.Errorf("read the state of the export: %w", err)
	}

	copy(s.PassAfter.Account[:], passKey)
	err = s.Genesis.UnmarshalText([]byte(genesis))
	if blockHash != "" {
		err = errors.Join(err, s.BlockHash.UnmarshalText([]byte(blockHash)))
	}
	for _, text := range accounts {
		account, invalid := chain.ParseAddress(text)
		err = errors.Join(err, invalid)
		s.Accounts = append(s.Accounts, account)
	}
	if err != nil {
		return s, fmt.Errorf("%w: the table export_state is damaged: %w", ErrRefused, err)
	}
	return s, nil
}

// advance runs an update of export_state whose condition is the old cursor.
func advance(ctx context.Context, tx pgx.Tx, update string, args ...any) error {
	result, err := tx.Exec(ctx, update, args...)
	if err != nil {
		return err
	}
	if result.RowsAffected() != 1 {
		return errChanged
	}
	return nil
}
