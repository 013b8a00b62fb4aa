package ledger

import (
	"math/bits"

	"github.com/posnet/posnet/node/chain"
)

// Stake is counted in shares, because a slash and the income of a block affect all shares alike.

// bonded is a validator and what one staker has bonded to it.
type bonded struct {
	validator, staker chain.Address
	v                 Validator
	b                 Bond
}

func loadBond(r Reader, staker, validator chain.Address) (s *bonded, err error) {
	s = &bonded{validator: validator, staker: staker}
	known, err := Load(r, ValidatorKey(validator), &s.v)
	if err != nil {
		return nil, err
	}
	if !known {
		return nil, chain.Refuse(chain.RefusedNotValidator, "%s is not a registered validator: 'posnet query validators' lists those that take stake, and 'posnet tx register' makes one; a node with --register does so seconds after it has POS", validator)
	}
	_, err = Load(r, BondKey(validator, staker), &s.b)
	return s, err
}

func (s *bonded) store(state *overlay) {
	state.put(BondKey(s.validator, s.staker), s.b)
	state.put(ValidatorKey(s.validator), s.v)
}

// worth is the stake behind the staker's shares.
func (s *bonded) worth() uint64 { return BondValue(&s.v, &s.b) }

// BondValue is what a bond to a validator is worth now, in base units.
func BondValue(v *Validator, b *Bond) uint64 {
	if v.Shares == 0 {
		return 0
	}
	return chain.MulDiv(b.Shares, v.Bonded, v.Shares)
}

// add bonds an amount.
func (s *bonded) add(amount uint64) (err error) {
	shares := amount
	if s.v.Shares > 0 {
		if s.v.Bonded == 0 {
			return chain.Refuse(chain.RefusedNotValidator, "%s has lost all its stake and takes no more: choose another validator", s.validator)
		}
		hi, lo := bits.Mul64(amount, s.v.Shares)
		if hi >= s.v.Bonded {
			return s.tooManyShares()
		}
		shares, _ = bits.Div64(hi, lo, s.v.Bonded)
	}
	if shares == 0 {
		return chain.Refuse(chain.RefusedSupply, "the amount is too small to be a share of the stake of %s: bond more", s.validator)
	}
	if s.v.Bonded, err = chain.Add(s.v.Bonded, amount); err != nil {
		return err
	}
	if s.v.Shares+shares < shares {
		return s.tooManyShares()
	}
	s.v.Shares += shares
	s.b.Shares += shares // at most v.Shares
	return nil
}

func (s *bonded) tooManyShares() error {
	return chain.Refuse(chain.RefusedSupply,
		"so much of the stake of %s was burnt that this amount cannot be counted any more: bond less, or bond it to another validator", s.validator)
}

// remove unbonds an amount, or everything.
func (s *bonded) remove(amount uint64, all bool) {
	shares := s.b.Shares
	if !all {
		shares = mulDivUp(amount, s.v.Shares, s.v.Bonded)
	}
	s.v.Bonded -= amount
	s.v.Shares -= shares
	s.b.Shares -= shares
}

// collect pays the staker what its shares have earned since it last collected.
func (x *execution) collect(s *bonded) error {
	if x.version < 2 {
		return nil
	}
	earned := Earned(&s.v, &s.b)
	s.v.Record.Due -= earned // which has room for what every share earned
	s.b.Seen = s.v.Record.Earned
	return x.payStaker(PayoutEarned, s.staker, s.validator, earned)
}

// Earned is what a staker of a validator has earned and not collected.
func Earned(v *Validator, b *Bond) uint64 {
	low, borrow := bits.Sub64(v.Record.Earned.Low, b.Seen.Low, 0)
	high, _ := bits.Sub64(v.Record.Earned.High, b.Seen.High, borrow)
	carry, _ := bits.Mul64(b.Shares, low)
	return b.Shares*high + carry
}

// stake bonds an amount, which is deducted from the balance already.
func (x *execution) stake(t *chain.Tx) error {
	s, err := loadBond(x.state, t.From, t.To)
	if err != nil {
		return err
	}
	if err := x.collect(s); err != nil {
		return err
	}
	if err := s.add(t.Amount); err != nil {
		return err
	}
	s.store(x.state)
	if x.version < 2 {
		return x.setWeightV1(t.To, &s.v)
	}
	return x.weigh(t.To, s.v.Bonded)
}

// adjust makes a bond worth its target. The amount is the most that this may cost, and is deducted from the balance already.
func (x *execution) adjust(t *chain.Tx) error {
	target, err := t.Target()
	if err != nil {
		return malformed(err)
	}
	s, err := loadBond(x.state, t.From, t.To)
	if err != nil {
		return err
	}
	if err := x.collect(s); err != nil {
		return err
	}
	worth, left, rest := s.worth(), uint64(0), t.Amount
	switch {
	case target > 0 && worth <= target+1 && target <= worth+1: // shares are rounded
	case worth < target:
		if more := min(t.Amount, target-worth); more > 0 {
			if err := s.add(more); err != nil {
				return err
			}
			rest -= more
		}
	default:
		left = worth - target
		s.remove(left, target == 0)
	}
	s.store(x.state)
	if err := x.payStaker(PayoutRefunded, t.From, t.To, rest); err != nil {
		return err
	}
	if err := x.weigh(t.To, s.v.Bonded); err != nil {
		return err
	}
	if left > 0 {
		x.leave(t.From, t.To, left)
	}
	return nil
}

// mulDivUp is ⌈a·b/c⌉, which must fit.
func mulDivUp(a, b, c uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	q, rest := bits.Div64(hi, lo, c)
	if rest > 0 {
		q++
	}
	return q
}
