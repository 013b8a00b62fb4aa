package replica

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/stake"
)

const fullWait = 500 // milliseconds

var theForger, anotherNode = chain.PublicKey{1}, chain.PublicKey{2}

// turns takes silentForgers through heights of which it chooses the forgers.
type turns struct {
	silentForgers
	t                  *testing.T
	height, parentTime uint64
	self               chain.PublicKey
}

func newTurns(t *testing.T) *turns { return &turns{silentForgers: newSilentForgers(), t: t} }

func (s *turns) timer(round uint64, step consensus.StepName, now uint64) uint64 {
	return s.startTimer(consensus.SetTimer{Timer: consensus.Timer{Round: round, Step: step}, After: fullWait}, now)
}

// begin opens a height whose set has only that forger, and returns how long the node waits for it.
func (s *turns) begin(forger chain.PublicKey) uint64 {
	set, err := stake.NewSet([]stake.Validator{{Address: chain.Address(forger), Stake: 1, Keys: chain.ValidatorKeys{Peer: forger}}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.height++
	s.beginHeight(&consensus.Rules{Height: s.height, Set: set}, s.parentTime, s.self)
	return s.timer(0, consensus.StepPropose, 0)
}

func (s *turns) miss(count int) {
	for range count {
		s.begin(theForger)
		s.noteMissedTurn()
	}
}

func TestSilentForgersAreSkippedUntilTheyMayBeAlive(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		afterAMiss func(*turns)
		want       uint64
	}{
		"nothing happens":              {func(*turns) {}, 0},
		"another node sends a frame":   {func(s *turns) { s.noteAlive(anotherNode) }, 0},
		"it sends a frame":             {func(s *turns) { s.noteAlive(theForger) }, fullWait},
		"its block is relayed":         {(*turns).noteRelayedBlock, fullWait},
		"many blocks pass":             {func(s *turns) { s.height += retryHeights }, fullWait},
		"much time passes":             {func(s *turns) { s.parentTime += retryMillis }, fullWait},
		"it leaves the set and enters": {func(s *turns) { s.begin(anotherNode) }, fullWait},
		"it returns and fails again": {func(s *turns) {
			s.noteAlive(theForger)
			s.miss(1)
		}, 0},
		"it is late, but not silent": {func(s *turns) {
			s.begin(theForger)
			s.noteAlive(theForger)
			s.noteMissedTurn()
		}, fullWait},
		"relaying fails a few times": {func(s *turns) {
			s.noteRelayedBlock()
			s.miss(relayedMisses)
		}, fullWait},
		"relaying keeps failing": {func(s *turns) {
			s.noteRelayedBlock()
			s.miss(relayedMisses + 1)
		}, 0},
	} {
		s := newTurns(t)
		s.miss(1)
		c.afterAMiss(s)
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

func TestSilentForgersShortenOnlyTheirOwnRound(t *testing.T) {
	t.Parallel()
	s := newTurns(t)
	s.miss(1)
	s.begin(theForger)
	for _, c := range []struct {
		round     uint64
		step      consensus.StepName
		now, want uint64
	}{
		{0, consensus.StepPrevote, 10, fullWait},
		{0, consensus.StepPrecommit, fullWait, fullWait}, // the others have waited
		{0, consensus.StepPrecommit, 20, 0},
		{1, consensus.StepPropose, 20, 2 * fullWait},
		{1, consensus.StepPrecommit, 30, fullWait},
		{2, consensus.StepPropose, 40, fullWait},
	} {
		if got := s.timer(c.round, c.step, c.now); got != c.want {
			t.Errorf("round %d, step %v, at %d ms: got %d ms, want %d", c.round, c.step, c.now, got, c.want)
		}
	}
}
