package payer

import (
	"cmp"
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
	if err := needVersion4(sender); err != nil && len(l.Tx.Name) > 0 {
		return nil, AsRefused(fmt.Errorf("it has a name: %w", err))
	}
	c.readLosses(ctx)
	// Check the signatures again: a lost change of the account's keys may have been sent again since FindLost listed l.
	suffices, err := c.stillSuffices(ctx, sender, l)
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

// checkSigner fails unless a signer, which may be nil, may sign the lost transaction again. It needs a key for the
// sender. If the transaction is known only from the archive (the backup of the lost blocks), that key must also be among
// its signers. Otherwise anyone who can write to the archive could add a transaction of this account, approved with a key
// of their own, and have it signed here.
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
	t, err := c.open(ctx, *l.record, claimOf(c.genesis, l.Name, l.Tx), l.Tx, l.Label())
	if err != nil {
		return nil, err
	}

	signed := l.signed
	if l.Cancellation {
		// A nameless one may be pending already, because repeating that of the name's other ticket cancels this one too.
		if t.status.isCancellation() && t.pending() != nil {
			signed = t.pending()
		} else if !suffices {
			if signed, err = t.signCancellation(ctx); err != nil {
				return nil, AsRefused(err)
			}
		}
		return func(ctx context.Context, wait bool) (*Sent, error) {
			sent, err := t.sendAndReportCancellation(ctx, signed, wait)
			if err != nil {
				return sent, err
			}
			return t.cancelOther(ctx, sent, wait)
		}, nil
	}

	if used := t.used(); used != nil {
		return func(context.Context, bool) (*Sent, error) { return t.reportUsed(used, doesSameAs(l.Tx)) }, nil
	}
	pending := t.pending()
	if isCancelled(&t.Ticket) || pending != nil && !sameEffect(l.Tx, &pending.Tx) {
		return nil, AsRefused(errors.New("another command has just cancelled or replaced it"))
	}
	if err := cmp.Or(t.refuseOtherTicketOf(l), t.refuseBeforeFirstDeal(l.followsDeal), t.refuseAfterUnpaidDeal(ctx)); err != nil {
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

// refuseAfterUnpaidDeal refuses to repeat a deal of a nameless run until the deal before it is final, with the payments that
// the outbox has stored for it. A payroll is paid as the deals NAME#1, NAME#2 and so on. If another version of the
// payroll has paid the earlier deal, it may have included rows of this one, which would then be paid twice.
func (t *ticket) refuseAfterUnpaidDeal(ctx context.Context) error {
	run, index, _ := settlement.PayrollOf(t.claim.name)
	if t.claim.role != roleNamelessDeal || index == 0 {
		return nil
	}
	previous, err := t.call.readTicketStatus(ctx, t.call.readsFor(t.From), t.sender, dealClaim(t.Genesis, run, index-1, false))
	if err != nil {
		return err
	}

	stored := transactionOf(previous.record)
	switch {
	case previous.ticketState() == NameCancelled && stored == nil:
	case stored == nil || isPayment(stored) && len(stored.Payments()) < chain.MaxParts:
		// There is nothing to compare if another machine has paid the earlier deals. And only the last deal of a payroll
		// can have fewer than MaxParts payments, so after a shorter one, this name only looks like that of a deal.
		return nil
	case previous.ticketState() == NamePaid && previous.transaction() != nil && sameEffect(stored, previous.transaction()):
		return nil
	}
	return AsRefused(fmt.Errorf("%s must be paid first, and is %s: repeat the payroll's command", previous.name, previous.ticketState()))
}

// prepareLostNonce is [call.prepareLost] for a payment with an ordinary nonce. A transaction that is signed again, or
// that only the archive has, is stored in the outbox before it is sent. The entry keeps its old state until a node has
// accepted the transaction, so that [Engine.FindLost] still lists it after a crash or a refusal.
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

// prepareLost is [call.prepareLost] for the lost cancellation of a payment with an ordinary nonce. It puts the entry back
// into the state Cancelling, in which the cancellation is sent until its outcome is known. It signs a new cancellation
// unless suffices says that a node would accept the stored one. It retries if the entry has changed meanwhile.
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
		tx.Fee = max(tx.Fee, client.Fee(sender)*settlement.WeightFor(&tx, c.order.Signer.Key))
	}

	raw, err := c.sign(ctx, &tx)
	if err != nil {
		return nil, AsRefused(err)
	}
	return chain.DecodeTx(raw)
}
