package review

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// lookupLimit is how long a payment waits for what only a warning needs.
	lookupLimit = 3 * time.Second
	// maxHoldings is how many holdings are read for each [api.MaxAccounts] accounts.
	maxHoldings = 2000
)

// Reviewer finds what the signers of transactions should know. It reads the balances of each account once, so it serves
// one command or one page. One goroutine owns it.
type Reviewer struct {
	nodes   *client.Client
	catalog *amounts.Catalog
	reader  audience.Audience

	// balances has those of the accounts that were read: that of POS, and one for each asset ever held.
	balances map[chain.Address][]api.Balance
	// isWhole has the accounts whose balances are all there. A failed or cut answer leaves its accounts out.
	isWhole map[chain.Address]bool
}

// NewReviewer returns a reviewer whose warnings name the remedies that their reader has.
func NewReviewer(nodes *client.Client, catalog *amounts.Catalog, reader audience.Audience) *Reviewer {
	return &Reviewer{
		nodes: nodes, catalog: catalog, reader: reader,
		balances: map[chain.Address][]api.Balance{}, isWhole: map[chain.Address]bool{},
	}
}

// read adds the balances of accounts, and reports whether it has all of them.
func (r *Reviewer) read(ctx context.Context, accounts []chain.Address) (complete bool) {
	unread := slices.DeleteFunc(slices.Clone(accounts), func(a chain.Address) bool { return r.isWhole[a] })
	balances, complete := readHoldings(ctx, r.nodes, unread)
	maps.Copy(r.balances, balances)
	for _, account := range unread {
		r.isWhole[account] = complete
	}
	return complete
}

// readHoldings returns the balances of accounts. For the largest deal it makes three requests, without retries.
func readHoldings(
	ctx context.Context, nodes *client.Client, accounts []chain.Address,
) (balances map[chain.Address][]api.Balance, complete bool) {
	ctx, cancel := withLookupLimit(ctx)
	defer cancel()

	balances = map[chain.Address][]api.Balance{}
	complete = true
	for some := range slices.Chunk(accounts, api.MaxAccounts) {
		query := api.BalanceQuery{Accounts: some, Assets: []string{api.AllAssets}, Limit: maxHoldings}
		page, err := TryBalances(ctx, nodes, query)
		if err != nil {
			return balances, false
		}

		complete = complete && page.Next == ""
		for _, b := range page.Balances {
			balances[b.Account] = append(balances[b.Account], b)
		}
	}
	return balances, complete
}

// withLookupLimit leaves most of the remaining time to the payment.
func withLookupLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := lookupLimit
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/5)
	}
	return context.WithTimeout(ctx, limit)
}

// TryBalances reads balances for a warning that a payment can do without.
func TryBalances(ctx context.Context, nodes *client.Client, query api.BalanceQuery) (*api.BalancePage, error) {
	return quietly(nodes).Balances(ctx, query)
}

// quietly returns a client that asks each node once, and reports no retry.
func quietly(nodes *client.Client) *client.Client {
	once := nodes.TryingOnce()
	once.Retrying = nil
	return once
}
