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

//go:embed layouts/001-opened-late.sql
var openedLate string

// layouts are the migrations: the first creates layout 1, and each other one turns a layout into the next.
var layouts = []string{layout1 + openedLate}

// ErrNoBooks means that the schema has no export yet.
var ErrNoBooks = errors.New("the schema has no export")

// Load reads the state of an existing export, and migrates its schema to the newest layout in one transaction. It fails
// with [ErrNoBooks] if there is none, and with [ErrRefused] if it has another scope or a newer layout.
func (b *Books) Load(ctx context.Context, want Scope) error {
	return b.load(ctx, want, layouts)
}

func (b *Books) load(ctx context.Context, want Scope, known []string) error {
	return pgx.BeginFunc(ctx, b.conn, func(tx pgx.Tx) error {
		layout, err := readLayout(ctx, tx)
		if err != nil {
			return err
		}
		if layout > len(known) {
			return fmt.Errorf("%w: schema %s has layout %d, and this version knows layouts up to %d: update posnet",
				ErrRefused, b.schema, layout, len(known))
		}

		if err := addOpenedLate(ctx, tx); err != nil {
			return fmt.Errorf("add the column opened_late: %w", err)
		}
		if layout < len(known) {
			if err := migrate(ctx, tx, known, layout); err != nil {
				return err
			}
		}

		b.state, err = readState(ctx, tx)
		if err != nil {
			return err
		}
		if err := b.state.Scope.check(want); err != nil {
			return fmt.Errorf("%w: schema %s %w; choose another --schema for a new export", ErrRefused, b.schema, err)
		}
		return nil
	})
}

// readLayout returns the layout of the schema. Every layout must keep the column that it reads.
func readLayout(ctx context.Context, tx pgx.Tx) (layout int, err error) {
	var exists bool
	if err := tx.QueryRow(ctx, `SELECT to_regclass('export_state') IS NOT NULL`).Scan(&exists); err != nil {
		return 0, fmt.Errorf("look for the export: %w", err)
	}
	if !exists {
		return 0, ErrNoBooks
	}

	if err := tx.QueryRow(ctx, `SELECT layout FROM export_state`).Scan(&layout); err != nil {
		return 0, fmt.Errorf("read the layout: %w", err)
	}
	return layout, nil
}

// addOpenedLate completes a schema that release 0.4.0 has created.
func addOpenedLate(ctx context.Context, tx pgx.Tx) error {
	const query = `SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'export'::regclass AND attname = 'opened_late')`
	var exists bool
	if err := tx.QueryRow(ctx, query).Scan(&exists); err != nil || exists {
		return err
	}

	_, err := tx.Exec(ctx, openedLate)
	return err
}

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

// Create begins an export in one transaction, and creates its schema if that is missing.
func (b *Books) Create(ctx context.Context, scope Scope, opening api.Timestamp) error {
	return pgx.BeginFunc(ctx, b.conn, func(tx pgx.Tx) error {
		if err := b.createSchema(ctx, tx); err != nil {
			return fmt.Errorf("create schema %s: %w", b.schema, err)
		}
		if err := migrate(ctx, tx, layouts, 0); err != nil {
			return err
		}

		_, err := tx.Exec(ctx, `
			INSERT INTO export_state (layout, genesis_hash, accounts, from_height, cursor, height, opening_time, exported_until)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $7)`,
			len(layouts), scope.Genesis.String(), scope.addresses(), scope.From,
			api.CursorAt(scope.Genesis, scope.From), scope.From-1, opening.Time)
		if err != nil {
			return fmt.Errorf("begin the export: %w", err)
		}

		b.state, err = readState(ctx, tx)
		return err
	})
}

// createSchema avoids IF NOT EXISTS, which needs the privilege to create schemas even if this one exists.
func (b *Books) createSchema(ctx context.Context, tx pgx.Tx) error {
	var exists bool
	err := tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1)`, b.schema).Scan(&exists)
	if err != nil || exists {
		return err
	}

	_, err = tx.Exec(ctx, `CREATE SCHEMA `+pgx.Identifier{b.schema}.Sanitize())
	return err
}
