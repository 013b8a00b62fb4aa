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
	// patience is for how long the reads of a check of payees are retried; 0: they are tried once, within lookupLimit.
	patience time.Duration
}

// NewReviewer returns a reviewer whose warnings name the remedies that their reader has.
func NewReviewer(nodes *client.Client, catalog *amounts.Catalog, reader audience.Audience) *Reviewer {
	return &Reviewer{
		nodes: nodes, catalog: catalog, reader: reader,
		balances: map[chain.Address][]api.Balance{}, isWhole: map[chain.Address]bool{},
	}
}

// Patient returns a reviewer that retries the reads of a check of payees for some time, like any other read. It is for a
// caller that pays nothing without those checks. Both reviewers share what they read.
func (r *Reviewer) Patient(patience time.Duration) *Reviewer {
	patient := *r
	patient.patience = patience
	return &patient
}

// lookUp runs the reads of one check.
func (r *Reviewer) lookUp(ctx context.Context, reads func(context.Context, *client.Client) error) error {
	if r.patience == 0 {
		ctx, cancel := withLookupLimit(ctx)
		defer cancel()
		return reads(ctx, quietly(r.nodes))
	}

	ctx, cancel := context.WithTimeout(ctx, r.patience)
	defer cancel()
	err := reads(ctx, r.nodes)
	if err != nil {
		r.patience = 0 // nothing is paid now, so the other checks need not wait as long
	}
	return err
}

// notChecked is the warning about a check of the payees that could not be made.
func notChecked(what string) string {
	return "not all payees could be checked for " + what + ", because no node has answered"
}

// read adds the balances of accounts, and reports whether it has all of them. For the largest deal it makes three requests.
func (r *Reviewer) read(ctx context.Context, accounts []chain.Address) (complete bool, err error) {
	unread := slices.DeleteFunc(slices.Clone(accounts), func(a chain.Address) bool { return r.isWhole[a] })
	balances := map[chain.Address][]api.Balance{}
	complete = true
	err = r.lookUp(ctx, func(ctx context.Context, nodes *client.Client) error {
		for some := range slices.Chunk(unread, api.MaxAccounts) {
			page, err := nodes.Balances(ctx, api.BalanceQuery{Accounts: some, Assets: []string{api.AllAssets}, Limit: maxHoldings})
			if err != nil {
				return err
			}
			complete = complete && page.Next == ""
			for _, b := range page.Balances {
				balances[b.Account] = append(balances[b.Account], b)
			}
		}
		return nil
	})

	complete = complete && err == nil
	maps.Copy(r.balances, balances)
	for _, account := range unread {
		r.isWhole[account] = complete
	}
	return complete, err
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
