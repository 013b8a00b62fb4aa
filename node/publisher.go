package node

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/internal/measure"
	"github.com/posnet/posnet/node/internal/peerkey"
	"github.com/posnet/posnet/node/internal/peers"
	"github.com/posnet/posnet/node/internal/warnings"
	"github.com/posnet/posnet/node/query"
	"github.com/posnet/posnet/node/replica"
)

// republishAfter is the age at which a view is replaced even though the replica has reported no change.
const republishAfter = 100 * time.Millisecond

// publisher passes what the replica does to the parts outside the loop. Only the loop calls it, except for age and
// sinceResumed.
type publisher struct {
	self         chain.Address // the address of this node's validator
	reader       *query.Chain
	recorder     *measure.Recorder
	warnings     *warnings.Monitor
	halt         *halt
	account      *accountCheck
	net          *gossip.Network
	peerKey      *peerkey.Watcher
	blockServer  peers.BlockServer
	accountIndex *history.Index // nil if the node keeps no history of accounts

	changed     bool                  // the replica has changed since the last view
	final       []*replica.FinalBlock // the blocks that became final since the last view
	publishedAt atomic.Int64          // the uptime at which the last view was published
	resumedAt   atomic.Int64          // the uptime at which the loop last continued after hanging, or 0
}

// observer returns the callbacks of the replica.
func (p *publisher) observer() replica.Observer {
	return replica.Observer{
		Clock:       time.Now,
		Synced:      p.synced,
		Executed:    p.recorder.Executed,
		Equivocated: p.recorder.Equivocated,
		Stepped:     p.stepped,
		Decided:     p.decided,
		Halted:      p.halted,
	}
}

func (p *publisher) synced(file string, took time.Duration) {
	p.recorder.Synced(file, took)
	p.warnings.Synced(file, took)
}

func (p *publisher) stepped(height, round uint64, step consensus.StepName) {
	p.changed = true
	p.recorder.Stepped(height, round, step)
}

func (p *publisher) halted(reason, message string) {
	p.changed = true
	p.halt.set(reason, message)
}

// decided handles a block that has become final. The block and its state are durable. Clients that wait for it get
// their answer from publish, after this iteration of the loop.
func (p *publisher) decided(b replica.FinalBlock) {
	height := b.Block.Header.Height
	p.changed = true

	p.blockServer.Committed(height) // keeps the state of this height, if a joining node has requested one
	peers.ExpectValidators(p.net, b.Outcome.Next, p.self)
	if p.accountIndex != nil {
		p.accountIndex.Offer(b.Block, b.Size)
	}
	if b.Proposed {
		p.reader.Timed(height, b.Took)
	}
	p.recorder.Decided(&b)
	p.peerKey.Decided(&b)

	p.final = append(p.final, &b)
}

// publish gives readers a new view of the replica, unless the last one is still current.
func (p *publisher) publish(r *replica.Replica) {
	if !p.changed && p.age() < republishAfter {
		return
	}
	last := p.reader.View()
	chainWasRunning := last != nil && last.HasQuorumPresent()
	if chainWasRunning && p.age() > stuckAfter {
		p.resumedAt.Store(int64(uptime())) // before publishedAt, so that the node is not ready in between
	}
	p.publishedAt.Store(int64(uptime()))
	p.changed = false

	v := r.View()
	if last == nil || last.Height != v.Height {
		_ = p.account.update() // the next block repeats a read that has failed
	}
	p.warnings.TrackDue(last, &v)
	p.reader.Publish(&v)
	p.recorder.Published(&v)

	p.reader.NotifyFinal(p.final) // last: clients that waited can read all of the above
	clear(p.final)
	p.final = p.final[:0]
}

// age is the time since the last view was published. It grows beyond republishAfter only while the loop is busy.
func (p *publisher) age() time.Duration {
	publishedAt := time.Duration(p.publishedAt.Load())
	return uptime() - publishedAt
}

// sinceResumed is the time since the loop last continued after it hung or was frozen on a running chain, if it ever did.
func (p *publisher) sinceResumed() (since time.Duration, resumed bool) {
	at := time.Duration(p.resumedAt.Load())
	return uptime() - at, at != 0
}
