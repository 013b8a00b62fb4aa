// Package invoices finds the invoices that accounts have already paid.
//
// From protocol version 4 on, the chain has a record of each, which [FindPaid] reads. Earlier payments are only in the
// chain's entries, where their payee, asset, amount and memo identify them. A [Reader] reads those: once for a command,
// and continuously for a desk's [Index].
package invoices

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// Period is how far back payments count. It covers a quarter, with time to spare for a run that is late.
	Period = 100 * 24 * time.Hour
	// pageSize keeps the cost of one page within the burst of a node's rate limit.
	pageSize = 1000
)

// Key identifies an invoice.
type Key struct {
	from, to    chain.Address
	asset, memo string
	amount      uint64
}

// KeyOf returns the key of a payment. asset is a full name.
func KeyOf(from, to chain.Address, asset string, amount uint64, memo string) Key {
	return Key{from: from, to: to, asset: asset, amount: amount, memo: PlainMemo(memo)}
}

// PlainMemo removes the differences in capitals and spaces, which programs introduce when they write one reference.
func PlainMemo(memo string) string { return strings.ToLower(strings.Join(strings.Fields(memo), "")) }

// Payment is the transaction that has paid an invoice.
type Payment struct {
	Transaction chain.Hash
	Time        time.Time
}

// String names it in a sentence.
func (p Payment) String() string {
	return fmt.Sprintf("on %s, in transaction %s", p.Time.UTC().Format(time.DateOnly), p.Transaction)
}

// Reader reads the payments with a memo that some accounts have made. One goroutine owns it.
type Reader struct {
	// Progress, if set, is called after each page that is not the last, with the entries so far and the time of the newest.
	Progress func(entries int, reached time.Time)

	nodes   *client.Client
	timeout time.Duration
	query   api.EntryQuery // of the next page
	missing string
}

// NewReader returns a reader that begins a [Period] before the newest block. timeout limits each request.
func NewReader(nodes *client.Client, accounts []chain.Address, assets []string, timeout time.Duration) *Reader {
	return &Reader{nodes: nodes, timeout: timeout, query: api.EntryQuery{Accounts: accounts, Assets: assets, Limit: pageSize}}
}

// Missing says which payments the nodes lack, so that they were not compared. It is empty if they lack none.
func (r *Reader) Missing() string { return r.missing }

// Read passes on each payment that it has not read yet, the oldest first, up to the newest block. If there is no new
// entry, it waits for one for some time, which may be 0 and must be less than the timeout.
// After an error, a further call continues.
func (r *Reader) Read(ctx context.Context, wait time.Duration, found func(Key, Payment)) error {
	if r.query.Since.IsZero() {
		if err := r.findStart(ctx); err != nil {
			return fmt.Errorf("read the earlier payments: %w", err)
		}
	}

	var reached time.Time
	for entries := 0; ; wait = 0 {
		page, err := ask(ctx, r, func(ctx context.Context) (*api.EntryPage, error) { return r.nodes.WaitEntries(ctx, r.query, wait) })
		if client.Code(err) == api.CodePruned && r.query.Cursor == "" { // any other node begins with its first block
			r.missing = "the nodes keep no history of accounts, so no row was compared with earlier payments"
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the earlier payments: %w", err)
		}
		if r.query.Cursor == "" {
			r.missing = r.describeGap(ctx, page.FirstHeight)
		}

		for i := range page.Entries {
			e := &page.Entries[i]
			reached = e.Time.Time
			if e.Kind == api.EntrySent && PlainMemo(e.Memo) != "" && e.Counterparty != nil && e.Transaction != nil {
				found(KeyOf(e.Account, *e.Counterparty, e.Asset, uint64(-e.Amount), e.Memo), Payment{*e.Transaction, reached})
			}
		}
		r.query = r.query.After(page)
		if !page.More {
			return nil
		}
		if entries += len(page.Entries); r.Progress != nil && entries > 0 {
			r.Progress(entries, reached)
		}
	}
}

// findStart takes the time from the chain, so that a wrong clock on this machine cannot shorten the period.
func (r *Reader) findStart(ctx context.Context) error {
	page, err := ask(ctx, r, func(ctx context.Context) (*api.BalancePage, error) {
		return r.nodes.Balances(ctx, api.BalanceQuery{Accounts: r.query.Accounts[:1]})
	})
	if err == nil {
		r.query.Since = page.Time.Add(-Period)
	}
	return err
}

// ask makes a request. It waits at a rate limit for as long as the nodes ask, and that does not count against the timeout.
func ask[T any](ctx context.Context, r *Reader, request func(context.Context) (T, error)) (T, error) {
	for {
		r.nodes.AwaitBackoff(ctx)
		limited, cancel := context.WithTimeout(ctx, r.timeout)
		answer, err := request(limited)
		cancel()
		if client.Code(err) != api.CodeRateLimited || ctx.Err() != nil {
			return answer, err
		}
	}
}

// describeGap returns the note about the blocks before a node's first, unless they are all older than the period.
func (r *Reader) describeGap(ctx context.Context, firstHeight uint64) string {
	if firstHeight <= 1 {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()

	first, err := r.nodes.LookUpBlock(ctx, firstHeight)
	switch {
	case err != nil: // the node may have pruned it since
		return fmt.Sprintf("the node lacks the blocks before %d, so no row was compared with their payments", firstHeight)
	case first.Time.After(r.query.Since):
		return fmt.Sprintf("the node lacks the blocks before %s, so no row was compared with their payments",
			first.Time.UTC().Format(time.DateOnly))
	}
	return ""
}
