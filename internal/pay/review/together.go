package review

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// concurrentReads is how many requests for balances are under way at a time.
const concurrentReads = 8

// Page is a node's answer about some accounts.
type Page struct {
	Accounts []chain.Address
	*api.BalancePage
}

// ReadTogether calls read for as many accounts as one request takes, and several times at once, so that a long run costs
// few round trips. It returns the pages in order. After the first error it stops, and returns those that it has.
func ReadTogether(
	ctx context.Context, accounts []chain.Address, read func(context.Context, []chain.Address) (*api.BalancePage, error),
) ([]Page, error) {
	groups := slices.Collect(slices.Chunk(accounts, api.MaxAccounts))
	pages := make([]Page, len(groups))

	reads, ctx := errgroup.WithContext(ctx)
	reads.SetLimit(concurrentReads)
	for i, some := range groups {
		reads.Go(func() error {
			page, err := read(ctx, some)
			if err == nil {
				pages[i] = Page{some, page}
			}
			return err
		})
	}
	err := reads.Wait()
	return slices.DeleteFunc(pages, func(p Page) bool { return p.BalancePage == nil }), err
}
