package database

import (
	"context"
	_ "embed" // the layouts
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/httpapi/api"
)

//go:embed layouts/001.sql
var layout1 string

//go:embed layouts/001-additions.sql
var viewAdditions string

//go:embed layouts/001-guard.sql
var restoreGuard string

// additions are those of release 0.5.0.
var additions = viewAdditions + restoreGuard

//go:embed layouts/001-losses.sql
var lossAdditions string

//go:embed layouts/001-seen.sql
var seenAdditions string

// layouts are the migrations: the first creates layout 1, and each other one turns a layout into the next.
var layouts = []string{layout1 + additions + lossAdditions + seenAdditions}

// ErrNoBooks means that the schema has no export.
var ErrNoBooks = errors.New("the schema has no export")

// Load reads the state of an existing export, and migrates its schema to the newest layout in one transaction. It fails
// with [ErrNoBooks] if there is none, with [ErrIncomplete] if there is a part of one, and with [ErrRefused] if it has
// another scope or a newer layout.
func (b *Books) Load(ctx context.Context, want Scope) error {
	return b.load(ctx, want, layouts)
}

func (b *Books) load(ctx context.Context, want Scope, known []string) error {
	var damage string
	err := b.exclusively(ctx, b.target.slowTimeout, func(ctx context.Context, tx pgx.Tx) error {
		layout, err := b.readLayout(ctx, tx, len(known))
		if err != nil {
			return err
		}
		if err := b.makeAdditions(ctx, tx); err != nil {
			return err
		}
		if layout < len(known) {
			if err := migrate(ctx, tx, known, layout); err != nil {
				return err
			}
		}

		if err := b.readBooks(ctx, tx); err != nil {
			return err
		}
		if err := b.state.Scope.check(want); err != nil {
			return fmt.Errorf("%w: schema %s %w; choose another --schema for a new export", ErrRefused, b.target.Schema, err)
		}

		damage, err = findDamage(ctx, tx)
		if err != nil {
			return err
		}
		if damage != "" {
			return invalidateCheck(ctx, tx)
		}
		return advanceSequences(ctx, tx)
	})
	if err == nil && damage != "" {
		return b.incomplete(damage)
	}
	return err
}

// readLayout returns the layout of books that no restore is still working on. Every layout must keep the column that it reads.
func (b *Books) readLayout(ctx context.Context, tx pgx.Tx, newest int) (layout int, err error) {
	found, err := b.takeInventory(ctx, tx)
	if err != nil {
		return 0, err
	}
	if found.isEmpty {
		return 0, ErrNoBooks
	}
	if !found.hasState {
		return 0, b.incomplete("the table export_state is missing")
	}

	var rows int
	query := `SELECT count(*), coalesce(max(layout), 0) FROM ` + b.quotedSchema() + `.export_state`
	if err := tx.QueryRow(ctx, query).Scan(&rows, &layout); err != nil {
		return 0, fmt.Errorf("read the layout: %w", err)
	}

	switch {
	case layout > newest:
		return 0, fmt.Errorf("%w: schema %s has layout %d, and this version knows layouts up to %d: update posnet",
			ErrRefused, b.target.Schema, layout, newest)
	case rows != 1:
		return 0, b.incomplete(fmt.Sprintf("the table export_state has %d rows instead of one", rows))
	case found.missingConstraint != "":
		return 0, b.incomplete("the constraint " + found.missingConstraint + " is missing")
	case found.isWritten:
		return 0, b.incomplete("another connection is writing to the tables")
	}
	return layout, nil
}

