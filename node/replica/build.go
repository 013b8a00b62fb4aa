package replica

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/stake"
)

// maxBodyBytes is how many bytes a block has for evidence and transactions, after its header and the certificate of its parent, whose
// validators may have been many more.
func (r *Replica) maxBodyBytes() int {
	room := int(r.tip.params.MaxBytes) - 4<<10
	if r.tip.cert != nil {
		room -= len(chain.Encode(r.tip.cert))
	}
	return room
}

// retryBuild makes the block the core asked for, as soon as a valid one can be
// made: transactions may arrive while the step lasts.
func (r *Replica) retryBuild() {
	b := r.building
	if b == nil || r.err != nil || r.diskFull {
		return
	}
	if b.Height != r.core.Height() || b.Round != r.core.Round() || r.core.StepName() != consensus.StepPropose {
		r.building = nil
		return
	}
	// The parent's time may be ahead of this node's clock. Waiting for the clock would give a forger that sets its block times ahead on
	// purpose most of the chain, so the next block follows at once, an instant later.
	block, outcome := r.build(b, max(r.cfg.Ports.Now(), r.tip.time+1))
	if block == nil {
		return
	}
	r.building = nil
	r.keepOutcome(block.Header.Hash(), outcome)
	r.noteFirstSeen(block.Header.Hash(), r.cfg.Ports.Uptime())
	r.handle(consensus.Built{Height: b.Height, Round: b.Round, Block: block})
}

// build forges a block with the given time on the tip, or returns nil when none would be valid.
func (r *Replica) build(b *consensus.Build, time uint64) (*chain.Block, *ledger.Outcome) {
	p := &r.tip.params
	h := chain.Header{
		Version: r.wantedVersion(), Genesis: r.genesis, Height: b.Height, Round: b.Round,
		Forger: r.cfg.Self, Time: time, Parent: r.tip.hash, Set: r.tip.set.Hash(),
	}
	if r.tip.cert != nil {
		h.Certificate = r.tip.cert.Hash()
	}
	if h.Round == 0 {
		proof := r.cfg.Signer.VRFProve(stake.VRFInput(r.genesis, r.tip.seed, h.Height))
		h.VRFProof = proof[:]
	}
	seed, err := seedAfter(r.tip.seed, &h)
	if err != nil {
		r.fail(err)
		return nil, nil
	}
	for r.err == nil {
		evidence, raws := r.choose(r.sizer.maxTxs(b.Round, p), r.sizer.maxWeight(b.Round, p))
		if ledger.Due(p, &h, len(raws), len(evidence), r.tip.time, r.tip.pending) != nil {
			return nil, nil
		}
		block := &chain.Block{Header: h, Txs: raws, Evidence: evidence, Certificate: r.tip.cert}
		block.Header.TxRoot = chain.MerkleRoot(raws)
		block.Header.Evidence = chain.MerkleRoot(evidence)
		drafted := r.sendDraft(block)

		out, err := r.applyInput(r.input(&h, seed, raws, evidence, r.tip.cert))
		if badEvidence, ok := errors.AsType[*ledger.EvidenceError](err); ok {
			r.log.Warn("evidence dropped", "error", badEvidence)
			r.evidence = slices.DeleteFunc(r.evidence, func(e *chain.Evidence) bool { return bytes.Equal(chain.Encode(e), evidence[badEvidence.Index]) })
			continue
		}
		if errors.As(err, new(*ledger.TxError)) {
			err = r.dropRefused(&h, seed, raws, evidence)
			if err == nil {
				continue
			}
		}
		if err != nil {
			r.log.Error("forging failed", "height", h.Height, "error", err)
			return nil, nil
		}

		setExecutionRoots(&block.Header, out)
		if drafted {
			r.draft.hash = block.Header.Hash()
		}
		return block, out
	}
	return nil, nil
}

// choose selects the evidence and transactions of a block. Evidence gets at most
// half of the bytes, so that it cannot crowd out transactions.
func (r *Replica) choose(maxTxs, maxWeight int) (evidence, txs [][]byte) {
	room := r.maxBodyBytes()
	evidence = r.usableEvidence(room / 2)
	for _, e := range evidence {
		room -= len(e) + encodedLength
	}
	limits := mempool.Limits{Txs: maxTxs, Bytes: room, Weight: maxWeight, MinTxs: int(r.tip.params.MinTxs)}
	for _, tx := range r.pool.SelectWithin(limits) {
		txs = append(txs, tx.Raw)
	}
	return evidence, txs
}

