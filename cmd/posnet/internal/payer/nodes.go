package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// poolPage is how many pending transactions are read with one request.
const poolPage = 100

// PendingWithNonce returns the transaction in a node's pool that has a nonce of an account, or nil.
func PendingWithNonce(ctx context.Context, nodes *client.Client, from chain.Address, nonce uint64) (*api.Tx, error) {
	cursor := ""
	for {
		page, err := nodes.Pool(ctx, cursor, poolPage)
		if err != nil {
			return nil, err
		}
		for i := range page.Transactions {
			if tx := &page.Transactions[i]; tx.From == from && tx.Nonce == nonce {
				return tx, nil
			}
		}
		if page.Next == nil {
			return nil, nil
		}
		cursor = *page.Next
	}
}

func needVersion3(a *api.Account) error {
	if a.Protocol >= chain.Version3 {
		return nil
	}
	return fmt.Errorf("this network has protocol version %d; assets, deals, several keys, tickets, --for and --out need "+
		"version 3: see \"Upgrade the protocol\" in docs/operations.md", max(a.Protocol, 1))
}

// tryingOnce is a client for requests that a call can do without: it asks each node once, and reports nothing.
func tryingOnce(nodes *client.Client) *client.Client {
	once := nodes.TryingOnce()
	once.Retrying = nil
	return once
}
