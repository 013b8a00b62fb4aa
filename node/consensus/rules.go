package consensus

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stopreason"
)

// run applies the rules until none fires. Line numbers are those of
// Algorithm 1. Each rule returns whether it changed anything; their order does
// not matter for safety, and is fixed so that runs can be replayed.
func (c *Core) run() {
	for c.step != StepDecided {
		if !c.decideRule() && !c.skipRule() && !c.wakeRule() && !c.proposalRule() && !c.lockRule() && !c.nilRule() && !c.timerRules() {
			return
		}
	}
}

// wakeRule starts the first round of an idle height when there is something to decide:
// here, or at others, as a proposal or votes of more than a third of the stake
// show.
func (c *Core) wakeRule() bool {
	if c.step != StepIdle || c.listening() {
		return false
	}
	if c.work || c.proposalSeen() || c.rules.Set.BlockingMinority(c.stakeIn(c.sortedRounds()...)) {
		c.startRound(c.round)
		return true
	}
	return false
}

func (c *Core) proposalSeen() bool {
	return slices.ContainsFunc(c.sortedRounds(), func(r uint64) bool { return c.rounds[r].proposal != nil })
}

// startRound enters a round (lines 11 to 21).
func (c *Core) startRound(round uint64) {
	c.round, c.step, c.building = round, StepPropose, false
	c.forgetRounds()
	c.timer(StepPropose)
	// An interrupted run may have proposed in this round already. The exchange of
	// vote states then brings that proposal to the others.
	if !c.Voting() || !c.isProposer(round) || c.at(round).proposal != nil {
		return
	}
	if c.validRound < 0 {
		c.building = true
		c.emit(Build{Height: c.rules.Height, Round: round})
		return
	}
	c.persistBlock(c.validHash)
	c.emit(SignProposal{
		Round: round, ValidRound: c.validRound, Block: c.blocks[c.validHash].block,
		Proof: c.at(uint64(c.validRound)).prevotes.votesFor(c.validHash),
	})
}

// proposalRule prevotes on the proposal of the round (lines 22 to 33).
func (c *Core) proposalRule() bool {
	p := c.at(c.round).proposal
	if c.step != StepPropose || p == nil {
		return false
	}
	hash, vr := p.signed.BlockHash, p.signed.ValidRound
	lacksPrevotes := vr >= 0 && !c.at(uint64(vr)).prevotes.quorum(hash)
	if lacksPrevotes && c.rules.Override.Carried == nil { // those of a carried block are in the recovery record
		return false
	}
	valid, known := c.valid(hash)
	if !known {
		return false
	}
	accept := valid && (c.lockedRound <= vr || c.lockedHash == hash)
	if vr < 0 {
		accept = accept && c.timely(p) && (c.version == 0 || p.block.Header.Version == c.version)
	}
	if !accept {
		hash = chain.Hash{}
	}
	c.vote(chain.Prevote, hash)
	c.step = StepPrevote
	return true
}

// lockRule locks on and precommits a block with a quorum of prevotes, which
// Tendermint calls a polka (lines 36 to 43).
func (c *Core) lockRule() bool {
	r := c.at(c.round)
	if r.quorumSeen || r.proposal == nil || c.step < StepPrevote {
		return false
	}
	hash := r.proposal.signed.BlockHash
	if !r.prevotes.quorum(hash) {
		return false
	}
	if valid, known := c.valid(hash); !known || !valid {
		return false
	}
	r.quorumSeen = true
	if c.step == StepPrevote {
		c.lockedRound, c.lockedHash = int64(c.round), hash
		if c.Voting() {
			c.persistBlock(hash)
			c.emit(Persist{Record{Height: c.rules.Height, Lock: &LockRecord{
				Round: c.round, BlockHash: hash, Prevotes: r.prevotes.votesFor(hash),
			}}})
		}
		c.vote(chain.Precommit, hash)
		c.step = StepPrecommit
	}
	c.validRound, c.validHash = int64(c.round), hash
	return true
}

// nilRule precommits nil when more than two thirds prevoted nil (lines 44 to 46).
func (c *Core) nilRule() bool {
	if c.step != StepPrevote || !c.at(c.round).prevotes.quorum(chain.Hash{}) {
		return false
	}
	c.vote(chain.Precommit, chain.Hash{})
	c.step = StepPrecommit
	return true
}

// timerRules starts the timers that end a step in which two thirds have voted
// without agreeing, or will not vote any more (lines 34, 35, 47, 48).
func (c *Core) timerRules() bool {
	r := c.at(c.round)
	if c.step == StepPrevote && !r.prevoteTimer && c.passed(r.prevotes) {
		r.prevoteTimer = true
		c.timer(StepPrevote)
		return true
	}
	if c.step != StepIdle && !r.precommitTimer && c.passed(r.precommits) {
		r.precommitTimer = true
		c.timer(StepPrecommit)
		return true
	}
	return false
}

