package database

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
)

// Key identifies a balance.
type Key struct {
	Account chain.Address
	Asset   string
}

// Compare orders keys as GET /balances does. The zero Key comes before every balance.
func (k Key) Compare(other Key) int {
	return cmp.Or(bytes.Compare(k.Account[:], other.Account[:]), strings.Compare(k.Asset, other.Asset))
}

// Span is the range of keys that a page of balances covers. A balance in it that the page does not list is 0.
type Span struct {
	After Key  // excluded
	Last  *Key // included; nil: the span has no end
}

// Contains reports whether a key is in the span.
func (s Span) Contains(k Key) bool {
	return s.After.Compare(k) < 0 && (s.Last == nil || k.Compare(*s.Last) <= 0)
}

// inSpan is [Span.Contains] in SQL, for the tables account_numbers a and asset_numbers s and the arguments of
// [Span.args]. Its first condition lets the query use an index.
const inSpan = `a.public_key BETWEEN $1 AND $3 AND (a.public_key, s.asset) > ($1, $2)
	AND ($4::text IS NULL OR (a.public_key, s.asset) <= ($3, $4))`

func (s Span) args() []any {
	if s.Last == nil {
		highest := bytes.Repeat([]byte{0xff}, len(chain.Address{}))
		return []any{s.After.Account[:], s.After.Asset, highest, nil}
	}
	return []any{s.After.Account[:], s.After.Asset, s.Last.Account[:], s.Last.Asset}
}

// Sums returns the sums of the entries in a span up to the end of a block, in base units. It omits those that are 0.
func (b *Books) Sums(ctx context.Context, span Span, height uint64) (map[Key]int64, error) {
	rows, _ := b.conn.Query(ctx, `
		SELECT a.public_key, s.asset, e.units
		FROM account_numbers a
		CROSS JOIN LATERAL (
			SELECT asset, CAST(sum(units) AS bigint) AS units
			FROM entry_rows
			WHERE account = a.number AND height <= $5
			GROUP BY asset
		) e
		JOIN asset_numbers s ON s.number = e.asset
		WHERE e.units <> 0 AND `+inSpan, append(span.args(), height)...)

	sums := map[Key]int64{}
	var (
		account []byte
		asset   string
		units   int64
	)
	_, err := pgx.ForEachRow(rows, []any{&account, &asset, &units}, func() error {
		sums[Key{chain.Address(account), asset}] = units
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("sum the entries: %w", err)
	}
	return sums, nil
}

// Difference is a balance on which the books and the chain disagree, in base units.
type Difference struct {
	Key
	Chain, Books int64
}

// Comparison is the result of comparing the next page of balances with the books.
type Comparison struct {
	Span   Span
	Height uint64    // of the page
	Next   string    // the cursor of the next page; "": the pass ends
	Time   time.Time // when it was made

	Openings    map[Key]int64 // to be added, in base units
	Differences []Difference  // they replace the earlier ones in Span
}

// Record stores a comparison, together with the cursor of the next page of balances.
func (b *Books) Record(ctx context.Context, c *Comparison) error {
	var state State
	err := pgx.BeginFunc(ctx, b.conn, func(tx pgx.Tx) (err error) {
		if err := b.advancePass(ctx, tx, c); err != nil {
			return err
		}
		if err := b.numberComparison(ctx, tx, c); err != nil {
			return err
		}
		if err := b.addOpenings(ctx, tx, c.Openings); err != nil {
			return err
		}
		if err := b.replaceDifferences(ctx, tx, c); err != nil {
			return err
		}

		state, err = readState(ctx, tx)
		return err
	})
	if err != nil {
		return fmt.Errorf("store the comparison of balances: %w", err)
	}

	b.state = state
	return nil
}

func (b *Books) advancePass(ctx context.Context, tx pgx.Tx, c *Comparison) error {
	const unchanged = ` WHERE cursor = $1 AND pass_cursor = $2 AND complete = $3`
	old := &b.state

	if c.Next == "" {
		return advance(ctx, tx,
			`UPDATE export_state SET pass_cursor = '', pass_key = NULL, pass_asset = '', complete = true, checked_at = $4`+unchanged,
			old.Cursor, old.PassCursor, old.Complete, c.Time)
	}
	return advance(ctx, tx,
		`UPDATE export_state SET pass_cursor = $4, pass_key = $5, pass_asset = $6`+unchanged,
		old.Cursor, old.PassCursor, old.Complete, c.Next, c.Span.Last.Account[:], c.Span.Last.Asset)
}

func (b *Books) numberComparison(ctx context.Context, tx pgx.Tx, c *Comparison) error {
	var accounts []chain.Address
	var assets []string
	for key := range c.Openings {
		accounts = append(accounts, key.Account)
		assets = append(assets, key.Asset)
	}
	for _, d := range c.Differences {
		accounts = append(accounts, d.Account)
		assets = append(assets, d.Asset)
	}
	return b.numbers.load(ctx, tx, accounts, assets)
}

func (b *Books) addOpenings(ctx context.Context, tx pgx.Tx, openings map[Key]int64) error {
	var accounts, assets []int32
	var units []int64
	for key, opening := range openings {
		accounts = append(accounts, b.numbers.accounts[key.Account])
		assets = append(assets, b.numbers.assets[key.Asset])
		units = append(units, opening)
	}

	_, err := tx.Exec(ctx, `
		INSERT INTO entry_rows (height, index, line, time, account, asset, units, kind, memo_is_text)
		SELECT x.from_height - 1, 0, 0, x.opening_time, o.account, o.asset, o.units, 'opening', true
		FROM export_state x, unnest($1::integer[], $2::integer[], $3::bigint[]) AS o (account, asset, units)`,
		accounts, assets, units)
	return err
}

func (b *Books) replaceDifferences(ctx context.Context, tx pgx.Tx, c *Comparison) error {
	_, err := tx.Exec(ctx, `
		DELETE FROM difference_rows d USING account_numbers a, asset_numbers s
		WHERE a.number = d.account AND s.number = d.asset AND `+inSpan, c.Span.args()...)
	if err != nil || len(c.Differences) == 0 {
		return err
	}

	rows := pgx.CopyFromSlice(len(c.Differences), func(i int) ([]any, error) {
		d := &c.Differences[i]
		return []any{b.numbers.accounts[d.Account], b.numbers.assets[d.Asset], int64(c.Height), d.Chain, d.Books}, nil
	})
	columns := []string{"account", "asset", "height", "chain_units", "export_units"}
	_, err = tx.CopyFrom(ctx, pgx.Identifier{"difference_rows"}, columns, rows)
	return err
}