// makeAdditions completes a schema that an earlier release has created, as far as the role may.
func (b *Books) makeAdditions(ctx context.Context, tx pgx.Tx) (err error) {
	err = tx.QueryRow(ctx, `
		SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'entry_rows'::regclass AND tgname = 'refuse_restore'),
		       EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'export_state'::regclass AND attname = 'losses')
		           AND to_regclass('lost_entries') IS NOT NULL,
		       EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('export') AND attname = 'seen_until')`,
	).Scan(&b.hasAdditions, &b.keepsLosses, &b.guardsPeriods)
	if err != nil {
		return fmt.Errorf("look for the additions to layout 1: %w", err)
	}

	if !b.hasAdditions {
		missing := additions
		if b.guardsPeriods { // only the trigger was dropped, and the older views cannot replace the newer ones
			missing = restoreGuard
		}
		b.hasAdditions, err = tryAddition(ctx, tx, missing)
		if err != nil {
			return err
		}
	}
	if !b.keepsLosses {
		b.keepsLosses, err = tryAddition(ctx, tx, lossAdditions)
		if err != nil {
			return err
		}
	}
	if b.hasAdditions && !b.guardsPeriods {
		b.guardsPeriods, err = tryAddition(ctx, tx, seenAdditions)
	}
	return err
}

// tryAddition returns false if the role may not make an addition: a role that could continue the export with an earlier
// release must still be able to.
func tryAddition(ctx context.Context, tx pgx.Tx, addition string) (isMade bool, err error) {
	err = pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error {
		_, err := savepoint.Exec(ctx, addition)
		return err
	})
	if sqlState(err) == noPrivilege {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("make the additions to layout 1: %w", err)
	}
	return true, nil
}

// KeepsLostEntries reports whether the schema has the view lost_entries, without which [Books.Undo] can move no entry.
func (b *Books) KeepsLostEntries() bool { return b.keepsLosses }

// IsGuardedAgainstRestores reports whether the schema has the trigger and the views that keep a wrong or unfinished
// restore from passing as complete books.
func (b *Books) IsGuardedAgainstRestores() bool { return b.hasAdditions }

// migrate applies the layouts after the current one.
func migrate(ctx context.Context, tx pgx.Tx, known []string, current int) error {
	for i := current; i < len(known); i++ {
		if _, err := tx.Exec(ctx, known[i]); err != nil {
			return fmt.Errorf("migrate to layout %d: %w", i+1, err)
		}
	}

	if _, err := tx.Exec(ctx, `UPDATE export_state SET layout = $1`, len(known)); err != nil {
		return fmt.Errorf("record the layout: %w", err)
	}
	return nil
}

// readBooks reads the version first, so that a change between the queries fails the next transaction.
func (b *Books) readBooks(ctx context.Context, tx pgx.Tx) (err error) {
	b.version, err = readVersion(ctx, tx)
	if err != nil {
		return fmt.Errorf("read the version of the books: %w", err)
	}
	b.losses, err = readLosses(ctx, tx)
	if err != nil {
		return err
	}
	b.state, err = readState(ctx, tx)
	return err
}

// Create begins an export in one transaction, and creates its schema if that is missing.
func (b *Books) Create(ctx context.Context, scope Scope, opening api.Timestamp) error {
	return b.exclusively(ctx, b.target.timeout, func(ctx context.Context, tx pgx.Tx) error {
		found, err := b.takeInventory(ctx, tx)
		if err != nil {
			return err
		}
		if !found.isEmpty {
			return errChanged // since [Books.Load]
		}

		if err := b.createSchema(ctx, tx); err != nil {
			return fmt.Errorf("create schema %s: %w", b.target.Schema, err)
		}
		if err := migrate(ctx, tx, layouts, 0); err != nil {
			return err
		}

		_, err = tx.Exec(ctx, `
			INSERT INTO export_state (layout, genesis_hash, accounts, from_height, cursor, height, opening_time, exported_until)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $7)`,
			len(layouts), scope.Genesis.String(), scope.addresses(), scope.From,
			api.CursorAt(scope.Genesis, scope.From), scope.From-1, opening.Time)
		if err != nil {
			return fmt.Errorf("begin the export: %w", err)
		}

		b.hasAdditions = true
		b.keepsLosses = true
		b.guardsPeriods = true
		return b.readBooks(ctx, tx)
	})
}

// createSchema avoids IF NOT EXISTS, which needs the privilege to create schemas even if this one exists.
func (b *Books) createSchema(ctx context.Context, tx pgx.Tx) error {
	var exists bool
	err := tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1)`, b.target.Schema).Scan(&exists)
	if err != nil || exists {
		return err
	}

	_, err = tx.Exec(ctx, `CREATE SCHEMA `+b.quotedSchema())
	return err
}
