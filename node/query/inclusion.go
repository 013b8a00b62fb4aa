package query

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/store"
)

// Inclusion implements httpapi.Chain.
func (c *Chain) Inclusion(_ context.Context, tx *httpapi.Tx) (chain.Hash, *api.InclusionProof, error) {
	// The tree comes first: a request that waits for another's tree must not hold a block meanwhile.
	tree, err := c.trees.get(tx.Height, func() (*txTree, int, error) {
		block, err := c.block(c.from.Store, tx.Height)
		if err != nil {
			return nil, 0, c.absent(tx.Height, err)
		}
		return treeOf(block)
	})
	if err != nil {
		return chain.Hash{}, nil, err
	}
	block, err := c.block(c.from.Store, tx.Height)
	if err != nil {
		return chain.Hash{}, nil, c.absent(tx.Height, err)
	}

	return tree.block, &api.InclusionProof{
		TxRoot: block.Header.TxRoot, Index: uint64(tx.Index), Count: uint64(len(block.Txs)),
		Path: tree.path(block.Txs, tx.Index), Transaction: tx.Raw,
	}, nil
}

// groupTxs is how many transactions are below one leaf of a [txTree], and so how many a proof hashes. It is a power of
// two, which makes each group a subtree.
const groupTxs = 8

// txTree is the upper part of the Merkle tree of a block's transactions. It takes 8 bytes for each.
type txTree struct {
	block  chain.Hash
	levels [][]chain.Hash // from the roots of the groups to the root of all
}

// treeOf hashes a block that has transactions, and returns how many bytes its tree takes.
func treeOf(b *chain.Block) (tree *txTree, bytes int, err error) {
	level := make([]chain.Hash, (len(b.Txs)+groupTxs-1)/groupTxs)
	for i := range level {
		level[i] = chain.MerkleRoot(group(b.Txs, i))
	}

	tree = &txTree{block: b.Header.Hash(), levels: [][]chain.Hash{level}}
	for len(level) > 1 {
		level = parents(level)
		tree.levels = append(tree.levels, level)
	}
	if len(level) == 0 || level[0] != b.Header.TxRoot {
		return nil, 0, fmt.Errorf("the transactions of block %d are not the ones its header names: %w", b.Header.Height, store.ErrCorrupt)
	}
	return tree, (2*len(tree.levels[0]) + 2*len(tree.levels)) * len(chain.Hash{}), nil
}

// group returns the transactions below leaf i.
func group(txs [][]byte, i int) [][]byte { return txs[i*groupTxs : min((i+1)*groupTxs, len(txs))] }

// parents returns the next level of a tree, as in [chain.MerkleRoot]. A last node without a sibling moves up unchanged.
func parents(level []chain.Hash) []chain.Hash {
	up := make([]chain.Hash, 0, (len(level)+1)/2)
	for ; len(level) > 1; level = level[2:] {
		up = append(up, chain.Sum([]byte{1}, level[0][:], level[1][:]))
	}
	return append(up, level...)
}

// path is [chain.MerkleProof] of a transaction of the tree's block, and never nil.
func (t *txTree) path(txs [][]byte, index int) []chain.Hash {
	at := index / groupTxs
	path := append([]chain.Hash{}, chain.MerkleProof(group(txs, at), index%groupTxs)...)
	for _, level := range t.levels {
		if sibling := at ^ 1; sibling < len(level) {
			path = append(path, level[sibling])
		}
		at /= 2
	}
	return path
}
