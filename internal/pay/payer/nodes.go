package payer

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/pause"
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
	return fmt.Errorf("this network has protocol version %d; --for, --out, assets, deals and several keys need version 3, "+
		"and --once needs version 4. %s", max(a.Protocol, 1), switchToVersion4)
}

// needVersion4 is the refusal of a transaction with the field name on a chain that does not know it.
func needVersion4(a *api.Account) error {
	if a.Protocol >= chain.Version4 {
		return nil
	}
	return fmt.Errorf("this network has protocol version %d, and a new name needs version 4. %s", max(a.Protocol, 1), switchToVersion4)
}

const switchToVersion4 = `Upgrade it with: kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":4}}}', ` +
	`or start its nodes with --upgrade 4@HEIGHT. Read "Upgrade the protocol" in docs/upgrading.md first`

// firstBlockPoll is how often a call that waits for block 1 asks for it.
const firstBlockPoll = 200 * time.Millisecond

// accountWithTickets reads an account, and fails unless its chain has tickets. A new chain gets them with block 1, for
// which it waits. An error carries an outcome.
func (c *call) accountWithTickets(ctx context.Context, reads *Preread, address chain.Address) (*api.Account, error) {
	for {
		account, err := reads.Account(ctx, address)
		if err != nil {
			return nil, Undecided(err)
		}
		tooOld := needVersion3(account)
		if tooOld == nil {
			return account, nil
		}
		if account.Height > 0 {
			return nil, AsRefused(tooOld)
		}

		switch node, err := c.nodes.Node(ctx); {
		case err != nil:
			return nil, Undecided(err)
		case node.Height > 0: // block 1 has just come
		case node.Protocol == nil || node.Protocol.Upgrade != 1:
			return nil, AsRefused(tooOld)
		case !c.engine.makesEmptyBlocks:
			return nil, AsRefused(errors.New("nothing was signed: the chain records names from block 1 on, and makes no empty " +
				"blocks. Make that block with transfers of POS without --once, as many as minTxs in 'posnet query params', " +
				"and repeat this command"))
		}
		if !pause.For(ctx, firstBlockPoll) {
			return nil, Undecided(fmt.Errorf("the node has no block yet: %w", context.Cause(ctx)))
		}
		reads.Expire()
	}
}

// tryingOnce returns a client for requests that a call can do without. It fails over to each node once, instead of
// retrying until the timeout. The hook Retrying is cleared, because a client that has one keeps retrying.
func tryingOnce(nodes *client.Client) *client.Client {
	once := nodes.TryingOnce()
	once.Retrying = nil
	return once
}
