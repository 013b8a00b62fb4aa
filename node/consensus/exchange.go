package consensus

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// State is what this node reports to its peers about the height: see [chain.VoteState].
func (c *Core) State() chain.VoteState {
	s := chain.VoteState{Height: c.rules.Height, Round: c.round}
	for _, r := range c.reportedRounds() {
		rs := c.rounds[r]
		s.Rounds = append(s.Rounds, chain.RoundState{
			Round: r, Proposal: !c.LacksProposal(r),
			Prevotes: rs.prevotes.bitmap(), Precommits: rs.precommits.bitmap(),
		})
	}
	return s
}

// reportedRounds are the rounds that a vote state covers: always the current one
// and that of the valid value, on which progress depends, and else the newest.
func (c *Core) reportedRounds() []uint64 {
	all := c.sortedRounds()
	drop := len(all) - chain.MaxStateRounds
	return slices.DeleteFunc(all, func(r uint64) bool {
		if drop <= 0 || r == c.round || int64(r) == c.validRound {
			return false
		}
		drop--
		return true
	})
}

// HighestPrevotes returns the prevotes of the latest round in which a quorum prevoted a block, or nil.
func (c *Core) HighestPrevotes() []chain.SignedVote {
	for _, round := range slices.Backward(c.sortedRounds()) {
		prevotes := c.rounds[round].prevotes
		if hash, ok := prevotes.quorumBlock(); ok {
			return prevotes.votesFor(hash)
		}
	}
	return nil
}

// LacksProposal reports whether a peer could help this node with the proposal of a round.
func (c *Core) LacksProposal(round uint64) bool {
	r := c.rounds[round]
	return r == nil || r.proposal == nil || c.lacksQuorumBlock(r)
}

// LacksQuorumBlock reports whether a quorum of a round has voted for a block that this node does not hold.
func (c *Core) LacksQuorumBlock(round uint64) bool {
	r := c.rounds[round]
	return r != nil && c.lacksQuorumBlock(r)
}

// lacksQuorumBlock reports whether a quorum of a round voted for a block that this
// node does not hold: the forger proposed different blocks to different peers.
func (c *Core) lacksQuorumBlock(r *roundState) bool {
	for _, t := range []*tally{r.prevotes, r.precommits} {
		if h, ok := t.quorumBlock(); ok && (c.blocks[h] == nil || c.blocks[h].from == nil) {
			return true
		}
	}
	return false
}

// onPeerState sends a peer what it lacks and, in the startup listening phase,
// counts its response.
func (c *Core) onPeerState(e PeerState) {
	if e.State.Height == c.rules.Height {
		c.answer(e)
	}
	if c.mayVote || e.Validator < 0 || e.Validator >= c.rules.Set.Len() || e.State.Height > c.rules.Height {
		return
	}
	// A peer that reports a vote of ours which we do not have counts only once
	// that vote has arrived, or the claim is gone: either another process signs
	// with our key, or the peer is lying.
	if e.State.Height == c.rules.Height && c.claimsUnknownOwn(&e.State) {
		return
	}
	c.responded[c.rules.Set.At(e.Validator).Address] = true
	c.maybeStartVoting()
}

// listening reports whether this node is a validator in its startup listening phase.
func (c *Core) listening() bool { return c.me >= 0 && !c.mayVote }

// Responded is the stake of this height's validators whose vote states this node has received since its start, its own
// included, and the positions of the others. It stops counting once the node may vote.
func (c *Core) Responded() (sum uint64, missing []int) {
	for i := range c.rules.Set.Len() {
		if v := c.rules.Set.At(i); i == c.me || c.responded[v.Address] {
			sum += v.Stake
		} else {
			missing = append(missing, i)
		}
	}
	return sum, missing
}

// maybeStartVoting ends the startup listening phase when validators with more
// than two thirds of this height's stake have responded, in whichever height: a
// busy chain changes height faster than vote states are exchanged. Other
// nodes have to listen too, before they become validators.
func (c *Core) maybeStartVoting() {
	if c.mayVote || c.me < 0 {
		return
	}
	sum, _ := c.Responded()
	if c.rules.Set.Quorum(sum) {
		c.mayVote = true
		c.resume()
	}
}

