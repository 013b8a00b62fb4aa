package reference

import (
	"maps"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// decide applies a decision, or a vote for one: section 13.
func (b *Ledger) decide(t *chain.Tx) error {
	set, authority := b.SetOf(b.Height), !b.Params.Authority.IsZero() && t.From == b.Params.Authority
	if _, member := set.Index(t.From); !member && !authority {
		return chain.Refuse(chain.RefusedNotEntitled, "only the authority and validators of this height decide")
	}
	if err := b.checkDecision(t); err != nil {
		return err
	}
	if authority {
		return b.act(t)
	}
	if b.Votes == nil {
		b.Votes = map[chain.Address]Vote{}
	}
	decision := chain.Sum(t.To[:], t.Payload)
	b.Votes[t.From] = Vote{decision, t.ValidUntil}
	votes := uint64(0)
	for a, vote := range b.Votes {
		i, member := set.Index(a)
		switch {
		case !member || b.expired(vote.ValidUntil):
			delete(b.Votes, a)
		case vote.For == decision:
			votes += set.At(i).Stake
		}
	}
	if !stake.Quorum(votes, set.Total()) {
		return nil
	}
	maps.DeleteFunc(b.Votes, func(_ chain.Address, vote Vote) bool { return vote.For == decision })
	return b.act(t)
}

// act carries out a decision.
func (b *Ledger) act(t *chain.Tx) error {
	if !t.To.IsZero() {
		barred, err := t.Barred()
		if err != nil {
			return err
		}
		b.Validators[t.To].Suspended = barred
		if barred {
			return b.leave(t.To)
		}
		return nil
	}
	p, err := t.Params()
	if err != nil {
		return err
	}
	b.Next = *p
	for a := range b.Members {
		if err := b.leaveIfLight(a); err != nil {
			return err
		}
	}
	return nil
}

// checkDecision refuses invalid decisions, and votes for them.
func (b *Ledger) checkDecision(t *chain.Tx) error {
	if !t.To.IsZero() {
		if b.Validators[t.To] == nil {
			return chain.Refuse(chain.RefusedNotValidator, "%s is not a validator", t.To)
		}
		return nil
	}
	replaces, p, err := t.ParamsChange()
	if err != nil {
		return err
	}
	if replaces != chain.Sum(chain.Encode(b.Next)) {
		return chain.Refuse(chain.RefusedBadParams, "it replaces parameters that are not the latest")
	}
	if err := p.Check(); err != nil {
		return chain.Refuse(chain.RefusedBadParams, "%v", err)
	}
	now, bad := &b.Next, ""
	switch {
	case p.Staking == (chain.StakingParams{}):
		bad = "they have no staking"
	case p.SetDelay != now.SetDelay || p.EvidenceMaxAge != now.EvidenceMaxAge:
		bad = "setDelay and evidenceMaxAge cannot change"
	case !p.Authority.IsZero() && keys.CheckPublicKey(p.Authority) != nil:
		bad = "the authority is not a valid key"
	case p.MinFee > max(now.MinFee, chain.UnitsPerPOS):
		bad = "no account could pay the minFee"
	case p.MaxIdle == 0 && (now.MaxIdle != 0 || p.MinTxs > now.MinTxs || p.MaxBytes < now.MaxBytes):
		bad = "the chain might halt"
	case b.largest() > room(p):
		bad = "blocks would be too small for the validator set"
	}
	for i, timeout := range timeouts(p) {
		if timeout > max(timeouts(now)[i], 60_000) {
			bad = "a timeout is above a minute"
		}
	}
	if bad != "" {
		return chain.Refuse(chain.RefusedBadParams, "%s", bad)
	}
	return nil
}

func timeouts(p *chain.Params) []uint64 {
	return []uint64{p.ProposeTimeout, p.ProposeTimeoutStep, p.PrevoteTimeout, p.PrevoteTimeoutStep, p.PrecommitTimeout, p.PrecommitTimeoutStep}
}

// largest is the size of the largest set, present or to come.
func (b *Ledger) largest() int {
	n := len(b.Members)
	for _, s := range b.Sets {
		n = max(n, s.Set.Len())
	}
	return n
}
