package query

import (
	"errors"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// pageReader reads the blocks of one page of events or history, and makes all its cursors.
type pageReader struct {
	blockReader
	hashes bool // its cursors name their blocks
}

func (c *Chain) newPageReader() *pageReader {
	return &pageReader{blockReader: blockReader{of: c}, hashes: c.from.MayHashCursors != nil && c.from.MayHashCursors()}
}

// cursor returns what a client stores to continue at a position.
func (r *pageReader) cursor(at history.Position) string {
	genesis := r.of.from.Hash
	if !r.hashes {
		return at.Text(genesis)
	}
	block, known := r.hashOf(at.LastBlock())
	if !known {
		return at.Text(genesis)
	}
	return at.Behind(block).Text(genesis)
}

// hashOf returns the hash of a block, unless the node has neither that block nor the next one.
func (r *blockReader) hashOf(height uint64) (hash chain.Hash, known bool) {
	if height == 0 {
		return r.of.from.Hash, true
	}
	if r.last != nil && r.last.Header.Height == height {
		return r.last.Header.Hash(), true
	}

	if head, err := r.of.head(r.of.from.Store, height); err == nil {
		return head.Hash, true
	}
	if next, err := r.of.head(r.of.from.Store, height+1); err == nil {
		return next.Header.Parent, true
	}
	return hash, false
}

func (c *Chain) parseCursor(text string) (history.Cursor, error) {
	cursor, err := history.ParseCursor(text, c.from.Hash)
	switch {
	case errors.Is(err, history.ErrOtherChain):
		return cursor, httpapi.ErrOtherChain
	case err != nil:
		return cursor, httpapi.ErrBadCursor
	}
	return cursor, nil
}

// checkCursor fails unless every position in a cursor is a place in the chain up to the height tip.
func (c *Chain) checkCursor(cursor string, tip uint64) error {
	if cursor == "" {
		return nil
	}
	for _, text := range strings.SplitN(cursor, cursorSeparator, 2) {
		at, err := c.parseCursor(text)
		if err != nil {
			return err
		}
		if err := c.checkBlock(at); err != nil {
			return err
		}

		// A recovered chain gives no cursor without a hash, so this one was made before the recovery.
		if resume := c.startOfLoss(at.Position); resume != "" && !at.NamesBlock() {
			return httpapi.LostCursor{Height: at.LastBlock(), Resume: resume}
		}
		if err := c.checkPosition(at.Position, tip); err != nil {
			return err
		}
	}
	return nil
}

// checkBlock fails if the chain has another block than a cursor names. It accepts what it cannot compare.
func (c *Chain) checkBlock(at history.Cursor) error {
	if !at.NamesBlock() {
		return nil
	}
	blocks := blockReader{of: c}
	block, known := blocks.hashOf(at.LastBlock())
	if known && at != at.Behind(block) {
		return httpapi.LostCursor{Height: at.LastBlock(), Resume: c.startOfLoss(at.Position)}
	}
	return nil
}

// startOfLoss returns the cursor before the empty blocks that a recovery has put in place of lost ones, if a position
// lies among them, and otherwise "". The position behind the last of them is that of the first new transaction.
func (c *Chain) startOfLoss(at history.Position) string {
	for _, r := range c.view.Load().Recoveries.Path() {
		if r.AcceptLoss && r.BlockHeight() <= at.LastBlock() && at.Height <= r.EmptyUntil {
			return c.newPageReader().cursor(history.At(r.BlockHeight(), 0))
		}
	}
	return ""
}

// checkPosition fails if the chain up to the height tip lacks a block or a transaction that comes before a position.
func (c *Chain) checkPosition(at history.Position, tip uint64) error {
	if at.Index == 0 { // between two blocks
		if at.Height > tip+1 {
			return httpapi.CursorAhead{Height: at.Height - 1}
		}
		return nil
	}
	if at.Height > tip {
		return httpapi.CursorAhead{Height: at.Height}
	}

	head, err := c.head(c.from.Store, at.Height)
	switch {
	case errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrCorrupt):
		return nil // the request fails later, if it needs this block
	case err != nil:
		return err
	case int(at.Index) > head.TxCount:
		return httpapi.ErrCursorPastBlock
	}
	return nil
}
