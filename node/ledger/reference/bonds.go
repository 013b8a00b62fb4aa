package reference

import "github.com/posnet/posnet/node/chain"

// Stake is held in shares, so that a slash takes the same part of every bond without touching any of them.

// BondValue is the value of a bond in base units.
func (b *Ledger) BondValue(staker, validator chain.Address) Int {
	v, bond := b.Validators[validator], b.Bonds[Bonding{validator, staker}]
	if bond == nil || v.Shares.IsZero() {
		return N(0)
	}
	return bond.Shares.Times(v.Bonded).Over(v.Shares)
}

// stake bonds the amount of a transaction.
func (b *Ledger) stake(t *chain.Tx) error {
	if b.Validators[t.To] == nil {
		return chain.Refuse(chain.RefusedNotValidator, "%s is not a validator", t.To)
	}
	b.payEarned(t.From, t.To)
	if err := b.bond(t.From, t.To, N(t.Amount)); err != nil {
		return err
	}
	if b.Version == 1 && b.Validators[t.To].JailedAt == 0 { // every validator with stake is a member
		return b.join(t.To)
	}
	return b.weigh(t.To)
}

// bond turns an amount, which the staker has paid, into shares of a validator. [Ledger.payEarned] must come first.
func (b *Ledger) bond(staker, validator chain.Address, amount Int) error {
	v, bond := b.Validators[validator], b.Bonds[Bonding{validator, staker}]
	shares := amount
	if !v.Shares.IsZero() {
		if v.Bonded.IsZero() {
			return chain.Refuse(chain.RefusedNotValidator, "%s has lost all its stake, and accepts no more", validator)
		}
		shares = amount.Times(v.Shares).Over(v.Bonded)
	}
	if shares.IsZero() || !v.Shares.Plus(shares).Less(two64) {
		return chain.Refuse(chain.RefusedSupply, "%s would give %s shares", amount, shares)
	}
	bond.Shares = bond.Shares.Plus(shares)
	v.Shares, v.Bonded = v.Shares.Plus(shares), v.Bonded.Plus(amount)
	return nil
}

// adjust changes a bond to the value in the transaction.
func (b *Ledger) adjust(t *chain.Tx) error {
	number, err := t.Target()
	if err != nil {
		return err
	}
	if b.Validators[t.To] == nil {
		return chain.Refuse(chain.RefusedNotValidator, "%s is not a validator", t.To)
	}
	b.payEarned(t.From, t.To)
	worth, target, unused := b.BondValue(t.From, t.To), N(number), N(t.Amount)
	switch {
	case !target.IsZero() && !one.Less(worth.Minus(target)) && !one.Less(target.Minus(worth)):
	case worth.Less(target):
		if more := least(unused, target.Minus(worth)); !more.IsZero() {
			unused = unused.Minus(more)
			err = b.bond(t.From, t.To, more)
		}
	default:
		b.unbond(t.From, t.To, worth.Minus(target), target.IsZero())
	}
	if err != nil {
		return err
	}
	b.pay(t.From, unused)
	return b.weigh(t.To)
}

// unbond puts an amount of a bond, or all of it, into the queue.
func (b *Ledger) unbond(staker, validator chain.Address, amount Int, all bool) {
	v, bond := b.Validators[validator], b.Bonds[Bonding{validator, staker}]
	shares := bond.Shares
	if !all {
		shares = amount.Times(v.Shares).OverUp(v.Bonded)
	}
	bond.Shares = bond.Shares.Minus(shares)
	v.Shares, v.Bonded = v.Shares.Minus(shares), v.Bonded.Minus(amount)
	if !amount.IsZero() {
		b.Queue = append(b.Queue, UnbondingEntry{b.Height, staker, validator, amount})
	}
}

// payQueue pays back stake that left long enough ago, after deducting the penalty if its validator was punished since.
func (b *Ledger) payQueue() {
	for range b.Params.MaxTxs {
		if b.First == len(b.Queue) || !b.over(b.Queue[b.First].Height) {
			return
		}
		l, burnt := b.Queue[b.First], N(0)
		if b.Validators[l.Validator].JailedAt > l.Height {
			burnt = l.Amount.Permille(b.Params.SlashPermille)
		}
		b.First++
		b.burn(burnt)
		b.pay(l.Staker, l.Amount.Minus(burnt))
	}
}

// over reports whether nothing that acted in a height, or left before it, can be punished any more.
func (b *Ledger) over(height uint64) bool {
	if height+b.Params.SetDelay > b.evidence {
		return false
	}
	return b.First == len(b.Queue) || b.Queue[b.First].Height >= height
}

// earn distributes the income of a block: section 12.
func (b *Ledger) earn(forger chain.Address) {
	income, v := b.fees.Plus(b.reward()), b.Validators[forger]
	v.Forged++
	if b.Version == 1 || v.Shares.IsZero() {
		b.pay(forger, income)
		return
	}
	commission := income.Permille(b.Params.Staking.CommissionPermille)
	b.pay(forger, commission)
	rest := income.Minus(commission)
	v.Due = v.Due.Plus(rest)
	v.Earned = v.Earned.Plus(rest.Times(two64).Over(v.Shares)).Mod(two128)
}

// payEarned pays a staker what its bond has earned since the last time. Without a bond, it creates one without shares.
func (b *Ledger) payEarned(staker, validator chain.Address) {
	v, name := b.Validators[validator], Bonding{validator, staker}
	if b.Bonds[name] == nil {
		b.Bonds[name] = &Bond{}
	}
	bond := b.Bonds[name]
	earned := bond.Shares.Times(v.Earned.Minus(bond.Seen).Mod(two128)).Over(two64)
	bond.Seen = v.Earned
	v.Due = v.Due.Minus(earned)
	b.pay(staker, earned)
}
