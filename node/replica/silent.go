package replica

import (
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
)

// The lottery keeps drawing a validator that is down. A node waits for its proposal once. If that forger is silent for the
// whole wait, the node skips its later turns: it ends their round 0 at once, until it has a sign of life.
//
// Safety never depends on a timer, and liveness depends on those of later rounds, which are not shortened. A peer can
// make a node wait, as it would without this rule, but cannot keep a connected forger skipped: that sends a frame at least
// once a second. A slow or distant validator also sends its late votes, so it keeps the waits in which it catches up.

// A validator without a connection to this node can show that it is alive only while the chain waits, because peers pass
// on only what is overdue. So a node waits again for each forger whenever the height or the time of the chain passes a
// multiple of these. All nodes do so in the same turn: a quorum that skips would not wait for the rest.
const (
	retryHeights = 2048           // a third of the stake has fewer turns in these than the absentLimit of older chains
	retryMillis  = 10 * 60 * 1000 // for a chain with few blocks
)

// relayedMisses is how many turns in a row a forger may miss without being skipped, if its last block has come through
// other nodes. Its silence means little, and that path is sometimes too slow.
const relayedMisses = 8

// silentForgers decides for which forgers this node does not wait. Its maps have node keys of the current set.
type silentForgers struct {
	skipped    map[chain.PublicKey]bool
	missesLeft map[chain.PublicKey]int // of relayedMisses; a connected forger has none
	period     uint64                  // counts the retries; all entries of skipped are from this period

	forger  chain.PublicKey // of round 0 of the open height
	isSelf  bool            // this node is that forger
	heard   bool            // the forger has shown that it is alive since that round began
	halfway uint64          // the Uptime at which half of the full wait for its proposal is over
	saved   uint64          // milliseconds by which the precommit step of that round was shortened
}

func newSilentForgers() silentForgers {
	return silentForgers{skipped: map[chain.PublicKey]bool{}, missesLeft: map[chain.PublicKey]int{}}
}

// beginHeight must be called before the core sets a timer of the height.
func (s *silentForgers) beginHeight(rules *consensus.Rules, parentTime uint64, self chain.PublicKey) {
	period := rules.Height/retryHeights + parentTime/retryMillis
	if period != s.period {
		s.period = period
		clear(s.skipped)
	}

	// A validator that has left the set is alive when it enters again.
	hasLeft := func(key chain.PublicKey) bool {
		_, isMember := rules.Set.ByPeer(key)
		return !isMember
	}
	maps.DeleteFunc(s.skipped, func(key chain.PublicKey, _ bool) bool { return hasLeft(key) })
	maps.DeleteFunc(s.missesLeft, func(key chain.PublicKey, _ int) bool { return hasLeft(key) })

	s.forger = rules.Set.At(rules.Set.Winner(rules.Seed, rules.Height, 0)).Keys.Peer
	s.isSelf = s.forger == self
	s.saved = 0
}

// noteAlive records a sign of life, such as any frame on the node's own connection.
func (s *silentForgers) noteAlive(key chain.PublicKey) {
	delete(s.skipped, key)
	delete(s.missesLeft, key)
	if key == s.forger {
		s.heard = true
	}
}

// noteRelayedBlock records that the forger has proposed a block, although it has no connection to this node.
func (s *silentForgers) noteRelayedBlock() {
	s.noteAlive(s.forger)
	s.missesLeft[s.forger] = relayedMisses
}

// noteMissedTurn records that the wait for the forger has ended without a proposal.
func (s *silentForgers) noteMissedTurn() {
	if s.heard || s.isSelf {
		return
	}
	if s.missesLeft[s.forger] > 0 {
		s.missesLeft[s.forger]--
		return
	}
	s.skipped[s.forger] = true
}

// startTimer returns the milliseconds of a timer that the core sets. The prevote step keeps its time, which runs out only
// if other validators have received a block.
func (s *silentForgers) startTimer(e consensus.SetTimer, now uint64) uint64 {
	switch round, step := e.Timer.Round, e.Timer.Step; {
	case round == 0 && step == consensus.StepPropose:
		s.heard = false
		s.halfway = now + e.After/2
		if s.skipped[s.forger] {
			return 0
		}
	case round == 0 && step == consensus.StepPrecommit && s.skipped[s.forger]:
		// Precommits that come so early show that a quorum skips. A node that went ahead alone would propose too soon, and
		// the payments that arrive while the others wait would miss the block.
		if now < s.halfway {
			s.saved = e.After
			return 0
		}
	case round == 1 && step == consensus.StepPropose:
		// The next forger may not have skipped, and then begins this round so much later.
		return e.After + s.saved
	}
	return e.After
}

// noteForgerOf takes a verified vote for a block of round 0 as a sign of life of a forger that is not connected.
func (r *Replica) noteForgerOf(v *chain.Vote) {
	if v.Round == 0 && !v.BlockHash.IsZero() && !r.isOnline(r.silent.forger) {
		r.silent.noteRelayedBlock()
	}
}
