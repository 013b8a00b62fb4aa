package client

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

var errNoPosition = errors.New("the node sent a page of entries without a position")

// errNoAssets refuses a query that would read POS although its caller may only have forgotten to set a variable.
var errNoAssets = errors.New("the query names no asset: set Assets to POS, or to IDs such as EURB.812.3")

// Entries yields pages of the changes of balances that are final now, fees and stake included. A page never splits a
// transaction, and may be empty. An error ends the sequence.
//
// An ascending query without Cursor and Since begins at block 1. If no node has the block at which a query begins, the
// error has the code pruned. With Since or Descending, FirstHeight tells from which block on a page is complete.
func (n *Network) Entries(ctx context.Context, q api.EntryQuery) iter.Seq2[*api.EntryPage, error] {
	warnOfOddSelection(ctx, q.Accounts, q.Limit)
	if q.Cursor == "" && q.Since.IsZero() && !q.Descending {
		q.Cursor = api.CursorAt(n.genesis, 1) // a node that has pruned would begin at its own first block
	}

	return func(yield func(*api.EntryPage, error) bool) {
		for q := q; ; {
			page, err := n.entryPage(ctx, q, 0)
			wantsMore := yield(page, err)
			if !wantsMore || err != nil || !page.More {
				return
			}
			q = q.After(page)
		}
	}
}

// Position returns the cursor just after everything that is final now. A program that stores it before it first calls
// [Network.FollowEntries] misses nothing if it restarts before the first page.
func (n *Network) Position(ctx context.Context) (string, error) {
	page, err := n.RetryingNode().Events(ctx, nil, "", 0)
	if err != nil {
		return "", err
	}
	return page.Next, nil
}

// FollowEntries yields pages of entries as they become final. q.Assets is required. A query without Cursor and Since
// begins now. The first page comes at once, and an empty one only advances the cursor.
//
// Store a page's Next and BlockHash together with what you do for its entries, and resume with them as Cursor and
// BlockHash: then each entry counts exactly once. The sequence ends with an error: that of ctx, one with the code
// pruned or other_chain, or one with the code cursor_ahead if the chain was restored and has other blocks. If the
// chain lists the cursor's block as lost, that is, undone by a recovery, the error is a [LossError], which says where
// to resume.
func (n *Network) FollowEntries(ctx context.Context, q api.EntryQuery) iter.Seq2[*api.EntryPage, error] {
	warnOfOddSelection(ctx, q.Accounts, q.Limit)
	if q.Cursor == "" && q.Since.IsZero() {
		q.Cursor = api.CursorNow
	}

	return func(yield func(*api.EntryPage, error) bool) {
		if q.Descending || !q.Until.IsZero() {
			yield(nil, errors.New("entries are followed oldest first and without an end: use Entries for Descending and Until"))
			return
		}
		if len(q.Assets) == 0 {
			yield(nil, errNoAssets)
			return
		}

		var wait time.Duration
		for q := q; ; {
			page, err := n.entryPage(ctx, q, wait)
			wantsMore := yield(page, err)
			if !wantsMore || err != nil {
				return
			}
			q = q.After(page)
			wait = client.FollowHold
		}
	}
}

func (n *Network) entryPage(ctx context.Context, q api.EntryQuery, wait time.Duration) (*api.EntryPage, error) {
	if slices.Contains(q.Assets, "") {
		return nil, errNoAssets
	}

	page, err := n.RetryingNode().WaitEntries(ctx, q, wait)
	if err != nil {
		return nil, explainLoss(err)
	}
	if page.Next == "" && (page.More || !q.Descending) {
		return nil, errNoPosition // the next request would start over
	}
	return page, nil
}

// Balances yields pages of balances, each at its own height. An error ends the sequence.
func (n *Network) Balances(ctx context.Context, q api.BalanceQuery) iter.Seq2[*api.BalancePage, error] {
	warnOfOddSelection(ctx, q.Accounts, q.Limit)
	return func(yield func(*api.BalancePage, error) bool) {
		if slices.Contains(q.Assets, "") {
			yield(nil, errNoAssets)
			return
		}

		for q := q; ; {
			page, err := n.RetryingNode().Balances(ctx, q)
			wantsMore := yield(page, err)
			if !wantsMore || err != nil || page.Next == "" {
				return
			}
			q.Cursor = page.Next
		}
	}
}
