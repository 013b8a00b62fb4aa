package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/replica"
)

// isolatedAfter is how long a private node must have heard no quorum before it can count as isolated.
const isolatedAfter = 5 * time.Second

// isolation finds out whether a private node hears no quorum because it is cut off from the validators. Such a node passes
// on no transactions, perhaps for ever. A node of a halted chain is not isolated: it passes them on when the chain continues.
type isolation struct {
	isolated atomic.Bool

	heardAt time.Duration // the uptime at which the node last heard a quorum, or started
	height  uint64        // of the node, until isolatedAfter later
}

// update takes the current view. Only one goroutine may call it.
func (i *isolation) update(v *replica.View, now time.Duration) {
	if v.Set.Quorum(v.Online) {
		i.heardAt = now
	}
	if now-i.heardAt < isolatedAfter {
		i.height = v.Height
		i.isolated.Store(false)
		return
	}

	chainContinues := v.Height > i.height
	i.isolated.Store(chainContinues || v.Online == 0)
}

// privateChain is the chain as the API of a private node sees it: while the node is isolated, it accepts no transactions,
// so that clients use another node.
type privateChain struct {
	httpapi.Chain
	isolation *isolation
	peerID    string
}

// refusal returns nil unless the node is isolated.
func (c *privateChain) refusal() error {
	if !c.isolation.isolated.Load() {
		return nil
	}
	return fmt.Errorf("%w: this private node hears no quorum of validators, and so passes on no transactions: "+
		"use another node, or ask the owner of a validator to list %s as a guest", httpapi.ErrUnavailable, c.peerID)
}

// Submit implements httpapi.Chain.
func (c *privateChain) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	if err := c.refusal(); err != nil {
		return chain.Hash{}, err
	}
	return c.Chain.Submit(ctx, raw)
}

// SubmitAll implements httpapi.Chain.
func (c *privateChain) SubmitAll(ctx context.Context, raws [][]byte) []httpapi.Submitted {
	err := c.refusal()
	if err == nil {
		return c.Chain.SubmitAll(ctx, raws)
	}

	results := make([]httpapi.Submitted, len(raws))
	for i := range results {
		results[i].Err = err
	}
	return results
}

// WaitFinal implements httpapi.Chain. It explains the timeout of a transaction that the node accepted before it was isolated.
func (c *privateChain) WaitFinal(ctx context.Context, id chain.Hash) error {
	err := c.Chain.WaitFinal(ctx, id)
	refusal := c.refusal()
	if refusal == nil || !errors.Is(err, context.DeadlineExceeded) {
		return err
	}

	if tx, _ := c.Tx(context.WithoutCancel(ctx), id); tx != nil && !tx.Final {
		return refusal
	}
	return err
}
