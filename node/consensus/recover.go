package consensus

import "slices"

// restore continues an interrupted height. It signs nothing: own votes were signed
// before the process ended, and are counted again.
func (c *Core) restore(r *Recovery) {
	c.round = max(r.Round, uint64(max(r.LockedRound, 0)))
	for _, v := range r.OwnVotes {
		c.round = max(c.round, v.signed.Vote.Round)
	}
	// The lock comes first, so that its block is not evicted by other proposals,
	// and the round of its proof is kept however old it is.
	if r.LockedRound >= 0 {
		c.lockedRound, c.lockedHash = r.LockedRound, r.LockedHash
	}
	for _, p := range r.Proposals {
		if p.signed.Height != c.rules.Height || !c.addBlock(p.signed.BlockHash, &p) {
			continue
		}
		c.blocks[p.signed.BlockHash].persisted = true
		if rs := c.at(p.signed.Round); rs.proposal == nil {
			rs.proposal, rs.proposer = &p, c.rules.Set.Winner(c.rules.Seed, c.rules.Height, p.signed.Round)
		}
	}
	for _, v := range slices.Concat(r.Proof, r.OwnVotes) {
		c.onVote(v)
	}
	if c.lockedRound >= 0 && c.blocks[c.lockedHash] != nil {
		c.validRound, c.validHash = c.lockedRound, c.lockedHash
	}
}

// resume continues at the step of the interrupted run, once the startup listening
// phase is over. In a height without messages the node stays idle.
func (c *Core) resume() {
	r := c.rounds[c.round]
	switch {
	case r != nil && len(r.precommits.votes[c.me]) > 0:
		c.step = StepPrecommit
	case r != nil && len(r.prevotes.votes[c.me]) > 0:
		c.step = StepPrevote
	case c.round > 0 || (r != nil && r.proposal != nil):
		c.startRound(c.round)
	}
}
