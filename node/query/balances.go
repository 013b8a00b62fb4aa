package query

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// Balances implements httpapi.Chain. A cursor is the last account of the page before. If it were the first of the next
// page, an account that is created between the two would be on neither.
func (c *Chain) Balances(_ context.Context, q api.BalanceQuery) (*api.BalancePage, error) {
	var from chain.Address
	if q.Cursor != "" && from.UnmarshalText([]byte(q.Cursor)) != nil {
		return nil, httpapi.ErrBadCursor
	}

	view, state, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	tip, err := view.Tip()
	if err != nil {
		return nil, err
	}

	page := &api.BalancePage{
		Balances:  []api.Balance{},
		Height:    tip.Height,
		BlockHash: c.hashOfTip(tip),
		Time:      api.TimeOfMillis(state.Time),
	}
	if !includesAsset(q.Assets, api.AssetPOS) {
		return page, nil
	}

	limit := cmp.Or(q.Limit, api.DefaultEntries)
	add := func(account chain.Address, units uint64) (wantsMore bool) {
		if q.Cursor != "" && account == from {
			return true
		}
		if len(page.Balances) == limit {
			page.Next = page.Balances[limit-1].Account.String()
			return false
		}
		page.Balances = append(page.Balances, api.Balance{Account: account, Asset: api.AssetPOS, Amount: api.SignedUnits(units)})
		return true
	}
	if len(q.Accounts) == 0 {
		return page, scanBalances(view, from, add)
	}
	return page, readBalances(view, q.Accounts, from, add)
}

// scanBalances passes the balance of every account from one on to add, until that returns false.
func scanBalances(view *store.View, from chain.Address, add func(chain.Address, uint64) bool) error {
	prefix := bytes.TrimSuffix(ledger.AccountKey(from), from[:])

	var damaged error
	err := view.ScanState(prefix, from[:], func(key, value []byte) bool {
		var account ledger.Account
		address := key[len(prefix):]
		if len(address) != len(from) || !account.Decode(value) {
			damaged = fmt.Errorf("account %x: %w", address, store.ErrCorrupt)
			return false
		}
		return add(chain.Address(address), account.Balance)
	})
	return errors.Join(err, damaged)
}

// readBalances is scanBalances for some accounts, whether or not they have a record.
func readBalances(view *store.View, accounts []chain.Address, from chain.Address, add func(chain.Address, uint64) bool) error {
	compare := func(a, b chain.Address) int { return bytes.Compare(a[:], b[:]) }
	sorted := slices.Compact(slices.SortedFunc(slices.Values(accounts), compare))
	first, _ := slices.BinarySearchFunc(sorted, from, compare)

	for _, address := range sorted[first:] {
		account, err := ledger.ReadAccount(view.StateReader(), address)
		if err != nil {
			return err
		}
		if !add(address, account.Balance) {
			break
		}
	}
	return nil
}

// includesAsset reports whether the assets of a query include one.
func includesAsset(assets []string, asset string) bool {
	if len(assets) == 0 {
		return asset == api.AssetPOS
	}
	return slices.Contains(assets, asset) || slices.Contains(assets, api.AllAssets)
}

// hashOfTip is the hash of the last block, or the genesis hash before the first.
func (c *Chain) hashOfTip(tip store.Tip) chain.Hash {
	if tip.Height == 0 {
		return c.from.Hash
	}
	return tip.Hash
}
