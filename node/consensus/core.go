package consensus

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/stopreason"
)

// futureRounds is how many rounds above its own a node keeps per validator.
const futureRounds = 2

// keptRounds is how many past rounds of a height are kept, in addition to those
// of the lock and of the valid value.
const keptRounds = 64

// maxBlocks caps the proposed blocks held of a height.
const maxBlocks = 8

// Config is the identity of a node.
type Config struct {
	// Self is the validator's address; zero for a node that never votes.
	Self chain.Address
	// Key is the one it signs with. A member of the same address with another key is a validator whose keys were lost. Zero: any.
	Key chain.PublicKey
}

// Core is the state of one node in one height. Not for concurrent use.
type Core struct {
	cfg   Config
	rules Rules
	me    int // position in the set, -1: does not vote in this height

	parentTime uint64
	version    uint64 // wanted of a new block; 0: any
	round      uint64
	step       StepName

	lockedRound int64 // -1: none
	lockedHash  chain.Hash
	validRound  int64 // -1: none
	validHash   chain.Hash

	rounds    map[uint64]*roundState
	blocks    map[chain.Hash]*candidate
	future    [][]uint64             // by validator: rounds above the current one with messages of it, ascending
	work      bool                   // the driver has something to decide
	building  bool                   // a Build of this round is under way
	mayVote   bool                   // the startup listening phase is over
	responded map[chain.Address]bool // validators whose vote states arrived during that phase
	halted    bool
	sent      map[string]sentTo // by peer: the copies of this height that may be on their way

	out []Effect // of the running Step
}

// roundState holds the messages of one round.
type roundState struct {
	proposal       *Proposal
	proposer       int // who won the round; known with the proposal
	prevotes       *tally
	precommits     *tally
	quorumSeen     bool // line 36 has fired
	prevoteTimer   bool // line 34 has fired
	precommitTimer bool // line 47 has fired
}

// New makes a core that waits for its first [Begin].
func New(cfg Config) *Core {
	return &Core{cfg: cfg, me: -1, step: StepDecided, responded: map[chain.Address]bool{}, sent: map[string]sentTo{}}
}

// Height is the height being decided, 0 before the first [Begin].
func (c *Core) Height() uint64 { return c.rules.Height }

// Round is the current round.
func (c *Core) Round() uint64 { return c.round }

// StepName is the current step.
func (c *Core) StepName() StepName { return c.step }

// Rules are what messages of the current height are verified against.
func (c *Core) Rules() *Rules { return &c.rules }

// Halted reports whether the core has stopped voting permanently.
func (c *Core) Halted() bool { return c.halted }

// Voting reports whether this node votes: it is a validator of the height, not
// halted, and past its startup listening phase.
func (c *Core) Voting() bool { return c.me >= 0 && c.mayVote && !c.halted }

// OtherVersions are the versions of the protocol that forgers of this height have proposed, and that this node does not want.
func (c *Core) OtherVersions() map[chain.Address]uint64 {
	other := map[chain.Address]uint64{}
	//arch:orderless it makes a map
	for _, r := range c.rounds {
		if r.proposal == nil || c.version == 0 {
			continue
		}
		if h := &r.proposal.block.Header; h.Version != c.version {
			other[h.Forger] = h.Version
		}
	}
	return other
}

// Step takes one event and returns what must be done, in order.
func (c *Core) Step(e Event) []Effect {
	c.out = nil
	if b, ok := e.(Begin); ok {
		c.begin(b)
	} else if c.step != StepDecided {
		c.handle(e)
	}
	c.run()
	return c.out
}

func (c *Core) handle(e Event) {
	switch e := e.(type) {
	case Wanted:
		c.version = e.Version
	case VoteReceived:
		c.onVote(e.Vote)
	case ProposalReceived:
		c.onProposal(e.Proposal)
	case Executed:
		if b := c.blocks[e.Hash]; b != nil && e.Height == c.rules.Height {
			b.requested, b.executed, b.err = true, true, e.Err
		}
	case Built:
		c.onBuilt(e)
	case Work:
		c.work = c.work || e.Height == c.rules.Height
	case TimedOut:
		c.onTimeout(e.Timer)
	case PeerState:
		c.onPeerState(e)
	case PeerConnected:
		delete(c.sent, e.Peer)
	case KeyUsedElsewhere:
		c.halt(stopreason.DoubleIdentity, "a "+e.Message+" is signed with this validator's key, but not by this process: "+
			"another one runs, or this data directory is an old copy. Stop any other. Once this node has reached that height, "+
			"stop it, run 'posnet keys resume', and start it. "+stopreason.IfHalted)
	}
}

func (c *Core) emit(e Effect) { c.out = append(c.out, e) }

// begin opens a height, and restores the state of an interrupted run.
func (c *Core) begin(b Begin) {
	c.rules, c.parentTime, c.version = b.Rules, b.ParentTime, b.Version
	c.round, c.step, c.work, c.building = b.Override.FirstRound, StepIdle, false, false
	c.lockedRound, c.lockedHash = -1, chain.Hash{}
	c.validRound, c.validHash = -1, chain.Hash{}
	c.rounds = map[uint64]*roundState{}
	c.blocks = map[chain.Hash]*candidate{}
	c.future = make([][]uint64, b.Set.Len())
	clear(c.sent)
	c.me = -1
	if i, ok := OwnIndex(b.Set, c.cfg.Self, c.cfg.Key); ok {
		c.me = i
	}
	if r := b.Recovered; r != nil {
		c.restore(r)
	}
	c.maybeStartVoting()
}

// OwnIndex is the position of a node in a set, if it can sign there: with its address and, unless that is zero, its key.
func OwnIndex(set *stake.Set, self chain.Address, key chain.PublicKey) (int, bool) {
	i, ok := set.Index(self)
	return i, ok && !self.IsZero() && (key.IsZero() || set.At(i).Keys.Consensus == key)
}

// at is the state of a round, made at first use.
func (c *Core) at(round uint64) *roundState {
	r := c.rounds[round]
	if r == nil {
		r = &roundState{prevotes: newTally(c.rules.Set), precommits: newTally(c.rules.Set)}
		c.rounds[round] = r
	}
	return r
}

func (r *roundState) votes(k chain.VoteKind) *tally {
	if k == chain.Prevote {
		return r.prevotes
	}
	return r.precommits
}

func (r *roundState) voted(i int) bool {
	return len(r.prevotes.votes[i]) > 0 || len(r.precommits.votes[i]) > 0
}

func (c *Core) isProposer(round uint64) bool {
	return c.me >= 0 && c.rules.Set.Winner(c.rules.Seed, c.rules.Height, round) == c.me
}
