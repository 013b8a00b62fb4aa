package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Target names the payment to cancel.
type Target struct {
	// Label is a name, the ID of a transaction, or the path of a file.
	Label string
	// ReadFile is set if a file of that path exists. A payment that the outbox has under the label comes first.
	ReadFile func() (*approval.File, error)
	// AnyName cancels the ticket of a name even if no payment is known by it.
	AnyName bool
	// OwnOnly skips a payment with an ordinary nonce that another account than the signer's has under the name.
	OwnOnly bool
}

// Subject is the payment of the target, before any node has been asked about it.
func (t Target) Subject(terms Terms) Subject {
	hasTicket := t.AnyName || t.ReadFile != nil
	return Labelled(t.Label).MaybePaidElsewhere(hasTicket && terms.ProposeAs == "")
}

// Cancel stops a payment by using its nonce for a transfer to its own account. For a name with a ticket, it does the
// same with the tickets of its aliases.
func (e *Engine) Cancel(ctx context.Context, target Target, terms Terms) Result {
	if terms.Signer == nil {
		return resultOf(nil, AsRefused(ErrNoSigner))
	}
	c := e.newCall(Order{Terms: terms})
	c.needsOwnTicket = target.ReadFile != nil
	if target.ReadFile == nil {
		target.Label = c.journal.storedSpelling(terms.Signer.Account, target.Label)
	}

	var sent *Sent
	p, t, err := finder{c}.findToCancel(ctx, target)
	switch {
	case err != nil:
	case t != nil:
		result := t.cancelName(ctx, target.Label)
		c.addOpenTickets(ctx, result.Sent, t.paymentName)
		return result
	case p.Tx().From != terms.Signer.Account:
		err = AsRefused(fmt.Errorf("the payment is by %s: give its key with --key-file", p.Tx().From))
	case terms.ProposeAs != "":
		err = AsRefused(fmt.Errorf(
			"--out: the chain does not record a name for payment %s, so its cancellation cannot wait in a file", p.Label()))
	default:
		sent, err = cancellation{p}.stop(ctx)
	}

	subject := target.Subject(terms)
	if c.ticketRead {
		subject = subject.MaybePaidElsewhere(false)
	}
	return c.result(subject, sent, err)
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
			t, err := f.openTicket(ctx, *records[0], records[0].Name)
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
	case err != nil && f.hasVersion3:
		return nil, nil, fmt.Errorf("%w; to cancel this name all the same, add --ticket", err)
	case err != nil || !hasTicket(p):
		return p, nil, err
	}
	t, err := f.openTicket(ctx, *ticketOfFetched(p), label)
	return nil, t, err
}

// ticketToCancel returns the ticket of a file or a name, or nil if the label is neither. Without AnyName, a name counts
// only if it is known: cancelling a misspelt one would succeed, and leave the payment alive.
func (f finder) ticketToCancel(ctx context.Context, target Target) (*ticket, error) {
	label, account := target.Label, f.order.Signer.Account
	stored := f.journal.nameStatus(account, label).record // readTicket reports a damaged one

	switch {
	case stored != nil:
		return f.openTicket(ctx, *stored, label)
	case target.ReadFile != nil:
		file, err := target.ReadFile()
		if err != nil {
			return nil, AsRefused(fmt.Errorf("%w; if you mean the payment of this name, run the command in another directory",
				err))
		}
		return f.ticketOfFile(ctx, file, label, outbox.Ticket{})
	case target.AnyName:
		t, err := f.readTicketToCancel(ctx, account, label)
		if err == nil && !f.isKnown(ctx, t) {
			f.warn("no payment of %s is known by the name %q. This cancels only that name: it stops no transaction with "+
				"this ID, and no file with this path", account, label)
		}
		return t, err
	}

	payer, err := f.nodes.Account(ctx, account, false)
	if err != nil || payer.Protocol < chain.Version3 {
		return nil, err
	}
	t, err := f.readTicketToCancel(ctx, account, label)
	if err != nil || !f.isKnown(ctx, t) {
		return nil, err
	}
	return t, nil
}

// readTicketToCancel returns the ticket that a name is about to use, which for a payroll is that of its first deal.
func (f finder) readTicketToCancel(ctx context.Context, account chain.Address, name string) (*ticket, error) {
	t, err := f.readOwnTicket(ctx, account, name)
	if err != nil {
		return nil, err
	}

	alias, visible := t.status.aliasInUse(), settlement.VisibleName(name)
	switch {
	case alias == nil && t.initialState == NameUnused && visible != name && visible != "":
		return f.readTicket(ctx, account, visible) // that is an alias of every spelling, so it stops them all
	case alias == nil:
		return t, nil
	case alias.isFullDeal():
		return nil, f.explainPaidPayroll(ctx, account, name)
	case alias.ticketState() == NameAwaitsApproval:
		return t.switchTo(ctx, alias.name)
	}
	return t.resolve(ctx)
}

// isKnown reports whether a ticket is in use, or is that of the next deal of a payroll.
func (f finder) isKnown(ctx context.Context, t *ticket) bool {
	if t.initialState != NameUnused {
		return true
	}
	payroll, index, isDeal := settlement.PayrollOf(t.paymentName)
	if !isDeal || index == 0 {
		return false
	}
	previous, err := f.ticketStatus(ctx, t.sender, settlement.DealName(payroll, index-1))
	return err == nil && previous.isFullDeal()
}

// explainPaidPayroll is the error of cancelling a payroll whose first deal is paid.
func (f finder) explainPaidPayroll(ctx context.Context, account chain.Address, name string) error {
	s, err := f.lookup(ctx, account, name)
	if err != nil {
		return Undecided(err)
	}
	payroll := s.Report().Payroll
	if s.State() != NamePartlyPaid || payroll.NextStatus == NameCancelled {
		return AsRefused(fmt.Errorf("payment %s is %s, and cannot be cancelled", name, s.State()))
	}
	return AsRefused(fmt.Errorf("%d rows of payroll %s are paid, and cannot be cancelled; to stop the others, "+
		"cancel the name %q", payroll.PaidRows, name, payroll.NextDeal))
}
