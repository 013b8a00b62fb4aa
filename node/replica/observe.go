package replica

import (
	"time"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// Observer gets events for metrics, logs and the API. The functions are called from the replica's goroutine and must return quickly.
type Observer struct {
	Decided     func(FinalBlock)
	Equivocated func(*chain.Evidence)
	Halted      func(reason, message string)

	// The others may be nil. Clock measures writes and executions, and decides nothing.
	Clock    func() time.Time
	Synced   func(file string, took time.Duration) // a durable write: wal, signer, store
	Executed func(took time.Duration)
	Stepped  func(height, round uint64, step consensus.StepName)
}

// FinalBlock describes a block that has become final and durable here.
type FinalBlock struct {
	Block       *chain.Block
	Hash        chain.Hash
	Certificate *chain.Certificate
	Outcome     *ledger.Outcome
	Set         *stake.Set // of its height
	Seed        chain.Hash // of the previous height, the input of the lottery
	Size        int        // bytes of the encoded block
	Proposed    bool       // the block came as a proposal, and not by catching up
	Took        uint64     // milliseconds since its draft or first proposal came, if it did
}

func (o *Observer) start() time.Time {
	if o.Clock == nil {
		return time.Time{}
	}
	return o.Clock()
}

func (o *Observer) synced(file string, start time.Time) {
	if o.Synced != nil && o.Clock != nil {
		o.Synced(file, o.Clock().Sub(start))
	}
}

func (r *Replica) observeDecision(b *chain.Block, size int, hash chain.Hash, cert *chain.Certificate, out *ledger.Outcome) {
	d := FinalBlock{Block: b, Hash: hash, Certificate: cert, Outcome: out, Set: r.tip.set, Seed: r.tip.seed, Size: size}
	if came, ok := r.firstSeen[hash]; ok {
		d.Proposed, d.Took = true, r.cfg.Ports.Uptime()-came
	}
	r.cfg.Observer.Decided(d)
}

// View is the state of a replica at one moment.
type View struct {
	Height    uint64 // last decided
	Hash      chain.Hash
	Time      uint64
	Round     uint64
	Step      consensus.StepName
	Voting    bool
	Set       *stake.Set // that votes on the next height
	Seed      chain.Hash // seed(Height)
	Params    chain.Params
	Protocol  uint64 // version in force; Params tell only version 1 from the later ones
	Online    uint64 // stake seen in the last OnlineWindow, own included unless it cannot sign
	OnlineBy  map[chain.Address]bool
	Due       bool // there is a reason for the next block
	DiskFull  bool // paused until there is space
	Validator bool // in the set of the next height

	HoldsVotes bool // votes of the next height wait, because others will probably decide it sooner

	AwaitsChain bool // the chain has begun, and this node signs nothing until it has block 1

	Recoveries *recovery.List    // adopted; nil: none
	Recovery   *RecoveryProgress // nil unless the node lacks the block of the newest of them

	JustOnline uint64 // the part of Online that was seen in the last half of OnlineWindow

	Version       uint64                   // of the protocol, that this node wants of the next block
	OtherVersions map[chain.Address]uint64 // that others have proposed instead, by forger

	// HeardQuorum: since startup validators with more than two thirds of the stake, this node included, have sent it their vote
	// states. Until then, and while a validator may not vote because of it, Responded is the stake of those that
	// have, and Missing are the others.
	HeardQuorum bool
	Responded   uint64
	Missing     []stake.Validator
}

// OnlineWindow is how long after its last vote state a validator counts as online,
// in milliseconds.
const OnlineWindow = 3000

// View returns the state of the replica.
func (r *Replica) View() View {
	v := View{
		Height: r.tip.height, Hash: r.tip.hash, Time: r.tip.time, Round: r.core.Round(), Step: r.core.StepName(),
		Voting: r.core.Voting(), Set: r.voters(), Seed: r.tip.seed, Params: r.tip.params, Protocol: r.tip.version,
		Due: r.hasWork(), DiskFull: r.diskFull, OnlineBy: map[chain.Address]bool{},
	}
	v.HoldsVotes = len(r.held.effects) > 0
	v.AwaitsChain = r.awaitsChain()
	v.Voting = v.Voting && !v.AwaitsChain
	v.Version = r.signalledVersion
	if v.Round > 0 { // else it may still be decided
		v.OtherVersions = r.core.OtherVersions()
	}
	now := r.cfg.Ports.Uptime()
	for i := range v.Set.Len() {
		m := v.Set.At(i)
		last, ok := r.lastSeen[m.Keys.Peer]
		if r.isSelf(v.Set, m.Address) {
			ok, last, v.Validator = !r.isSilent(), now, true
		}
		if ok && last+OnlineWindow >= now {
			v.Online += m.Stake
			v.OnlineBy[m.Address] = true
		}
		if ok && last+OnlineWindow/2 >= now {
			v.JustOnline += m.Stake
		}
	}
	r.viewListening(&v)
	r.viewRecovery(&v)
	return v
}
