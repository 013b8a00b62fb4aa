package replica

import (
	"bytes"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

// refusedTx is a transaction of the pool that an execution has refused.
type refusedTx struct {
	raw []byte
	why error
}

// applySelection executes a block that this node forges, and removes from its body what the state refuses. It never
// selects again, so it takes at most three executions, whatever reaches the pool meanwhile. ids are those of its
// transactions.
func (r *Replica) applySelection(b *chain.Block, ids []chain.Hash, seed chain.Hash) (*ledger.Outcome, []refusedTx, error) {
	// Nearly all selections are valid, and an execution that need not undo a transaction is faster.
	in := r.input(&b.Header, seed, b.Txs, b.Evidence, b.Certificate)
	in.Decoded = r.pool.Expecting(ids)
	out, err := r.applyInput(in)

	if bad, ok := errors.AsType[*ledger.EvidenceError](err); ok {
		r.log.Warn("evidence dropped", "error", bad)
		r.evidence = slices.DeleteFunc(r.evidence, func(e *chain.Evidence) bool {
			return bytes.Equal(chain.Encode(e), b.Evidence[bad.Index])
		})
		b.Evidence = b.Evidence[:bad.Index] // these were valid, and the others wait for the next block
		return r.applyEnough(b, seed)
	}
	if errors.As(err, new(*ledger.TxError)) {
		return r.applyEnough(b, seed)
	}
	return out, nil, err
}

// applyEnough is applyWithoutRefused. If that leaves too few transactions for a valid block, it tries once more with
// the overriding ones last: otherwise a freeze and the payments that it excludes would wait for each other.
func (r *Replica) applyEnough(b *chain.Block, seed chain.Hash) (*ledger.Outcome, []refusedTx, error) {
	reordered := *b
	out, refused, err := r.applyWithoutRefused(b, seed)
	if err != nil || r.isDue(b) || !slices.ContainsFunc(b.Txs, overrides) {
		return out, refused, err
	}

	reordered.Txs = overridingLast(reordered.Txs)
	otherOut, otherRefused, err := r.applyWithoutRefused(&reordered, seed)
	evaded := slices.ContainsFunc(otherRefused, func(tx refusedTx) bool { return overrides(tx.raw) })
	if err != nil || evaded || !r.isDue(&reordered) {
		return out, refused, err
	}
	*b = reordered
	return otherOut, otherRefused, nil
}

func overrides(raw []byte) bool {
	kind, _, _, ok := chain.Parties(raw)
	return ok && mempool.IsOverriding(kind)
}

func overridingLast(txs [][]byte) [][]byte {
	var others, overriding [][]byte
	for _, raw := range txs {
		if overrides(raw) {
			overriding = append(overriding, raw)
		} else {
			others = append(others, raw)
		}
	}
	return append(others, overriding...)
}

// applyWithoutRefused executes a block once, and removes the transactions that the state refuses from its body. The
// outcome is that of the remaining block.
func (r *Replica) applyWithoutRefused(b *chain.Block, seed chain.Hash) (*ledger.Outcome, []refusedTx, error) {
	var refused []refusedTx
	kept := slices.Clone(b.Txs)
	in := r.input(&b.Header, seed, b.Txs, b.Evidence, b.Certificate)
	in.Refused = func(i int, why error) {
		refused = append(refused, refusedTx{raw: b.Txs[i], why: why})
		kept[i] = nil
	}

	out, err := r.applyInput(in)
	if invalid, ok := errors.AsType[*ledger.TxError](err); ok { // its encoding or signature, which ends the execution
		in.Refused(invalid.Index, invalid.Err)
	}

	b.Txs = slices.DeleteFunc(kept, func(raw []byte) bool { return raw == nil })
	setBodyRoots(b)
	return out, refused, err
}

// dropRefused removes transactions from the pool, so that the next selection has others.
func (r *Replica) dropRefused(refused []refusedTx) {
	if len(refused) == 0 || r.err != nil {
		return
	}

	dropped := 0
	for _, tx := range refused {
		code := chain.RefusedMalformed
		if refusal, ok := errors.AsType[*chain.Refusal](tx.why); ok {
			code = refusal.Code
		}
		if code == chain.RefusedNonceGap && dropped > 0 {
			continue // its predecessor is dropped: it may become valid again
		}
		r.pool.Remove(code, chain.Sum(chain.BodyOf(tx.raw)))
		dropped++
	}
	r.log.Warn("transactions dropped from the pool", "transactions", dropped, "first_error", refused[0].why)
}
