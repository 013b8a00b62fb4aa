package replica

import (
	"time"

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
