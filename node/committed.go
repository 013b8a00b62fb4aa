package node

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
)

// replicaObserver has the callbacks of the replica. They run on the loop.
func (c *chainNode) replicaObserver() replica.Observer {
	return replica.Observer{
		Clock:    time.Now,
		Synced:   c.observeSync,
		Executed: func(took time.Duration) { c.metrics.Storage.Execute.Observe(took.Seconds()) },
		Stepped: func(height, round uint64, step consensus.StepName) {
			c.changed = true
			c.observeStep(height, round, step)
		},
		Decided:     c.committed,
		Equivocated: func(e *chain.Evidence) { c.metrics.Consensus.Equivocations.WithLabelValues(evidenceWord(e)).Inc() },
		Halted: func(reason, message string) {
			c.changed = true
			c.halted.Store(&halt{reason, message})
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
	if c.signedBy(&d) {
		c.signedBlocks.Add(1)
	}
	if c.accountIndex != nil {
		c.accountIndex.Offer(d.Block, d.Size)
	}
	c.observeBlock(&d)
	c.final = append(c.final, &d)
}

// signedBy reports whether the certificate of a block has a signature that this node gave since its start.
func (c *chainNode) signedBy(d *replica.FinalBlock) bool {
	self, member := d.Set.Index(c.identity.Public.Address)
	signers, err := d.Certificate.Indices(d.Set.Len())
	return member && err == nil && slices.Contains(signers, self) &&
		c.lastSignedAtStart.Compare(signer.Slot{Height: d.Block.Header.Height, Round: d.Certificate.Round, Kind: signer.Precommit}) < 0
}
