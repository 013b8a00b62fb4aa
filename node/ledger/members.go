package ledger

import (
	"bytes"

	"github.com/posnet/posnet/node/chain"
)

// The latest set, which acts in setDelay blocks, with the changes of this block. From version 2 on a validator is a member
// because it entered; in version 1 every validator with stake is one.

// setWeightV1 sets the weight of a validator in version 1.
func (x *execution) setWeightV1(a chain.Address, v *Validator) error {
	if v.JailedAt != 0 {
		return nil
	}
	if _, member := x.latest.Index(a); !member {
		if _, joins := x.weights[a]; !joins {
			if x.joining >= MaxSetSize(&x.params)-x.latest.Len() {
				return chain.Refuse(chain.RefusedNotValidator,
					"the validator set has its %d members and %s is none of them: bond to one that 'posnet query validators' lists with stake", MaxSetSize(&x.params), a)
			}
			x.joining++
		}
	}
	x.weights[a] = v.Bonded
	return nil
}

// weight is what a validator weighs in the latest set; 0: it is not a member.
func (x *execution) weight(a chain.Address) uint64 {
	if w, changed := x.weights[a]; changed {
		return w
	}
	if i, ok := x.latest.Index(a); ok {
		return x.latest.At(i).Stake
	}
	return 0
}

// members lists the latest set.
func (x *execution) members() map[chain.Address]uint64 {
	all := make(map[chain.Address]uint64, x.latest.Len())
	for i := range x.latest.Len() {
		all[x.latest.At(i).Address] = x.latest.At(i).Stake
	}
	//arch:orderless each replaces its own weight
	for a, w := range x.weights {
		all[a] = w
		if w == 0 {
			delete(all, a)
		}
	}
	return all
}

// weigh gives a member the weight that it has bonded, or excludes it if that is too little.
func (x *execution) weigh(a chain.Address, bonded uint64) error {
	switch {
	case x.weight(a) == 0:
	case bonded < x.later.Staking.MinStake:
		return x.exclude(a)
	default:
		x.weights[a] = bonded
	}
	return nil
}

// exclude takes a validator out of the set, if it is a member.
func (x *execution) exclude(a chain.Address) error {
	if x.weight(a) == 0 {
		return nil
	}
	if len(x.members()) == 1 {
		return chain.Refuse(chain.RefusedLast, "%s is the last validator, and without it there are no blocks: have another one join first", a)
	}
	x.weights[a] = 0
	return nil
}

// enter makes a validator a member.
func (x *execution) enter(a chain.Address) error {
	var v Validator
	if err := x.loadCandidate(a, &v); err != nil {
		return err
	}
	return x.takePlace(a, v)
}

// loadCandidate reads a validator into v, and refuses one that may not enter even a set with room.
func (x *execution) loadCandidate(a chain.Address, v *Validator) error {
	known, err := Load(x.state, ValidatorKey(a), v)
	if err != nil {
		return err
	}
	refuse := func(format string, args ...any) error { return chain.Refuse(chain.RefusedNoEntry, format, args...) }
	least := x.later.Staking.MinStake
	switch {
	case !known:
		return refuse("%s is not a registered validator: register it first, with 'posnet tx register'", a)
	case x.weight(a) > 0:
		return refuse("%s is in the validator set already: there is nothing to do", a)
	case v.Record.Barred != 0:
		return refuse("%s is barred from the validator set until a decision lets it in, with 'posnet tx decide --admit'", a)
	case v.Bonded < least:
		return refuse("%s POS are bonded to %s, and the validator set takes %s POS or more: bond %s POS with 'posnet tx stake'",
			chain.FormatPOS(v.Bonded), a, chain.FormatPOS(least), chain.FormatPOS(least-v.Bonded))
	}
	if v.JailedAt != 0 {
		if done, err := x.over(v.JailedAt); err != nil {
			return err
		} else if !done {
			return refuse("%s contradicted itself and is jailed since height %d: wait until the unbonding time is over, then it can enter again", a, v.JailedAt)
		}
	}
	return nil
}

// takePlace adds a candidate to the set, in place of the lightest member if the set is full. It fails only if the
// candidate is too light for that.
func (x *execution) takePlace(a chain.Address, v Validator) error {
	all := x.members()
	if room := MaxSetSize(&x.later); len(all) >= room {
		out := lightest(all)
		if v.Bonded <= all[out] {
			return chain.Refuse(chain.RefusedNoEntry,
				"the validator set has its %d members, and the lightest has %s POS: bond more than that to %s",
				room, chain.FormatPOS(all[out]), a)
		}
		x.weights[out] = 0
	}
	v.JailedAt, v.Record.Missed = 0, 0
	x.state.put(ValidatorKey(a), v)
	x.weights[a] = v.Bonded
	return nil
}

// lightest is the member with the least stake; of several the one with the highest address.
func lightest(all map[chain.Address]uint64) (out chain.Address) {
	least := ^uint64(0)
	//arch:orderless there is one lightest
	for a, w := range all {
		if w < least || w == least && bytes.Compare(a[:], out[:]) > 0 {
			out, least = a, w
		}
	}
	return out
}

// miss counts a round 0 that its winner let pass while the winner of round 1 forged a block. A winner that signed the certificate of the
// block before is online, and has missed nothing.
func (x *execution) miss() error {
	limit := x.params.Staking.AbsentLimit
	if x.in.Round != 1 || limit == 0 {
		return nil
	}
	a := x.set.At(x.set.Winner(x.system.Seed, x.in.Height, 0)).Address
	signed, err := x.signedParent(a)
	if err != nil {
		return err
	}
	var v Validator
	if _, err := Load(x.state, ValidatorKey(a), &v); err != nil {
		return err
	}
	v.Record.Missed++
	if signed {
		v.Record.Missed = 0
	}
	x.state.put(ValidatorKey(a), v)
	if v.Record.Missed >= limit && len(x.members()) > 1 {
		return x.exclude(a)
	}
	return nil
}

// signedParent reports whether a validator signed the certificate in this block.
func (x *execution) signedParent(a chain.Address) (bool, error) {
	if x.in.Certificate == nil {
		return false, nil
	}
	set, err := SetAt(x.sets, x.in.Height-1, x.in.Sets)
	if err != nil {
		return false, err
	}
	i, member := set.Index(a)
	return member && x.in.Certificate.Signers[i/8]&(1<<(i%8)) != 0, nil
}
