package withnode_test

import (
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

func TestAStoredNonceGivesWayToTheTicketOnlyIfItHasFailed(t *testing.T) {
	t.Parallel()
	changed := func(tx chain.Tx, change func(*chain.Tx)) *chain.Tx {
		change(&tx)
		return &tx
	}
	equal := func(tx *chain.Tx) *chain.Tx { return changed(*tx, func(tx *chain.Tx) { tx.ValidUntil++ }) }

	for name, c := range map[string]struct {
		before    func(o *office, tx *chain.Tx, box *table) // tx is stored afterwards
		result    error
		paid      uint64
		hasTicket bool
	}{
		"waiting": {before: func(*office, *chain.Tx, *table) {}, paid: 5},
		"paid":    {before: func(o *office, tx *chain.Tx, _ *table) { o.commit(tx) }, paid: 5},
		"paid with a higher fee": {
			before: func(o *office, tx *chain.Tx, _ *table) { o.commit(settlement.WithFee(tx, 2000)) }, paid: 5,
		},
		"cancelled": {
			before: func(o *office, tx *chain.Tx, _ *table) { o.commit(settlement.Cancellation(tx, 2000)) }, result: client.ErrCancelled,
		},
		"refused for its fee": {before: func(_ *office, tx *chain.Tx, _ *table) { tx.Fee = 1 }, result: client.ErrOutcomeUnknown},
		"replaced by an equal payment": {
			before: func(o *office, tx *chain.Tx, _ *table) { o.commit(equal(tx)) }, result: client.ErrOutcomeUnknown, paid: 5,
		},
		"replaced by an equal payment of the outbox": {
			before: func(o *office, tx *chain.Tx, box *table) {
				box.rows["posnet-tx-"+o.commit(equal(tx)).String()[:32]] = o.sign(equal(tx))
			},
			paid: 10, hasTicket: true,
		},
		"replaced by another payment": {
			before: func(o *office, tx *chain.Tx, _ *table) { o.commit(changed(*tx, func(tx *chain.Tx) { tx.Amount = 1 })) },
			paid:   6, hasTicket: true,
		},
		"expired": {before: func(o *office, tx *chain.Tx, _ *table) { tx.ValidUntil = o.solo.Tip() }, paid: 5, hasTicket: true},
		"expired, and paid with its ticket": {
			before: func(o *office, tx *chain.Tx, _ *table) {
				tx.ValidUntil = o.solo.Tip()
				o.commit(o.payment("wages ", wage.Amount))
			},
			paid: 5, hasTicket: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const name = "wages " // a new payment could not have it
			o := newOffice(t)
			tx, box := o.withNonce(1), &table{rows: map[string][]byte{}}
			c.before(o, tx, box)
			box.rows[name] = o.sign(tx)

			for range 2 {
				expectOnly(t, errorOf(o.pay(name, box)), c.result)
			}
			o.expectPaid(c.paid)
			ticket := must(o.net.Node().LookUpTicket(t.Context(), o.from, o.ticket(name)))
			if hasTicket := ticket.UsedBy != nil; hasTicket != c.hasTicket {
				t.Errorf("the ticket is used: %t, want %t", hasTicket, c.hasTicket)
			}
		})
	}
}

func TestNoOtherCallPassesAStoredNonceBy(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	tx := o.withNonce(1)
	box := o.holding("wages", tx)

	deal := o.deal()
	deal.Parts = append(deal.Parts, deal.Parts...)
	_, err := o.net.PayDeal(t.Context(), client.KeySigner(o.solo.Faucet), "wages", deal, box)
	expectOnly(t, err, client.ErrOtherPayment)
	expectRefusal(t, o.cancel("wages", box), "posnet tx cancel "+tx.ID().String())
	o.expectNothingSent()
}

func TestANameWhoseStoredNonceHasFailedIsPaidAndCancelledOnEitherVersion(t *testing.T) {
	t.Parallel()
	for hasField, solo := range map[bool]*httpapitest.Solo{false: httpapitest.NewVersion3(t), true: newChain(t)} {
		o := officeOn(t, solo)
		expired := o.withNonce(1)
		expired.ValidUntil = solo.Tip()

		receipt := must(o.pay("wages", o.holding("wages", expired)))
		if paid := solo.TxAt(receipt.Height, 0).Tx; (len(paid.Name) > 0) != hasField {
			t.Errorf("it is paid by %+v, want the field: %t", paid, hasField)
		}
		expectOnly(t, o.cancel("wages", o.holding("wages", expired)), client.ErrPaid)

		expectError(t, o.cancel("rent", o.holding("rent", expired)), nil)
		expectOnly(t, errorOf(o.pay("rent", o.holding("rent", expired))), client.ErrCancelled)
		o.expectPaid(wage.Amount)
	}
}

func TestTheCancellationOfAnotherMachineDoesNotHideAStoredNonce(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	tx := o.withNonce(1)
	box := o.holding("wages", tx)
	expectError(t, o.cancel("wages", nil), nil)

	expectOnly(t, errorOf(o.pay("wages", box)), client.ErrOutcomeUnknown)
	o.expectPaid(0)

	o.commit(tx)
	receipt, err := o.pay("wages", box)
	expectReceipt(t, receipt, err, tx.ID())
	expectOnly(t, o.cancel("wages", box), client.ErrPaid)
}

func TestAStoredNonceIsNotSentOnceANamelessTicketHasPaidItsName(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	id := o.commit(o.payment("wages", wage.Amount))

	receipt, err := o.pay("wages", o.holding("wages", o.withNonce(1)))
	expectReceipt(t, receipt, err, id)
	o.expectNothingSent()
}
