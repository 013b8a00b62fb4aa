package mempool_test

import (
	"errors"
	"iter"
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// modelBlock is the tip of one possible chain on the real ledger. It has one transaction, or none if it only switches to version 4.
type modelBlock struct {
	parent  *modelBlock
	version uint64
	tx      *chain.Tx
	values  map[string][]byte

	next map[chain.Hash]*modelBlock // the results of [market.extend] so far, by the transaction's ID
}

func (b *modelBlock) Get(key []byte) ([]byte, error) { return b.values[string(key)], nil }

// Apply stands for the state tree, whose root the model does not need.
func (*modelBlock) Apply(tree.Version, tree.Version, []tree.Update) (tree.Hash, *tree.Delta, error) {
	return chain.Hash{}, nil, nil
}

// withTxs yields the blocks that have a transaction, from b backwards.
func (b *modelBlock) withTxs() iter.Seq[*modelBlock] {
	return func(yield func(*modelBlock) bool) {
		for at := b; at != nil; at = at.parent {
			if at.tx != nil && !yield(at) {
				return
			}
		}
	}
}

// withNonce returns the final transaction with a nonce, or nil.
func (b *modelBlock) withNonce(nonce uint64) *chain.Tx {
	for at := range b.withTxs() {
		if at.tx.Nonce == nonce {
			return at.tx
		}
	}
	return nil
}

// extend returns the block with tx after b, or nil if the ledger refuses it. Many races try the same chains, so it keeps the result.
func (m *market) extend(b *modelBlock, tx *chain.Tx) *modelBlock {
	version, id := uint64(chain.Version4), chain.Hash{} // the switch, if tx is nil
	if tx != nil {
		version, id = b.version, tx.ID()
	}
	if _, isKnown := b.next[id]; !isKnown {
		b.next[id] = m.applyUnsigned(b, version, tx)
	}
	return b.next[id]
}

func (m *market) applyUnsigned(b *modelBlock, version uint64, tx *chain.Tx) *modelBlock {
	var system ledger.System
	_, err := ledger.Load(b, ledger.SystemKey(), &system)
	m.must(err)

	in := ledger.Input{Genesis: m.genesis, Version: version, Height: system.Height + 1, Time: system.Time + 1, Forger: forger.addr}
	if tx != nil {
		signed := &chain.SignedTx{Tx: *tx, Signature: chain.Signature{1}}
		signed.Tx.Fee, signed.Tx.ValidUntil = 100, 1_000_000
		if tx.Kind == chain.TxDeal {
			signed.Signature, signed.Approvals = chain.Signature{}, []chain.Approval{{Account: tx.From, Key: tx.From}}
		}
		in.Txs = [][]byte{chain.Encode(signed)}
		in.Decoded = func([]byte) (ledger.Admitted, bool) { return ledger.Admitted{Tx: signed, ID: signed.Tx.ID()}, true }
	}
	out, err := ledger.Apply(b, b, in)
	if _, refused := errors.AsType[*chain.Refusal](err); refused {
		return nil
	}
	m.must(err)

	next := &modelBlock{parent: b, version: version, tx: tx, values: maps.Clone(b.values), next: map[chain.Hash]*modelBlock{}}
	for _, kv := range out.Changes {
		next.values[string(kv.Key)] = kv.Value
	}
	return next
}
