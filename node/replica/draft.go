package replica

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
)

// A header contains the roots of its own execution. If the forger executed a block and then sent it, each height would
// take two executions, one after the other. So in round 0 it first sends a draft, which all nodes execute while it
// does. Its signature follows in a seal.
//
// The consensus core knows nothing of this: it gets the proposal that draft and seal make together. A node for which
// they make none requests the proposal, like any other that was lost.

// draft is the draft of the current height.
type draft struct {
	used  bool         // one was sent or executed; there is no second
	hash  chain.Hash   // of its header with the roots of this node's execution; zero: it is invalid
	block *chain.Block // a peer's draft with those roots, until it is sealed
	short *shortDraft  // a peer's draft, while transactions of it are missing
	sent  *sentDraft   // this node's draft, if it has transactions

	took     uint64 // milliseconds that the execution of a peer's draft took
	extended bool   // the propose step has been extended by took
}

// setExecutionRoots completes a header with the outcome of its block.
func setExecutionRoots(h *chain.Header, out *ledger.Outcome) {
	h.State = out.State
	h.Results = out.Results
	h.NextSet = out.Next.Hash()
}

// sendDraft broadcasts a block that this node is about to execute, if it is its first of round 0, and reports whether
// it did. ids are those of its transactions.
func (r *Replica) sendDraft(b *chain.Block, ids []chain.Hash) bool {
	if b.Header.Round > 0 || r.draft.used || r.signingDisabled {
		return false
	}
	r.draft.used = true
	if len(b.Txs) > 0 {
		r.draft.sent = &sentDraft{txRoot: b.Header.TxRoot, txs: b.Txs, answers: map[string]int{}}
	}

	whole := chain.Encode(&chain.Draft{Height: b.Header.Height, Block: chain.Encode(b)})
	if len(b.Txs) > 0 && r.cfg.Ports.BroadcastDraft != nil {
		r.cfg.Ports.BroadcastDraft(shorten(b, ids), whole)
	} else {
		r.cfg.Ports.Broadcast(FrameDraft, whole)
	}
	return true
}

// broadcastProposal sends this node's proposal, as a seal to the peers that have its draft.
func (r *Replica) broadcastProposal(p *consensus.Proposal) {
	signed := p.Signed()
	if signed.ValidRound >= 0 || signed.BlockHash != r.draft.hash {
		r.cfg.Ports.Broadcast(FrameProposal, chain.Encode(signed))
		return
	}
	seal := chain.Seal{Height: signed.Height, BlockHash: signed.BlockHash, Signature: p.Block().Signature}
	r.cfg.Ports.BroadcastSeal(chain.Encode(&seal), chain.Encode(signed))
}

func (r *Replica) peerDraft(peer string, key chain.PublicKey, payload []byte) error {
	var d chain.Draft
	if err := chain.Decode(payload, &d, chain.MaxProposalBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	if d.Height != r.core.Height() {
		r.keepEarly(d.Height, frame{peer, key, FrameDraft, payload})
		return nil
	}
	b, err := r.openDraft(key, d.Block)
	if b == nil {
		return err
	}
	r.executeDraft(b, nil, r.cfg.Ports.Uptime())
	return nil
}

// openDraft decodes the block of a peer's draft of the current height. It returns nil if the draft is of no use, and
// also an error if it is hostile.
func (r *Replica) openDraft(key chain.PublicKey, raw []byte) (*chain.Block, error) {
	// A draft has no signature, so only its forger's connection shows where it comes from.
	height := r.core.Height()
	forger := r.tip.set.At(r.tip.set.Winner(r.tip.seed, height, 0))
	useful := !r.draft.used && r.core.Round() == 0 && r.core.LacksProposal(0)
	if key != forger.Keys.Peer || !useful {
		return nil, nil
	}
	if _, _, _, newer := chain.NewerBlock(raw); newer {
		return nil, nil
	}

	r.draft.used = true
	b, err := chain.DecodeBlock(raw, int(r.tip.params.MaxBytes))
	if err != nil {
		return nil, errors.Join(ErrHostile, err)
	}
	if h := &b.Header; h.Height != height || h.Round != 0 || h.Forger != forger.Address {
		return nil, errors.Join(ErrHostile, errors.New("a draft of another height, round or forger"))
	}
	return b, nil
}

// executeDraft completes a peer's draft that came at some Uptime, and keeps the outcome for the block that it has become.
// ids are as in [Replica.outcomeOf].
func (r *Replica) executeDraft(b *chain.Block, ids []chain.Hash, arrivedAt uint64) {
	began := r.cfg.Ports.Uptime()
	out, err := r.outcomeOf(b, ids)
	r.draft.took = r.cfg.Ports.Uptime() - began
	if err != nil {
		// An honest forger finds the same, and proposes another block.
		r.log.Debug("draft is invalid", "height", b.Header.Height, "error", err)
		return
	}

	setExecutionRoots(&b.Header, out)
	r.draft.block = b
	r.draft.hash = b.Header.Hash()
	r.keepOutcome(r.draft.hash, out)
	r.noteFirstSeen(r.draft.hash, arrivedAt)
}

func (r *Replica) peerSeal(peer string, key chain.PublicKey, payload []byte) error {
	var s chain.Seal
	if err := chain.Decode(payload, &s, chain.MaxSealBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	if s.Height != r.core.Height() {
		r.keepEarly(s.Height, frame{peer, key, FrameSeal, payload})
		return nil
	}
	if short := r.draft.short; short != nil && key == short.forgerKey {
		short.seal = &s
		return nil
	}
	return r.sealDraft(&s)
}

// sealDraft makes the executed draft a proposal.
func (r *Replica) sealDraft(s *chain.Seal) error {
	if r.draft.block == nil || s.BlockHash != r.draft.hash {
		return nil // the draft was lost, or the forger has restarted since
	}

	b := *r.draft.block
	b.Signature = s.Signature
	verified, err := r.core.Rules().VerifyFresh(&b, r.cfg.Ports.Now())
	if err != nil {
		return errors.Join(ErrHostile, err)
	}
	r.draft.block = nil
	r.acceptProposal(verified)
	return nil
}

// extendsProposeStep reports whether a timer ends a propose step of which this node has spent time on the draft. The
// seal may be waiting, and a node that is slower than the forger would otherwise vote against every large block.
func (r *Replica) extendsProposeStep(t consensus.Timer) bool {
	return r.endsFirstProposeStep(t) && r.draft.took > 0 && !r.draft.extended
}

func (r *Replica) endsFirstProposeStep(t consensus.Timer) bool {
	return t == consensus.Timer{Height: r.core.Height(), Step: consensus.StepPropose}
}
