package node

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/query"
)

// servedChain is the chain as the API sees it. It accepts no transactions while the node cannot judge them or pass them
// on, and reports no outcome that a recovery may have undone, so that clients use another node.
type servedChain struct {
	*query.Chain
	search *search // nil unless the chain is private
	peerID string

	otherRecoveries func() []gossip.OtherRecovery // see [gossip.Network.OtherRecoveries]
}

// unavailable returns why the node accepts no transactions, or nil.
func (c *servedChain) unavailable() error {
	if c.View().AwaitsChain {
		return fmt.Errorf("%w: the chain has begun, and this node has none of its blocks: use another node", httpapi.ErrUnavailable)
	}
	if err := c.stale(); err != nil {
		return err
	}
	isolated := c.search != nil && c.search.isolation.isolated.Load()
	if pending := c.View().Recovery; isolated && pending != nil {
		return fmt.Errorf("%w: this private node passes on no transactions until the members have adopted the recovery %s",
			httpapi.ErrUnavailable, pending.Record.ID.Short())
	}
	if isolated {
		return fmt.Errorf("%w: this private node hears no quorum of validators, and so passes on no transactions: "+
			"use another node, or check that the validators run and that one lists %s as a guest", httpapi.ErrUnavailable, c.peerID)
	}
	return nil
}

// Submit implements httpapi.Chain.
func (c *servedChain) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	if err := c.unavailable(); err != nil {
		return chain.Hash{}, err
	}
	return c.Chain.Submit(ctx, raw)
}

// SubmitAll implements httpapi.Chain.
func (c *servedChain) SubmitAll(ctx context.Context, raws [][]byte) []httpapi.Submitted {
	err := c.unavailable()
	if err == nil {
		return c.Chain.SubmitAll(ctx, raws)
	}

	results := make([]httpapi.Submitted, len(raws))
	for i := range results {
		results[i].Err = err
	}
	return results
}
