package query

import (
	"bytes"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// blockSource is the store, or a view of it.
type blockSource interface {
	Block(height uint64) ([]byte, error)
}

func readBlock(from blockSource, height uint64) (*chain.Block, error) {
	raw, err := from.Block(height)
	if err != nil {
		return nil, err
	}
	block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil {
		return nil, fmt.Errorf("decode block %d: %w", height, err)
	}
	return block, nil
}

// readHeader reads no more than the header of a block.
func readHeader(from blockSource, height uint64) (h chain.Header, err error) {
	raw, err := from.Block(height)
	if err == nil {
		raw, err = chain.CutHeader(raw)
	}
	if err == nil {
		err = chain.Decode(raw, &h, chain.MaxBlockBytes)
	}
	return h, err
}

// blockReader keeps the block that it read last.
type blockReader struct {
	of   *Chain
	last *chain.Block
}

// at returns the block of a height, or an error of the API.
func (r *blockReader) at(height uint64) (_ *chain.Block, err error) {
	if newest := r.of.newest.Load(); newest != nil && newest.Header.Height == height { // which all event streams read
		r.last = newest
	} else if r.last == nil || r.last.Header.Height != height {
		r.last, err = readBlock(r.of.from.Store, height)
	}
	return r.last, r.of.absent(height, err)
}

// txAt copies a transaction, so that a page of them does not keep all their blocks in memory.
func txAt(b *chain.Block, at store.TxLocation) *httpapi.Tx {
	return &httpapi.Tx{Raw: bytes.Clone(b.Txs[at.Index]), Final: true, Height: at.Height, Index: int(at.Index)}
}

func (c *Chain) historyTx(b *chain.Block, at store.TxLocation) *httpapi.HistoryTx {
	return &httpapi.HistoryTx{Tx: *txAt(b, at), Position: history.Position{TxLocation: at}.Text(c.from.Hash), Time: b.Header.Time}
}
