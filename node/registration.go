package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/query"
	"github.com/posnet/posnet/pkg/pause"
)

// enterSetInterval is how often a node checks whether its validator can register or enter the set.
const enterSetInterval = 2 * time.Second

// registrar registers this node's validator, if the settings ask for that, and enters the set as soon as it has stake.
type registrar struct {
	identity *Identity
	genesis  chain.Hash
	register func() bool // whether the settings ask for the registration
	refusal  string      // why the node must not register even then, or ""
	account  *accountCheck
	behind   func() bool
	loop     *loop
	reader   *query.Chain
	reentry  *reentry
	log      *slog.Logger

	loggedNeed string // what the validator lacked when that was last logged, or "" once it is in the set
}

// run checks regularly, until ctx ends.
func (e *registrar) run(ctx context.Context) error {
	return pause.Every(ctx, enterSetInterval, func() error {
		e.check(ctx)
		return nil
	})
}

func (e *registrar) check(ctx context.Context) {
	if e.account.problem() != "" {
		return // its keys are taken, so it can neither register nor enter
	}

	self := e.identity.Public.Address
	v := e.reader.View()
	caughtUp := v.HeardQuorum && !e.behind()
	if caughtUp {
		e.reentry.check()
	}

	if v.Validator {
		if e.loggedNeed != "" {
			e.log.Info("in the validator set", "address", self.String())
			e.loggedNeed = ""
		}
		return
	}

	// Stake in the set counts towards the quorum, also when no node votes with it.
	if !caughtUp {
		return
	}
	e.submitNextTx(ctx)

	if need := e.neededToEnter(ctx, &v.Params); need != "" && need != e.loggedNeed {
		level := slog.LevelInfo
		if need == e.refusal {
			level = slog.LevelError
		}
		e.log.Log(ctx, level, "not in the validator set yet", "address", self.String(), "detail", need)
		e.loggedNeed = need
	}
}

// neededToEnter describes what a node that is to register lacks to enter the set, or returns "" if it lacks nothing.
func (e *registrar) neededToEnter(ctx context.Context, p *chain.Params) string {
	if !e.register() {
		return ""
	}
	self := e.identity.Public.Address
	if stake, err := e.reader.Stake(ctx, self); err == nil && stake.Own != nil {
		return stake.Own.Note
	}
	if e.refusal != "" {
		return e.refusal
	}
	account, err := e.reader.Account(ctx, self, false)
	if err != nil || uint64(account.Balance) >= p.MinFee {
		return ""
	}
	return fmt.Sprintf("send it %s POS for the fees of registering, staking and unstaking, "+
		"plus its stake of at least %s POS", chain.FormatPOS(3*p.MinFee), chain.FormatPOS(max(p.Staking.MinStake, 1)))
}

// submitNextTx submits the next transaction that the validator needs to enter the set, if any.
func (e *registrar) submitNextTx(ctx context.Context) {
	var raw []byte
	step := "enter the validator set"
	err := e.loop.call(ctx, func() {
		raw = e.loop.replica.Enter(e.identity.Account, e.identity.Peer)
		if raw == nil && e.register() && e.refusal == "" {
			step = "register"
			raw = e.loop.replica.Register(e.identity.Account, e.identity.Registration(e.genesis))
		}
	})
	if err != nil || raw == nil {
		return
	}

	_, err = e.reader.Submit(ctx, raw)
	if refusal, ok := errors.AsType[*chain.Refusal](err); ok && refusal.Code == chain.RefusedNoEntry {
		return // not needed any more: the owner has sent one meanwhile
	}
	if err != nil {
		e.log.Warn("validator could not request to "+step, "error", err)
		return
	}
	e.log.Info("validator requested to " + step)
}
