package replica

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
)

const (
	fullWait = 500 // milliseconds
	oldBlock = 100 // the height that a peer must have to be level
)

var theForger, anotherNode = chain.PublicKey{1}, chain.PublicKey{2}

// turns takes silentForgers through heights of which it chooses the forgers.
type turns struct {
	silentForgers
	t                       *testing.T
	height, parentTime, now uint64
}

// newTurns returns a node that has last heard theForger long ago.
func newTurns(t *testing.T) *turns {
	s := &turns{silentForgers: newSilentForgers(newStandings(oldBlock), chain.PublicKey{}), t: t}
	s.claims(oldBlock)
	s.now += 2 * PresenceWindow
	return s
}

func (s *turns) timer(round uint64, step consensus.StepName) uint64 {
	return s.startTimer(consensus.SetTimer{Timer: consensus.Timer{Round: round, Step: step}, After: fullWait}, s.now)
}

// begin opens a height whose set has only that forger, and returns how long the node waits for it.
func (s *turns) begin(forger chain.PublicKey) uint64 {
	s.height++
	s.now++
	s.beginHeight(&consensus.Rules{Height: s.height, Set: setOf(s.t, forger)}, s.parentTime, s.now)
	return s.timer(0, consensus.StepPropose)
}

func (s *turns) miss(count int) {
	for range count {
		s.begin(theForger)
		s.noteMissedTurn()
	}
}

func (s *turns) missWhileHeard(count int) {
	for range count {
		s.begin(theForger)
		s.frameOf(theForger)
		s.noteMissedTurn()
	}
}

func (s *turns) frameOf(key chain.PublicKey) {
	s.now++
	s.standings.noteFrame(key, s.now)
}

// claims is a vote state of theForger.
func (s *turns) claims(height uint64) {
	s.now++
	s.standings.noteState(theForger, height, setOf(s.t, theForger), s.now)
}

// closes ends the connection of theForger, right after a vote state.
func (s *turns) closes() {
	s.claims(oldBlock)
	s.noteSilence(theForger, s.now)
}

func (s *turns) relayBlock() { s.noteBlockVote(0, false, s.now) }

func TestSilentForgersAreSkippedUntilTheyMayBeAlive(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then func(*turns)
		want uint64
	}{
		"nothing happens":              {func(*turns) {}, 0},
		"another node sends a frame":   {func(s *turns) { s.frameOf(anotherNode) }, 0},
		"it sends a frame":             {func(s *turns) { s.frameOf(theForger) }, fullWait},
		"it returns":                   {func(s *turns) { s.claims(oldBlock) }, fullWait},
		"it returns, and trails":       {func(s *turns) { s.claims(oldBlock - 1) }, 0},
		"its block is relayed":         {(*turns).relayBlock, fullWait},
		"many blocks pass":             {func(s *turns) { s.height += retryHeights }, fullWait},
		"much time passes":             {func(s *turns) { s.parentTime += retryMillis }, fullWait},
		"it leaves the set and enters": {func(s *turns) { s.begin(anotherNode) }, fullWait},
		"it returns and fails again": {func(s *turns) {
			s.frameOf(theForger)
			s.miss(1)
		}, 0},
		"it is late, but not silent": {func(s *turns) {
			s.begin(theForger)
			s.frameOf(theForger)
			s.noteMissedTurn()
		}, fullWait},
	} {
		for cause, fallSilent := range map[string]func(*turns){
			"it misses a turn": func(s *turns) { s.miss(1) },
			"it closes": func(s *turns) {
				s.begin(theForger)
				s.closes()
			},
		} {
			s := newTurns(t)
			fallSilent(s)
			c.then(s)
			if got := s.begin(theForger); got != c.want {
				t.Errorf("%s, then %s: the node waits %d ms, want %d", cause, name, got, c.want)
			}
		}
	}
}

