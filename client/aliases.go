package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// namedTicket is what the nodes show of the ticket of a name.
type namedTicket struct {
	name string
	*api.Ticket
}

// isTaken reports whether a ticket is used or pending.
func isTaken(ticket *api.Ticket) bool { return ticket.UsedBy != nil || ticket.Pending != nil }

// readTicket needs protocol version 3.
func (n *Network) readTicket(ctx context.Context, account chain.Address, name string, shown shownTickets) (*namedTicket, error) {
	number, err := chain.TicketFor(n.genesis, name)
	if err != nil {
		return nil, err
	}

	ticket, err := n.ticketRecord(ctx, account, number, shown)
	if err != nil {
		return nil, fmt.Errorf("read the ticket of %q: %w", name, err)
	}
	return &namedTicket{name, ticket}, nil
}

// ticketRecord reads a ticket unless it is shown, and does so again if it is used in a block that may be lost.
func (n *Network) ticketRecord(ctx context.Context, account chain.Address, number uint64, shown shownTickets) (*api.Ticket, error) {
	if ticket := shown.tickets[number]; ticket != nil {
		return ticket, nil
	}

	for {
		seen := n.survey.mark()
		ticket, err := n.RetryingNode().LookUpTicket(ctx, account, number)
		if err != nil || ticket.UsedBy == nil || !n.survey.outdates(ctx, seen) {
			return ticket, err
		}
	}
}

// decidingAlias returns the first alias of a name that is used, else the first that is pending, else nil. It decides
// only while the name's own ticket is not taken.
func (n *Network) decidingAlias(ctx context.Context, account chain.Address, name string, shown shownTickets) (*namedTicket, error) {
	var pending *namedTicket
	for _, alias := range settlement.Aliases(name) {
		ticket, err := n.readTicket(ctx, account, alias, shown)
		switch {
		case err != nil:
			return nil, err
		case ticket.UsedBy != nil:
			return ticket, nil
		case ticket.Pending != nil && pending == nil:
			pending = ticket
		}
	}
	return pending, nil
}

// decidingTicket returns the name's own ticket if it is taken, and otherwise the result of [Network.decidingAlias].
func (n *Network) decidingTicket(ctx context.Context, account chain.Address, name string) (*namedTicket, error) {
	own, err := n.readTicket(ctx, account, name, shownTickets{})
	if err != nil || isTaken(own.Ticket) {
		return own, err
	}
	return n.decidingAlias(ctx, account, name, shownTickets{})
}

// leavesOpen reports whether the ticket of an alias is only cancelled, which is no reason to refuse the file of another
// cancellation, want: the chain would still accept a payment with that file's ticket.
func (t *namedTicket) leavesOpen(want *chain.Tx) bool {
	return settlement.CancelsTicket(want) && t.state().Status == StatusCancelled
}

// explain adds the alias to an error that its ticket has caused.
func (t *namedTicket) explain(err error) error {
	return fmt.Errorf("it is the same payment as %q: %w", t.name, err)
}

// pendingError is the error of a call that must not act while an alias is pending.
func (t *namedTicket) pendingError() error {
	return unknown(t.explain(fmt.Errorf("transaction %s is pending with that ticket", t.Pending.Id)))
}

// followAlias lets an alias decide in place of the call's own ticket. It returns neither a receipt nor an error if the
// call must read the tickets again.
func (c *ticketCall) followAlias(ctx context.Context, alias *namedTicket) (*Receipt, error) {
	c.byAlias = true
	c.aliasName = alias.name
	switch {
	case c.key == nil && alias.leavesOpen(&c.want):
		c.alone = true
		return nil, nil
	case alias.UsedBy != nil:
		return c.judgeAlias(alias)
	case c.cancels:
		c.hold(nil)
		c.visible = false
		c.order = c.renamed(alias.name, alias.Ticket.Ticket)
		return nil, nil
	case c.isMadeBy(alias.Pending):
		c.wasOpen = true
		return nil, c.await(ctx, alias.Pending)
	}
	return nil, alias.pendingError()
}

// turnToVisibleName makes a cancellation use up the ticket of the visible name, which stops both spellings.
func (c *ticketCall) turnToVisibleName() {
	c.order = c.net.visibleOrder(c.order)
	c.visible = false
	c.byAlias = true
	c.alone = true
}

// hasVisibleAlias reports whether the visible form of a name is another name.
func hasVisibleAlias(name string) bool {
	visible := settlement.VisibleName(name)
	return visible != "" && visible != name
}

// judgeAlias reports the result of a used alias. The chain does not know aliases, so it would still accept a
// transaction with the call's own ticket.
func (c *ticketCall) judgeAlias(alias *namedTicket) (*Receipt, error) {
	receipt, err := judgeUse(&c.want, alias.UsedBy)
	if err == nil {
		return receipt, nil
	}

	err = alias.explain(err)
	isVerdict := !errors.Is(err, ErrOutcomeUnknown)
	if isVerdict && !c.cancels && c.mayBecomeFinal(c.account) {
		return nil, unknown(fmt.Errorf("%w (%v)", errStillValid, err))
	}
	return nil, err
}

var errStillValid = errors.New("a transaction with its own ticket can become final until it expires")

// errVisibleName means that the payment is the one that the outbox holds under the visible form of its name.
var errVisibleName = fmt.Errorf("%w: the outbox holds it under its name without white space", ErrOutcomeUnknown)

// checkVisibleName returns [errVisibleName] if the outbox, which may be nil, holds another spelling of the name.
func checkVisibleName(ctx context.Context, box Outbox, name string) error {
	visible := settlement.VisibleName(name)
	canBeStored := checkName(visible) == nil
	if box == nil || visible == name || !canBeStored {
		return nil
	}

	raw, err := box.Get(ctx, visible)
	switch {
	case err != nil:
		return unknown(fmt.Errorf("look %q up in the outbox: %w", visible, err))
	case len(raw) > 0:
		return errVisibleName
	}
	return nil
}

// visibleOrder is the same order under the visible form of its name, which must not be empty.
func (n *Network) visibleOrder(o *order) *order {
	name := settlement.VisibleName(o.name)
	ticket, _ := chain.TicketFor(n.genesis, name) // the name is not empty
	return o.renamed(name, ticket)
}
