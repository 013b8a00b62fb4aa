package ledger

import (
	"fmt"
	"math/bits"

	"github.com/posnet/posnet/node/chain"
)

// reward distributes the income of the block: the fees and its reward. In version 1 all of it goes to the forger. From
// version 2 on the forger gets the commission, and the rest is divided equally among the shares of its stake.
func (x *execution) reward() error {
	income, err := chain.Add(x.fees, x.drawReward())
	if err != nil {
		return err
	}
	x.income = income

	var v Validator
	found, err := Load(x.state, ValidatorKey(x.in.Forger), &v)
	if err != nil {
		return err
	}
	if !found {
		return fmt.Errorf("block %d: the forger %s is not a registered validator", x.in.Height, x.in.Forger)
	}
	v.Forged++
	v.Record.Missed = 0
	if x.version >= 2 && v.Shares > 0 {
		commission := chain.MulDiv(income, x.params.Staking.CommissionPermille, 1000)
		v.earn(income - commission)
		income = commission
	}
	x.state.put(ValidatorKey(x.in.Forger), v)
	x.payouts.Forged = income
	return x.pay(x.in.Forger, income)
}

// earn divides an amount among the stakers.
func (v *Validator) earn(amount uint64) {
	s := &v.Record
	s.Due += amount // within the supply
	part, _ := bits.Div64(amount%v.Shares, 0, v.Shares)
	var carry uint64
	s.Earned.Low, carry = bits.Add64(s.Earned.Low, part, 0)
	s.Earned.High, _ = bits.Add64(s.Earned.High, amount/v.Shares, carry)
}

// Payouts are what a block paid to accounts other than by transfers. With its transactions they explain every change of a balance.
type Payouts struct {
	_      struct{} `cbor:",toarray"`
	Forged uint64   // to the forger, of fees and of the block reward
	Stake  []Payout // in their order
}

// Payout is an amount that an account got for its stake.
type Payout struct {
	_         struct{} `cbor:",toarray"`
	Kind      PayoutKind
	Tx        uint64 // index of the transaction that caused it; unused for PayoutReturned, which the block itself causes
	To        chain.Address
	Validator chain.Address // to which the stake is or was bonded
	Amount    uint64
}

// PayoutKind is what an amount was paid for.
type PayoutKind uint64

// The kinds of payouts.
const (
	PayoutEarned   PayoutKind = iota + 1 // what stake has earned
	PayoutReturned                       // stake that has come back
	PayoutRefunded                       // the part of a transaction's amount that was not needed
	PayoutForged                         // for [Payouts.Forged]; no Payout has it
)

var payoutKindNames = map[PayoutKind]string{
	PayoutEarned: "earned", PayoutReturned: "returned", PayoutRefunded: "refunded", PayoutForged: "forged",
}

func (k PayoutKind) String() string {
	if name, ok := payoutKindNames[k]; ok {
		return name
	}
	return fmt.Sprintf("kind %d", uint64(k))
}

// payStaker pays an account for its stake, and records that.
func (x *execution) payStaker(kind PayoutKind, to, validator chain.Address, amount uint64) error {
	if amount == 0 {
		return nil
	}
	x.payouts.Stake = append(x.payouts.Stake, Payout{Kind: kind, Tx: uint64(len(x.ids)), To: to, Validator: validator, Amount: amount})
	return x.pay(to, amount)
}

// pay adds to an account.
func (x *execution) pay(to chain.Address, amount uint64) error {
	if amount == 0 {
		return nil
	}
	acc, _, err := x.state.getAccount(to)
	if err != nil {
		return err
	}
	if acc.Balance, err = chain.Add(acc.Balance, amount); err != nil {
		return err
	}
	x.state.putAccount(to, acc)
	return nil
}
