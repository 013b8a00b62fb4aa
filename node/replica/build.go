package replica

import (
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
	if !r.attempts.allowed(r.cfg.Ports.Uptime()) {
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
	if r.override().Carried != nil {
		return nil, nil // only a member that has that block can propose
	}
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

	block := &chain.Block{Header: h, Certificate: r.tip.cert}
	var ids []chain.Hash
	block.Evidence, block.Txs, ids = r.choose(r.sizer.maxTxs(b.Round, p), r.sizer.maxWeight(b.Round, p))
	if !r.isDue(block) {
		return nil, nil
	}
	setBodyRoots(block)
	selected := block.Header
	drafted := r.sendDraft(block, ids)

	out, refused, err := r.applySelection(block, ids, seed)
	if err != nil {
		r.log.Error("failed to build a block", "height", h.Height, "error", err)
	}
	if err != nil || !r.isDue(block) {
		r.attempts.fail(r.cfg.Ports.Uptime())
		r.dropRefused(refused)
		return nil, nil
	}

	// What the block itself excludes, as a freeze does a payment, stays in the pool until the block is final: another
	// one may be decided. If the block is empty, the decided state has refused it.
	if len(block.Txs)+len(block.Evidence) == 0 {
		r.dropRefused(refused)
	}

	setExecutionRoots(&block.Header, out)
	sameBody := block.Header.TxRoot == selected.TxRoot && block.Header.Evidence == selected.Evidence
	if drafted && sameBody {
		r.draft.hash = block.Header.Hash()
	}
	return block, out
}

func (r *Replica) isDue(b *chain.Block) bool {
	return r.checkDue(b) == nil
}

func setBodyRoots(b *chain.Block) {
	b.Header.TxRoot = chain.MerkleRoot(b.Txs)
	b.Header.Evidence = chain.MerkleRoot(b.Evidence)
}

// choose selects the evidence and transactions of a block. Evidence gets at most
// half of the bytes, so that it cannot crowd out transactions. ids are those of txs.
func (r *Replica) choose(maxTxs, maxWeight int) (evidence, txs [][]byte, ids []chain.Hash) {
	if record := r.recoveries.Opening(r.tip.height + 1); record != nil {
		return [][]byte{chain.Encode(&record.Recovery)}, nil, nil
	}
	if r.recoveries.MustBeEmpty(r.tip.height + 1) {
		return nil, nil, nil
	}

	room := r.maxBodyBytes()
	evidence = r.usableEvidence(room / 2)
	for _, e := range evidence {
		room -= len(e) + encodedLength
	}
	limits := mempool.Limits{Txs: maxTxs, Bytes: room, Weight: maxWeight, MinTxs: int(r.tip.params.MinTxs)}
	selected := r.pool.SelectWithin(limits)
	txs, ids = slices.Grow(txs, len(selected)), slices.Grow(ids, len(selected))
	for _, tx := range selected {
		txs = append(txs, tx.Raw)
		ids = append(ids, tx.ID)
	}
	return evidence, txs, ids
}
