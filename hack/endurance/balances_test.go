//go:build unix

package endurance

import (
	"context"
	"fmt"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger/reference"
)

// balances are amounts by account and asset. That of an issuer is negative, as in the API. None is 0.
type balances map[reference.Holder]int64

func (b balances) add(holder reference.Holder, amount int64) {
	b[holder] += amount
	if b[holder] == 0 {
		delete(b, holder)
	}
}

// compare returns an error with one of the differences.
func (b balances) compare(want balances) error {
	for _, side := range []balances{b, want} {
		for h := range side {
			if b[h] != want[h] {
				return fmt.Errorf("%s has %d of asset %s, and %d by the reference", h.Account, b[h], h.Asset, want[h])
			}
		}
	}
	return nil
}

func holderOf(a *actor, account chain.Address, asset string) reference.Holder {
	name, err := chain.ParseAssetName(asset)
	a.must(err)
	return reference.Holder{Account: account, Asset: name.ID}
}

func balancesOfReference(b *reference.Ledger) balances {
	all := balances{}
	for address, account := range b.Accounts {
		all.add(reference.Holder{Account: address}, int64(account.Balance.Uint64()))
	}
	for holder, holding := range b.Holdings {
		amount := int64(holding.Amount.Uint64())
		if holder.Account == b.Assets[holder.Asset].Issuer {
			amount = -amount
		}
		all.add(holder, amount)
	}
	return all
}

func balancesOfNode(a *actor, n *node) balances {
	all := balances{}
	query := api.BalanceQuery{Assets: []string{api.AllAssets}}
	for {
		var page *api.BalancePage
		a.until(n.Name+" lists its balances", func(ctx context.Context) (err error) {
			page, err = n.Client.Balances(ctx, query)
			return err
		})
		for _, b := range page.Balances {
			all.add(holderOf(a, b.Account, b.Asset), int64(b.Amount))
		}

		if page.Next == "" {
			return all
		}
		query.Cursor = page.Next
	}
}

// entrySums are the balances that result from the genesis and all entries so far.
type entrySums struct {
	mu   sync.Mutex
	sums balances
}

func (e *entrySums) add(holder reference.Holder, amount int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sums.add(holder, amount)
}

func (e *entrySums) compare(want balances) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.sums.compare(want)
}

// followEntries reads the entries of all accounts, from whichever node answers.
func followEntries(a *actor) {
	query := api.EntryQuery{Assets: []string{api.AllAssets}, Cursor: api.CursorAt(a.Genesis.Hash(), 1), Limit: 5000}
	for page, err := range a.client.FollowEntries(a.ctx, query) {
		a.must(err)
		for _, e := range page.Entries {
			a.entries.add(holderOf(a, e.Account, e.Asset), int64(e.Amount))
		}
	}
}
