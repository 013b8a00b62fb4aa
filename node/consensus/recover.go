package consensus

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// restore continues an interrupted height. It signs nothing: own votes were signed
// before the process ended, and are counted again.
func (c *Core) restore(r *Recovery) {
	c.round = max(c.round, r.Round, uint64(max(r.LockedRound, 0)))
	for _, v := range r.OwnVotes {
		c.round = max(c.round, v.signed.Vote.Round)
	}
	// The lock comes first, so that its block is not evicted by other proposals,
	// and the round of its proof is kept however old it is.
	if r.LockedRound >= 0 {
		c.lockedRound, c.lockedHash = r.LockedRound, r.LockedHash
	}
	if r.Carried != nil {
		c.restoreCarried(r.Carried)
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

// restoreCarried makes the block that a recovery record carries the valid value, so that this node proposes it again.
func (c *Core) restoreCarried(b *chain.Block) {
	prevotes := c.rules.Override.Carried
	first := &Proposal{block: b, signed: chain.SignedProposal{
		Height: b.Header.Height, Round: b.Header.Round, ValidRound: -1, BlockHash: prevotes.BlockHash, Block: chain.Encode(b),
	}}
	c.blocks[prevotes.BlockHash] = &candidate{block: b, from: first, persisted: true}
	c.validRound, c.validHash = int64(prevotes.Round), prevotes.BlockHash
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
