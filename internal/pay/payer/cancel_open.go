package payer

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

// A name counts as cancelled as soon as one of its tickets is. Whatever reports that also names the tickets that are
// still open, because the chain would accept a transaction with them.

// OpenTickets returns those of a cancelled name and its aliases whose tickets no block has used. It passes a warning to
// warn, which may be nil, for each of them, for one that is paid, and if the nodes do not answer.
func (e *Engine) OpenTickets(ctx context.Context, account chain.Address, name string, warn func(string)) []string {
	return e.newCall(Order{Terms: Terms{Warn: warn}}).warnOfOpenTickets(ctx, account, name)
}

func (c *call) warnOfOpenTickets(ctx context.Context, account chain.Address, name string) []string {
	rest, err := c.uncancelled(ctx, account, name)
	if err != nil {
		c.warn("cannot check whether all tickets of the name %q are cancelled: %v", name, err)
	}
	for _, other := range rest.paid {
		c.warn("the name %q was paid as %q in spite of its cancellation: do not pay it under another name", name, other)
	}
	for _, other := range rest.open {
		c.warn("the ticket of %q is still open, so an approval file that has lost that name can be paid. To prevent that, "+
			"approve its cancellation if one waits. Otherwise run %s --key-file KEY, with --out FILE if one key is not enough",
			other, terminal.Command("posnet", "tx", "cancel", name, "--for", account.String()))
	}
	return rest.open
}

// addOpenTickets completes the report of a name, which may be nil, if that says "cancelled".
func (c *call) addOpenTickets(ctx context.Context, sent *Sent, name string) {
	isCancelled := sent != nil && sent.Status == string(settlement.Cancelled) && chain.IsTicket(sent.Nonce)
	if isCancelled && sent.OpenTickets == nil {
		sent.OpenTickets = c.warnOfOpenTickets(ctx, sent.From, name)
	}
}

// namesToCancel returns a name and its aliases. If NAME is cancelled too, NAME#1 counts as a part of that cancellation,
// which does not need NAME#1#1.
func (c *call) namesToCancel(ctx context.Context, sender *api.Account, name string) []string {
	if payroll, index, isDeal := settlement.PayrollOf(name); isDeal && index == 0 {
		if s, err := c.ticketStatus(ctx, sender, payroll); err == nil && s.isCancellation() {
			name = payroll
		}
	}
	return append([]string{name}, c.journal.aliases(sender.Address, name)...)
}

// uncancelledNames are the names of a payment whose tickets its cancellation has not used.
type uncancelledNames struct{ open, paid []string }

// uncancelled reads all tickets of a name. It returns none unless one of them is cancelled.
func (c *call) uncancelled(ctx context.Context, account chain.Address, name string) (uncancelledNames, error) {
	if name == "" {
		return uncancelledNames{}, nil
	}
	sender, err := c.nodes.Account(ctx, account, false)
	if err != nil || sender.Protocol < chain.Version3 {
		return uncancelledNames{}, err
	}

	var rest uncancelledNames
	isCancelled := false
	for _, other := range c.namesToCancel(ctx, sender, name) {
		switch s, err := c.ticketStatus(ctx, sender, other); {
		case err != nil:
			return uncancelledNames{}, err
		case s.onChain.UsedBy == nil:
			rest.open = append(rest.open, other)
		case s.ticketState() == NamePaid:
			rest.paid = append(rest.paid, other)
		default: // if its block is pruned, the caller's file may have shown the cancellation
			isCancelled = true
		}
	}
	if !isCancelled {
		return uncancelledNames{}, nil
	}
	return rest, nil
}
