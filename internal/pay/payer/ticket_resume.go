package payer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// resumeTicket sends the stored transaction of a ticket again, and reports its outcome.
func resumeTicket(ctx context.Context, c *call, stored *outbox.Ticket, wait bool) (*Sent, error) {
	t, err := c.openRecord(ctx, stored, asEntry(stored).Label())
	if err != nil {
		return nil, err
	}
	if t.Transaction == "" && t.phase == phaseFree {
		return nil, awaitsApproval(t.label, t.status.waitingFiles())
	}

	sent, err := t.resume(ctx, wait)
	if t.claim.role == roleDeal && sent != nil && sent.Status == string(settlement.Cancelled) && !t.outlivesItsCancellation() {
		sent.Name = cmp.Or(t.claim.otherName, sent.Name) // the cancellation is that of the whole run
		if sent.PartlyPaid = t.status.otherTicket.ticketState() == NamePartlyPaid; sent.PartlyPaid {
			err = AsUnknown(err) // "cancelled" would tell the caller that nothing was paid under the name
		}
	}
	return sent, err
}

// resume reports the outcome of a ticket that is used, or sends the transaction that the outbox or a node has for it.
func (t *ticket) resume(ctx context.Context, wait bool) (*Sent, error) {
	signed := cmp.Or(t.Signed(), t.pending())
	cancelling := signed != nil && settlement.IsCancellation(&signed.Tx)
	isFulfilledBy := isPayment
	if signed != nil && !cancelling {
		isFulfilledBy = doesSameAs(&signed.Tx)
	}
	if signed != nil {
		t.setWant(&signed.Tx)
	}

	switch used := t.used(); {
	case used != nil && cancelling:
		return t.resumeOther(ctx, used, wait)
	case used != nil:
		return t.reportUsed(used, isFulfilledBy)
	case signed == nil:
		return nil, Undecided(fmt.Errorf("payment %s is not pending any more", t.label))
	case cancelling && t.initialState == NameLost && client.Expired(t.sender, signed.Tx.ValidUntil):
		return nil, t.refuseLostCancellation()
	case cancelling:
		return t.resumeCancellation(ctx, signed, wait)
	}

	if err := cmp.Or(t.refuseLostCancellation(), t.refuseOtherTicket(), t.refuseBeforeFirstDeal(t.claim.isLaterDeal())); err != nil {
		return nil, err
	}
	if err := t.checkQuorumOfUnsent(ctx, &signed.Tx); err != nil {
		return nil, err
	}
	// [Engine.Resume] first sends every payment without waiting, and then waits for those that are pending. Raise the
	// fee only in the first pass, so that the signer is not asked twice.
	if !wait {
		signed = t.raiseFee(ctx, signed)
	}
	return t.sendAndReport(ctx, signed, isFulfilledBy, wait)
}

// resumeCancellation sends a cancellation again. The caller of Resume asks about the payment, and not about its
// cancellation. So once a block has used the ticket, it resumes the ticket again, which reports the payment as paid or
// as cancelled.
func (t *ticket) resumeCancellation(ctx context.Context, signed *chain.SignedTx, wait bool) (*Sent, error) {
	sent, err := t.sendAndReportCancellation(ctx, signed, wait)
	if sent != nil && sent.Height > 0 {
		return resumeTicket(ctx, t.call, &t.Ticket, wait)
	}
	if err == nil && t.hasSigner() && !t.call.order.Wait {
		return t.cancelOther(ctx, sent, false)
	}
	return sent, err
}

// resumeOther reports the payment of a cancellation that a record has ended. With the key, it also finishes a nameless
// cancellation of both tickets. Without it, the record stays unfinished while one is open, so that a later Resume finds it.
func (t *ticket) resumeOther(ctx context.Context, used *api.UsedBy, wait bool) (*Sent, error) {
	first, outcome := t.reportUsed(used, isPayment)
	if t.isOfNamelessRun(used) {
		return nil, AsUnknown(outcome) // that run has paid some rows
	}
	if first == nil || first.Status != string(settlement.Cancelled) || !t.hasSigner() {
		return first, outcome
	}

	all := resultOf(t.cancelOther(ctx, new(*first), wait))
	switch {
	case all.Outcome == Paid:
		return all.Sent, nil
	case all.Outcome == Cancelled:
		return all.Sent, outcome
	case all.Outcome == Pending && !t.call.order.Wait:
		return first, outcome
	}
	return all.Sent, all.Err
}

// raiseFee signs a stored payment again with the order's fee, or else the network's minimum, if that is higher than its
// present fee. It returns the payment unchanged if the fee cannot be raised, as when the account requires more
// signatures than that of the call's key.
func (t *ticket) raiseFee(ctx context.Context, stored *chain.SignedTx) *chain.SignedTx {
	if !t.mayRaise(&stored.Tx) {
		return stored
	}
	tx, err := t.call.replacement(t.sender, &stored.Tx, t.label)
	if err != nil {
		t.call.warn("%v", err)
	}
	if tx == nil {
		return stored
	}

	raised, err := t.signReplacement(ctx, tx)
	if err != nil {
		t.call.warn("the fee of payment %s cannot be raised: %v", t.label, err)
		return stored
	}
	return raised
}

// mayRaise reports whether a transaction is a named payment of the signer's account that should still happen.
func (t *ticket) mayRaise(tx *chain.Tx) bool {
	by := t.call.order.Signer
	if by == nil || by.Account != t.From || t.Name == "" || tx.Kind == chain.TxEnter {
		return false
	}
	if pending := t.pending(); pending != nil && !sameEffect(tx, &pending.Tx) {
		return false // a higher fee would displace a cancellation or a correction
	}
	return t.State.Pursued() && !client.Expired(t.sender, tx.ValidUntil)
}

func (t *ticket) signReplacement(ctx context.Context, tx *chain.Tx) (*chain.SignedTx, error) {
	if pending := t.pending(); pending != nil {
		if least := settlement.ReplacementFee(pending.Tx.Fee); tx.Fee < least {
			return nil, fmt.Errorf("replacing the pending transaction takes at least %s POS", chain.FormatPOS(least))
		}
	}
	if err := t.call.checkSignerSuffices(ctx, t.sender, tx); err != nil {
		return nil, err
	}
	if err := t.reserveNameOfKey(); err != nil {
		return nil, err
	}
	raw, err := t.call.sign(ctx, tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}
