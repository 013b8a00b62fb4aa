package review

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// namedAssets is how many assets a message names. They are the oldest, so that later imitations cannot displace them.
	namedAssets = 10
	// heldPage is how many balances are read at a time. Strangers can give an account any number.
	heldPage = 200
)

// Held are the assets, apart from POS, that an account holds or has outstanding as their issuer.
type Held struct {
	Balances []api.Balance // in the order of their issue; none is 0
	partial  bool          // the account may have more
}

// ReadHeld returns the oldest assets of an account, for advice that a command can do without. There are none if the nodes
// do not tell at once.
func ReadHeld(ctx context.Context, nodes *client.Client, account chain.Address) Held {
	ctx, cancel := withLookupLimit(ctx)
	defer cancel()

	held := Held{partial: true}
	query := api.BalanceQuery{Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: heldPage}
	for held.partial && len(held.Balances) <= namedAssets {
		page, err := TryBalances(ctx, nodes, query)
		if err != nil {
			return Held{}
		}
		others := slices.DeleteFunc(page.Balances, func(b api.Balance) bool { return b.Asset == api.AssetPOS || b.Amount == 0 })
		held.Balances = append(held.Balances, others...)
		held.partial = page.Next != ""
		query.Cursor = page.Next
	}
	return held
}

// Names lists the IDs of the first assets, and counts the others. It is "" if there are none.
func (h Held) Names() string { return h.List(func(b *api.Balance) string { return b.Asset }) }

// List is [Held.Names] with another text for each asset.
func (h Held) List(describe func(*api.Balance) string) string {
	var texts []string
	for i := range min(len(h.Balances), namedAssets) {
		texts = append(texts, describe(&h.Balances[i]))
	}

	switch more := len(h.Balances) - len(texts); {
	case h.partial:
		texts = append(texts, fmt.Sprintf("and at least %d more that 'posnet query balances' lists", more))
	case more > 0:
		texts = append(texts, fmt.Sprintf("and %d more that 'posnet query balances' lists", more))
	}
	return strings.Join(texts, ", ")
}
