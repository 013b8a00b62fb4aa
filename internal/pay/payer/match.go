package payer

import (
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// samePayment reports whether the order o asks for the same payment as e, which the outbox has stored.
func samePayment(e *outbox.Entry, o *Order) bool {
	tx, old := &o.Tx, e.Tx()
	if o.Summary != "" || e.Request != "" {
		return e.Request == o.Summary && old.From == tx.From
	}
	sameParties := old.From == tx.From && old.To == tx.To
	if old.Kind.Version() >= chain.Version3 {
		return sameParties && sameEffect(old, tx)
	}
	return sameParties && old.Kind == tx.Kind && old.Amount == tx.Amount && string(old.Memo) == string(tx.Memo)
}

// refuseOtherPayment fails unless the call's order asks for the payment that the outbox has stored under its name. It
// keeps a name, the idempotency key, from being reused with other parameters.
func (c *call) refuseOtherPayment(e *outbox.Entry) error {
	if samePayment(e, &c.order) {
		return nil
	}
	return AsRefused(fmt.Errorf("the name %s was given to another payment, whose status is %q%s. To continue it, "+
		"repeat its command unchanged; use a new name only for a new payment",
		e.Name, e.State, c.differences(e.Tx(), e.Request, nil)))
}

func sameRequest(a, b *outbox.Entry) bool {
	return samePayment(a, &Order{Tx: *b.Tx(), Summary: b.Request})
}

// sameEffect reports whether two transactions of one account do the same, whatever their fees and expiries.
// A deal of a run with the field equals only a deal of the same run, so that two versions of a run are never mixed.
func sameEffect(a, b *chain.Tx) bool {
	if runOf(a) != runOf(b) {
		return false
	}
	if a.Kind != chain.TxKeys || b.Kind != chain.TxKeys {
		return settlement.SamePayments(a, b)
	}

	// A change of keys has a serial number, which depends on the account's state when it was signed. Ignore it, so that
	// a retry of the same change still matches.
	x, errA := a.KeysChange()
	y, errB := b.KeysChange()
	sameKeys := string(chain.Encode(&x.Keys)) == string(chain.Encode(&y.Keys))
	return errA == nil && errB == nil && a.To == b.To && sameKeys
}

// runOf returns the content of the run with the field that a transaction is a deal of, or zero.
func runOf(tx *chain.Tx) chain.Tag {
	if !settlement.IsDealOfRun(tx) {
		return chain.Tag{}
	}
	return settlement.FieldOf(tx).Content
}

// doesSameAs returns a function that recognises transactions with the effect of tx.
func doesSameAs(tx *chain.Tx) func(*chain.Tx) bool {
	return func(other *chain.Tx) bool { return sameEffect(tx, other) }
}

// isFulfilledBy reports whether a transaction of the same account does what the order asks for. Some orders, such as a
// transfer of the whole balance, are completed from the state of the chain when they are signed. That state may have
// changed since, so only their kind, their recipient and the memo of a transfer are compared.
func (o *Order) isFulfilledBy(tx *chain.Tx) bool {
	if !o.dependsOnState() {
		return sameEffect(&o.Tx, tx)
	}
	sameTarget := o.Tx.To.IsZero() || o.Tx.To == tx.To
	sameMemo := o.Tx.Kind != chain.TxTransfer || string(o.Tx.Memo) == string(tx.Memo)
	return o.Tx.Kind == tx.Kind && sameTarget && sameMemo && !settlement.IsCancellation(tx)
}

func (o *Order) dependsOnState() bool { return o.Summary != "" || o.Tx.Kind == chain.TxRegister }

// isPayment recognises every transaction with a ticket except a cancellation.
func isPayment(tx *chain.Tx) bool { return !settlement.CancelsTicket(tx) }
