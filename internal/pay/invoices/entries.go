package invoices

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// pageSize keeps the cost of one page within the burst of a node's rate limit, and its size at about a megabyte.
const pageSize = 2000

// payments has, by invoice, what each transaction has paid for it, the oldest first.
type payments map[chain.Hash][]api.InvoicePayment

func (all payments) add(invoice chain.Hash, e *api.Entry) {
	known := all[invoice]
	if len(known) == 0 || known[len(known)-1].Id != *e.Transaction {
		known = append(known, api.InvoicePayment{Id: *e.Transaction, Height: e.Height, Time: e.Time})
	}
	known[len(known)-1].Amount += api.Units(uint64(-e.Amount))
	all[invoice] = known
}

// entriesFrom asks for the entries of an account from a height on. The client passes over the nodes that lack it.
func (f *Finder) entriesFrom(account chain.Address, height uint64) api.EntryQuery {
	return api.EntryQuery{
		Accounts: []chain.Address{account}, Assets: []string{api.AllAssets}, Limit: f.pageSize,
		Cursor: api.CursorAt(f.engine.Genesis(), height),
	}
}

// readSent passes on each payment that a query finds, and advances the query, so that a call after an error continues.
func (f *Finder) readSent(ctx context.Context, query *api.EntryQuery, found func(chain.Part, *api.Entry)) error {
	for {
		page, err := ask(ctx, f, func(ctx context.Context) (*api.EntryPage, error) { return f.nodes.Entries(ctx, *query) })
		if err != nil {
			return err
		}

		for i := range page.Entries {
			e := &page.Entries[i]
			if e.Kind != api.EntrySent || e.Counterparty == nil || e.Transaction == nil {
				continue
			}
			asset, err := chain.ParseAssetName(e.Asset)
			if err != nil {
				return err
			}
			found(chain.Part{From: e.Account, To: *e.Counterparty, Asset: asset.ID, Memo: e.MemoBytes()}, e)
		}

		if *query = query.After(page); !page.More {
			return nil
		}
		if f.Progress != nil && len(page.Entries) > 0 {
			f.Progress(page.Entries[len(page.Entries)-1].Time.Time)
		}
	}
}

// firstHeightAt returns the first height of a node that has an account's entries from a height on, or 0 if all have
// pruned them. If only a node that is down may have them, it fails, so that an outage does not pass for a gap.
func (f *Finder) firstHeightAt(ctx context.Context, account chain.Address, height uint64) (uint64, error) {
	query := f.entriesFrom(account, height)
	query.Limit = 1
	once := f.nodes.TryingOnce() // a node that is down must not hold up the answer of the others
	once.Retrying = nil

	page, err := ask(ctx, f, func(ctx context.Context) (*api.EntryPage, error) { return once.Entries(ctx, query) })
	switch {
	case client.Code(err) == api.CodePruned:
		return 0, nil
	case err != nil:
		return 0, err
	}
	return min(max(page.FirstHeight, 1), height), nil
}
