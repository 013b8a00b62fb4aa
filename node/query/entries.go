package query

import (
	"cmp"
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/store"
)

// Entries implements httpapi.Chain.
func (c *Chain) Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	if len(q.Accounts) > 0 && c.from.Accounts == nil {
		return nil, httpapi.ErrNoHistory
	}
	q.Limit = cmp.Or(q.Limit, api.DefaultEntries)

	// Pruning removes entries from the index, which then reports no error. A page counts only if none was removed.
	for ctx.Err() == nil {
		first := c.from.Store.PayoutsFrom()
		page, lowest, err := c.readEntries(ctx, &q, first)

		base := c.from.Store.Base()
		if base <= max(first, lowest) {
			return page, err
		}
	}
	return nil, ctx.Err()
}

// readEntries reads a page from the blocks from first on. It also returns the lowest height that the page covers, or 0
// with an error.
func (c *Chain) readEntries(ctx context.Context, q *api.EntryQuery, first uint64) (*api.EntryPage, uint64, error) {
	view, err := c.from.Store.View()
	if err != nil {
		return nil, 0, err
	}
	defer view.Close()
	tip, err := view.Tip()
	if err != nil {
		return nil, 0, err
	}

	blocks := &paidBlocks{of: c, view: view, tip: tip, first: first}
	whole, err := c.spanOf(q, blocks)
	if err != nil {
		return nil, 0, err
	}
	scan := newEntryScan(q, blocks, whole)
	if err := scan.fill(ctx, c.from.Accounts); err != nil {
		return nil, 0, err
	}

	page := &api.EntryPage{Entries: scan.found, More: !scan.rest.isEmpty(), FirstHeight: first}
	covered := span{from: whole.from, to: scan.rest.from}
	switch {
	case !q.Descending:
		page.Next = covered.to.Text(c.from.Hash)
	case page.More:
		covered = span{from: scan.rest.to, to: whole.to}
		page.Next = covered.from.Text(c.from.Hash)
	default:
		covered = whole
	}
	page.Height, page.BlockHash, err = blocks.lastBefore(covered.to)
	if err != nil {
		return nil, 0, err
	}
	return page, covered.from.Height, nil
}

// span is the positions from one to before another.
type span struct{ from, to history.Position }

func (s span) isEmpty() bool { return s.from.Compare(s.to.TxLocation) >= 0 }

func (s span) contains(at store.TxLocation) bool {
	return s.from.Compare(at) <= 0 && at.Compare(s.to.TxLocation) < 0
}

// spanOf returns the positions that a query is about.
func (c *Chain) spanOf(q *api.EntryQuery, blocks *paidBlocks) (span, error) {
	s := span{from: history.At(blocks.first, 0), to: history.At(blocks.tip.Height+1, 0)}

	if q.Cursor != "" {
		cursor, err := c.entryCursor(q, blocks)
		if err != nil {
			return s, err
		}
		if q.Descending {
			s.to = cursor
		} else {
			s.from = cursor
		}
	}

	if !q.Since.IsZero() {
		start, err := c.startOf(q.Since, s.from.Height, blocks.tip.Height)
		if err != nil {
			return s, err
		}
		s.from = later(s.from, start)
	}
	if !q.Until.IsZero() {
		end, err := c.startOf(q.Until, s.from.Height, blocks.tip.Height)
		if err != nil {
			return s, err
		}
		s.to = earlier(s.to, end)
	}
	return s, nil
}

// entryCursor returns the position of a query's cursor. It fails unless the node has the entries from there on, and the
// block before it is the one that the client has read.
func (c *Chain) entryCursor(q *api.EntryQuery, blocks *paidBlocks) (history.Position, error) {
	if q.Cursor == api.CursorNow {
		return history.At(blocks.tip.Height+1, 0), nil
	}

	cursor, err := c.parseCursor(q.Cursor)
	if err != nil {
		return cursor.Position, err
	}
	at := later(cursor.Position, history.At(1, 0)) // the genesis has no entries
	if at.Height < blocks.first {
		return at, httpapi.BeforeHistory{First: blocks.first}
	}
	if err := c.checkBlock(cursor); err != nil {
		return at, err
	}
	if err := c.checkPosition(at, blocks.tip.Height); err != nil {
		return at, err
	}

	if q.BlockHash == (chain.Hash{}) {
		return at, nil
	}
	height, hash, err := blocks.lastBefore(at)
	if err != nil {
		return at, err
	}
	if hash != q.BlockHash {
		return at, c.withLoss(httpapi.OtherBlock{Height: height, Hash: hash}, at)
	}
	return at, nil
}

// WaitEntries implements httpapi.Chain.
func (c *Chain) WaitEntries(ctx context.Context, q api.EntryQuery, page *api.EntryPage) (cursor string, err error) {
	if len(q.Accounts) == 0 {
		return page.Next, c.heightWaiters.wait(ctx, page.Height+1)
	}

	quiet, err := c.followers.wait(ctx, q.Accounts, page.Height)
	if quiet == page.Height {
		return page.Next, err
	}
	return history.At(quiet+1, 0).Text(c.from.Hash), err
}
