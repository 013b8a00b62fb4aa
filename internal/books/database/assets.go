package database

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Describe stores the issuer and the decimals of an asset, unless the books have them. Only a loss changes them, so this
// needs no cursor: a crash afterwards leaves at most an asset whose entries are yet to come.
func (b *Books) Describe(ctx context.Context, asset *api.Asset) error {
	err := b.write(ctx, func(ctx context.Context, tx pgx.Tx) error {
		if err := b.numbers.load(ctx, tx, []chain.Address{asset.Issuer}, []string{asset.Asset}); err != nil {
			return err
		}

		_, err := tx.Exec(ctx, `UPDATE asset_numbers SET issuer = $2, decimals = $3 WHERE number = $1 AND decimals IS NULL`,
			b.numbers.assets[asset.Asset], b.numbers.accounts[asset.Issuer], asset.Decimals)
		return err
	})
	if err != nil {
		return fmt.Errorf("store asset %s: %w", asset.Asset, err)
	}
	return nil
}

// Undescribed lists the assets that the books have without decimals.
func (b *Books) Undescribed(ctx context.Context) (names []string, err error) {
	err = b.read(ctx, b.target.timeout, func(ctx context.Context, tx pgx.Tx) (err error) {
		rows, _ := tx.Query(ctx, `SELECT asset FROM asset_numbers WHERE decimals IS NULL ORDER BY number`)
		names, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list the assets without decimals: %w", err)
	}
	return names, nil
}
