package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

func firstDeal(payroll string) string { return settlement.DealName(payroll, 0) }

// firstDeal finds out whether the name is that of a payroll that has begun. A payroll NAME pays its rows in the deals
// NAME#1, NAME#2 and so on, so that is the case if the alias in use is NAME#1, in any spelling. It returns the
// payroll's name in that spelling and the status of the deal, or else "" and nil.
func (s *NameStatus) firstDeal() (payroll string, first *NameStatus) {
	first = s.aliasInUse()
	if first == nil {
		return "", nil
	}
	payroll, index, isDeal := settlement.PayrollOf(first.name)
	if !isDeal || index != 0 || settlement.VisibleName(payroll) != settlement.VisibleName(s.name) {
		return "", nil
	}
	return payroll, first
}

// payrollState returns the state of a whole payroll. All elements of s.deals but the last are paid (see call.askDeals),
// so the state follows from the last one, and from the number of rows if the outbox has it.
func (s *NameStatus) payrollState() NameState {
	last := s.deals[len(s.deals)-1].ticketState()
	allRowsPaid := s.payroll != nil && s.paidRows() >= s.payroll.Rows
	switch {
	case len(s.deals) == 1 || last == NamePaid || last == NameUnknown:
		return last
	case allRowsPaid && (last == NameUnused || last == NameCancelled):
		return NamePaid
	}
	return NamePartlyPaid
}

func (s *NameStatus) paidRows() (rows int) {
	for _, deal := range s.deals {
		if deal.ticketState() == NamePaid {
			rows += len(deal.transaction().Payments())
		}
	}
	return rows
}

// refuseWaitingAlias fails if the outbox shows that an alias of the name waits for approval: the payroll with this
// name, or another spelling. The alias's approval file has another ticket, so the chain would accept both transactions.
func refuseWaitingAlias(j *journal, sender *api.Account, name string) error {
	if name == "" {
		return nil
	}
	statusOf := func(name string) *NameStatus {
		s := j.nameStatus(sender.Address, name)
		s.sender = sender
		return s
	}

	visible := settlement.VisibleName(name)
	for _, alias := range j.fileAliases(sender.Address, name, false) {
		if firstDeal(alias) == name {
			continue // name is the first deal of a payroll, which may replace a single payment that waits
		}
		switch s := statusOf(alias); {
		case s.recordErr != nil:
			return AsUnknown(s.recordErr)
		case s.ticketState() != NameAwaitsApproval:
		case alias == firstDeal(name) || alias == firstDeal(visible):
			return AsUnknown(fmt.Errorf("%s is the name of a payroll that waits for approval, and whose rows may be paid: "+
				"repeat its command to continue it, or with --dry-run to see what is paid", visible))
		case statusOf(name).ticketState() != NameAwaitsApproval: // if both wait, a refusal would block them both
			return AsUnknown(fmt.Errorf("%q is the same payment as %q, which waits for approval and may be paid: "+
				"repeat its command with that spelling, or cancel it", name, alias))
		}
	}
	return nil
}

// PayrollName returns the spelling of a name under which a payroll must be paid. If the payroll was begun under another
// spelling, it must continue under that one, because the tickets of its deals are derived from it.
//
// It fails if the outbox has the name with an ordinary nonce. It also fails if the tickets of both NAME and NAME#1 are
// taken, unless both by cancellations: the name was then used for something besides this payroll. A name that
// is not in use must pass [settlement.CheckNewName].
func (e *Engine) PayrollName(ctx context.Context, account chain.Address, name string, terms Terms) (string, error) {
	c := e.newCall(Order{Terms: terms})
	t, err := c.readOwnTicket(ctx, account, c.journal.storedSpelling(account, name))
	if err != nil {
		return "", err
	}

	if t.status.ticketState().Taken() {
		first, err := c.ticketStatus(ctx, t.sender, firstDeal(name))
		if err != nil {
			return "", Undecided(err)
		}
		isCancelled := t.status.isCancellation() && first.isCancellation()
		if first.ticketState().Taken() && !isCancelled {
			return "", AsRefused(fmt.Errorf("nothing was signed: the name %s is %s apart from this payroll; "+
				"use a new name only for rows that are not paid", name, t.status.ticketState()))
		}
		return name, nil // NAME is an alias of NAME#1, so the first deal is later compared with this ticket's transaction
	}

	if payroll, first := t.status.firstDeal(); first != nil {
		return payroll, nil
	}
	alias := t.status.takenAlias()
	if alias != nil && settlement.VisibleName(alias.name) == settlement.VisibleName(name) {
		return alias.name, nil
	}
	if err := settlement.CheckNewName(name); err != nil && t.status.State() == NameUnused {
		return "", AsRefused(fmt.Errorf("nothing was signed: %w", err))
	}
	return name, nil
}

// RecordPayroll stores how many rows a payroll has, which the chain does not know, so that [Engine.Resume] and
// [Engine.Lookup] can tell whether it is finished. No payment depends on the record.
func (e *Engine) RecordPayroll(payroll outbox.Payroll) error {
	if e.box == nil {
		return nil
	}
	payroll.Genesis = e.genesis
	return e.box.PutPayroll(&payroll)
}

// TicketState returns the state of a name that must be paid with its ticket. It fails if the outbox has given the name
// another nonce, such as an ordinary one.
func (e *Engine) TicketState(ctx context.Context, account chain.Address, name string) (NameState, error) {
	t, err := e.newCall(Order{}).readTicket(ctx, account, name)
	if err != nil {
		return NameUnknown, err
	}
	return t.initialState, nil
}

// Comparison is how an order relates to what was sent under its name.
type Comparison struct {
	State NameState
	Paid  *Sent     // the final transaction of the order, or nil
	Other *chain.Tx // a transaction with the ticket that does something else, or nil
	Name  string    // whose ticket that is: the order's name, or an alias
}

// Compare is [Engine.TicketState] for an order whose transaction is complete. It signs and sends nothing.
func (e *Engine) Compare(ctx context.Context, order Order) (Comparison, error) {
	c := e.newCall(order)
	t, err := c.readTicket(ctx, c.order.Tx.From, order.Name)
	if err != nil {
		return Comparison{State: NameUnknown}, err
	}
	found := Comparison{State: t.initialState, Name: t.paymentName}

	if used := t.onChain.UsedBy; used != nil {
		if by, state, _ := t.compareUse(used, c.order.isFulfilledBy); by != nil && state != settlement.Final {
			found.Other = by
			return found, nil
		}
		found.Paid, err = t.reportUsed(used, c.order.isFulfilledBy)
		c.warnIfByAlias(ctx, found.Paid, err)
		return found, err
	}
	for _, earlier := range []*chain.SignedTx{t.pending(), t.stored()} {
		if earlier != nil && !c.order.isFulfilledBy(&earlier.Tx) {
			found.Other = &earlier.Tx
			break
		}
	}
	return found, nil
}
