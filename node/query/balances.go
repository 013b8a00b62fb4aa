package query

import (
	"context"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Entries implements httpapi.Chain.
func (c *Chain) Entries(context.Context, api.EntryQuery) (*api.EntryPage, error) {
	return nil, httpapi.ErrUnavailable
}

// Balances implements httpapi.Chain.
func (c *Chain) Balances(context.Context, api.BalanceQuery) (*api.BalancePage, error) {
	return nil, httpapi.ErrUnavailable
}
