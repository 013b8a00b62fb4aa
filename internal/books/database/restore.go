package database

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// RestoreGuide is the place in the manual that says how to restore the books.
const RestoreGuide = "docs/export.md#restore-the-books"

// ErrIncomplete means that the schema has only a part of some books, or parts of several. A restore may be running.
var ErrIncomplete = errors.New("the books are incomplete")

func (b *Books) incomplete(reason string) error {
	return fmt.Errorf("%w: in schema %s, %s; if no restore is running, drop the schema and restore it in one transaction: see %s",
		ErrIncomplete, b.target.Schema, reason, RestoreGuide)
}

// tables are those of layout 1.
var tables = []string{"export_state", "account_numbers", "asset_numbers", "entry_rows", "difference_rows"}

// constraints are the keys of layout 1. A restore adds a table's keys after its rows, and the foreign keys last.
var constraints = []string{
	"export_state_pkey", "account_numbers_pkey", "asset_numbers_pkey", "entry_rows_pkey", "difference_rows_pkey",
	"account_numbers_public_key_key", "account_numbers_address_key", "asset_numbers_asset_key",
	"asset_numbers_issuer_fkey", "difference_rows_account_fkey", "difference_rows_asset_fkey",
}

// inventory is what the catalogs say about a schema. Reading them needs no privilege on it.
type inventory struct {
	isEmpty           bool // it has no table or function of an export
	hasState          bool // it has the table export_state
	isWritten         bool // another connection adds rows or an index to a table
	missingConstraint string
}

func (b *Books) takeInventory(ctx context.Context, tx pgx.Tx) (i inventory, err error) {
	err = tx.QueryRow(ctx, `
		WITH own AS (SELECT oid FROM pg_namespace WHERE nspname = $1),
		     found AS (SELECT oid, relname FROM pg_class WHERE relnamespace = (TABLE own) AND relname = ANY ($2::text[]))
		SELECT NOT EXISTS (TABLE found) AND NOT EXISTS (SELECT FROM pg_proc WHERE pronamespace = (TABLE own) AND proname = 'memo_text'),
		       EXISTS (SELECT FROM found WHERE relname = 'export_state'),
		       EXISTS (
		           SELECT FROM pg_locks l JOIN found ON found.oid = l.relation JOIN pg_database d ON d.oid = l.database
		           WHERE datname = current_database() AND mode IN ('RowExclusiveLock', 'ShareLock') AND pid <> pg_backend_pid()),
		       coalesce((
		           SELECT min(wanted) FROM unnest($3::text[]) AS wanted
		           WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE connamespace = (TABLE own) AND conname = wanted)), '')`,
		b.target.Schema, tables, constraints).Scan(&i.isEmpty, &i.hasState, &i.isWritten, &i.missingConstraint)
	if err != nil {
		return i, fmt.Errorf("look for the export: %w", err)
	}
	return i, nil
}

// findDamage describes how the tables contradict each other, or returns "". It needs only a few lookups in indexes.
// A restore loads all rows of a table or none, and an export that continued would hide what is missing.
func findDamage(ctx context.Context, tx pgx.Tx) (damage string, err error) {
	err = tx.QueryRow(ctx, `
		WITH e AS (SELECT max(account) AS last_account FROM entry_rows)
		SELECT CASE
			WHEN NOT EXISTS (SELECT FROM asset_numbers WHERE asset = 'POS')
				THEN 'the table asset_numbers lacks rows'
			WHEN last_account IS NOT NULL AND NOT EXISTS (SELECT FROM account_numbers WHERE number = last_account)
				THEN 'the table account_numbers lacks rows'
			WHEN last_account IS NULL AND EXISTS (
				SELECT number FROM account_numbers EXCEPT SELECT issuer FROM asset_numbers EXCEPT SELECT account FROM difference_rows)
				THEN 'the table entry_rows has no rows'
			WHEN (SELECT height FROM entry_rows ORDER BY time LIMIT 1) < x.from_height - 1
				THEN 'the table entry_rows has rows from before the first block'
			WHEN (SELECT height FROM entry_rows ORDER BY time DESC LIMIT 1) > x.height + 1
				THEN 'the table entry_rows has rows from after the cursor'
			ELSE ''
		END
		FROM export_state x, e`).Scan(&damage)
	if err != nil {
		return "", fmt.Errorf("examine the tables: %w", err)
	}
	return damage, nil
}

// invalidateCheck makes the views show complete as false until a whole check has ended. The column complete stays true,
// because a check of incomplete books would write their differences as openings.
func invalidateCheck(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, `
		UPDATE export_state SET checked_at = NULL, pass_cursor = '', pass_key = NULL, pass_asset = ''
		WHERE complete AND (checked_at IS NOT NULL OR pass_cursor <> '')`)
	return err
}

// InvalidateCheck makes the books count as not complete until they have been compared with the chain again.
func (b *Books) InvalidateCheck(ctx context.Context) error {
	var state State
	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) (err error) {
		if err := invalidateCheck(ctx, tx); err != nil {
			return err
		}
		state, err = readState(ctx, tx)
		return err
	})
	if err != nil {
		return fmt.Errorf("mark the books as not checked: %w", err)
	}

	b.state = state
	return nil
}

// advanceSequences makes the next numbers of accounts and assets unused ones. A dump that was loaded into other books
// has set the sequences back, and logical replication does not copy them.
func advanceSequences(ctx context.Context, tx pgx.Tx) error {
	for _, table := range []string{"account_numbers", "asset_numbers"} {
		_, err := tx.Exec(ctx, fmt.Sprintf(`
			SELECT setval(sequence, highest)
			FROM pg_get_serial_sequence('%[1]s', 'number') AS sequence, (SELECT max(number) AS highest FROM %[1]s) AS used
			WHERE CASE WHEN has_sequence_privilege(sequence, 'SELECT') AND has_sequence_privilege(sequence, 'UPDATE')
			           THEN highest > coalesce(pg_sequence_last_value(sequence), 0) END`, table))
		if err != nil {
			return fmt.Errorf("advance the sequence of %s: %w", table, err)
		}
	}
	return nil
}
