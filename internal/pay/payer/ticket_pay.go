package payer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// payByTicket pays the call's order with the ticket of its name: a nonce that is derived from that idempotency key, and
// that the chain accepts only once. If the payment is already final or pending, it reports that transaction instead.
//
// An error carries an outcome. If a transaction is returned too, it is the one that the error is about.
func payByTicket(ctx context.Context, c *call) (*Sent, error) {
	t, err := c.readTicket(ctx, c.order.Tx.From, c.order.Name)
	if err != nil {
		return nil, err
	}
	if err := c.prepare(ctx); err != nil {
		return nil, t.classify(err)
	}

	stored := t.stored()
	sent, err := t.attempt(ctx, cmp.Or(t.pending(), stored))
	if !t.refused {
		return sent, err
	}

	// The nodes have refused the transaction. Another call may have taken the ticket meanwhile, or the stored
	// transaction may need a new fee or signature. In both cases, read the ticket again and retry once.
	now, unread := c.readTicket(ctx, c.order.Tx.From, c.order.Name)
	if unread != nil || now.onChain.Status == api.TicketUnused && stored == nil {
		return sent, err
	}
	now.mayBeAccepted = true
	return now.attempt(ctx, now.pending())
}

// attempt continues an earlier transaction of the order, which may be nil, or signs a new one.
func (t *ticket) attempt(ctx context.Context, earlier *chain.SignedTx) (*Sent, error) {
	isFulfilledBy := t.matcher()
	if used := t.onChain.UsedBy; used != nil {
		return t.reportUsed(used, isFulfilledBy)
	}
	if err := t.refuseLostCancellation(); err != nil {
		return nil, err
	}
	if earlier != nil && !isFulfilledBy(&earlier.Tx) {
		return nil, otherIsPending(t, &earlier.Tx)
	}

	signed := earlier
	// Sign again for a higher fee only if the record was stored for the same request. An order such as "transfer all"
	// takes its amount from the chain, so signing it in place of a transaction from elsewhere could change what is
	// paid.
	isConfirmed := t.Request == t.call.order.Summary
	if earlier == nil || isConfirmed && t.call.raisesFee(&earlier.Tx) {
		var err error
		if signed, err = t.signOrder(ctx); err != nil {
			return nil, t.classify(err)
		}
		t.Request = t.call.order.Summary
		t.SignedHere = true
		t.replaces = new(t.Transaction)
	}
	return t.sendAndReport(ctx, signed, isFulfilledBy, t.call.order.Wait)
}

// matcher returns the function that reports whether a transaction with the ticket is the payment that the order asks
// for. That is normally [Order.isFulfilledBy].
//
// But an order such as "transfer all" takes its amount from the chain, so its transaction does not show what was asked
// for. The outbox stores that as Request. If it shows that the name may have been paid for another request, no
// transaction matches. If the name was used without this outbox, the request cannot be compared, and matcher warns.
func (t *ticket) matcher() func(*chain.Tx) bool {
	isKnown := t.Request != "" || t.SignedHere
	if isKnown && t.call.order.Summary != t.Request && t.MayHaveHappened() {
		return func(*chain.Tx) bool { return false }
	}
	if t.call.order.Summary != "" && t.Request == "" && t.mayBeAccepted {
		t.call.warn("the name %s was used elsewhere, and the chain does not show whether that was for %q",
			t.label, t.call.order.Summary)
	}
	return t.call.order.isFulfilledBy
}

// otherIsPending is the error of an order whose ticket another transaction is about to use.
func otherIsPending(t *ticket, other *chain.Tx) error {
	if settlement.CancelsTicket(other) {
		return AsUnknown(fmt.Errorf("payment %s is being cancelled; %s", t.label, repeatSafely))
	}
	err := fmt.Errorf("%s was given to %s, transaction %s, which may still become final%s. "+
		"To continue it, repeat its command unchanged; use a new name only for a new payment",
		t.nameInWords(), t.otherPurpose(), other.ID(), t.differences(other))
	if t.requestedName != "" {
		return AsUnknown(err) // it may be a payroll, of which this payment is a row
	}
	return AsRefused(err)
}

// signOrder completes an order and signs it, if the signer suffices.
func (t *ticket) signOrder(ctx context.Context) (*chain.SignedTx, error) {
	tx := t.call.order.Tx
	tx.Nonce = t.Nonce
	if err := t.call.completeForOneKey(ctx, t.sender, &tx); err != nil {
		return nil, err
	}
	// Only [Order.Fill] looks at these. They have ordinary nonces and cannot use the ticket, so one that cannot be read
	// is no reason to stop.
	inFlight, _ := t.call.journal.unfinished()
	if err := t.call.fillIn(ctx, t.sender, inFlight, &tx); err != nil {
		return nil, err
	}

	if err := t.reserveNameOfKey(); err != nil {
		return nil, err
	}
	t.warnOfFiles(t.call.order.isFulfilledBy, nil)

	raw, err := t.call.sign(ctx, &tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}
