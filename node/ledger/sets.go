package ledger

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// scheduleSet schedules the set that the changes of this block lead to, and drops
// the sets of earlier heights. That of this height stays: the next block brings
// its certificate.
func (x *execution) scheduleSet() error {
	changed := false
	if len(x.weights) > 0 {
		set, err := x.nextSet()
		if err != nil {
			return err
		}
		if set.Hash() != x.latest.Hash() {
			x.sets = append(x.sets, SetEntry{From: x.in.Height + x.params.SetDelay, Set: set.Encode()})
			changed = true
		}
	}
	for len(x.sets) > 1 && x.sets[1].From <= x.in.Height {
		x.sets = x.sets[1:]
		changed = true
	}
	if changed {
		x.state.put(SetsKey(), x.sets)
	}
	return nil
}

const (
	signerBytes = 80  // at least what one signer adds to a certificate
	memberBytes = 160 // at least what one member adds to an encoded set
)

// MaxSetSize is how many members a set may have: their certificate takes at most
// half of a block, and all scheduled sets fit into one state value.
func MaxSetSize(p *chain.Params) int {
	return int(min(stake.MaxValidators, p.MaxBytes/2/signerBytes, maxValueBytes/(p.SetDelay+2)/memberBytes))
}

// nextSet is the latest set with the weights this block changed.
func (x *execution) nextSet() (*stake.Set, error) {
	var out []stake.Validator
	for i := range x.latest.Len() {
		v := x.latest.At(i)
		if w, ok := x.weights[v.Address]; ok {
			v.Stake = w
		}
		if v.Stake > 0 {
			out = append(out, v)
		}
	}
	//arch:orderless NewSet sorts them
	for a, w := range x.weights {
		if _, ok := x.latest.Index(a); ok || w == 0 {
			continue
		}
		var v Validator
		if _, err := Load(x.state, ValidatorKey(a), &v); err != nil {
			return nil, err
		}
		out = append(out, stake.Validator{Address: a, Keys: v.Keys, Stake: w})
	}
	return stake.NewSet(out)
}

// evidence punishes a validator that contradicted itself: part of its stake is
// burnt and it leaves the set.
func (x *execution) evidence(raw []byte) error {
	e, err := chain.DecodeEvidence(raw)
	if err != nil {
		return err
	}
	v, err := x.checkEvidence(e)
	if err != nil {
		return err
	}
	burnt := chain.MulDiv(v.Bonded, x.params.SlashPermille, 1000)
	v.Bonded -= burnt
	x.system.Supply -= burnt
	v.JailedAt = x.in.Height
	x.state.put(ValidatorKey(e.Validator), v)
	if x.version >= 2 {
		return x.exclude(e.Validator)
	}
	x.weights[e.Validator] = 0
	for i := range x.latest.Len() {
		if w, ok := x.weights[x.latest.At(i).Address]; !ok || w > 0 {
			return nil
		}
	}
	return fmt.Errorf("evidence against %s: without it no validator would be left", e.Validator)
}

// CheckEvidence checks that a piece of evidence is valid and can be used in the block after the decided state.
func CheckEvidence(r Reader, genesis chain.Hash, sets *stake.SetCache, e *chain.Evidence) error {
	x, err := next(r, genesis, sets)
	if err != nil {
		return err
	}
	if _, err := x.checkEvidence(e); err != nil {
		return err
	}
	if len(x.members()) == 1 && x.weight(e.Validator) > 0 {
		return errors.New("it is against the last validator, and without it there are no blocks")
	}
	return nil
}

// checkEvidence returns the guilty validator's record.
func (x *execution) checkEvidence(e *chain.Evidence) (*Validator, error) {
	a, b, err := e.Claims(x.in.Genesis)
	if err != nil {
		return nil, err
	}
	if a.Height > x.in.Height || a.Height < x.evidenceFrom() {
		return nil, fmt.Errorf("evidence of height %d at height %d: it is too old or of the future", a.Height, x.in.Height)
	}
	var v Validator
	known, err := Load(x.state, ValidatorKey(e.Validator), &v)
	if err != nil {
		return nil, err
	}
	switch {
	case !known:
		return nil, fmt.Errorf("evidence against %s, which is not a validator", e.Validator)
	case v.JailedAt != 0:
		return nil, fmt.Errorf("evidence against %s, which is jailed already", e.Validator)
	case !keys.Verify(v.Keys.Consensus, a.Message, a.Signature) || !keys.Verify(v.Keys.Consensus, b.Message, b.Signature):
		return nil, fmt.Errorf("evidence against %s: a signature is wrong", e.Validator)
	}
	return &v, nil
}