// dropRefused removes the transactions that the state refuses from the pool, all
// at once: they pay no fee, so many of them must cost the forger one more
// execution and not one each.
func (r *Replica) dropRefused(h *chain.Header, seed chain.Hash, txs, evidence [][]byte) error {
	dropped := 0
	var because error
	refused := func(i int, why error) {
		code := chain.RefusedMalformed
		if refusal := new(chain.Refusal); errors.As(why, &refusal) {
			code = refusal.Code
		}
		if code == chain.RefusedNonceGap && dropped > 0 {
			return // its predecessor is dropped: it may become valid again
		}
		dropped++
		if dropped == 1 {
			because = why
		}
		r.pool.Remove(code, chain.Sum(chain.BodyOf(txs[i])))
	}
	in := r.input(h, seed, txs, evidence, r.tip.cert)
	in.Refused = refused
	_, err := r.applyInput(in)
	if invalid := new(ledger.TxError); errors.As(err, &invalid) { // before any was applied
		refused(invalid.Index, invalid.Err)
		err = nil
	}
	if dropped > 0 {
		r.log.Warn("transactions dropped from the pool", "transactions", dropped, "first_error", because)
	}
	return err
}

// input is a block for the ledger. Its certificate is that in the block: others may hold other signatures of the same parent.
func (r *Replica) input(h *chain.Header, seed chain.Hash, txs, evidence [][]byte, cert *chain.Certificate) ledger.Input {
	return ledger.Input{
		Genesis: r.genesis, Version: h.Version, Height: h.Height, Round: h.Round, Time: h.Time, Forger: h.Forger, Seed: seed,
		Certificate: cert, Txs: txs, Evidence: evidence,
		Decoded: r.pool.Decoded, Cached: r.cfg.Store.CachedParties, Signatures: r.cfg.Signatures, Sets: &r.sets,
	}
}

func (r *Replica) applyInput(in ledger.Input) (*ledger.Outcome, error) {
	start := r.cfg.Observer.start()
	state := &watchedStore{values: r.cfg.Store.StateReader(), tree: r.cfg.Store.Tree()}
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
	out, err := r.outcomeOf(b)
	if err != nil {
		return err
	}
	if err := ledger.CheckRoots(&b.Header, out); err != nil {
		return err
	}
	r.keepOutcome(hash, out)
	return nil
}

// outcomeOf makes all checks of [Replica.execute], except that of the roots which the execution gives.
func (r *Replica) outcomeOf(b *chain.Block) (*ledger.Outcome, error) {
	h := &b.Header
	if h.Parent != r.tip.hash {
		return nil, errors.New("its parent is not the last decided block")
	}
	if h.Height > 1 {
		err := r.prevSet.VerifyCertificate(r.genesis, r.tip.height, r.tip.hash, b.Certificate, r.cfg.Signatures)
		if err != nil {
			return nil, err
		}
	}
	if err := ledger.Due(&r.tip.params, h, len(b.Txs), len(b.Evidence), r.tip.time, r.tip.pending); err != nil {
		return nil, err
	}
	seed, err := r.core.Rules().NextSeed(h)
	if err != nil {
		return nil, err
	}
	return r.applyInput(r.input(h, seed, b.Txs, b.Evidence, b.Certificate))
}

func (r *Replica) startHeightIfDue() {
	if r.err != nil || r.diskFull || r.core.StepName() != consensus.StepIdle {
		return
	}
	r.pool.Expire()
	if r.hasWork() && r.applicable() {
		r.handle(consensus.Work{Height: r.core.Height()})
	}
}

// applicable executes the transactions of the pool on trial, if the height would start for other than payments. With transactions that
// no block can have, such as two registrations of one key, every round would fail.
func (r *Replica) applicable() bool {
	pool, least := r.pool.Stats(), r.tip.params.MinTxs
	enoughPayments := uint64(pool.Executable) >= least+uint64(pool.Special)
	paymentsAreSafe := pool.Overriding == 0 || least == 1 // what overrides a payment is in the block itself
	if pool.Special == 0 || enoughPayments && paymentsAreSafe {
		return true
	}
	h := chain.Header{
		Version: r.wantedVersion(), Height: r.tip.height + 1, Forger: r.tip.set.At(0).Address,
		Time: max(r.cfg.Ports.Now(), r.tip.time+1),
	}
	_, txs := r.choose(int(r.tip.params.MaxTxs), math.MaxInt)
	if err := r.dropRefused(&h, r.tip.seed, txs, nil); err != nil {
		r.log.Error("trying the transactions of the pool failed", "height", h.Height, "error", err)
	}
	return r.hasWork()
}

// hasWork reports whether this node has a reason to start the next height; [ledger.Due] decides whether the block itself is due.
func (r *Replica) hasWork() bool {
	p := &r.tip.params
	if uint64(r.pool.Executable()) >= p.MinTxs {
		return true
	}
	return p.MaxIdle > 0 &&
		(r.tip.height == 0 || r.tip.pending || len(r.evidence) > 0 || r.cfg.Ports.Now() >= r.tip.time+p.MaxIdle)
}
