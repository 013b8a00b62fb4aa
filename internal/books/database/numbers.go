package database

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
)

// maxCached bounds each map of [numbers]. So many accounts take about 10 MiB.
const maxCached = 200_000

// numbers caches the numbers that stand for accounts and assets in the tables. It is valid for one [Version] of
// the books, and invalid after a rollback.
type numbers struct {
	accounts map[chain.Address]int32
	assets   map[string]int32
}

func newNumbers() numbers {
	return numbers{accounts: map[chain.Address]int32{}, assets: map[string]int32{}}
}

// loadAccounts makes sure that n.accounts has these accounts, and assigns a number to those that lack one.
func (n *numbers) loadAccounts(ctx context.Context, tx pgx.Tx, accounts []chain.Address) error {
	if len(n.accounts) > maxCached {
		clear(n.accounts)
	}
	missing := map[chain.Address]bool{}
	for _, account := range accounts {
		if _, known := n.accounts[account]; !known {
			missing[account] = true
		}
	}
	if len(missing) == 0 {
		return nil
	}

	var keys [][]byte
	var addresses []string
	for account := range missing {
		keys = append(keys, account[:])
		addresses = append(addresses, account.String())
	}

	// Only the holder of the lock inserts, so there is no conflict. The subquery makes the plan an index lookup for each
	// key, even while the statistics still describe an empty table.
	rows, _ := tx.Query(ctx, `
		WITH wanted AS MATERIALIZED (
			SELECT w.*, (SELECT number FROM account_numbers a WHERE a.public_key = w.public_key)
			FROM unnest($1::bytea[], $2::text[]) AS w (public_key, address)
		), added AS (
			INSERT INTO account_numbers (public_key, address)
			SELECT public_key, address FROM wanted WHERE number IS NULL
			RETURNING public_key, number
		)
		SELECT public_key, number FROM wanted WHERE number IS NOT NULL
		UNION ALL
		SELECT public_key, number FROM added`, keys, addresses)
	var key []byte
	var number int32
	_, err := pgx.ForEachRow(rows, []any{&key, &number}, func() error {
		n.accounts[chain.Address(key)] = number
		return nil
	})
	if err != nil {
		return fmt.Errorf("number the accounts: %w", err)
	}
	return nil
}

// loadAssets does the same for assets. A new one has no decimals before [Books.Describe].
func (n *numbers) loadAssets(ctx context.Context, tx pgx.Tx, assets []string) error {
	if len(n.assets) > maxCached {
		clear(n.assets)
	}

	for _, asset := range assets {
		if _, known := n.assets[asset]; known {
			continue
		}

		var number int32
		err := tx.QueryRow(ctx, `
			WITH added AS (
				INSERT INTO asset_numbers (asset)
				SELECT $1::text WHERE NOT EXISTS (SELECT FROM asset_numbers WHERE asset = $1)
				RETURNING number
			)
			SELECT number FROM added UNION ALL SELECT number FROM asset_numbers WHERE asset = $1`, asset).Scan(&number)
		if err != nil {
			return fmt.Errorf("number asset %q: %w", asset, err)
		}
		n.assets[asset] = number
	}
	return nil
}

// load makes sure that n has the numbers of these accounts and assets.
func (n *numbers) load(ctx context.Context, tx pgx.Tx, accounts []chain.Address, assets []string) error {
	if err := n.loadAccounts(ctx, tx, accounts); err != nil {
		return err
	}
	return n.loadAssets(ctx, tx, assets)
}
