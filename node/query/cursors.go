package query

import (
	"errors"
	"strings"

	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// checkCursor fails unless every position in a cursor is a place in the chain up to the height tip.
func (c *Chain) checkCursor(cursor string, tip uint64) error {
	if cursor == "" {
		return nil
	}
	for _, text := range strings.SplitN(cursor, cursorSeparator, 2) {
		at, err := c.position(text)
		if err != nil {
			return err
		}
		if err := c.checkPosition(at, tip); err != nil {
			return err
		}
	}
	return nil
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

	blocks := blockReader{of: c}
	block, err := blocks.at(at.Height)
	switch {
	case errors.Is(err, httpapi.ErrPruned), errors.Is(err, httpapi.ErrNotFound), errors.Is(err, store.ErrCorrupt):
		return nil // the request fails later, if it needs this block
	case err != nil:
		return err
	case int(at.Index) > len(block.Txs):
		return httpapi.ErrCursorPastBlock
	}
	return nil
}
