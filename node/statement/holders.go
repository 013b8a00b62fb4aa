package statement

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ErrNotEnded means that a time has not passed, so that later blocks can still come before it.
var ErrNotEnded = errors.New("the node has no block of that time or later yet")

// ClosingBalances returns the balances of an asset with which the statements of all accounts close, if their period ends
// at until. Some may be 0, and Frozen is the present state. isProvisional is [Statement.Provisional]. Besides the errors of
// the node, it fails with [ErrNotEnded], an [*UnseenEndError] and an [*UnknownPeriodError].
func (r *Reader) ClosingBalances(ctx context.Context, asset string, until time.Time) (_ []api.Balance, isProvisional bool, _ error) {
	q := api.BalanceQuery{Assets: []string{asset}, Limit: api.MaxEntries}
	page, hasEnded, err := r.balancesAfter(ctx, q, until)
	if err != nil {
		return nil, false, err
	}
	if !hasEnded {
		return nil, false, fmt.Errorf("%w: its last is of %s", ErrNotEnded, page.Time)
	}
	first := page

	// Each page may be of another block. The record of a balance is never removed, so an account that no page has had
	// nothing at until.
	type place struct {
		index  int
		height uint64
	}
	var balances []api.Balance
	var newest uint64
	places := map[chain.Address]place{}
	for {
		for _, balance := range page.Balances {
			places[balance.Account] = place{index: len(balances), height: page.Height}
			balances = append(balances, balance)
		}
		newest = max(newest, page.Height)
		if page.Next == "" {
			break
		}

		q.Cursor = page.Next
		page, err = r.Node.Balances(ctx, q)
		if err != nil {
			return nil, false, fmt.Errorf("read the balances: %w", err)
		}
		if page.Height < first.Height && page.Time.Before(until) { // another node has answered
			return nil, false, &UnseenEndError{End: api.TimeOf(until), Reached: page.Time}
		}
	}

	err = r.visitEntries(ctx, asset, until, newest, func(entry *api.Entry) {
		if at, listed := places[entry.Account]; listed && entry.Height <= at.height {
			balances[at.index].Amount -= entry.Amount
		}
	})
	if err != nil {
		return nil, false, err
	}
	return balances, first.Time.Before(until), nil
}

// visitEntries visits all entries of an asset from a time up to a block, newest first. It fails if the node lacks some.
func (r *Reader) visitEntries(ctx context.Context, asset string, since time.Time, last uint64, visit func(*api.Entry)) error {
	q := api.EntryQuery{
		Assets: []string{asset}, Since: since, Descending: true, Cursor: api.CursorAt(r.Genesis.Hash(), last+1), Limit: PageSize,
	}
	for {
		page, err := r.Node.Entries(ctx, q)
		if err != nil {
			return fmt.Errorf("read entries: %w", err)
		}
		for i := range page.Entries {
			if entry := &page.Entries[i]; !entry.Time.Before(since) {
				visit(entry)
			}
		}
		if page.More {
			q = q.After(page)
			continue
		}

		gap, err := r.findGap(ctx, &walk{period: Period{Since: since}, height: last, firstHeight: page.FirstHeight})
		if gap != nil {
			return &UnknownPeriodError{Gap: gap}
		}
		return err
	}
}
