package explorer

import (
	"context"
	"slices"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A page shows one block, but each read of the chain answers with the newest. This file makes them agree.

// attempts is how often a page repeats its short reads. A node that catches up may never stand still for them.
const attempts = 4

// atOneBlock repeats some short reads until no block has become final meanwhile.
func atOneBlock(ch httpapi.Chain, read func() error) error {
	for attempt := 1; ; attempt++ {
		tip := ch.Tip()
		if err := read(); err != nil || ch.Tip() == tip || attempt == attempts {
			return err
		}
	}
}

// upToHeight drops the blocks above a height from a list that has the newest first.
func upToHeight(blocks []*summary, height uint64) []*summary {
	for len(blocks) > 0 && blocks[0].Height > height {
		blocks = blocks[1:]
	}
	return blocks
}

// pinnedChain has the balances of one account as a page has read them. A statement is read backwards from its balance, so
// it then ends with the page's block, however long it takes.
type pinnedChain struct {
	httpapi.Chain
	read *api.BalancePage // the first page of all its assets
}

// Balances answers a query for the present balance of one asset from the page, unless that may lack it.
func (p pinnedChain) Balances(ctx context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	pinned := *p.read
	pinned.Balances = slices.DeleteFunc(slices.Clone(pinned.Balances), func(b api.Balance) bool { return b.Asset != q.Assets[0] })
	if !q.NotBefore.IsZero() || (len(pinned.Balances) == 0 && pinned.Next != "") {
		return p.Chain.Balances(ctx, q)
	}
	return &pinned, nil
}