// claimsUnknownOwn reports whether a peer claims to hold votes of ours that we do
// not have, of rounds in which we may still sign. Earlier rounds do not matter,
// and neither does any round once this node has halted.
func (c *Core) claimsUnknownOwn(s *chain.VoteState) bool {
	if c.me < 0 || c.halted {
		return false
	}
	has := func(bits []byte) bool { return c.me/8 < len(bits) && bits[c.me/8]&(1<<(c.me%8)) != 0 }
	for _, r := range s.Rounds {
		if r.Round < c.round {
			continue
		}
		mine := c.rounds[r.Round]
		if has(r.Prevotes) && (mine == nil || len(mine.prevotes.votes[c.me]) == 0) {
			return true
		}
		if has(r.Precommits) && (mine == nil || len(mine.precommits.votes[c.me]) == 0) {
			return true
		}
	}
	return false
}

// answer sends a peer at our height the votes and one proposal it lacks, the
// most useful first: what is final, what it and we are voting on, the rounds
// that prove a valid value, then every later round.
func (c *Core) answer(e PeerState) {
	theirs := map[uint64]chain.RoundState{}
	for _, r := range e.State.Rounds {
		theirs[r.Round] = r
	}

	out, resend := Send{Peer: e.Peer}, c.newResender(e)
	proofs := c.proofRounds(e.State.Round)
	hasChosen := false // the most useful proposal, which is the only one that the peer may get
	for _, r := range c.usefulRounds(e.State.Round, proofs) {
		rs, their := c.rounds[r], theirs[r]
		if p, id := rs.proposal, (messageID{round: r}); p != nil && !their.Proposal {
			if resend.isDue(id, p.received, transferTime(p)) && !hasChosen {
				resend.noteCopy(id)
				out.Proposal = p.Signed()
			}
			hasChosen = true
		}

		// Without the prevotes of a re-proposal the peer cannot vote for it, and it may have discarded earlier copies.
		prevotes := resend
		if proofs[int64(r)] {
			prevotes = resend.withoutMemory()
		}
		out.Votes = prevotes.appendMissing(out.Votes, rs.prevotes, their.Prevotes)
		out.Votes = resend.appendMissing(out.Votes, rs.precommits, their.Precommits)
	}

	if out.Proposal != nil {
		c.attachPrevotes(&out)
	}
	if out.Proposal != nil || len(out.Votes) > 0 {
		c.emit(out)
	}
}

// attachPrevotes adds the prevotes that justify a re-proposal, even those that the
// peer reports to have: of a validator that voted twice it may hold the other vote.
func (c *Core) attachPrevotes(out *Send) {
	p := out.Proposal
	if p.ValidRound < 0 || c.rounds[uint64(p.ValidRound)] == nil {
		return
	}
	for _, v := range c.rounds[uint64(p.ValidRound)].prevotes.votesFor(p.BlockHash) {
		if !slices.Contains(out.Votes, v) {
			out.Votes = append(out.Votes, v)
		}
	}
}

// proofRounds are the rounds whose prevotes justify a re-proposal of round at, or of a later one.
func (c *Core) proofRounds(at uint64) map[int64]bool {
	proofs := map[int64]bool{}
	for _, r := range c.sortedRounds() {
		if p := c.rounds[r].proposal; p != nil && r >= at {
			proofs[p.signed.ValidRound] = true
		}
	}
	return proofs
}

// usefulRounds are the rounds that help a peer in round at, the most useful first.
func (c *Core) usefulRounds(at uint64, proofs map[int64]bool) []uint64 {
	all := c.sortedRounds()
	rank := func(r uint64) int {
		_, final := c.rounds[r].precommits.quorumBlock()
		switch {
		case final:
			return 0
		case r == at:
			return 1
		case r == c.round && r > at:
			return 2
		case proofs[int64(r)] || int64(r) == c.validRound:
			return 3
		case r > at:
			return 4
		}
		return -1
	}
	var out []uint64
	for want := range 5 {
		for _, r := range slices.Backward(all) {
			if rank(r) == want {
				out = append(out, r)
			}
		}
	}
	return out
}

// Has reports whether a vote is counted already, and need not be verified again.
func (c *Core) Has(v *chain.SignedVote) bool {
	r := c.rounds[v.Vote.Round]
	i, ok := -1, false
	if r != nil && v.Vote.Height == c.rules.Height {
		i, ok = c.rules.Set.Index(v.Validator)
	}
	return ok && slices.ContainsFunc(r.votes(v.Vote.Kind).votes[i], func(held Vote) bool { return held.signed == *v })
}

// HasProposal reports whether a proposal is held already. Its block may be new.
func (c *Core) HasProposal(p *chain.SignedProposal) bool {
	r := c.rounds[p.Round]
	return r != nil && p.Height == c.rules.Height && r.proposal != nil &&
		r.proposal.signed.BlockHash == p.BlockHash && r.proposal.signed.ValidRound == p.ValidRound && r.proposal.signed.Signature == p.Signature
}
