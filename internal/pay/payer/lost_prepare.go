package payer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/staking"
)

// prepareLost returns the function that sends a lost transaction again, with a new signature if it needs one.
func (c *call) prepareLost(ctx context.Context, l *Lost) (resender, error) {
	if l.Status == LostUnknown {
		return nil, AsUnknown(errors.New(l.Remedy))
	}
	if !l.IsRepeatable() {
		return nil, AsRefused(errors.New(l.Remedy))
	}

	sender, err := c.nodes.Account(ctx, l.Tx.From, false)
	if err != nil {
		return nil, err
	}
	c.readLosses(ctx)
	suffices, err := c.stillSuffices(ctx, sender, l) // a change of keys may have been repeated since it was listed
	if err != nil {
		return nil, err
	}
	if !suffices {
		if err := l.checkSigner(c.order.Signer); err != nil {
			return nil, AsRefused(err)
		}
	}
	if staking.Affects(l.Tx.Kind) {
		if err := c.checkQuorum(ctx, sender, l.Tx); err != nil {
			return nil, AsRefused(err)
		}
	}

	switch {
	case l.record != nil:
		return c.prepareLostTicket(ctx, l, suffices)
	case isUnwanted(l.entry):
		return cancellation{&tracked{call: c, Entry: l.entry}}.prepareLost(ctx, suffices)
	}
	return c.prepareLostNonce(ctx, sender, l, suffices)
}

// checkSigner fails unless a signer, which may be nil, may sign the transaction again. Anyone who writes to the archive can
// add a transaction with a foreign approval, so the key signs again only what it has signed before.
func (l *Lost) checkSigner(by *Signer) error {
	switch {
	case !by.HasKey() || by.Account != l.Tx.From:
		return fmt.Errorf("it must be signed again for %s: give its key with --key-file, or repeat its own command", l.Tx.From)
	case l.archived && !slices.Contains(l.signed.Signers(), by.identity()):
		return errors.New("it must be signed again, and the archive does not show that this key has signed it: " +
			"give the key that has, or check it and pay again")
	}
	return nil
}

func (c *call) prepareLostTicket(ctx context.Context, l *Lost, suffices bool) (resender, error) {
	t, err := c.openOwnTicket(ctx, *l.record, l.Label())
	if err != nil {
		return nil, err
	}

	signed := l.signed
	if l.Cancellation {
		if t.status.isCancellation() && t.pending() != nil { // as after the repetition of an alias
			signed = t.pending()
		} else if !suffices {
			if signed, err = t.signCancellation(ctx); err != nil {
				return nil, AsRefused(err)
			}
		}
		t.cancelsAliases = t.paymentName != ""
		return func(ctx context.Context, wait bool) (*Sent, error) {
			sent, err := t.sendAndReportCancellation(ctx, signed, wait)
			if err != nil || !t.cancelsAliases {
				return sent, err
			}
			return t.cancelAliases(ctx, *sent, wait)
		}, nil
	}

	pending := t.pending()
	if isCancelled(&t.Ticket) || pending != nil && !sameEffect(l.Tx, &pending.Tx) {
		return nil, AsRefused(errors.New("another command has just cancelled or replaced it"))
	}
	if err := t.refuseAfterUnpaidDeal(ctx); err != nil {
		return nil, err
	}
	if !suffices {
		if signed, err = c.signAgain(ctx, t.sender, l.Tx); err != nil {
			return nil, err
		}
	}
	return func(ctx context.Context, wait bool) (*Sent, error) {
		return t.sendAndReport(ctx, signed, doesSameAs(l.Tx), wait)
	}, nil
}

// refuseAfterUnpaidDeal keeps the order of a payroll: a deal is sent only when the one before it is paid as it was.
func (t *ticket) refuseAfterUnpaidDeal(ctx context.Context) error {
	payroll, index, isDeal := settlement.PayrollOf(t.Name)
	if !isDeal || index == 0 {
		return nil
	}
	previous, err := t.call.ticketStatus(ctx, t.sender, settlement.DealName(payroll, index-1))
	if err != nil {
		return err
	}

	stored := transactionOf(previous.record)
	switch {
	case stored == nil || isPayment(stored) && len(stored.Payments()) < chain.MaxParts:
		return nil // the name only looks like that of a deal, or another machine has paid the earlier deals
	case previous.ticketState() == NamePaid && previous.isTakenFor(stored):
		return nil
	}
	return AsRefused(fmt.Errorf("%s must be paid first, and is %s: repeat the payroll's command", previous.name, previous.ticketState()))
}

// prepareLostNonce stores the transaction first. The entry keeps its state until a node has accepted that, so that it is
// still listed after a crash or a refusal.
func (c *call) prepareLostNonce(ctx context.Context, sender *api.Account, l *Lost, suffices bool) (_ resender, err error) {
	signed := l.signed
	if !suffices {
		if signed, err = c.signAgain(ctx, sender, l.Tx); err != nil {
			return nil, err
		}
	}

	p := &tracked{call: c, Entry: new(*l.entry), seenUnfinished: true}
	release, changed := p.lock()
	defer release()
	if l.archived && errors.Is(p.unwritable, errGone) {
		p.unwritable = nil
	}
	if isUnwanted(p.Entry) {
		return nil, AsRefused(errors.New("another command has just cancelled it"))
	}

	if !changed && (l.archived || !suffices) {
		if !suffices {
			p.Replace(&signed.Tx, chain.Encode(signed))
			p.Repeated = p.Name == ""
		}
		if err := p.store(); err != nil {
			return nil, AsRefused(outboxError(err))
		}
	}
	return p.settle, nil
}

// prepareLost reopens the cancellation of a payment. It signs one, unless the stored one suffices.
func (p cancellation) prepareLost(ctx context.Context, suffices bool) (resender, error) {
	err := errChanged
	for errors.Is(err, errChanged) {
		switch {
		case !suffices:
			err = p.beginCancellation(ctx)
		case p.State == settlement.Cancelled:
			err = p.reopenIfLost(ctx)
		default:
			err = nil
		}
	}
	return p.await, err
}

// signAgain signs a lost transaction with its nonce. It changes the expiry only if that has passed, and never lowers the fee.
func (c *call) signAgain(ctx context.Context, sender *api.Account, lost *chain.Tx) (*chain.SignedTx, error) {
	tx := *lost
	if err := c.checkSignerSuffices(ctx, sender, &tx); err != nil {
		return nil, AsRefused(err)
	}
	if client.Expired(sender, tx.ValidUntil) {
		tx.ValidUntil = client.Expiry(sender)
	}
	if tx.Kind != chain.TxEnter {
		tx.Fee = max(tx.Fee, client.Fee(sender, c.engine.genesisFee)*settlement.WeightFor(&tx, c.order.Signer.Key))
	}

	raw, err := c.sign(ctx, &tx)
	if err != nil {
		return nil, AsRefused(err)
	}
	return chain.DecodeTx(raw)
}
