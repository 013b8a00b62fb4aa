package query

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// paidBlocks reads blocks with their payouts from one view of the store. It keeps the one that it read last.
type paidBlocks struct {
	of    *Chain
	view  *store.View
	tip   store.Tip // of the view
	first uint64    // the first height with a block and its payouts

	block *chain.Block
	paid  *ledger.Payouts

	count int // of the blocks that were read
	bytes int // of their transactions
}

// at returns the block of a height from first to the tip's, and its payouts.
func (r *paidBlocks) at(height uint64) (*chain.Block, *ledger.Payouts, error) {
	if r.block != nil && r.block.Header.Height == height {
		return r.block, r.paid, nil
	}

	paid, err := r.view.Payouts(height)
	if err != nil {
		return nil, nil, err
	}
	block, err := r.of.block(r.view, height)
	if err != nil {
		return nil, nil, fmt.Errorf("entries of block %d: %w", height, err)
	}

	r.block = block
	r.paid = paid
	r.count++
	for _, tx := range block.Txs {
		r.bytes += len(tx)
	}
	return block, paid, nil
}

// lastBefore returns the last block that begins before a position, which is not below the first height.
func (r *paidBlocks) lastBefore(at history.Position) (height uint64, hash chain.Hash, err error) {
	height = at.Height
	if at.Index == 0 {
		height--
	}

	switch {
	case height == 0:
		return height, r.of.from.Hash, nil
	case height == r.tip.Height:
		return height, r.tip.Hash, nil
	case height < r.first: // the node may lack this block, but it has the next one
		next, err := r.of.head(r.view, height+1)
		if err != nil {
			return height, hash, err
		}
		return height, next.Header.Parent, nil
	}

	head, err := r.of.head(r.view, height)
	if err != nil {
		return height, hash, err
	}
	return height, head.Hash, nil
}
