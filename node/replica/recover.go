package replica

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/wal"
)

// recover restores from the records of the undecided height what the core needs to
// continue. Records of earlier heights are obsolete; messages that the signer did
// not sign were never sent, and are dropped.
func (r *Replica) recover(records []wal.Record) (*consensus.Recovery, error) {
	rec := &consensus.Recovery{LockedRound: -1}
	height, found := r.tip.height+1, false
	rules := r.rules()
	first := rules.Override.FirstRound // earlier rounds were under other rules
	for _, raw := range records {
		var c consensus.Record
		err := chain.Decode(raw.Data, &c, wal.MaxRecord)
		if err != nil {
			return nil, fmt.Errorf("read the consensus log: %w", err)
		}
		if c.Height != height {
			continue
		}
		found = true
		switch {
		case c.Proposal != nil:
			r.recoverProposal(&rules, rec, c.Proposal)
		case c.Lock != nil && c.Lock.Round >= first:
			err = recoverLock(&rules, rec, c.Lock)
		case c.Vote != nil && c.Vote.Round >= first:
			err = r.recoverVote(&rules, rec, c.Vote)
		}
		if err != nil {
			return nil, err
		}
	}
	if s := r.cfg.Signer.State(); s.Height == height {
		rec.Round, found = s.Round, true
	}
	if !found {
		return nil, nil
	}
	r.log.Info("continuing an interrupted height", "height", height, "round", rec.Round,
		"own_votes", len(rec.OwnVotes), "locked_round", rec.LockedRound)
	return rec, nil
}

// lostVoteHistory reports whether the signer has signed votes of a height that are
// not in the consensus log: the log was lost, or the chain is being fetched again
// under a newer sign-state. The validator's lock is then unknown, and a vote for
// another block in a later round could fork the chain. The log is written in order,
// so it is enough to look for the latest vote.
func (r *Replica) lostVoteHistory(height uint64, rec *consensus.Recovery) bool {
	last, voted := r.lastSignedVote(height)
	if !voted || r.signerStopped() {
		return false
	}
	if r.awaitsRecovery() || last.Round < r.override().FirstRound {
		return false // see checkKnowsVotes
	}
	return rec == nil || !slices.ContainsFunc(rec.OwnVotes, func(v consensus.Vote) bool {
		own := v.Signed().Vote
		return own.Kind == last.Kind && own.Round == last.Round
	})
}

// lastSignedVote returns the kind and round of the latest vote that the signer has signed at a height.
func (r *Replica) lastSignedVote(height uint64) (last chain.Vote, voted bool) {
	s := r.cfg.Signer.State()
	if s.Height != height {
		return last, false
	}
	for back := range min(s.Round+1, signedRounds) {
		for _, kind := range []chain.VoteKind{chain.Precommit, chain.Prevote} {
			if _, ok := r.cfg.Signer.Signed(voteSlot(kind), height, s.Round-back); ok {
				return chain.Vote{Kind: kind, Height: height, Round: s.Round - back}, true
			}
		}
	}
	return last, false
}

// signedRounds is how many rounds of a height the signer keeps at most.
const signedRounds = 1024

// recoverProposal restores a proposed block. An own block was recorded before it
// was signed: either the signer has the signature, or the proposal was never sent.
// If a power loss has taken the record, the signer refuses another block for that round.
func (r *Replica) recoverProposal(rules *consensus.Rules, rec *consensus.Recovery, p *chain.SignedProposal) {
	if p.ValidRound < 0 {
		block, err := chain.DecodeBlock(p.Block, chain.MaxBlockBytes)
		if err != nil {
			r.log.Warn("recorded proposal dropped", "error", err)
			return
		}
		if block.Signature == (chain.Signature{}) {
			sig, ok := r.storedSignature(signer.Proposal, p.Height, p.Round, chain.HeaderMessage(r.genesis, p.BlockHash))
			if !ok {
				return
			}
			block.Signature = sig
			p.Block = chain.Encode(block)
		}
	}
	if c := rules.Override.Carried; c != nil && c.BlockHash == p.BlockHash {
		rec.Carried, _ = chain.DecodeBlock(p.Block, chain.MaxBlockBytes) // it was verified before it was recorded
	}
	if p.Round < rules.Override.FirstRound {
		return
	}

	verified, err := rules.VerifyProposal(p, r.cfg.Ports.Now())
	if err != nil {
		r.log.Warn("recorded proposal dropped", "error", err)
		return
	}
	rec.Proposals = append(rec.Proposals, verified)
}

