package payer

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// payByTicket pays the call's order with the ticket of its name: a nonce that is derived from that idempotency key, and
// that the chain accepts only once. If the payment is already final or pending, it reports that transaction instead.
//
// An error carries an outcome. If a transaction is returned too, it is the one that the error is about.
func payByTicket(ctx context.Context, c *call) (*Sent, error) {
	t, err := c.openOrder(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.prepare(ctx); err != nil {
		return nil, t.classify(err)
	}

	earlier := cmp.Or(t.pending(), t.stored())
	sent, err := t.attempt(ctx, earlier)
	if !wasRefusedByNodes(err) {
		return sent, err
	}

	// Another call may have taken the name meanwhile. Or the earlier transaction needs a new fee, a new signature or the
	// mark to pay an invoice again. In both cases, read the name again and retry once.
	now, unread := c.openOrder(ctx)
	if unread != nil {
		return sent, err
	}
	isTaken := now.status.isOnChain() || now.used() != nil || now.status.otherTicket != nil && now.status.otherTicket.isOnChain()
	canRenew := earlier != nil && (!isInvoicePaid(err) || !bytes.Equal(settlement.FieldOf(&earlier.Tx).Again, c.againOfOrder()))
	if !isTaken && !canRenew {
		return sent, err
	}
	if !isInvoicePaid(err) {
		now.phase = phaseTaken
	}
	return now.attempt(ctx, now.pending())
}

func (c *call) againOfOrder() []byte {
	if c.order.InPayroll {
		return settlement.FieldOf(&c.order.Tx).Again
	}
	return c.order.Again
}

// attempt continues an earlier transaction of the order, which may be nil, or signs a new one.
func (t *ticket) attempt(ctx context.Context, earlier *chain.SignedTx) (*Sent, error) {
	isFulfilledBy := t.matcher()
	if used := t.used(); used != nil {
		return t.reportUsed(used, isFulfilledBy)
	}
	if err := cmp.Or(t.refuseRivals(earlier, isFulfilledBy), t.refuseBeforeFirstDeal(t.claim.isLaterDeal())); err != nil {
		return nil, err
	}
	signed, err := t.continueOrSign(ctx, earlier)
	if err != nil {
		return nil, err
	}
	return t.sendAndReport(ctx, signed, isFulfilledBy, t.call.order.Wait)
}

// refuseRivals fails if something else may take the name of the order: its lost cancellation, an earlier transaction with
// its ticket, which may be nil, or one with the other ticket.
func (t *ticket) refuseRivals(earlier *chain.SignedTx, isFulfilledBy func(*chain.Tx) bool) error {
	if err := cmp.Or(t.refuseLostCancellation(), t.refuseOtherTicket()); err != nil {
		return err
	}
	if earlier != nil && !isFulfilledBy(&earlier.Tx) {
		return otherIsPending(t, &earlier.Tx)
	}
	return nil
}

// continueOrSign returns the earlier transaction, unless that is nil or the order raises its fee.
func (t *ticket) continueOrSign(ctx context.Context, earlier *chain.SignedTx) (*chain.SignedTx, error) {
	// Sign again for a higher fee only if the record was stored for the same request. An order such as "transfer all"
	// takes its amount from the chain, so signing it in place of a transaction from elsewhere could change what is paid.
	isConfirmed := t.Request == t.call.order.Summary
	if earlier != nil && !(isConfirmed && t.call.raisesFee(&earlier.Tx)) {
		return earlier, nil
	}

	signed, err := t.signOrder(ctx)
	if err != nil {
		return nil, t.classify(err)
	}
	t.Request = t.call.order.Summary
	t.SignedHere = true
	t.replaces = new(t.Transaction)
	return signed, nil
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
	if t.call.order.Summary != "" && t.Request == "" && t.phase != phaseFree {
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
	return AsRefused(fmt.Errorf("%s was given to another payment, transaction %s, which may still become final%s. "+
		"To continue it, repeat its command unchanged; use a new name only for a new payment",
		t.nameInWords(), other.ID(), t.differences(other)))
}

// signOrder completes an order and signs it, if the signer suffices.
func (t *ticket) signOrder(ctx context.Context) (*chain.SignedTx, error) {
	tx, err := t.complete(ctx, func(tx *chain.Tx) error { return t.call.completeForOneKey(ctx, t.sender, tx) })
	if err != nil {
		return nil, err
	}
	if err := t.reserveNameOfKey(); err != nil {
		return nil, err
	}
	t.warnOfFiles(t.call.order.isFulfilledBy, nil)

	raw, err := t.call.sign(ctx, tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}

// complete returns the order's transaction with the ticket, and with the field name unless its payment has begun without
// it. setTerms sets the fee and the expiry.
func (t *ticket) complete(ctx context.Context, setTerms func(*chain.Tx) error) (*chain.Tx, error) {
	order := &t.call.order
	tx := new(order.Tx)
	tx.Nonce = t.Nonce
	getsField := t.claim.role == roleSingle && !t.staysNameless()
	if err := needVersion4(t.sender); err != nil && (getsField || len(tx.Name) > 0) {
		return nil, fmt.Errorf("nothing was signed: %w", err)
	}
	if t.claim.role == roleSingle && t.status.otherTicket.ticketState() == NameAwaitsApproval {
		return nil, AsUnknown(fmt.Errorf("%s is the name of a payroll that waits for approval, and whose rows may be paid: "+
			"repeat its command to continue it, or with --dry-run to see what is paid", t.label))
	}

	if err := setTerms(tx); err != nil {
		return nil, err
	}
	// Only [Order.Fill] looks at these. They have ordinary nonces and cannot use the ticket, so one that cannot be read
	// is no reason to stop.
	inFlight, _ := t.call.journal.unfinished()
	if err := t.call.fillIn(ctx, t.sender, inFlight, tx); err != nil {
		return nil, err
	}
	if getsField {
		settlement.NameOf(t.Genesis, t.claim.name).SetSingle(tx, order.Again) // last, because it covers what was filled in
	}
	return tx, nil
}

// staysNameless reports whether a single payment has begun without the field, and is signed again in that form. Only the
// field can mark an invoice to be paid again. Both forms have one ticket, so they cannot both pay.
func (t *ticket) staysNameless() bool {
	if len(t.call.order.Again) > 0 && t.sender.Protocol >= chain.Version4 {
		return false
	}
	if pending := t.pending(); pending != nil {
		return len(pending.Tx.Name) == 0
	}
	return beganNameless(t.status.record, t.sender)
}
