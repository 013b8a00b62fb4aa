package query

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

// blockSource is the store, or a view of it.
type blockSource interface {
	Block(height uint64) ([]byte, error)
}

// storedBlock is a final block, whose transactions share the memory of its encoding.
type storedBlock struct {
	*chain.Block
	size int // bytes of its encoding
}

func readStored(from blockSource, height uint64) (storedBlock, error) {
	raw, err := from.Block(height)
	if err != nil {
		return storedBlock{}, err
	}
	block, err := cutBlock(raw)
	if err != nil {
		return storedBlock{}, fmt.Errorf("decode block %d: %w", height, err)
	}
	return storedBlock{Block: block, size: len(raw)}, nil
}

// cutBlock decodes a block without copying or hashing its transactions. The node has verified them before it stored the
// block, and the database has checksums.
func cutBlock(raw []byte) (*chain.Block, error) {
	header, err := chain.CutHeader(raw)
	if err != nil {
		return nil, err
	}
	_, list, err := chain.CutBytes(raw[1+len(header):], len(chain.Signature{}))
	if err != nil {
		return nil, err
	}
	txs, rest, err := cutTxs(list)
	if err != nil {
		return nil, err
	}

	block := new(chain.Block)
	withoutTxs := slices.Concat(raw[:len(raw)-len(list)], chain.AppendArray(nil, 0), rest)
	if err := chain.Decode(withoutTxs, block, chain.MaxBlockBytes); err != nil {
		return nil, err
	}
	block.Txs = txs
	return block, nil
}

// cutTxs takes the list of a block's transactions off b.
func cutTxs(b []byte) (txs [][]byte, rest []byte, err error) {
	count, rest, err := chain.CutArray(b)
	if err != nil {
		return nil, nil, err
	}
	if count > min(chain.MaxBlockTxs, uint64(len(rest))) {
		return nil, nil, fmt.Errorf("%w: a list of %d transactions", chain.ErrEncoding, count)
	}

	txs = make([][]byte, count)
	for i := range txs {
		txs[i], rest, err = chain.CutBytes(rest, chain.MaxBlockBytes)
		if err != nil {
			return nil, nil, err
		}
	}
	return txs, rest, nil
}

// memory is about how many bytes the block takes. All but its transactions is there both encoded and decoded.
func (b storedBlock) memory() int {
	const sliceBytes = 24
	bytes := 2 * b.size
	for _, tx := range b.Txs {
		bytes += sliceBytes - len(tx)
	}
	return bytes
}

// head returns what lists show of the block, without its FinalityMs.
func (b storedBlock) head() *httpapi.BlockHead {
	block := httpapi.Block{Block: b.Block, Hash: b.Header.Hash(), Size: b.size}
	return block.Head()
}
