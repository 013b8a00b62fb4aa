package books

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// earn distributes the income of a block: section 12.
func (b *ReferenceLedger) earn(forger chain.Address) {
	reward := least(N(b.Params.BlockReward), maxSupply.Minus(b.Supply))
	b.Supply = b.Supply.Plus(reward)
	income, v := b.fees.Plus(reward), b.Validators[forger]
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
func (b *ReferenceLedger) payEarned(staker, validator chain.Address) {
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

// miss counts the absence of a validator that won the first round and neither forged nor signed the previous block.
func (b *ReferenceLedger) miss(h *chain.Header, certificate *chain.Certificate) {
	if b.Version == 1 {
		return
	}
	b.Validators[h.Forger].Missed = 0
	limit := b.Params.Staking.AbsentLimit
	if h.Round != 1 || limit == 0 {
		return
	}
	set := b.SetOf(h.Height)
	winner := set.At(set.Winner(b.Seed, h.Height, 0)).Address
	v := b.Validators[winner]
	if b.signed(certificate, winner) {
		v.Missed = 0
		return
	}
	v.Missed++
	if v.Missed >= limit && len(b.Members) > 1 {
		delete(b.Members, winner)
	}
}

// signed reports whether a validator signed the certificate of the previous block.
func (b *ReferenceLedger) signed(c *chain.Certificate, validator chain.Address) bool {
	if c == nil {
		return false
	}
	set := b.SetOf(b.Height - 1)
	signers, err := c.Indices(set.Len())
	i, member := set.Index(validator)
	return err == nil && member && slices.Contains(signers, i)
}
