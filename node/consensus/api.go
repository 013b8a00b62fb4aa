package consensus

import "github.com/posnet/posnet/node/chain"

// Event is something that happened to the node. Exactly the types below.
type Event interface{ event() }

// Begin opens a height. It is the first event, and the first after each
// [Decide], once that block is committed.
type Begin struct {
	Rules
	ParentTime uint64    // Unix milliseconds
	Version    uint64    // of the protocol that a new block should have; 0: any
	Recovered  *Recovery // state of an interrupted run, at the first Begin only
}

// Recovery is what the write-ahead log and the signer know of the height that
// was undecided when the process ended.
type Recovery struct {
	Proposals   []Proposal // own and others' that were made durable
	Proof       []Vote     // prevotes that prove the lock
	LockedRound int64      // -1: no lock
	LockedHash  chain.Hash
	OwnVotes    []Vote // signed, and perhaps sent, before the process ended
	Round       uint64 // highest round signed in

	Carried *chain.Block // the block of [Override].Carried, if the log has it
}

// Wanted changes the version that new blocks should have.
type Wanted struct{ Version uint64 }

// VoteReceived brings a verified vote, of a peer or of this node itself.
type VoteReceived struct{ Vote Vote }

// ProposalReceived brings a verified proposal.
type ProposalReceived struct{ Proposal Proposal }

// Executed answers [Execute].
type Executed struct {
	Height uint64
	Hash   chain.Hash
	Err    error // nil: the block is valid and its roots match
}

// Built answers [Build] with a block that is executed already.
type Built struct {
	Height, Round uint64
	Block         *chain.Block
}

// Work reports that the height has something to decide: enough transactions in
// the own pool, the idle limit reached, or evidence or a set change pending.
type Work struct{ Height uint64 }

// TimedOut reports that a timer of [SetTimer] fired.
type TimedOut struct{ Timer Timer }

// PeerState brings what a peer holds of the undecided height.
type PeerState struct {
	Peer      string // opaque to the core; comes back in Send
	Validator int    // position in the set of the height, as its node key proves; -1: not a validator
	State     chain.VoteState
	Now       uint64 // Unix milliseconds: what may still be on its way to the peer is not sent
}

// PeerConnected reports a new connection to a peer. What the peer was sent before is no longer on its way.
type PeerConnected struct{ Peer string }

// KeyUsedElsewhere reports a valid vote or proposal signed with this node's key
// that its signer has no record of: another process signs with the key.
type KeyUsedElsewhere struct {
	Message string // such as "prevote of height 7 round 0"
}

func (Begin) event()            {}
func (Wanted) event()           {}
func (KeyUsedElsewhere) event() {}
func (VoteReceived) event()     {}
func (ProposalReceived) event() {}
func (Executed) event()         {}
func (Built) event()            {}
func (Work) event()             {}
func (TimedOut) event()         {}
func (PeerState) event()        {}
func (PeerConnected) event()    {}

// Effect is something the driver must do. Exactly the types below.
type Effect interface{ effect() }

// Persist makes a record durable in the write-ahead log. The driver must not
// perform the effects after it before it is. Only the [SignProposal] of a new block
// need not wait: no lock or vote depends on that block yet.
type Persist struct{ Record Record }

// Record is what a restart needs of an undecided height.
type Record struct {
	_        struct{} `cbor:",toarray"`
	Height   uint64
	Proposal *chain.SignedProposal // a block that is about to be proposed or prevoted
	Lock     *LockRecord           // a lock that is about to be precommitted
	Vote     *chain.Vote           // an own vote that is about to be signed
}

// LockRecord is a lock and the prevotes that prove it.
type LockRecord struct {
	_         struct{} `cbor:",toarray"`
	Round     uint64
	BlockHash chain.Hash
	Prevotes  []chain.SignedVote
}

// SignVote asks for a vote of this node: sign, send to all, and return it as
// [VoteReceived].
type SignVote struct{ Vote chain.Vote }

// SignProposal asks for a proposal of this node: sign (the header when
// ValidRound is -1, the proposal otherwise), send to all with the Proof, and
// return it as [ProposalReceived].
type SignProposal struct {
	Round      uint64
	ValidRound int64
	Block      *chain.Block
	Proof      []chain.SignedVote // the prevotes of ValidRound
}

// Execute asks whether a block applies to the decided state; [Executed] answers.
type Execute struct {
	Block *chain.Block
	Hash  chain.Hash
}

// Build asks for a new block of this node; [Built] answers, unless no valid
// block can be made.
type Build struct{ Height, Round uint64 }

// SetTimer asks for [TimedOut] after a delay.
type SetTimer struct {
	Timer Timer
	After uint64 // milliseconds
}

// Timer names a timeout of a step.
type Timer struct {
	Height, Round uint64
	Step          StepName
}

// Decide announces the final block of the height. The driver commits it and
// then opens the next height with [Begin].
type Decide struct {
	Block       *chain.Block
	Encoded     []byte // of Block
	Hash        chain.Hash
	Certificate *chain.Certificate
}

// Send sends one peer the messages that its vote state lacks.
type Send struct {
	Peer     string
	Proposal *chain.SignedProposal // nil: none
	Votes    []chain.SignedVote
}

// Report is evidence that a validator contradicted itself.
type Report struct{ Evidence *chain.Evidence }

// Halt permanently ends this node's voting: to continue would risk a contradiction.
type Halt struct {
	Reason  string // a constant of package stopreason
	Message string
}

func (Persist) effect()      {}
func (SignVote) effect()     {}
func (SignProposal) effect() {}
func (Execute) effect()      {}
func (Build) effect()        {}
func (SetTimer) effect()     {}
func (Decide) effect()       {}
func (Send) effect()         {}
func (Report) effect()       {}
func (Halt) effect()         {}

// StepName is the step of a round that a node is in.
type StepName uint8

// The steps. Idle is before round 0: nothing to decide yet.
const (
	StepIdle StepName = iota
	StepPropose
	StepPrevote
	StepPrecommit
	StepDecided
)

// String is the word used in logs and metrics.
func (s StepName) String() string {
	return [...]string{"idle", "propose", "prevote", "precommit", "decided"}[s]
}
