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
	// holdings and accounts have those that were asked for by name.
	holdings map[holding]api.Balance
	accounts map[chain.Address]*api.Account
	// isBrief is set for a list, which only marks the requests that have a warning.
	isBrief  bool
	lookedUp int // how many payees a brief one has looked up
	// patience is for how long the reads of a check of payees are retried; 0: they are tried once, within lookupLimit.
	patience time.Duration
}

// NewReviewer returns a reviewer whose warnings name the remedies that their reader has.
func NewReviewer(nodes *client.Client, catalog *amounts.Catalog, reader audience.Audience) *Reviewer {
	return &Reviewer{
		nodes: nodes, catalog: catalog, reader: reader,
		balances: map[chain.Address][]api.Balance{}, isWhole: map[chain.Address]bool{},
		holdings: map[holding]api.Balance{}, accounts: map[chain.Address]*api.Account{},
	}
}

// NewListReviewer returns a reviewer for many small requests, whose rows are given. It reads their accounts together. After
// the first few, it takes a payee that has nothing for a new one, since only a request for each could tell.
func NewListReviewer(ctx context.Context, nodes *client.Client, catalog *amounts.Catalog, rows []Row) *Reviewer {
	r := NewReviewer(nodes, catalog, audience.Form)
	r.isBrief = true
	r.ReadAhead(ctx, rows)
	_ = r.readFreezes(ctx, rows) // each check tries again, and reports it
	return r
}

// Catalog returns the one that the reviewer uses.
func (r *Reviewer) Catalog() *amounts.Catalog { return r.catalog }

// IsForList reports whether it is a [NewListReviewer].
func (r *Reviewer) IsForList() bool { return r.isBrief }

// Reader returns for whom the warnings are.
func (r *Reviewer) Reader() audience.Audience { return r.reader }

// ReadAhead reads the balances of the parties of many rows together. After a failure, each check tries again, and reports it.
func (r *Reviewer) ReadAhead(ctx context.Context, rows []Row) {
	var parties []chain.Address
	for _, row := range rows {
		parties = append(parties, row.From, row.To)
	}
	_, _ = r.read(ctx, distinct(parties))
}

func distinct(accounts []chain.Address) []chain.Address {
	slices.SortFunc(accounts, chain.Address.Compare)
	return slices.Compact(accounts)
}

// Holding returns what an account has of an asset, if a node tells.
func (r *Reviewer) Holding(ctx context.Context, account chain.Address, asset amounts.Asset) (_ api.Balance, isKnown bool) {
	_ = r.readHoldings(ctx, asset, []chain.Address{account})
	held, isKnown := r.holdings[holding{account, asset.ID}]
	return held, isKnown
}

// readHoldings asks for an asset by name, which also shows an account that is not on its allowlist.
func (r *Reviewer) readHoldings(ctx context.Context, asset amounts.Asset, accounts []chain.Address) error {
	unread := slices.DeleteFunc(accounts, func(a chain.Address) bool {
		_, isKnown := r.holdings[holding{a, asset.ID}]
		return isKnown
	})
	pages, err := r.readPages(ctx, unread, api.BalanceQuery{Assets: []string{asset.Name}, Limit: api.MaxAccounts})
	for _, page := range pages {
		for _, b := range page.Balances {
			r.holdings[holding{b.Account, asset.ID}] = b
		}
	}
	return err
}

// readPages asks a query about accounts. Each of its requests has the time limit of a check.
func (r *Reviewer) readPages(ctx context.Context, accounts []chain.Address, query api.BalanceQuery) ([]Page, error) {
	pages, err := ReadTogether(ctx, accounts, func(ctx context.Context, some []chain.Address) (*api.BalancePage, error) {
		ctx, nodes, cancel := r.limited(ctx)
		defer cancel()
		query := query
		query.Accounts = some
		return nodes.Balances(ctx, query)
	})
	return pages, r.noted(err)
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
	ctx, nodes, cancel := r.limited(ctx)
	defer cancel()
	return r.noted(reads(ctx, nodes))
}

// limited returns the context and the client for the reads of a check.
func (r *Reviewer) limited(ctx context.Context) (context.Context, *client.Client, context.CancelFunc) {
	if r.patience == 0 {
		ctx, cancel := withLookupLimit(ctx)
		return ctx, quietly(r.nodes), cancel
	}
	ctx, cancel := context.WithTimeout(ctx, r.patience)
	return ctx, r.nodes, cancel
}

// noted returns the error of a check. After one, nothing is paid, so the other checks need not wait as long.
func (r *Reviewer) noted(err error) error {
	if err != nil {
		r.patience = 0
	}
	return err
}

// notChecked is the warning about a check of the payees that could not be made.
func notChecked(what string) string {
	return "not all payees could be checked for " + what + ", because no node has answered"
}

// read adds the balances of accounts, and reports whether it has all of them.
func (r *Reviewer) read(ctx context.Context, accounts []chain.Address) (complete bool, err error) {
	unread := slices.DeleteFunc(slices.Clone(accounts), func(a chain.Address) bool { return r.isWhole[a] })
	pages, err := r.readPages(ctx, unread, api.BalanceQuery{Assets: []string{api.AllAssets}, Limit: maxHoldings})
	for _, page := range pages {
		balances := map[chain.Address][]api.Balance{}
		for _, b := range page.Balances {
			balances[b.Account] = append(balances[b.Account], b)
		}
		maps.Copy(r.balances, balances)
		for _, account := range page.Accounts {
			r.isWhole[account] = page.Next == ""
		}
	}
	return !slices.ContainsFunc(unread, func(a chain.Address) bool { return !r.isWhole[a] }), err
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
