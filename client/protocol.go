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

const (
	// chainMemory is for how long a read of an account lets later payments sign without one.
	chainMemory = 10 * time.Minute
	// firstBlockPause is the time between two requests of a call that waits for block 1.
	firstBlockPause = 200 * time.Millisecond
)

var errNoEmptyBlocks = errors.New("a payment with a name needs the chain's first block, and this chain makes no empty blocks: " +
	"send one transfer with 'posnet tx transfer' without --once, and repeat the call")

// knownChain is what a payment needs to know before it signs: the protocol version, minFee and the time of a block.
type knownChain struct {
	account *api.Account // any account, for those fields
	readAt  time.Time
	losses  api.LossMark // from before the read. A later loss may have undone the switch to version 4.
}

func (n *Network) rememberChain(account *api.Account, losses api.LossMark) {
	n.chain.Store(&knownChain{account: account, readAt: time.Now(), losses: losses})
}

// recallChain returns a view that has only a recent account of the chain, or nil if a payment must read before it signs.
func (n *Network) recallChain() *nameView {
	known := n.chain.Load()
	if known == nil || time.Since(known.readAt) >= chainMemory || known.losses != n.survey.mark() {
		return nil
	}
	return &nameView{account: known.account}
}

// checkProtocol returns the error, with the remedy, for a chain that is too old for tx.
func checkProtocol(account *api.Account, tx *chain.Tx) error {
	if account.Protocol >= chain.Version4 || (account.Protocol == chain.Version3 && isNameless(tx)) {
		return nil
	}

	version := max(account.Protocol, 1)
	return fmt.Errorf("a new name needs protocol version 4, and this chain has version %d: upgrade it, one version at a time, with "+
		`kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":%[2]d}}}', or start each node with --upgrade %[2]d@HEIGHT`,
		version, version+1)
}

// awaitsFirstBlock reports whether the chain of an account has no block yet, and can reach a later protocol version with its
// first. Not every node knows whether it will.
func awaitsFirstBlock(account *api.Account) bool {
	return account.Height == 0 && account.Protocol == 2
}

// awaitFirstBlock returns nil once a read of an account shows the chain's first block.
func (n *Network) awaitFirstBlock(ctx context.Context, address chain.Address) error {
	if !n.makesEmptyBlocks {
		return errNoEmptyBlocks
	}

	for pause.For(ctx, firstBlockPause) {
		account, err := n.RetryingNode().Account(ctx, address, false)
		if err == nil && account.Height > 0 {
			return nil
		}
		if err != nil && ctx.Err() == nil {
			return unknown(err)
		}
	}
	return fmt.Errorf("the chain has no first block yet: repeat the call when it has one: %w", context.Cause(ctx))
}
