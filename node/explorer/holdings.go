package explorer

import (
	"cmp"
	"context"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// searchedHoldings is how many balances beyond the first page are searched for familiar assets.
const searchedHoldings = 1000

// holdings is a page of an account's balances other than POS.
type holdings struct {
	Familiar []holding // the most familiar first
	// Received are the unfamiliar ones. Anyone can send an asset that looks like another.
	Received []holding
	More     string // the link to the next page; "": there is none
}

// holding is a balance of an asset.
type holding struct {
	shownAsset
	Account   chain.Address
	Amount    api.SignedUnits
	Frozen    bool
	Statement string // the link to it

	familiarity familiarity
}

// IsUnfamiliar reports whether the account has only received the asset, and its issuer has no name.
func (h *holding) IsUnfamiliar() bool { return h.familiarity == unfamiliar }

// holdingsOf returns the holdings in a page of balances, or nil if there are none. The first page also has the familiar
// assets of the next ones, so that a flood of others does not displace them.
func holdingsOf(ctx context.Context, j *assetJudge, f *filter, page *api.BalancePage, isFirst bool) (*holdings, error) {
	shown, err := judgeBalances(ctx, j, f, page)
	if err != nil || len(shown.Familiar)+len(shown.Received) == 0 {
		return nil, err
	}

	if page.Next != "" {
		shown.More = f.holdingsLink(page.Next)
	}
	if page.Next != "" && isFirst {
		next, err := readBalances(ctx, j.chain, f.account, page.Next, searchedHoldings)
		if err != nil {
			return nil, err
		}
		later, err := judgeBalances(ctx, j, f, next)
		if err != nil {
			return nil, err
		}
		shown.Familiar = append(shown.Familiar, later.Familiar...)
	}

	slices.SortStableFunc(shown.Familiar, func(a, b holding) int { return cmp.Compare(b.familiarity, a.familiarity) })
	return shown, nil
}

// readBalances returns some balances of an account, in the order of their assets' issue.
func readBalances(ctx context.Context, ch httpapi.Chain, account chain.Address, cursor string, limit int) (*api.BalancePage, error) {
	return ch.Balances(ctx, api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Cursor: cursor, Limit: limit})
}

// judgeBalances divides the balances other than POS by their familiarity.
func judgeBalances(ctx context.Context, j *assetJudge, f *filter, page *api.BalancePage) (_ *holdings, err error) {
	found := &holdings{}
	for _, balance := range page.Balances {
		if balance.Asset == api.AssetPOS {
			continue
		}
		h := holding{Account: f.account, Amount: balance.Amount, Frozen: balance.Frozen, Statement: f.AssetLink(balance.Asset)}
		h.shownAsset, h.familiarity, err = j.judge(ctx, balance.Asset)
		if err != nil {
			return nil, err
		}

		if h.familiarity == unfamiliar {
			found.Received = append(found.Received, h)
		} else {
			found.Familiar = append(found.Familiar, h)
		}
	}
	return found, nil
}

// main returns the most familiar asset of which the account has a positive balance, or nil. An unfamiliar asset
// counts only if it is the account's only one.
func (h *holdings) main() *holding {
	if h == nil {
		return nil
	}

	candidates := h.Familiar
	if len(h.Familiar) == 0 && len(h.Received) == 1 && h.More == "" {
		candidates = h.Received
	}
	i := slices.IndexFunc(candidates, func(held holding) bool { return held.Amount > 0 })
	if i < 0 {
		return nil
	}
	return &candidates[i]
}
