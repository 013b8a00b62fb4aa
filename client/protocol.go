package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/pause"
)

// firstBlockPause is the time between two requests of a call that waits for block 1.
const firstBlockPause = 200 * time.Millisecond

var errNoEmptyBlocks = errors.New("a payment with a name needs the chain's first block, and this chain makes no empty blocks: " +
	"send one transfer with 'posnet tx transfer' without --once, and repeat the call")

// lacksTickets returns the error for the chain of an account that is before protocol version 3.
func lacksTickets(account *api.Account) error {
	next := max(account.Protocol, 1) + 1 // no version can be skipped
	return fmt.Errorf("a payment with a name needs protocol version 3, which this chain has not reached: upgrade it with "+
		`kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":%d}}}', or start each node with --upgrade %d@HEIGHT`,
		next, next)
}

// awaitsFirstBlock reports whether the chain of an account has no block yet, and can reach protocol version 3 with its
// first. Not every node knows whether it will.
func awaitsFirstBlock(account *api.Account) bool {
	return account.Height == 0 && account.Protocol == 2
}

// awaitFirstBlock returns an account as it is after the chain's first block.
func (n *Network) awaitFirstBlock(ctx context.Context, address chain.Address) (*api.Account, error) {
	if !n.makesEmptyBlocks {
		return nil, errNoEmptyBlocks
	}

	for pause.For(ctx, firstBlockPause) {
		account, err := n.RetryingNode().Account(ctx, address, false)
		if err == nil && account.Height > 0 {
			return account, nil
		}
		if err != nil && ctx.Err() == nil {
			return nil, unknown(err)
		}
	}
	return nil, fmt.Errorf("the chain has no first block yet: repeat the call when it has one: %w", context.Cause(ctx))
}
