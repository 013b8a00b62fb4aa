package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// namedTicket is the state of a name's ticket, as the nodes report it.
//
// A name is the idempotency key of a payment. Its ticket is the nonce that is derived from it, which the chain lets an
// account use only once. An alias is another name for the same payment, such as NAME#1 for NAME: see
// [settlement.Aliases]. An alias has a different ticket, and the chain does not connect the two, so the client checks
// the aliases before it uses a name's own ticket.
type namedTicket struct {
	name string
	*api.Ticket
}

// isTaken reports whether a ticket is used or pending.
func isTaken(ticket *api.Ticket) bool { return ticket.UsedBy != nil || ticket.Pending != nil }

// readTicket returns the state of a name's ticket. The caller must have checked that the chain has protocol version 3,
// which introduced tickets.
func (n *Network) readTicket(ctx context.Context, account chain.Address, name string, shown shownTickets) (*namedTicket, error) {
	number, err := chain.TicketFor(n.genesis, name)
	if err != nil {
		return nil, err
	}

	ticket, err := n.ticketRecord(ctx, account, number, shown)
	if err != nil {
		return nil, fmt.Errorf("read its ticket: %w", err)
	}
	return &namedTicket{name, ticket}, nil
}

// ticketRecord returns the state of a ticket: from shown, the result of an earlier batch read, or else from a node.
//
// A recovery of the chain can undo final blocks, which is called a loss. If the node reports the ticket as used, and the
// client has learned of a loss since the request began, the answer may come from the old chain. ticketRecord then
// retries the request.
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

// aliases returns the other names whose tickets the call checks. A transaction that another call has signed can be the
// first deal of a run, which has more.
func (c *ticketCall) aliases() []string {
	switch {
	case c.alone || c.name == "":
		return nil
	case !c.cancels && (c.held != nil || c.failed != nil):
		return settlement.FileAliases(c.name)
	}
	return settlement.Aliases(c.name)
}

// decidingAlias returns the alias whose ticket determines the result for a name: the first that is used, else the first
// that is pending, else nil. Call it only if the name's own ticket is neither used nor pending, because that ticket
// takes precedence.
func (n *Network) decidingAlias(ctx context.Context, account chain.Address, aliases []string, shown shownTickets) (*namedTicket, error) {
	var pending *namedTicket
	for _, alias := range aliases {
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

// decidingTicket returns the order's own ticket if it is taken, and otherwise the result of [Network.decidingAlias].
func (n *Network) decidingTicket(ctx context.Context, o *order, aliases []string) (*namedTicket, error) {
	own, err := n.ticketRecord(ctx, o.want.From, o.want.Nonce, shownTickets{})
	if err != nil {
		return nil, fmt.Errorf("read its ticket: %w", err)
	}
	if isTaken(own) {
		return &namedTicket{o.name, own}, nil
	}
	return n.decidingAlias(ctx, o.want.From, aliases, shownTickets{})
}

// leavesOpen reports whether an approval file with the transaction want may proceed although t, the ticket of an alias,
// is taken. That is so if want is a cancellation and t was cancelled too. The file is still needed, because the chain
// would accept a payment with the file's own ticket.
func (t *namedTicket) leavesOpen(want *chain.Tx) bool {
	return settlement.CancelsTicket(want) && t.state().Status == StatusCancelled
}

// explain adds the alias to an error that its ticket has caused. A cancellation uses up every ticket of a name, so it
// does not matter which one has shown it.
func (t *namedTicket) explain(err error) error {
	if errors.Is(err, ErrCancelled) || t.Pending != nil && settlement.CancelsTicket(settlement.TxOf(&t.Pending.Tx)) {
		return err
	}
	return fmt.Errorf("it is the same payment as %q: %w", t.name, err)
}

// pendingError is the error of a call that must not act while an alias is pending.
func (t *namedTicket) pendingError() error {
	return unknown(t.explain(fmt.Errorf("transaction %s is pending with that name", t.Pending.Id)))
}

// followAlias handles a call whose own ticket is free, while the ticket of an alias is used or pending. The alias is the
// same payment, so the call must not pay with its own ticket. followAlias returns the result of the call, or neither a
// receipt nor an error if the call must read the tickets again.
func (c *ticketCall) followAlias(ctx context.Context, alias *namedTicket) (*Receipt, error) {
	c.byAlias = true
	c.aliasName = alias.name
	switch {
	case c.key == nil && alias.leavesOpen(&c.want): // a cancellation file is sent despite a cancelled alias
		c.alone = true
		return nil, nil
	case alias.UsedBy != nil:
		return c.judgeAlias(ctx, alias)
	case c.cancels: // the alias is pending, so its ticket is the one to cancel first
		c.hold(nil)
		c.visible = false
		c.order = c.renamed(alias.name, alias.Ticket.Ticket)
		return nil, nil
	case c.isMadeBy(alias.Pending): // the same payment is pending under the alias: wait for it
		c.wasOpen = true
		return nil, c.await(ctx, alias.Pending)
	}
	return nil, alias.pendingError()
}

// turnToVisibleName switches a cancellation to the visible form of its name: the name without control characters, byte
// order marks and outer white space. That form is an alias of the name as it was given, so clients find the cancellation
// under either spelling.
func (c *ticketCall) turnToVisibleName() {
	c.order = c.net.visibleOrder(c.order)
	c.visible = false
	c.byAlias = true
	c.alone = true
}

// hasVisibleAlias reports whether [settlement.VisibleName] turns a name into a different one that is not empty.
func hasVisibleAlias(name string) bool {
	visible := settlement.VisibleName(name)
	return visible != "" && visible != name
}

// judgeAlias returns the result of a call for whose name an alias has a used ticket.
//
// If the alias was cancelled or used for another payment, the call would normally report that. But the chain does not
// know aliases, and would still accept a transaction with the call's own ticket. While such a transaction may become
// final, a call that pays or sends reports an unknown outcome instead.
func (c *ticketCall) judgeAlias(ctx context.Context, alias *namedTicket) (*Receipt, error) {
	receipt, err := c.net.judgeUse(ctx, &c.want, alias.UsedBy)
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

var errStillValid = errors.New("a transaction that was signed for it can become final until it expires")

// errVisibleName means that the outbox, the caller's store of signed transactions, holds the payment under the visible
// form of its name. Network.pay then starts over with that name, so that the payment does not get a second nonce.
var errVisibleName = fmt.Errorf("%w: the outbox holds it under its name without white space", ErrOutcomeUnknown)

// checkVisibleName returns [errVisibleName] if the visible form of the name differs from the name, and the outbox holds
// a transaction under that form. box may be nil.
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
