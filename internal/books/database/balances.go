package database

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strconv"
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

// Compare orders keys as GET /balances does: by account, then POS, then the other assets in the order of their issue.
// The zero Key comes before every balance.
func (k Key) Compare(other Key) int {
	if k.Account != other.Account {
		return bytes.Compare(k.Account[:], other.Account[:])
	}

	height, index := issuedAt(k.Asset)
	otherHeight, otherIndex := issuedAt(other.Asset)
	return cmp.Or(cmp.Compare(height, otherHeight), cmp.Compare(index, otherIndex), strings.Compare(k.Asset, other.Asset))
}

// issuedAt returns the numbers in the name of an asset, such as EURB.812.3. They are 0 for POS.
func issuedAt(asset string) (height, index uint64) {
	_, numbers, _ := strings.Cut(asset, ".")
	heightText, indexText, _ := strings.Cut(numbers, ".")
	height, _ = strconv.ParseUint(heightText, 10, 64)
	index, _ = strconv.ParseUint(indexText, 10, 64)
	return height, index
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

// accounts returns the public keys of the first and the last account of the span. Queries select by them, and leave
// the order of assets to [Span.Contains].
func (s Span) accounts() (first, last []byte) {
	if s.Last == nil {
		return s.After.Account[:], bytes.Repeat([]byte{0xff}, len(chain.Address{}))
	}
	return s.After.Account[:], s.Last.Account[:]
}

// Sums returns the sums of the entries in a span up to the end of a block, in base units. It omits those that are 0.
func (b *Books) Sums(ctx context.Context, span Span, height uint64) (sums map[Key]int64, err error) {
	err = b.read(ctx, b.target.slowTimeout, func(ctx context.Context, tx pgx.Tx) (err error) {
		sums, err = readSums(ctx, tx, span, height)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("sum the entries: %w", err)
	}
	return sums, nil
}

func readSums(ctx context.Context, tx pgx.Tx, span Span, height uint64) (map[Key]int64, error) {
	first, last := span.accounts()
	rows, _ := tx.Query(ctx, `
		SELECT a.public_key, s.asset, e.units
		FROM account_numbers a
		CROSS JOIN LATERAL (
			SELECT asset, CAST(sum(units) AS bigint) AS units
			FROM entry_rows
			WHERE account = a.number AND height <= $3
			GROUP BY asset
		) e
		JOIN asset_numbers s ON s.number = e.asset
		WHERE e.units <> 0 AND a.public_key BETWEEN $1 AND $2`, first, last, height)

	sums := map[Key]int64{}
	var (
		account []byte
		asset   string
		units   int64
	)
	_, err := pgx.ForEachRow(rows, []any{&account, &asset, &units}, func() error {
		if key := (Key{chain.Address(account), asset}); span.Contains(key) {
			sums[key] = units
		}
		return nil
	})
	return sums, err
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
	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) (err error) {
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
	err := deleteDifferences(ctx, tx, c.Span)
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

func deleteDifferences(ctx context.Context, tx pgx.Tx, span Span) error {
	first, last := span.accounts()
	rows, _ := tx.Query(ctx, `
		SELECT a.public_key, s.asset, d.account, d.asset
		FROM difference_rows d
		JOIN account_numbers a ON a.number = d.account
		JOIN asset_numbers s ON s.number = d.asset
		WHERE a.public_key BETWEEN $1 AND $2`, first, last)

	var (
		publicKey        []byte
		name             string
		account, asset   int32
		accounts, assets []int32
	)
	_, err := pgx.ForEachRow(rows, []any{&publicKey, &name, &account, &asset}, func() error {
		if span.Contains(Key{chain.Address(publicKey), name}) {
			accounts = append(accounts, account)
			assets = append(assets, asset)
		}
		return nil
	})
	if err != nil || len(accounts) == 0 {
		return err
	}

	_, err = tx.Exec(ctx, `
		DELETE FROM difference_rows d USING unnest($1::integer[], $2::integer[]) AS gone (account, asset)
		WHERE d.account = gone.account AND d.asset = gone.asset`, accounts, assets)
	return err
}
