package query

import (
	"bytes"
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// The bounds of the caches, in bytes. Blocks and trees are there only if a request has needed them.
const (
	blockCacheBytes = 4 << 20   // three full blocks of the default size
	treeCacheBytes  = 512 << 10 // of 60,000 transactions
	headCacheBytes  = 1 << 20   // more than the thousand blocks from which the usual block interval is estimated

	headBytes = 640 // of one head
)

// BlockAt implements httpapi.Chain.
func (c *Chain) BlockAt(ctx context.Context, height uint64) (*httpapi.Block, error) {
	block, err := c.block(c.from.Store, height)
	if err != nil {
		return nil, c.absent(height, err)
	}
	head, err := c.HeadAt(ctx, height)
	if err != nil {
		return nil, err
	}

	rawCert, err := c.from.Store.Certificate(height)
	if err != nil {
		return nil, c.absent(height, err)
	}
	cert := new(chain.Certificate)
	if err := chain.Decode(rawCert, cert, chain.MaxBlockBytes); err != nil {
		return nil, err
	}
	return &httpapi.Block{Block: block, Hash: head.Hash, Certificate: cert, Size: head.Size, FinalityMs: head.FinalityMs}, nil
}

// HeadAt implements httpapi.Chain.
func (c *Chain) HeadAt(_ context.Context, height uint64) (*httpapi.BlockHead, error) {
	shared, err := c.head(c.from.Store, height)
	if err != nil {
		return nil, c.absent(height, err)
	}
	head := *shared
	head.FinalityMs = c.finalities.of(height)
	return &head, nil
}

// block returns the block of a height, which must not be above the tip of a view. Other requests share it.
func (c *Chain) block(from blockSource, height uint64) (*chain.Block, error) {
	if newest := c.newest.Load(); newest != nil && newest.Header.Height == height {
		return newest, nil
	}
	stored, err := c.blocks.get(height, func() (storedBlock, int, error) {
		stored, err := c.readStored(from, height)
		if err != nil {
			return stored, 0, err
		}
		return stored, stored.memory(), nil
	})
	return stored.Block, err
}

// maxDecoding is how many blocks are read at once. Each takes several times its size, also for a lookup with a small answer.
const maxDecoding = 8

// readStored waits for a turn, and reads a block.
func (c *Chain) readStored(from blockSource, height uint64) (storedBlock, error) {
	c.decoding <- struct{}{}
	defer func() { <-c.decoding }()
	return readStored(from, height)
}

// head is [Chain.block] for those who need no transaction. It leaves the cache of blocks to the others.
func (c *Chain) head(from blockSource, height uint64) (*httpapi.BlockHead, error) {
	return c.heads.get(height, func() (*httpapi.BlockHead, int, error) {
		if stored, found := c.blocks.find(height); found {
			return stored.head(), headBytes, nil
		}
		stored, err := c.readStored(from, height)
		if err != nil {
			return nil, 0, err
		}
		return stored.head(), headBytes, nil
	})
}

// heightOf is [store.Store.HeightOf], but takes the hashes of blocks from the cache.
func (c *Chain) heightOf(hash chain.Hash) (uint64, error) {
	places, err := c.from.Store.BlockPlaces(hash)
	if err != nil {
		return 0, err
	}
	for _, at := range places {
		head, err := c.head(c.from.Store, at.Height)
		if err != nil {
			return 0, err
		}
		if head.Hash == hash {
			return at.Height, nil
		}
	}
	return c.from.Store.HeightOf(hash)
}

// blockReader keeps the block that it read last.
type blockReader struct {
	of   *Chain
	last *chain.Block
}

// at returns the block of a height, or an error of the API.
func (r *blockReader) at(height uint64) (_ *chain.Block, err error) {
	if r.last == nil || r.last.Header.Height != height {
		r.last, err = r.of.block(r.of.from.Store, height)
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
