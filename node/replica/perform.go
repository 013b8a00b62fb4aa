package replica

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/wal"
)

// recordType is the type of a consensus.Record in the write-ahead log.
const recordType = 1

func (r *Replica) perform(e consensus.Effect) {
	if p, ok := e.(consensus.Persist); ok {
		if r.signingDisabled {
			return // after a restart this would look like the full history of the height
		}
		r.unsaved = append(r.unsaved, wal.Record{Type: recordType, Data: chain.Encode(&p.Record)})
		return
	}

	if p, ok := e.(consensus.SignProposal); ok && p.ValidRound < 0 {
		// The sign-state alone prevents a second proposal. The block becomes durable with the record of the first vote,
		// and a power loss before that costs only this round.
		r.appendUnsaved()
	} else {
		r.flush() // no other message may leave before its record is durable
	}
	if r.err != nil || r.diskFull {
		return
	}

	switch e := e.(type) {
	case consensus.SignVote:
		r.signVote(e.Vote)
	case consensus.SignProposal:
		r.signProposal(e)
	case consensus.Execute:
		err := r.execute(e.Block, e.Hash)
		if r.err == nil {
			r.handle(consensus.Executed{Height: r.core.Height(), Hash: e.Hash, Err: err})
		}
	case consensus.Build:
		r.building = &e
		r.retryBuild()
	case consensus.SetTimer:
		r.cfg.Ports.SetTimer(e.Timer, r.silent.startTimer(e, r.cfg.Ports.Uptime()))
	case consensus.Decide:
		r.commitDecided(e)
	case consensus.Send:
		r.sendMissing(e)
	case consensus.Report:
		r.report(e.Evidence)
	case consensus.Halt:
		r.halt(e)
	}
}

// flush makes the unsaved records durable, and all that were appended before them. On a full disk they wait for the
// next flush.
func (r *Replica) flush() {
	if len(r.unsaved) == 0 {
		return
	}
	start := r.cfg.Observer.start()
	if !r.appendUnsaved() {
		return
	}

	if err := r.wal.Sync(); err != nil {
		r.fail(fmt.Errorf("sync the consensus log: %w", err))
		return
	}
	r.cfg.Observer.synced("wal", start)
}

// appendUnsaved reports whether it has written unsaved records to the log. They then survive the end of the process,
// but not yet a power loss.
func (r *Replica) appendUnsaved() bool {
	if len(r.unsaved) == 0 || r.err != nil {
		return false
	}

	err := r.wal.Append(r.unsaved...)
	if errors.Is(err, wal.ErrFull) {
		err = r.compact()
	}
	if r.writeFailed("write the consensus log", err) {
		return false
	}
	r.unsaved = nil
	return true
}

// sign requests a signature. It reports false when the signer refuses: the node then
// signs nothing for that slot, which is always safe. It also reports false when the
// disk is full: then the replica stalls.
func (r *Replica) sign(kind signer.Kind, height, round uint64, msg []byte) (chain.Signature, bool) {
	if r.signingDisabled || r.awaitsChain() {
		return chain.Signature{}, false
	}
	_, stored := r.cfg.Signer.Signed(kind, height, round)
	start, began := r.cfg.Observer.start(), r.cfg.Ports.Uptime()
	sig, err := r.cfg.Signer.Sign(signer.Request{Kind: kind, Height: height, Round: round, Message: msg})
	switch {
	case err == nil:
		r.cfg.Observer.synced("signer", start)
		if !stored { // a signature read from the disk is verified like any other
			r.cfg.Signatures.Learn(r.cfg.Signer.ConsensusPublic(), msg, sig)
			now := r.cfg.Ports.Uptime()
			r.held.noteSignature(kind, now-began, now)
		}
		return sig, true
	case errors.Is(err, signer.ErrStopped): // logged once, by halt
	case refused(err):
		r.log.Warn("signature refused by the sign-state", "kind", kind.String(), "height", height, "round", round, "error", err)
	default:
		r.writeFailed(fmt.Sprintf("sign %s of height %d round %d", kind, height, round), err)
	}
	return chain.Signature{}, false
}

func voteSlot(k chain.VoteKind) signer.Kind {
	if k == chain.Prevote {
		return signer.Prevote
	}
	return signer.Precommit
}

func (r *Replica) signVote(v chain.Vote) {
	sig, ok := r.sign(voteSlot(v.Kind), v.Height, v.Round, r.core.Rules().VoteMessage(&v))
	if !ok {
		return
	}
	signed := chain.SignedVote{Vote: v, Validator: r.cfg.Self, Signature: sig}
	own, err := r.core.Rules().VerifyVote(&signed, r.cfg.Ports.Now())
	if err != nil {
		r.fail(fmt.Errorf("own vote does not verify; the consensus key is not the registered one: %w", err))
		return
	}
	r.cfg.Ports.Broadcast(FrameVote, chain.Encode(&signed))
	r.handle(consensus.VoteReceived{Vote: own})
}

func (r *Replica) signProposal(e consensus.SignProposal) {
	block := *e.Block
	p := chain.SignedProposal{Height: block.Header.Height, Round: e.Round, ValidRound: e.ValidRound, BlockHash: block.Header.Hash()}
	msg := chain.ProposalMessage(r.genesis, &p)
	if e.ValidRound < 0 {
		msg = chain.HeaderMessage(r.genesis, p.BlockHash)
	}
	sig, ok := r.sign(signer.Proposal, p.Height, p.Round, msg)
	if !ok {
		return
	}

	var own consensus.Proposal
	var err error
	if e.ValidRound < 0 {
		block.Signature = sig
		own, err = r.core.Rules().VerifyFresh(&block, r.cfg.Ports.Now())
	} else {
		p.Signature = sig
		p.Block = chain.Encode(&block)
		own, err = r.core.Rules().VerifyProposal(&p, r.cfg.Ports.Now())
	}
	if err != nil {
		r.fail(fmt.Errorf("own proposal does not verify: %w", err))
		return
	}
	r.log.Debug("proposal sent", "height", p.Height, "round", p.Round, "block", p.BlockHash.Short(), "txs", len(block.Txs), "valid_round", p.ValidRound)
	r.broadcastProposal(&own)
	for i := range e.Proof {
		r.cfg.Ports.Broadcast(FrameVote, chain.Encode(&e.Proof[i]))
	}
	r.handle(consensus.ProposalReceived{Proposal: own})
}

func (r *Replica) sendMissing(e consensus.Send) {
	if e.Proposal != nil {
		r.cfg.Ports.Send(e.Peer, FrameProposal, chain.Encode(e.Proposal))
	}
	for i := range e.Votes {
		r.cfg.Ports.Send(e.Peer, FrameVote, chain.Encode(&e.Votes[i]))
	}
}

func (r *Replica) noteStep() {
	round, step := r.core.Round(), r.core.StepName()
	if round == r.round && step == r.step {
		return
	}
	if round != r.round && round > 0 {
		// Each turn of an offline validator leads here, and the line of the block has its round.
		r.log.Debug("round entered", slog.Uint64("height", r.core.Height()), slog.Uint64("round", round))
	}
	r.round, r.step = round, step
	if r.cfg.Observer.Stepped != nil {
		r.cfg.Observer.Stepped(r.core.Height(), round, step)
	}
}
