package node

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

// replicaObserver has the callbacks of the replica. They run on the loop.
func (c *chainNode) replicaObserver() replica.Observer {
	return replica.Observer{
		Clock: time.Now,
		Synced: func(file string, took time.Duration) {
			c.metrics.Storage.Fsync(file, took)
			if file == "store" {
				c.metrics.Storage.Commit.Observe(took.Seconds())
			}
		},
		Executed: func(took time.Duration) { c.metrics.Storage.Execute.Observe(took.Seconds()) },
		Stepped: func(height, round uint64, step consensus.StepName) {
			c.changed = true
			c.observeStep(height, round, step)
		},
		Decided:     c.committed,
		Equivocated: func(e *chain.Evidence) { c.metrics.Consensus.Equivocations.WithLabelValues(evidenceWord(e)).Inc() },
		Halted: func(reason, message string) {
			c.changed = true
			c.halted.Store(&telemetry.Reason{Code: reason, Message: message})
			c.metrics.Validator.Stopped(reason)
		},
	}
}

// committed handles a block that has become final. The block and its state are durable.
func (c *chainNode) committed(d replica.FinalBlock) {
	height := d.Block.Header.Height
	c.changed = true                // the loop publishes the new height after this iteration, and answers clients that wait
	c.blockServer.Committed(height) // keeps the state of this height, if a joining node has requested one
	c.expectPeers(d.Outcome.Next)
	if c.accountIndex != nil {
		c.accountIndex.Offer(d.Block, d.Size)
	}
	c.observeBlock(&d)
	c.final = append(c.final, &d)
}
