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
// chain executes only one of the two. If the nonce is a ticket, which is derived from the payment's name, Cancel also
// uses up the tickets of the name's aliases: the other names that mean the same payment.
//
// With [Terms.ProposeAs] it returns the proposal for one ticket, to which package request adds the others.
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
		return t.cancelName(ctx, target.Label)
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
		return nil, nil, fmt.Errorf("%w; to cancel this name all the same, add --ticket, and --for if the key signs for another account", err)
	case err != nil || !hasTicket(p):
		return p, nil, err
	}
	t, err := f.openTicket(ctx, *ticketOfFetched(p), label)
	return nil, t, err
}

// ticketToCancel returns the ticket of a file or a name, or nil if the label is neither. Without AnyName, it also
// returns nil for a name that neither the outbox nor the nodes know. Every name has a ticket, so the cancellation of a
// misspelt name would succeed, while the intended payment could still happen.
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
			f.warn("no payment of %s is known by the name %q. This cancels only that name, so check its spelling, and that "+
				"it is no transaction's ID or file's path", account, label)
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

// readTicketToCancel returns the ticket to cancel first for a name: that of an alias if one is in use, and otherwise
// normally its own. For example, a payroll NAME is paid as the deals NAME#1, NAME#2 and so on, so the ticket that stops
// it is that of the alias NAME#1.
func (f finder) readTicketToCancel(ctx context.Context, account chain.Address, name string) (*ticket, error) {
	t, err := f.readOwnTicket(ctx, account, name)
	if err != nil {
		return nil, err
	}

	alias, visible := t.status.aliasInUse(), settlement.VisibleName(name)
	switch {
	case alias == nil && t.initialState == NameUnused && visible != name && visible != "":
		// The name is unused, and has outer white space or invisible characters. Cancel the name without them: it is an
		// alias of every such spelling, so a client that pays any of them finds the cancellation.
		return f.readTicket(ctx, account, visible)
	case alias == nil:
		return t, nil
	case alias.isFullDeal():
		return nil, f.explainPaidPayroll(ctx, account, name)
	case alias.ticketState() == NameAwaitsApproval:
		return t.switchTo(ctx, alias.name)
	}
	return t.resolve(ctx)
}

// isKnown reports whether there is evidence that a ticket belongs to a real payment: its name is in use, or it is a
// later deal of a payroll (NAME#2 and so on) whose previous deal is paid and has the maximum number of payments.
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