// passed reports whether more than two thirds have cast one of these votes of the
// current round, or have voted in a later one and so cast none here any more. Without
// the latter a height could halt permanently: a validator that restarts knows its own
// vote of a later round, but not the votes that let it leave this one. If no other
// validator has them, the others would wait here for its vote, and it there for theirs.
func (c *Core) passed(t *tally) bool {
	sum := t.any
	for i, rounds := range c.future {
		if len(t.votes[i]) == 0 && slices.ContainsFunc(rounds, func(r uint64) bool { return c.rounds[r] != nil && c.rounds[r].voted(i) }) {
			sum += c.rules.Set.At(i).Stake
		}
	}
	return c.rules.Set.Quorum(sum)
}

// decideRule decides a block that more than two thirds precommitted in any one
// round (lines 49 to 54).
func (c *Core) decideRule() bool {
	for _, r := range c.sortedRounds() {
		hash, ok := c.rounds[r].precommits.quorumBlock()
		if !ok {
			continue
		}
		b := c.blocks[hash]
		if b == nil || b.from == nil {
			continue // peers see in our vote state that we lack the block, and send it
		}
		valid, known := c.valid(hash)
		if !known {
			continue
		}
		if !valid {
			c.halt(stopreason.StateDiverged, "more than two thirds of the stake precommitted a block that this node finds invalid: "+b.err.Error())
			continue
		}
		c.step = StepDecided
		c.emit(Decide{Block: b.block, Encoded: b.from.signed.Block, Hash: hash, Certificate: c.rounds[r].precommits.certificate(c.rules.Height, r, hash)})
		return true
	}
	return false
}

// skipRule enters a higher round in which more than a third of the stake has
// voted (lines 55 and 56).
func (c *Core) skipRule() bool {
	if c.listening() {
		return false
	}
	for _, r := range slices.Backward(c.sortedRounds()) {
		if r > c.round && c.rules.Set.BlockingMinority(c.stakeIn(r)) {
			c.startRound(r)
			return true
		}
	}
	return false
}

// onTimeout ends a step that took too long (lines 57 to 67).
func (c *Core) onTimeout(t Timer) {
	if t.Height != c.rules.Height || t.Round != c.round {
		return
	}
	switch {
	case t.Step == StepPropose && c.step == StepPropose:
		c.vote(chain.Prevote, chain.Hash{})
		c.step = StepPrevote
	case t.Step == StepPrevote && c.step == StepPrevote:
		c.vote(chain.Precommit, chain.Hash{})
		c.step = StepPrecommit
	case t.Step == StepPrecommit && c.step != StepIdle:
		c.startRound(c.round + 1)
	}
}

func (c *Core) timer(step StepName) {
	p, r := &c.rules.Params, c.round
	after := p.ProposeTimeout + r*p.ProposeTimeoutStep
	switch step {
	case StepPrevote:
		after = p.PrevoteTimeout + r*p.PrevoteTimeoutStep
	case StepPrecommit:
		after = p.PrecommitTimeout + r*p.PrecommitTimeoutStep
	}
	c.emit(SetTimer{Timer: Timer{Height: c.rules.Height, Round: r, Step: step}, After: after})
}

// vote casts this node's vote of the current round, if it may vote. The block is
// durable before its prevote, the lock before its precommit, and the intent to
// vote before either is signed.
func (c *Core) vote(kind chain.VoteKind, hash chain.Hash) {
	if !c.Voting() {
		return
	}
	if kind == chain.Prevote && !hash.IsZero() {
		c.persistBlock(hash)
	}
	v := chain.Vote{Kind: kind, Height: c.rules.Height, Round: c.round, BlockHash: hash}
	c.emit(Persist{Record{Height: v.Height, Vote: &v}})
	c.emit(SignVote{Vote: v})
}

// timely reports whether a new block's time was close enough to this node's clock
// when the proposal arrived. The window grows with the round, so that skewed
// clocks delay a height and cannot stop it. The first instant after the parent is
// never too far ahead: where the parent is ahead of all clocks, no forger has another.
func (c *Core) timely(p *Proposal) bool {
	t, now := p.block.Header.Time, p.received
	window := c.rules.Params.ClockDrift * (1 + p.signed.Round)
	return t > c.parentTime && t <= max(now+window, c.parentTime+1) && now <= t+window
}

func (c *Core) sortedRounds() []uint64 { return slices.Sorted(maps.Keys(c.rounds)) }

// stakeIn is the stake that has voted in any of some rounds.
func (c *Core) stakeIn(rounds ...uint64) uint64 {
	sum := uint64(0)
	for i := range c.rules.Set.Len() {
		if slices.ContainsFunc(rounds, func(r uint64) bool { return c.rounds[r].voted(i) }) {
			sum += c.rules.Set.At(i).Stake
		}
	}
	return sum
}

// forgetRounds bounds memory in a height that does not end.
func (c *Core) forgetRounds() {
	for _, r := range c.sortedRounds() {
		if r+keptRounds < c.round && int64(r) != c.lockedRound && int64(r) != c.validRound {
			delete(c.rounds, r)
		}
	}
	for i := range c.future {
		c.future[i] = slices.DeleteFunc(c.future[i], func(r uint64) bool { return r <= c.round })
	}
}
