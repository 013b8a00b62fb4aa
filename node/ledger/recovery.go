package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// recover begins the block of a recovery record. It writes only the records t, v, b and k.
func (x *execution) recover(r *chain.Recovery) error {
	if err := x.checkRecoveryBlock(r); err != nil {
		return err
	}
	members, err := stake.RecoverySet(r)
	if err != nil {
		return err
	}
	weights := x.nextWeights(r)

	for i := range r.Heirs {
		if err := x.inherit(&r.Heirs[i], &r.Members[i].Keys); err != nil {
			return err
		}
	}
	for _, removed := range r.Removed {
		v, err := x.registered(removed.Address)
		if err != nil {
			return err
		}
		v.Record.Barred = 1
		x.state.put(ValidatorKey(removed.Address), v)
	}

	x.sets = slices.DeleteFunc(x.sets, func(e SetEntry) bool { return e.From >= x.in.Height })
	x.sets = append(x.sets, SetEntry{From: x.in.Height, Set: members.Encode()})
	x.state.put(SetsKey(), x.sets)
	x.set, x.latest, x.weights = members, members, weights
	return nil
}

func (x *execution) checkRecoveryBlock(r *chain.Recovery) error {
	hadVersion2 := x.version > 2 || x.version == 2 && !x.upgraded
	switch {
	case !hadVersion2:
		return errors.New("a chain of protocol version 1 cannot be recovered")
	case len(x.in.Evidence) != 1 || !bytes.Equal(x.in.Evidence[0], chain.Encode(r)):
		return errors.New("the adopted recovery record is not its only evidence")
	case x.in.Height != r.BlockHeight() || x.in.Round < r.Round:
		return fmt.Errorf("the recovery record is for block %d, from round %d on", r.BlockHeight(), r.Round)
	}
	return nil
}

// nextWeights returns what the members weigh in the latest set, so that their pending changes are scheduled again. It
// is empty if all of them were about to leave.
func (x *execution) nextWeights(r *chain.Recovery) map[chain.Address]uint64 {
	weights := map[chain.Address]uint64{}
	var total uint64
	for i, m := range r.Members {
		seat := m.Address
		if len(r.Heirs) > 0 {
			seat = r.Heirs[i].Lost
		}
		weights[m.Address] = x.weight(seat)
		total += weights[m.Address]
	}

	if total == 0 {
		clear(weights)
	}
	return weights
}

// inherit registers an heir, and moves all bonds of a lost validator to it. Each keeps its staker, value and earnings.
func (x *execution) inherit(heir *chain.Heir, keys *chain.ValidatorKeys) error {
	lost, err := x.registered(heir.Lost)
	if err != nil {
		return err
	}
	err = registerValidator(x.state, heir.Address, keys, Validator{
		Bonded: lost.Bonded, Shares: lost.Shares, Registered: x.in.Height,
		Record: ValidatorRecord{Due: lost.Record.Due, Earned: lost.Record.Earned},
	})
	if err != nil {
		return fmt.Errorf("replace %s: %w", heir.Lost, err)
	}

	for _, staker := range heir.Stakers {
		var bond Bond
		if _, err := Load(x.state, BondKey(heir.Lost, staker), &bond); err != nil {
			return err
		}
		if bond.Shares == 0 {
			continue
		}
		x.state.put(BondKey(heir.Address, staker), bond)
		x.state.put(BondKey(heir.Lost, staker), Bond{Seen: bond.Seen})
		lost.Shares -= bond.Shares
	}
	if lost.Shares != 0 {
		return fmt.Errorf("replace %s: the record does not list all its stakers", heir.Lost)
	}

	lost.Bonded, lost.Record.Due = 0, 0
	x.state.put(ValidatorKey(heir.Lost), lost)
	return nil
}

// registered reads a validator that a recovery record names.
func (x *execution) registered(a chain.Address) (v Validator, err error) {
	found, err := Load(x.state, ValidatorKey(a), &v)
	if err == nil && !found {
		err = fmt.Errorf("the recovery record names %s, which is not a registered validator", a)
	}
	return v, err
}
