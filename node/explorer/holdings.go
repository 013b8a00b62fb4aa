package explorer

import (
	"context"
	"errors"
	"net/url"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ownTransactions is how many of an account's latest own transactions show which assets it uses.
const ownTransactions = 100

// holdings is a page of an account's balances other than POS.
type holdings struct {
	Used []holding
	// Received are those that the account has not used. Anyone can send an asset that looks like another.
	Received []holding
	More     string // the link to the next page; "": there is none
}

// holding is a balance of an asset.
type holding struct {
	shownAsset
	Account chain.Address
	Amount  api.SignedUnits
	Frozen  bool
}

// readHoldings returns the page of holdings at a cursor, or nil if there are none.
func readHoldings(ctx context.Context, ch httpapi.Chain, account chain.Address, cursor string) (*holdings, error) {
	page, err := ch.Balances(ctx, api.BalanceQuery{
		Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Cursor: cursor, Limit: pageAssets,
	})
	if err != nil {
		return nil, err
	}
	all, err := describeBalances(ctx, ch, page.Balances)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	used, err := usedAssets(ctx, ch, account)
	if err != nil {
		return nil, err
	}

	shown := &holdings{}
	for _, h := range all {
		if h.Issuer == account || used[chain.AssetID(h.Number)] {
			shown.Used = append(shown.Used, h)
		} else {
			shown.Received = append(shown.Received, h)
		}
	}
	if page.Next != "" {
		shown.More = "/accounts/" + account.String() + "?holdings=" + url.QueryEscape(page.Next) + "#holdings"
	}
	return shown, nil
}

// describeBalances adds its asset to each balance, and leaves out POS.
func describeBalances(ctx context.Context, ch httpapi.Chain, balances []api.Balance) ([]holding, error) {
	var all []holding
	for _, balance := range balances {
		if balance.Asset == api.AssetPOS {
			continue
		}
		asset, err := ch.Asset(ctx, balance.Asset, false)
		if err != nil {
			return nil, err
		}
		all = append(all, holding{shownAsset{asset}, balance.Account, balance.Amount, balance.Frozen})
	}
	return all, nil
}

// usedAssets returns the assets that an account gave or received in the latest transactions that it has agreed to.
// Strangers can neither add to these nor push them out.
func usedAssets(ctx context.Context, ch httpapi.Chain, account chain.Address) (map[chain.AssetID]bool, error) {
	used := map[chain.AssetID]bool{}
	page, err := ch.History(ctx, httpapi.HistoryQuery{
		Account: account, Sent: true, AllKinds: true, Descending: true, Limit: ownTransactions,
	})
	if errors.Is(err, httpapi.ErrNoHistory) {
		return used, nil
	}
	if err != nil {
		return nil, err
	}

	for _, entry := range page.Entries {
		if entry.Tx == nil {
			continue
		}
		signed, err := chain.DecodeTx(entry.Tx.Raw)
		if err != nil {
			return nil, err
		}
		for _, part := range signed.Tx.Payments() {
			if part.From == account || part.To == account {
				used[part.Asset] = true
			}
		}
	}
	return used, nil
}
