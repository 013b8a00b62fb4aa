package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Target names the payment to cancel.
type Target struct {
	// Label is a name, the ID of a transaction, or the path of a file.
	Label string
	// ReadFile reads the approval file whose path is Label; it is nil if there is no such file. If the outbox also has a
	// payment under the label, that payment is cancelled and the file is not read.
	ReadFile func() (*approval.File, error)
	// AnyName cancels the name's ticket even if neither the outbox nor the nodes know a payment of that name.
	AnyName bool
	// OwnOnly applies if the outbox has the label for another account's payment with an ordinary nonce. Cancel then
	// looks for a ticket of the signer's account first, instead of selecting that payment.
	OwnOnly bool
}

// Subject selects the target's payment, so that an error can be classified before any node has answered. If the target
// is a ticket and the cancellation is to be sent, another machine may have paid it, so such an error is [Unknown].
func (t Target) Subject(terms Terms) Subject {
	hasTicket := t.AnyName || t.ReadFile != nil
	return Labelled(t.Label).MaybePaidElsewhere(hasTicket && terms.ProposeAs == "")
}

// Cancel stops a payment by using up its nonce with a cancellation, normally a transfer to the payment's own sender. The
// chain executes only one of the two. The cancellation of a name also stops the unpaid deals of its run.
//
// With [Terms.ProposeAs], it sends nothing, and returns [Result.Cancellation].
func (e *Engine) Cancel(ctx context.Context, target Target, terms Terms) Result {
	if terms.Signer == nil {
		return resultOf(nil, AsRefused(ErrNoSigner))
	}
	c := e.newCall(Order{Terms: terms})

	var sent *Sent
	p, t, err := finder{c}.findToCancel(ctx, target)
	switch {
	case err != nil:
	case t != nil:
		return t.stop(ctx)
	case p.Tx().From != terms.Signer.Account:
		err = AsRefused(fmt.Errorf("the payment is by %s: give its key with --key-file", p.Tx().From))
	case terms.ProposeAs != "":
		err = AsRefused(fmt.Errorf(
			"--out: the chain does not record a name for payment %s, so its cancellation cannot wait in a file", p.Label()))
	default:
		sent, err = cancellation{p}.stop(ctx)
	}

	subject := target.Subject(terms)
	if c.seen == seenTicket {
		subject = subject.MaybePaidElsewhere(false)
	}
	return c.result(subject, sent, err)
}

// stop cancels the ticket, or proposes that.
func (t *ticket) stop(ctx context.Context) Result {
	if used := t.used(); used != nil && t.isOfNamelessRun(used) {
		return resultOf(nil, t.call.explainNamelessRun(ctx, t.From, t.claim.name))
	}
	if t.call.order.ProposeAs != "" {
		return t.proposeCancellation(ctx)
	}

	result := resultOf(t.cancelBoth(ctx))
	if result.Sent != nil && result.Sent.PartlyPaid {
		t.recordPaidDeals(ctx)
	}
	if result.Sent != nil && t.label == t.claim.otherName {
		result.Sent.Name = t.label
	}
	return result
}

// findToCancel returns either the payment with an ordinary nonce that a label names, or the ticket.
func (f finder) findToCancel(ctx context.Context, target Target) (*tracked, *ticket, error) {
	label, account := target.Label, f.order.Signer.Account
	var id chain.Hash
	isID := id.UnmarshalText([]byte(label)) == nil
	stored, err := f.journal.findStored(label)
	isMeant := stored != nil && (!target.OwnOnly || stored.Tx().From == account)
	maybeStored := isMeant || err != nil && !errors.Is(err, errNoOutbox)

	if isID && !maybeStored {
		if records, _, _ := f.selectedTickets([]string{label}); len(records) > 0 {
			t, err := f.openRecordToStop(ctx, records[0], records[0].Name)
			return nil, t, err
		}
	}

	isName := !isID || target.AnyName && !f.isKnownID(ctx, id)
	if !maybeStored && isName {
		t, err := f.ticketToCancel(ctx, target)
		if t != nil || err != nil {
			return nil, t, err
		}
	}

	p, err := f.find(ctx, label)
	switch {
	case err != nil && f.seen >= seenVersion3:
		return nil, nil, fmt.Errorf("%w; to cancel this name all the same, add --ticket, "+
			"and --for if the key signs for another account", err)
	case err != nil || !hasTicket(p):
		return p, nil, err
	}
	t, err := f.openToStop(ctx, p.Tx(), "", label)
	return nil, t, err
}

// ticketToCancel returns the ticket of a file or a name, or nil if the label is neither. Without AnyName, it also
// returns nil for a name that neither the outbox nor the nodes know. Every name has a ticket, so the cancellation of a
// misspelt name would succeed, while the intended payment could still happen.
func (f finder) ticketToCancel(ctx context.Context, target Target) (*ticket, error) {
	label, account := target.Label, f.order.Signer.Account
	stored := f.journal.nameStatus(account, label).record // opening the name reports a damaged one

	switch {
	case stored != nil && stored.From != account:
		return f.openRecordToStop(ctx, stored, label)
	case stored == nil && target.ReadFile != nil:
		file, err := target.ReadFile()
		if err != nil {
			return nil, AsRefused(fmt.Errorf("%w; if you mean the payment of this name, run the command in another directory",
				err))
		}
		if err := f.checkChain(file, label); err != nil {
			return nil, err
		}
		return f.openToStop(ctx, &file.Tx, file.Name, label)
	case stored == nil && !target.AnyName:
		if payer, err := f.nodes.Account(ctx, account, false); err != nil || payer.Protocol < chain.Version3 {
			return nil, err
		}
	}

	t, isKnown, err := f.openNameToStop(ctx, account, label)
	switch {
	case err != nil || isKnown || stored != nil:
		return t, err
	case settlement.CheckNewName(label) != nil:
		return nil, AsRefused(fmt.Errorf("nothing was cancelled: %w", settlement.CheckNewName(label)))
	case !target.AnyName:
		return nil, nil
	}
	f.warn("no payment of %s is known by the name %q. This cancels only that name, so check its spelling, and that "+
		"it is no transaction's ID or file's path", account, label)
	return t, nil
}
