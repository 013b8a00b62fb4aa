package ledger

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Ballot is a validator's vote for a decision.
type Ballot struct {
	_          struct{} `cbor:",toarray"`
	Voter      chain.Address
	Decision   chain.Hash // H(to ‖ payload)
	ValidUntil uint64     // as in a transaction
}

// decide changes the parameters, or whether a validator is barred, if the authority or two thirds of the stake vote for it.
func (x *execution) decide(t *chain.Tx) error {
	alone := t.From == x.params.Authority
	if _, member := x.set.Index(t.From); !member && !alone {
		return chain.Refuse(chain.RefusedNotEntitled, "%s is neither the authority of this network nor in its validator set, and only those decide: sign with the key of one", t.From)
	}
	act, err := x.decision(t)
	if err != nil {
		return err
	}
	if alone {
		return act()
	}
	var votes []Ballot
	if _, err := Load(x.state, BallotsKey(), &votes); err != nil {
		return err
	}
	votes = slices.DeleteFunc(votes, func(b Ballot) bool {
		_, member := x.set.Index(b.Voter)
		return !member || b.Voter == t.From || x.params.Expired(b.ValidUntil, x.in.Height, x.in.Time)
	})
	own := Ballot{Voter: t.From, Decision: chain.Sum(t.To[:], t.Payload), ValidUntil: t.ValidUntil}
	votes = append(votes, own)
	slices.SortFunc(votes, func(a, b Ballot) int { return bytes.Compare(a.Voter[:], b.Voter[:]) })
	same := func(b Ballot) bool { return b.Decision == own.Decision }
	stake := uint64(0)
	for _, b := range votes {
		if i, _ := x.set.Index(b.Voter); same(b) {
			stake += x.set.At(i).Stake
		}
	}
	decided := x.set.Quorum(stake)
	if decided {
		votes = slices.DeleteFunc(votes, same)
	}
	x.state.put(BallotsKey(), votes)
	if !decided {
		return nil
	}
	return act()
}

// decision returns the change that a transaction proposes, or an error if it is impossible.
func (x *execution) decision(t *chain.Tx) (act func() error, err error) {
	if !t.To.IsZero() {
		barred, err := t.Barred()
		if err != nil {
			return nil, malformed(err)
		}
		var v Validator
		known, err := Load(x.state, ValidatorKey(t.To), &v)
		if err != nil {
			return nil, err
		}
		if !known {
			return nil, chain.Refuse(chain.RefusedNotValidator, "%s is not a registered validator: 'posnet query validators' lists them", t.To)
		}
		return func() error { return x.bar(t.To, v, barred) }, nil
	}
	replaces, p, err := t.ParamsChange()
	if err != nil {
		return nil, malformed(err)
	}
	if replaces != x.later.Hash() {
		return nil, chain.Refuse(chain.RefusedBadParams, "the parameters have changed since this was proposed: read them again, and repeat the proposal")
	}
	if why := x.badParams(p); why != "" {
		return nil, chain.Refuse(chain.RefusedBadParams, "%s", why)
	}
	return func() error { return x.setParams(p) }, nil
}

// bar keeps a validator out of the set, or lets it in.
func (x *execution) bar(a chain.Address, v Validator, barred bool) error {
	v.Record.Barred = 0
	if barred {
		v.Record.Barred = 1
	}
	x.state.put(ValidatorKey(a), v)
	if barred {
		return x.exclude(a)
	}
	return nil
}

// setParams changes the parameters from the next height on. For the set to come they act at once.
func (x *execution) setParams(p *chain.Params) error {
	leave := x.members()
	stay := len(leave)
	//arch:orderless each is independent
	for a, w := range leave {
		if w >= p.Staking.MinStake {
			delete(leave, a)
		}
	}
	if len(leave) == stay {
		return chain.Refuse(chain.RefusedLast, "no validator has %s POS, and without validators there are no blocks: choose a lower minStake", chain.FormatPOS(p.Staking.MinStake))
	}
	x.state.put(ParamsKey(), p)
	x.later = *p
	//arch:orderless all of them leave
	for a := range leave {
		x.weights[a] = 0
	}
	return nil
}

const (
	maxDecidedFee     = chain.UnitsPerPOS // so that a small balance is enough to vote
	maxDecidedTimeout = 60 * 1000
)

// badParams explains why a chain could not continue under these parameters, or could not change them again; "" if it can.
func (x *execution) badParams(p *chain.Params) string {
	old := &x.later
	if err := p.CheckSettings(); err != nil {
		return err.Error()
	}
	for _, timeout := range [][2]uint64{
		{p.ProposeTimeout, old.ProposeTimeout}, {p.ProposeTimeoutStep, old.ProposeTimeoutStep},
		{p.PrevoteTimeout, old.PrevoteTimeout}, {p.PrevoteTimeoutStep, old.PrevoteTimeoutStep},
		{p.PrecommitTimeout, old.PrecommitTimeout}, {p.PrecommitTimeoutStep, old.PrecommitTimeoutStep},
	} {
		if timeout[0] > max(timeout[1], maxDecidedTimeout) {
			return "a timeout or its step can be raised to a minute at most"
		}
	}
	switch {
	case p.Version() != old.Version():
		return "params.staking is missing: send all parameters, as 'posnet tx decide' does"
	case p.SetDelay != old.SetDelay || p.EvidenceMaxAge != old.EvidenceMaxAge:
		return "setDelay and evidenceMaxAge cannot be changed: leave them as they are"
	case p.MinFee > max(old.MinFee, maxDecidedFee):
		return "minFee can be raised to 1 POS at most"
	case p.MaxIdle == 0 && (old.MaxIdle != 0 || p.MinTxs > old.MinTxs || p.MaxBytes < old.MaxBytes):
		return "with maxIdleMs 0 a chain may never have transactions enough for another decision: choose a time"
	case !p.Authority.IsZero() && keys.CheckPublicKey(p.Authority) != nil:
		return "authority is not a usable address: name an account, or use zeros for none"
	}
	room := MaxSetSize(p)
	for _, s := range x.sets { // their certificates come in the blocks of the next heights
		if size, _, err := chain.CutArray(s.Set); err != nil || size > uint64(room) { // to decode all of them would cost more than a signature
			return "the validator set is too large for this maxBytes: choose a higher one"
		}
	}
	if len(x.members()) > room {
		return "the validator set is too large for this maxBytes: choose a higher one"
	}
	return ""
}