func recoverLock(rules *consensus.Rules, rec *consensus.Recovery, l *consensus.LockRecord) error {
	if int64(l.Round) < rec.LockedRound {
		return nil
	}
	rec.LockedRound, rec.LockedHash = int64(l.Round), l.BlockHash
	for i := range l.Prevotes {
		v, err := rules.VerifyVote(&l.Prevotes[i], 0)
		if err != nil {
			return fmt.Errorf("the recorded proof of the lock of round %d: %w", l.Round, err)
		}
		rec.Proof = append(rec.Proof, v)
	}
	return nil
}

func (r *Replica) recoverVote(rules *consensus.Rules, rec *consensus.Recovery, v *chain.Vote) error {
	sig, ok := r.storedSignature(voteSlot(v.Kind), v.Height, v.Round, rules.VoteMessage(v))
	if !ok {
		return nil
	}
	if _, member := consensus.OwnIndex(rules.Set, r.cfg.Self, r.cfg.Key); !member {
		return nil // posnet 0.1.0 signed with the keys that it had, whatever was registered
	}
	own, err := rules.VerifyVote(&chain.SignedVote{Vote: *v, Validator: r.cfg.Self, Signature: sig}, 0)
	if err != nil {
		return fmt.Errorf("a recorded own vote: %w", err)
	}
	rec.OwnVotes = append(rec.OwnVotes, own)
	return nil
}

// storedSignature returns a signature that the signer made before, and never a new one.
func (r *Replica) storedSignature(kind signer.Kind, height, round uint64, msg []byte) (chain.Signature, bool) {
	if digest, ok := r.cfg.Signer.Signed(kind, height, round); !ok || digest != sha256.Sum256(msg) {
		return chain.Signature{}, false
	}
	return r.sign(kind, height, round, msg)
}

// compact drops what is obsolete from a consensus log that is full, as after many
// rounds of large blocks in one height, and appends the unsaved records. A crash
// leaves the old log or the new one.
func (r *Replica) compact() error {
	records, err := r.wal.Records()
	if err != nil {
		return err
	}
	keep, err := recordsToKeep(records, r.core.Height(), r.core.Holds)
	if err != nil {
		return err
	}
	r.log.Info("consensus log compacted", "height", r.core.Height(), "records", len(records), "kept", len(keep))
	return r.wal.Rotate(append(keep, r.unsaved...)...)
}

// recordsToKeep are the records that a restart in the height depends on, in their
// order: every own vote, the newest lock with its proof, the block of that lock,
// and the newest record of each other block that is held.
func recordsToKeep(records []wal.Record, height uint64, holds func(chain.Hash) bool) ([]wal.Record, error) {
	decoded := make([]consensus.Record, len(records))
	lock := -1
	for i, raw := range records {
		c := &decoded[i]
		if err := chain.Decode(raw.Data, c, wal.MaxRecord); err != nil {
			return nil, fmt.Errorf("read the consensus log: %w", err)
		}
		if c.Proposal != nil {
			c.Proposal.Block = nil // only a copy, and large
		}
		if c.Height == height && c.Lock != nil && (lock < 0 || c.Lock.Round >= decoded[lock].Lock.Round) {
			lock = i
		}
	}
	var keep []wal.Record
	seen := map[chain.Hash]bool{}
	for i, c := range slices.Backward(decoded) {
		needed := c.Vote != nil || i == lock
		if p := c.Proposal; p != nil && !seen[p.BlockHash] {
			seen[p.BlockHash] = true
			needed = holds(p.BlockHash) || lock >= 0 && decoded[lock].Lock.BlockHash == p.BlockHash
		}
		if needed && c.Height == height {
			keep = append(keep, records[i])
		}
	}
	slices.Reverse(keep)
	return keep, nil
}
