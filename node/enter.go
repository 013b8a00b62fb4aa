package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// enterSetInterval is how often a node checks whether its validator can register or enter the set.
const enterSetInterval = 2 * time.Second

// autoJoinSet registers this node's validator, if the settings ask for that, and enters the set as soon as it has stake. It does both only once
// the node has caught up: stake in the set counts towards the quorum, also when no node votes with it.
func (c *chainNode) autoJoinSet(ctx context.Context) error {
	logged := ""
	return every(ctx, enterSetInterval, func() error {
		if v := c.reader.View(); !v.Validator && v.HeardQuorum && !behind(c.catchup.Progress()) {
			c.submitNextSetTx(ctx)
			if need := c.neededToEnter(ctx, &v.Params); need != logged && need != "" {
				c.log.Info("not in the validator set yet", "address", c.identity.Public.Address.String(), "detail", need)
				logged = need
			}
		} else if v.Validator && logged != "" {
			c.log.Info("in the validator set", "address", c.identity.Public.Address.String())
			logged = ""
		}
		return nil
	})
}

// neededToEnter describes what a node that is to register lacks to enter the set; "" if there is nothing to do.
func (c *chainNode) neededToEnter(ctx context.Context, p *chain.Params) string {
	if !c.live.register.Load() {
		return ""
	}
	self := c.identity.Public.Address
	if s, err := c.reader.Stake(ctx, self); err == nil && s.Own != nil {
		return s.Own.Note
	}
	if a, err := c.reader.Account(ctx, self, false); err != nil || uint64(a.Balance) >= p.MinFee {
		return ""
	}
	return fmt.Sprintf("send it %s POS for the fees of registering, staking and unstaking, plus its stake of at least %s POS",
		chain.FormatPOS(3*p.MinFee), chain.FormatPOS(max(p.Staking.MinStake, 1)))
}

// submitNextSetTx submits the next transaction that the validator needs to enter the set, if any.
func (c *chainNode) submitNextSetTx(ctx context.Context) {
	var raw []byte
	step := "enter the validator set"
	err := c.loop.call(ctx, func() {
		if raw = c.loop.replica.Enter(c.identity.Account); raw == nil && c.live.register.Load() {
			step = "register"
			raw = c.loop.replica.Register(c.identity.Account, c.identity.Registration(c.hash))
		}
	})
	if err != nil || raw == nil {
		return
	}
	_, err = c.reader.Submit(ctx, raw)
	if refusal, ok := errors.AsType[*chain.Refusal](err); ok && refusal.Code == chain.RefusedNoEntry {
		return // not needed any more: the owner has sent one meanwhile
	}
	if err != nil {
		c.log.Warn("validator could not request to "+step, "error", err)
		return
	}
	c.log.Info("validator requested to " + step)
}
