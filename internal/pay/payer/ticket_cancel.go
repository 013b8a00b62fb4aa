package payer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// cancel closes a name, or uses up one ticket of a nameless payment, by t.want: a transaction that pays no other account.
// Once that is final, the chain refuses the payment.
func (t *ticket) cancel(ctx context.Context, wait bool) (*Sent, error) {
	if err := t.checkSender(); err != nil {
		return nil, err
	}
	if used := t.used(); used != nil {
		return t.reportCancellation(used)
	}

	// From here on, an error is a refusal unless an earlier cancellation may still become final.
	signed := cmp.Or(t.pending(), t.stored())
	t.phase = phaseFree
	if signed != nil && settlement.IsCancellation(&signed.Tx) {
		t.phase = phaseTaken
	}
	hasOtherForm := t.phase == phaseTaken && t.pending() == nil && len(signed.Tx.Name) != len(t.want.Name)
	if t.phase == phaseFree || hasOtherForm || t.call.raisesFee(&signed.Tx) {
		var err error
		if signed, err = t.signCancellation(ctx); err != nil {
			return nil, t.classify(fmt.Errorf("payment %s is not cancelled: %w", t.label, err))
		}
	}
	t.want = &signed.Tx
	return t.sendAndReportCancellation(ctx, signed, wait)
}

// checkSender fails unless the signer acts for the ticket's account.
func (t *ticket) checkSender() error {
	if t.From == t.call.order.Signer.Account {
		return nil
	}
	return AsRefused(fmt.Errorf("only the sender of a transaction can cancel it, which is %s: "+
		"give its key with --key-file, or one of its keys with --for %s", t.From, t.From))
}

func (t *ticket) signCancellation(ctx context.Context) (*chain.SignedTx, error) {
	tx := settlement.TicketCancellation(t.From, t.Nonce, client.Expiry(t.sender), 0)
	tx.Name = t.want.Name
	if err := t.call.checkSignerSuffices(ctx, t.sender, tx); err != nil {
		return nil, err
	}
	tx, err := t.completeCancellation(tx, settlement.WeightFor(tx, t.call.order.Signer.Key))
	if err != nil {
		return nil, err
	}

	raw, err := t.call.sign(ctx, tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}

// completeCancellation sets the expiry and the fee of a cancellation. The fee is that of the order, or else the lowest
// that replaces a pending payment. A cancellation normally transfers one base unit to its sender. If the balance covers
// only the fee, it returns the form of [settlement.WithoutPOS] instead, which transfers nothing.
func (t *ticket) completeCancellation(tx *chain.Tx, weight uint64) (_ *chain.Tx, err error) {
	if t.call.order.Expiry.Given {
		if tx.ValidUntil, err = t.call.order.Expiry.resolveFinite(t.sender); err != nil {
			return nil, err
		}
	}

	least := settlement.CancellationFee(client.Fee(t.sender), weight, t.onChain.Pending)
	tx.Fee = least
	if t.call.order.Fee != "" {
		if tx.Fee, err = t.call.feeOf(t.sender, weight); err != nil {
			return nil, err
		}
	}
	if tx.Fee < least {
		return nil, fmt.Errorf("--fee: cancelling it takes a fee of at least %s POS", chain.FormatPOS(least))
	}
	return settlement.WithoutPOS(tx, uint64(t.sender.Balance), t.call.engine.validator), nil
}

// sendAndReportCancellation stores and sends a cancellation. It returns no error if the ticket is cancelled or, without
// wait, if the cancellation is pending.
func (t *ticket) sendAndReportCancellation(ctx context.Context, signed *chain.SignedTx, wait bool) (*Sent, error) {
	o, err := t.storeAndSend(ctx, signed, settlement.Cancelling, wait)
	if o == nil {
		return nil, err
	}
	switch used, err := t.useOf(ctx, o); {
	case err != nil:
		return nil, err
	case used != nil:
		return t.reportCancellation(used)
	}

	if o.Status == api.OutcomeExpired {
		t.advance(settlement.Failed)
		return nil, AsRefused(fmt.Errorf("payment %s is not cancelled: the cancellation has expired; cancel it again", t.label))
	}
	return t.sent(&signed.Tx, string(settlement.Cancelling)), err
}

// reportCancellation is the outcome of a cancellation that a record has ended.
func (t *ticket) reportCancellation(used *api.UsedBy) (*Sent, error) {
	sent, err := t.reportUsed(used, isPayment)
	switch {
	case sent == nil && outcomeOf(err) == Unknown:
		return nil, err
	case sent != nil && sent.Status == string(settlement.Cancelled):
		return sent, nil
	case sent != nil && t.claim.role == roleSingle && t.status.otherTicket.hasTaggedRecord() && !t.status.otherTicket.isCancellation():
		sent = nil // a run is paid, and none of its deals stands for all
	case sent != nil:
		sent.Earlier = true
	}
	return sent, AsRefused(t.tooLateToCancel(t.label, used))
}

func (t *ticket) tooLateToCancel(label string, paid *api.UsedBy) error {
	if t.isOfNamelessRun(paid) {
		return fmt.Errorf("the first deal of %s is paid since block %d: to stop any others, cancel the name again", label, paid.Height)
	}
	return fmt.Errorf("payment %s is paid since block %d, and cannot be cancelled", label, paid.Height)
}
