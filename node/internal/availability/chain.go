// Package availability keeps the API from giving answers that a client must not rely on.
//
// A node accepts no transactions while it cannot validate or forward them, and reports no outcome that a recovery may
// have undone. It returns [httpapi.ErrUnavailable] instead, so that clients use another node.
package availability

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/privacy"
	"github.com/posnet/posnet/node/query"
)

// Chain is the chain as the API serves it: a [query.Chain] without those answers.
type Chain struct {
	*query.Chain
	Search *privacy.Search // nil unless the chain is private
	PeerID string          // of this node

	OtherRecoveries func() []gossip.OtherRecovery // see [gossip.Network.OtherRecoveries]
}

// unavailable returns why the node accepts no transactions, or nil.
func (c *Chain) unavailable() error {
	if c.View().AwaitsChain {
		return fmt.Errorf("%w: the chain has begun, and this node has none of its blocks: use another node", httpapi.ErrUnavailable)
	}
	if err := c.stale(); err != nil {
		return err
	}
	isolated := c.Search != nil && c.Search.Isolated()
	if pending := c.View().Recovery; isolated && pending != nil {
		return fmt.Errorf("%w: this private node passes on no transactions until the members have adopted the recovery %s",
			httpapi.ErrUnavailable, pending.Record.ID.Short())
	}
	if isolated {
		return fmt.Errorf("%w: this private node hears no quorum of validators, and so passes on no transactions: "+
			"use another node, or check that the validators run and that one lists %s as a guest", httpapi.ErrUnavailable, c.PeerID)
	}
	return nil
}

// Submit implements httpapi.Chain.
func (c *Chain) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	if err := c.unavailable(); err != nil {
		return chain.Hash{}, err
	}
	return c.Chain.Submit(ctx, raw)
}

// SubmitAll implements httpapi.Chain.
func (c *Chain) SubmitAll(ctx context.Context, raws [][]byte) []httpapi.Submitted {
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