func TestSilentForgersDependOnHowTheyAreReached(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then func(*turns)
		want uint64
	}{
		"relaying fails a few times": {func(s *turns) {
			s.relayBlock()
			s.noteMissedTurn() // the block itself has come too late
			s.miss(relayedMisses)
		}, fullWait},
		"relaying keeps failing": {func(s *turns) {
			s.relayBlock()
			s.miss(relayedMisses + 1)
		}, 0},
		"a relayed forger connects, and fails": {func(s *turns) {
			s.relayBlock()
			s.claims(oldBlock)
			s.miss(1)
		}, 0},
		"it proposes, and shuts down": {func(s *turns) {
			s.closes()
			s.noteBlockVote(0, true, s.now)
		}, 0},
		"it shuts down while it is awaited": {func(s *turns) {
			s.closes()
			s.noteMissedTurn()
		}, 0},
		"it trails, and sends late votes": {func(s *turns) {
			s.claims(oldBlock - 1)
			s.frameOf(theForger)
		}, 0},
		"it seems to trail, but its block is relayed": {func(s *turns) {
			s.claims(oldBlock - 1)
			s.relayBlock()
			s.missWhileHeard(relayedMisses - 1)
		}, fullWait},
		"it then really trails": {func(s *turns) {
			s.claims(oldBlock - 1)
			s.relayBlock()
			s.missWhileHeard(relayedMisses)
		}, 0},
		"it trails, and catches up": {func(s *turns) {
			s.claims(oldBlock - 1)
			s.miss(1)
			s.claims(oldBlock)
		}, fullWait},
	} {
		s := newTurns(t)
		s.begin(theForger)
		c.then(s)
		if got := s.begin(theForger); got != c.want {
			t.Errorf("%s: the node waits %d ms, want %d", name, got, c.want)
		}
	}
}

func TestSilentForgersNeverIncludeTheNodeItself(t *testing.T) {
	t.Parallel()
	s := newTurns(t)
	s.self = theForger
	s.miss(1)
	if got := s.begin(theForger); got != fullWait {
		t.Errorf("it gives itself %d ms, want %d", got, fullWait)
	}
}

func TestSilentForgersShortenOnlyTheirOwnRoundsOfTheFirstTwo(t *testing.T) {
	t.Parallel()
	const propose, prevote, precommit = consensus.StepPropose, consensus.StepPrevote, consensus.StepPrecommit
	type timer struct {
		round       uint64
		step        consensus.StepName
		after, want uint64 // the milliseconds since the timer before, and of this one
	}

	for name, c := range map[string]struct {
		forgers [skippableRounds]chain.PublicKey
		timers  []timer
	}{
		"the first is silent": {[...]chain.PublicKey{theForger, anotherNode}, []timer{
			{0, propose, 0, 0}, {0, prevote, 10, fullWait}, {0, precommit, 10, 0},
			{1, propose, 0, 2 * fullWait}, {1, precommit, 10, fullWait},
			{2, propose, 10, fullWait},
		}},
		"the others wait for it": {[...]chain.PublicKey{theForger, anotherNode}, []timer{
			{0, propose, 0, 0}, {0, precommit, fullWait, fullWait},
			{1, propose, fullWait, fullWait},
		}},
		"the second is silent": {[...]chain.PublicKey{anotherNode, theForger}, []timer{
			{0, propose, 0, fullWait}, {0, precommit, 10, fullWait},
			{1, propose, fullWait, 0}, {1, precommit, 10, 0},
			{2, propose, 0, 2 * fullWait},
		}},
		"all are silent": {[...]chain.PublicKey{theForger, theForger}, []timer{
			{0, propose, 0, 0}, {0, precommit, 10, 0},
			{1, propose, 0, 0}, {1, prevote, 10, fullWait}, {1, precommit, 10, 0},
			{2, propose, 0, 3 * fullWait}, {2, precommit, 10, fullWait},
			{3, propose, 10, fullWait},
		}},
	} {
		s := newTurns(t)
		s.miss(1)
		s.forgers = c.forgers
		for _, next := range c.timers {
			s.now += next.after
			if got := s.timer(next.round, next.step); got != next.want {
				t.Errorf("%s: round %d, step %v: got %d ms, want %d", name, next.round, next.step, got, next.want)
			}
		}
	}
}
