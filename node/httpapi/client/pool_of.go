package client

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// PoolOf is [Client.Pool] for the transactions of one sender. Nodes of release 0.4.0 list those of all senders, so a
// page may be empty and still have a next one.
func (c *Client) PoolOf(ctx context.Context, from chain.Address, cursor string, limit int) (*api.PoolPage, error) {
	query := page(cursor, limit)
	query.Set("from", from.String())
	pool, err := get[api.PoolPage](ctx, c, "/transaction/transaction_pool/", query)
	if err != nil {
		return nil, err
	}
	pool.Transactions = slices.DeleteFunc(pool.Transactions, func(tx api.Tx) bool { return tx.From != from })
	return pool, nil
}
