package payer

import (
	"context"
	"fmt"
	"iter"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// poolPage is how many pending transactions are read with one request.
const poolPage = 100

// PendingWithNonce returns the transaction in a node's pool that has a nonce of an account, or nil.
func PendingWithNonce(ctx context.Context, nodes *client.Client, from chain.Address, nonce uint64) (*api.Tx, error) {
	for tx, err := range pool(ctx, nodes, from) {
		if err != nil || tx.Nonce == nonce {
			return tx, err
		}
	}
	return nil, nil
}

// PendingOf returns the transactions of an account in a node's pool, by their nonces and tickets.
func PendingOf(ctx context.Context, nodes *client.Client, from chain.Address) (map[uint64]*chain.Tx, error) {
	all := map[uint64]*chain.Tx{}
	for tx, err := range pool(ctx, nodes, from) {
		if err != nil {
			return nil, err
		}
		all[tx.Nonce] = settlement.TxOf(tx)
	}
	return all, nil
}

// PendingTickets returns the other transactions with tickets that the sender of tx has in a node's pool. They can become
// final before or after tx, and the account's next nonce does not show them.
func PendingTickets(ctx context.Context, nodes *client.Client, from *api.Account, tx *chain.Tx) ([]*chain.Tx, error) {
	if from.Protocol < chain.Version3 {
		return nil, nil
	}

	var all []*chain.Tx
	for other, err := range pool(ctx, nodes, tx.From) {
		if err != nil {
			return nil, err
		}
		if chain.IsTicket(other.Nonce) && other.Nonce != tx.Nonce {
			all = append(all, settlement.TxOf(other))
		}
	}
	return all, nil
}

// pool yields an account's transactions in a node's pool, and ends after an error.
func pool(ctx context.Context, nodes *client.Client, from chain.Address) iter.Seq2[*api.Tx, error] {
	return func(yield func(*api.Tx, error) bool) {
		for cursor := new(string); cursor != nil; {
			page, err := nodes.PoolOf(ctx, from, *cursor, poolPage)
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range page.Transactions {
				if !yield(&page.Transactions[i], nil) {
					return
				}
			}
			cursor = page.Next
		}
	}
}

func needVersion3(a *api.Account) error {
	if a.Protocol >= chain.Version3 {
		return nil
	}
	return fmt.Errorf("this network has protocol version %d; assets, deals, several keys, --ticket, --for and --out need "+
		"version 3: see \"Upgrade the protocol\" in docs/upgrading.md", max(a.Protocol, 1))
}

// tryingOnce returns a client for requests that a call can do without. It fails over to each node once, instead of
// retrying until the timeout. The hook Retrying is cleared, because a client that has one keeps retrying.
func tryingOnce(nodes *client.Client) *client.Client {
	once := nodes.TryingOnce()
	once.Retrying = nil
	return once
}
