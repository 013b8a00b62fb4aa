package query

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
)

// blockOf is a block of height 2 with so many items as its transactions.
func blockOf(count int) *chain.Block {
	b := &chain.Block{
		Evidence:    [][]byte{[]byte("evidence")},
		Certificate: &chain.Certificate{Height: 1, BlockHash: chain.Hash{1}, Signers: []byte{1}, Signatures: []chain.Signature{{2}}},
	}
	for i := range count {
		b.Txs = append(b.Txs, fmt.Appendf(nil, "%100d", i))
	}
	b.Header = chain.Header{
		Version: chain.HeaderVersion, Height: 2, Round: 1, Parent: chain.Hash{1}, Certificate: b.Certificate.Hash(),
		TxRoot: chain.MerkleRoot(b.Txs), Evidence: chain.MerkleRoot(b.Evidence),
	}
	return b
}

func FuzzCutBlock(f *testing.F) {
	for _, count := range []int{0, 1, 30} {
		raw := chain.Encode(blockOf(count))
		if _, err := chain.DecodeBlock(raw, len(raw)); err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
		f.Add(raw[:len(raw)/2])
		f.Add(raw[:len(raw)-1])
		f.Add(append(raw, 0))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		got, err := cutBlock(raw)
		if err == nil && !bytes.Equal(chain.Encode(got), raw) {
			t.Errorf("%x is read as %+v", raw, got)
		}
		if _, strictErr := chain.DecodeBlock(raw, chain.MaxBlockBytes); strictErr == nil && err != nil {
			t.Errorf("%x is a block: %v", raw, err)
		}
	})
}

func TestATreeGivesTheProofsOfTheProtocol(t *testing.T) {
	t.Parallel()
	for count := 1; count <= 8*groupTxs+1; count++ {
		b := blockOf(count)
		tree, _, err := treeOf(b)
		if err != nil {
			t.Fatalf("%d transactions: %v", count, err)
		}
		for i := range b.Txs {
			if got := tree.path(b.Txs, i); got == nil || !slices.Equal(got, chain.MerkleProof(b.Txs, i)) {
				t.Fatalf("transaction %d of %d has the path %v", i, count, got)
			}
		}
	}
}

func TestAProofHashesOnlyTheNeighboursOfItsTransaction(t *testing.T) {
	t.Parallel()
	b := blockOf(100)
	tree, _, err := treeOf(b)
	if err != nil {
		t.Fatal(err)
	}

	clear(b.Txs[groupTxs:])
	if err := chain.VerifyMerkle(b.Header.TxRoot, b.Txs[3], 3, 100, tree.path(b.Txs, 3)); err != nil {
		t.Error(err)
	}
}

func TestABlockWithAChangedTransactionHasNoProofs(t *testing.T) {
	t.Parallel()
	b := blockOf(20)
	b.Txs[17][0]++
	if _, _, err := treeOf(b); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want %v", err, store.ErrCorrupt)
	}
}
