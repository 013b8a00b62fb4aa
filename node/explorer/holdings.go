package explorer

import (
	"cmp"
	"context"
	"slices"

	"github.com/posnet/posnet/node/chain"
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

// readHoldings returns the page of holdings at a cursor, or nil if there are none. The first page also has the familiar
// assets of the next ones, so that a flood of others does not displace them.
func readHoldings(ctx context.Context, j *assetJudge, f *filter, cursor string) (*holdings, error) {
	shown, next, err := readBalances(ctx, j, f, cursor, pageAssets)
	if err != nil || len(shown.Familiar)+len(shown.Received) == 0 {
		return nil, err
	}

	if next != "" {
		shown.More = f.holdingsLink(next)
	}
	if next != "" && cursor == "" {
		later, _, err := readBalances(ctx, j, f, next, searchedHoldings)
		if err != nil {
			return nil, err
		}
		shown.Familiar = append(shown.Familiar, later.Familiar...)
	}

	slices.SortStableFunc(shown.Familiar, func(a, b holding) int { return cmp.Compare(b.familiarity, a.familiarity) })
	return shown, nil
}

// readBalances returns some holdings in the order of their issue, and the cursor of the next ones.
func readBalances(ctx context.Context, j *assetJudge, f *filter, cursor string, limit int) (*holdings, string, error) {
	page, err := j.chain.Balances(ctx, api.BalanceQuery{
		Accounts: []chain.Address{f.account}, Assets: []string{api.AllAssets}, Cursor: cursor, Limit: limit,
	})
	if err != nil {
		return nil, "", err
	}

	found := &holdings{}
	for _, balance := range page.Balances {
		if balance.Asset == api.AssetPOS {
			continue
		}
		h := holding{Account: f.account, Amount: balance.Amount, Frozen: balance.Frozen, Statement: f.AssetLink(balance.Asset)}
		h.shownAsset, h.familiarity, err = j.judge(ctx, balance.Asset)
		if err != nil {
			return nil, "", err
		}

		if h.familiarity == unfamiliar {
			found.Received = append(found.Received, h)
		} else {
			found.Familiar = append(found.Familiar, h)
		}
	}
	return found, page.Next, nil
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
