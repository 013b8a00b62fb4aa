package replica

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

// commit makes a decided block durable, in one batch, and opens the next height.
// On a full disk the replica stalls, and nothing has changed.
func (r *Replica) commit(b *chain.Block, raw []byte, hash chain.Hash, cert *chain.Certificate) {
	out := r.outcomes[hash]
	if out == nil {
		r.fail(fmt.Errorf("block %d was decided and not executed", b.Header.Height))
		return
	}
	start := r.cfg.Observer.start()
	err := r.write(b, raw, hash, cert, out)
	if r.writeFailed(fmt.Sprintf("commit block %d", b.Header.Height), err) {
		return
	}
	r.cfg.Observer.synced("store", start)
	// On a full disk the old log records stay. That is harmless: their height is decided, and the next commit clears them.
	if err := r.wal.Truncate(); err != nil && !noSpace(err) {
		r.fail(fmt.Errorf("clear the consensus log: %w", err))
		return
	}
	if err := r.pool.Committed(out); err != nil {
		r.fail(fmt.Errorf("update the pool: %w", err))
		return
	}
	r.sizer.decided(weightOf(out.Txs), proposedWeights(r.core.ProposedBefore(cert.Round)), &r.tip.params)
	r.prevSet = r.tip.set
	r.observeDecision(b, len(raw), hash, cert, out)
	wasWaiting := r.awaitsRecovery()
	r.tip = tip{
		height: b.Header.Height, hash: hash, time: b.Header.Time, cert: cert,
		params: out.Params, version: out.Version(), seed: out.System.Seed, pending: out.Pending,
		set: r.recoveries.SetAt(b.Header.Height+1, out.Next),
	}
	if wasWaiting && !r.awaitsRecovery() {
		r.fail(r.startCore(nil))
		return
	}
	r.begin(nil)
}

func (r *Replica) write(b *chain.Block, raw []byte, hash chain.Hash, cert *chain.Certificate, out *ledger.Outcome) error {
	return r.cfg.Store.Commit(store.Commit{
		Height: b.Header.Height, BlockHash: hash, Block: raw, Certificate: chain.Encode(cert),
		TxIDs: out.TxIDs, State: out.Changes, Local: append(r.drawRecords(len(raw)), DecisionRecords(out.Txs)...), Tree: out.Tree,
		Slots: out.Slots, Payouts: out.Payouts,
	})
}

// rules are those of the height after the tip.
func (r *Replica) rules() consensus.Rules {
	return consensus.Rules{
		Genesis: r.genesis, Height: r.tip.height + 1, Set: r.voters(), Seed: r.tip.seed, Params: r.tip.params, Signatures: r.cfg.Signatures,
		Override: r.override(),
	}
}

func (r *Replica) begin(rec *consensus.Recovery) {
	r.outcomes, r.firstSeen = map[chain.Hash]*ledger.Outcome{}, map[chain.Hash]uint64{}
	r.building = nil
	r.workReported = false
	r.attempts = attempts{}
	r.draft = draft{}
	r.requests = [requestedRounds]proposalRequest{}
	clear(r.peerRounds)
	r.heightOpened = true
	r.checkReadiness()
	height := r.tip.height + 1
	r.signingDisabled = r.lostVoteHistory(height, rec)
	if r.signingDisabled {
		r.log.Error("the consensus log lacks votes that this validator signed, so its lock is unknown: it signs again from the next height on",
			"height", height, "signed", r.cfg.Signer.State().String())
	}
	r.signalledVersion = r.wantedVersion()
	r.handle(consensus.Begin{Rules: r.rules(), ParentTime: r.tip.time, Version: r.signalledVersion, Recovered: rec})
	if r.tip.params.MaxIdle > 0 {
		due := r.tip.time + r.tip.params.MaxIdle
		if now := r.cfg.Ports.Now(); due > now {
			r.cfg.Ports.SetTimer(consensus.Timer{Height: height, Step: consensus.StepIdle}, due-now)
		}
	}
}

// ApplyCertified takes a block with its commit certificate from a peer that is ahead,
// verifies both, and commits the block. An [ErrHostile] error is the sender's
// fault; after [store.ErrNoSpace] call it again when there is space; any other
// error stops the replica.
func (r *Replica) ApplyCertified(raw, rawCert []byte) error {
	if !r.retryStalled() {
		return r.stoppedError()
	}
	if err := r.checkVersion(raw, rawCert); err != nil {
		return err
	}
	b, err := chain.DecodeBlock(raw, int(r.tip.params.MaxBytes))
	if err != nil {
		return errors.Join(ErrHostile, err)
	}
	if b.Header.Height != r.core.Height() {
		return nil // decided in the meantime
	}
	var cert chain.Certificate
	if err := chain.Decode(rawCert, &cert, chain.MaxBlockBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	hash := b.Header.Hash()
	if err := r.recoveries.VerifyCertificate(r.tip.set, r.genesis, b.Header.Height, hash, &cert, r.cfg.Signatures); err != nil {
		return errors.Join(ErrHostile, err)
	}
	if err := r.core.Rules().VerifyHeader(b); err != nil {
		return errors.Join(ErrHostile, err)
	}
	r.checkOwnSignature(r.tip.set, &b.Header, &cert)
	if r.err != nil || r.diskFull {
		return r.stoppedError()
	}
	if err := r.execute(b, hash); err != nil {
		r.fail(fmt.Errorf("block %d is certified by more than two thirds of the stake and this node finds it invalid: %w", b.Header.Height, err))
		return r.err
	}
	r.commit(b, raw, hash, &cert)
	return r.stoppedError()
}

// checkOwnSignature stops a node whose key has signed a block or precommit that its
// sign-state has no record of: another process uses the key, or the volume is an
// old copy. set is the validator set of the block.
func (r *Replica) checkOwnSignature(set *stake.Set, h *chain.Header, c *chain.Certificate) {
	i, ok := consensus.OwnIndex(set, r.cfg.Self, r.cfg.Key)
	if !ok {
		return
	}
	s := r.cfg.Signer.State()
	precommit := signer.Slot{Height: c.Height, Round: c.Round, Kind: signer.Precommit}
	header := signer.Slot{Height: h.Height, Round: h.Round, Kind: signer.Proposal}
	switch {
	case c.Signers[i/8]&(1<<(i%8)) != 0 && s.Compare(precommit) < 0:
		r.onForeignSignature(precommit)
	case h.Forger == r.cfg.Self && s.Compare(header) < 0:
		r.onForeignSignature(header)
	}
}

// checkBase is checkOwnSignature for the block that the store begins with, which [Replica.ApplyCertified] never sees. After a join by
// snapshot it is the only block.
func (r *Replica) checkBase() {
	if r.err != nil || r.tip.height <= 1 || r.cfg.Store.Base() != r.tip.height {
		return
	}
	b, err := r.readTip()
	if err != nil {
		r.fail(err)
		return
	}
	r.checkOwnSignature(r.prevSet, &b.Header, r.tip.cert)
}
