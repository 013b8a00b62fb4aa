package database

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Version identifies the contents of the books. Every write changes it, and so do a restore and the loss of a commit.
// The zero Version is that of no books.
type Version struct {
	row    string // the transaction that has last written export_state
	tables string // the result of tablesVersion
}

// tablesVersion changes when a table is created or truncated, when the trigger that refuses restores is disabled, and when
// export_state gains a row.
const tablesVersion = `concat_ws(' ',
	pg_relation_filenode('export_state'), pg_relation_filenode('account_numbers'),
	pg_relation_filenode('asset_numbers'), pg_relation_filenode('entry_rows'),
	(SELECT t.xmin FROM pg_trigger t WHERE tgrelid = 'entry_rows'::regclass AND tgname = 'refuse_restore'),
	(SELECT count(*) FROM export_state))`

// errChanged means that the books are not the ones that this connection has read.
var errChanged = errors.New("the books have changed: another exporter has written to them, they were restored, or they have lost commits")

// Version returns the version after the last write of this connection.
func (b *Books) Version() Version { return b.version }

// Replaces reports whether the tables were replaced since an earlier version, as a restore of a dump does.
func (v Version) Replaces(earlier Version) bool {
	return earlier != Version{} && v.tables != earlier.tables
}

// Confirm fails unless the books are as this connection has left them. Behind a pooler, it also shows other exporters
// that this one is alive.
func (b *Books) Confirm(ctx context.Context) (err error) {
	nothing := func(context.Context, pgx.Tx) error { return nil }
	if b.isPooled {
		err = b.write(ctx, nothing)
	} else {
		err = b.read(ctx, b.target.timeout, nothing)
	}
	if err != nil {
		return fmt.Errorf("look at the books: %w", err)
	}
	return nil
}

func readVersion(ctx context.Context, tx pgx.Tx) (v Version, err error) {
	err = tx.QueryRow(ctx, `SELECT xmin::text, `+tablesVersion+` FROM export_state`).Scan(&v.row, &v.tables)
	if errors.Is(err, pgx.ErrNoRows) {
		return v, errChanged
	}
	return v, err
}

// nextRowVersion writes export_state, on the condition that the books have a version.
func nextRowVersion(ctx context.Context, tx pgx.Tx, old Version) (row string, err error) {
	const update = `UPDATE export_state SET layout = layout WHERE xmin::text = $1 AND ` + tablesVersion + ` = $2 RETURNING xmin::text`
	err = tx.QueryRow(ctx, update, old.row, old.tables).Scan(&row)
	if errors.Is(err, pgx.ErrNoRows) {
		return "", errChanged
	}
	return row, err
}
