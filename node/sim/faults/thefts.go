package faults

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
)

// thief makes one transaction that breaks a rule of version 3 or 4.
type thief struct {
	*sim.Simulation
	asset         chain.AssetID // of the bank, which can freeze it
	bank, suspect chain.Address
	stolen        chain.Signer // enough for the bank to pay, but not to administer
	tx            chain.Tx     // of the bank, with a ticket and the memo of an attack
}

type theft struct {
	name string
	sign func(*thief) *chain.SignedTx // nil: the state does not allow the attempt
}

var thefts = []theft{
	{"a part without its giver's approval", func(t *thief) *chain.SignedTx {
		return t.Approve(t.deal(1, chain.Part{From: t.suspect, To: t.bank, Amount: 1}), t.stolen)
	}},
	{"an approval for another account", func(t *thief) *chain.SignedTx {
		signed := t.Approve(t.payment(1), chain.Signer{Account: t.suspect, Key: t.stolen.Key})
		signed.Approvals[0].Account = t.bank
		return signed
	}},
	{"one approval twice", func(t *thief) *chain.SignedTx { return t.Approve(t.mint(), t.stolen, t.stolen) }},
	{"a mint with a pay key", func(t *thief) *chain.SignedTx { return t.Approve(t.mint(), t.stolen) }},
	{"a change of keys with a pay key", func(t *thief) *chain.SignedTx {
		return t.Approve(t.changeKeys(t.Serial(t.bank)+1, t.stolen.Key), t.stolen)
	}},
	{"a new key that has not approved", func(t *thief) *chain.SignedTx {
		tx := t.changeKeys(t.Serial(t.bank)+1, t.Nodes[0].Address())
		signers := t.Signers(&tx)
		return t.Approve(tx, signers[:len(signers)-1]...)
	}},
	{"an abandoned change of keys", func(t *thief) *chain.SignedTx {
		return t.agreed(t.changeKeys(t.Serial(t.bank), t.stolen.Key))
	}},
	{"a used ticket", func(t *thief) *chain.SignedTx {
		t.tx.Nonce = 0
		for used := range t.Reference.Tickets { // the maximum does not depend on the order
			if used.Account == t.bank {
				t.tx.Nonce = max(t.tx.Nonce, used.Nonce)
			}
		}
		if t.tx.Nonce == 0 {
			return nil
		}
		return t.agreed(t.payment(1))
	}},
	{"parts whose sum overflows", func(t *thief) *chain.SignedTx {
		tx := t.tx
		tx.Kind = chain.TxDeal
		parts := make([]chain.Part, 16)
		for i := range parts {
			parts[i] = chain.Part{From: t.bank, To: t.Genesis.Accounts[i].Address, Amount: chain.MaxSupply}
			if parts[i].To == t.bank {
				parts[i].To = t.suspect
			}
		}
		tx.Payload = chain.DealPayload(parts)
		return t.Approve(tx, t.stolen)
	}},
	{"a frozen unit", func(t *thief) *chain.SignedTx {
		if !t.Reference.HoldingOf(t.suspect, t.asset).Frozen {
			return nil
		}
		return t.agreed(t.deal(1, chain.Part{From: t.suspect, To: t.bank, Asset: t.asset, Amount: 1}))
	}},
	{"a hundred parts for one fee", func(t *thief) *chain.SignedTx {
		t.tx.Fee = 2 * t.Reference.Next.MinFee // for one part and the approval
		if t.tx.Fee == 0 {
			return nil
		}
		return t.agreed(t.payment(chain.MaxParts))
	}},
}

// secondPayments need [sim.Simulation].Paid. They are a list of their own, so that they change no run without names.
var secondPayments = []theft{
	{"a paid invoice without a name", func(t *thief) *chain.SignedTx { return t.agreed(t.repeat()) }},
	{"a paid invoice under a new name", func(t *thief) *chain.SignedTx {
		tx := t.repeat()
		tx.Name = (&chain.Name{Tag: chain.TagOf(chain.Uint64(tx.Nonce)), Content: chain.Tag{1}, Deals: 1}).Encode()
		return t.agreed(tx)
	}},
	{"another content under a used name", func(t *thief) *chain.SignedTx {
		tx := t.repeat()
		used, _ := t.Paid.ReadName() // it is final, and so well-formed
		tx.Name = (&chain.Name{Tag: used.Tag, Content: chain.Tag{1}, Deals: 1}).Encode()
		return t.agreed(tx)
	}},
}

// repeat is a nameless deal with the payments of a final transaction that has a name.
func (t *thief) repeat() chain.Tx {
	tx := t.tx
	tx.Kind, tx.From = chain.TxDeal, t.Paid.From
	tx.Payload = chain.DealPayload(t.Paid.Payments())
	return tx
}

func (t *thief) agreed(tx chain.Tx) *chain.SignedTx { return t.Approve(tx, t.Signers(&tx)...) }

func (t *thief) deal(times int, part chain.Part) chain.Tx {
	tx := t.tx
	tx.Kind = chain.TxDeal
	tx.Payload = chain.DealPayload(slices.Repeat([]chain.Part{part}, times))
	return tx
}

func (t *thief) payment(parts int) chain.Tx {
	return t.deal(parts, chain.Part{From: t.bank, To: t.suspect, Amount: 1})
}

func (t *thief) mint() chain.Tx {
	return t.deal(1, chain.Part{From: t.bank, To: t.Nodes[0].Address(), Asset: t.asset, Amount: 1})
}

func (t *thief) changeKeys(serial uint64, key chain.Address) chain.Tx {
	tx := t.tx
	tx.Kind = chain.TxKeys
	tx.To = t.bank
	tx.Payload = chain.KeysPayload(serial, chain.OwnKeys(key))
	return tx
}
