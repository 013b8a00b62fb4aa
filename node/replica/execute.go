package replica

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// input is a block for the ledger. Its certificate is that in the block: others may hold other signatures of the same parent.
func (r *Replica) input(h *chain.Header, seed chain.Hash, txs, evidence [][]byte, cert *chain.Certificate) ledger.Input {
	in := ledger.Input{
		Genesis: r.genesis, Version: h.Version, Height: h.Height, Round: h.Round, Time: h.Time, Forger: h.Forger, Seed: seed,
		Certificate: cert, Txs: txs, Evidence: evidence,
		Decoded: r.pool.Decoded, Cached: r.cfg.Store.CachedParties, Signatures: r.cfg.Signatures, Sets: &r.sets,
	}
	if record := r.recoveries.Opening(h.Height); record != nil {
		in.Recovery = &record.Recovery
	}
	return in
}

func (r *Replica) applyInput(in ledger.Input) (*ledger.Outcome, error) {
	return r.applyOn(&watchedStore{values: r.cfg.Store.StateReader(), tree: r.cfg.Store.Tree()}, in)
}

func (r *Replica) applyOn(state *watchedStore, in ledger.Input) (*ledger.Outcome, error) {
	start := r.cfg.Observer.start()
	out, err := ledger.Apply(state, state, in)
	if o := &r.cfg.Observer; o.Executed != nil && o.Clock != nil {
		o.Executed(o.Clock().Sub(start))
	}
	if state.err != nil { // a fault of this node's disk, and not of the block
		r.fail(fmt.Errorf("read the state to execute a block: %w", state.err))
		return nil, r.err
	}
	return out, err
}

// execute checks another validator's block against the decided state, and keeps
// the outcome for the commit. When the state cannot be read the replica stops, and
// the error is not about the block.
func (r *Replica) execute(b *chain.Block, hash chain.Hash) error {
	if r.outcomes[hash] != nil {
		return nil // forged here, executed as a draft, or proposed before
	}
	out, err := r.outcomeOf(b, nil)
	if err != nil {
		return err
	}
	if err := ledger.CheckRoots(&b.Header, out); err != nil {
		return err
	}
	r.keepOutcome(hash, out)
	return nil
}

// outcomeOf makes all checks of [Replica.execute], except that of the roots which the execution gives. ids are those that
// a draft has named for the transactions, or nil.
func (r *Replica) outcomeOf(b *chain.Block, ids []chain.Hash) (*ledger.Outcome, error) {
	in, err := r.checkedInput(b)
	if err != nil {
		return nil, err
	}
	in.Decoded = r.pool.Expecting(ids)
	return r.applyInput(in)
}

// checkedInput makes the checks of the next block that need no execution.
func (r *Replica) checkedInput(b *chain.Block) (ledger.Input, error) {
	h := &b.Header
	if h.Parent != r.tip.hash {
		return ledger.Input{}, errors.New("its parent is not the last decided block")
	}
	if h.Height > 1 {
		err := r.recoveries.VerifyCertificate(r.prevSet, r.genesis, r.tip.height, r.tip.hash, b.Certificate, r.cfg.Signatures)
		if err != nil {
			return ledger.Input{}, err
		}
	}
	if err := r.checkDue(b); err != nil {
		return ledger.Input{}, err
	}
	rules := r.rules()
	seed, err := rules.NextSeed(h)
	if err != nil {
		return ledger.Input{}, err
	}
	return r.input(h, seed, b.Txs, b.Evidence, b.Certificate), nil
}
