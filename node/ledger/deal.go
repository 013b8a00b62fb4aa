package ledger

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
)

// deal debits all parts and then credits all parts, so that no account gives what it gets in the same deal.
func (x *execution) deal(t *chain.Tx) error {
	parts, err := t.Parts()
	if err != nil {
		return malformed(err)
	}
	if err := x.checkParties(parts); err != nil {
		return err
	}

	for _, d := range chain.Debits(parts) {
		if err := x.debit(d.Account, d.Asset, d.Amount); err != nil {
			return inPart(err, d.Part)
		}
		if d.Account != t.From {
			x.others = append(x.others, d.Account)
		}
	}

	for i := range parts {
		p := &parts[i]
		if err := x.credit(p.To, p.Asset, p.Amount); err != nil {
			return inPart(err, i)
		}
	}
	return nil
}

// checkParties refuses the first part with an address that is no usable key.
func (x *execution) checkParties(parts []chain.Part) error {
	for i := range parts {
		p := &parts[i]
		if i == 0 || p.From != parts[i-1].From {
			if err := x.checkHolder(p.From, p.Asset); err != nil {
				return inPart(err, i)
			}
		}
		if err := x.checkHolder(p.To, p.Asset); err != nil {
			return inPart(err, i)
		}
	}
	return nil
}

func (x *execution) debit(a chain.Address, id chain.AssetID, amount uint64) error {
	if id == chain.POS {
		return x.debitPOS(a, amount)
	}

	h, err := x.holding(a, id)
	if err != nil {
		return err
	}
	if err := h.give(amount); err != nil {
		return err
	}
	x.putHolding(&h)
	return nil
}

func (x *execution) debitPOS(a chain.Address, amount uint64) error {
	account, _, err := x.state.getAccount(a)
	if err != nil {
		return err
	}
	if account.Balance < amount {
		return lacksPOS(a, account.Balance, amount)
	}
	account.Balance -= amount
	x.state.putAccount(a, account)
	return nil
}

func (x *execution) credit(a chain.Address, id chain.AssetID, amount uint64) error {
	if id == chain.POS {
		return x.pay(a, amount)
	}

	h, err := x.holding(a, id)
	if err != nil {
		return err
	}
	if err := h.receive(amount); err != nil {
		return err
	}
	x.putHolding(&h)
	return nil
}

// inPart makes a refusal name a part, and leaves other errors as they are.
func inPart(err error, index int) error {
	if refusal, ok := errors.AsType[*chain.Refusal](err); ok {
		return refusal.InPart(index)
	}
	return err
}
