package payer

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/terminal"
)

// A payment's name (its idempotency key) has a ticket: the nonce that is derived from it. The name's aliases, which are
// other names for the same payment, each have their own. The name is reported as cancelled as soon as a cancellation has
// used one of these tickets. But the chain would still accept a payment with any that is open, that is, not used by a
// block. So each report of a cancellation also lists the open tickets.

// OpenTickets checks a cancelled name and its aliases, and returns the names among them whose tickets no block has used.
// It calls warn, which may be nil, for each such name, for each that was paid in spite of the cancellation, and if the
// nodes do not answer.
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

// addOpenTickets fills in sent.OpenTickets and warns of them, if sent reports a cancelled ticket and does not list any
// yet. sent may be nil.
func (c *call) addOpenTickets(ctx context.Context, sent *Sent, name string) {
	isCancelled := sent != nil && sent.Status == string(settlement.Cancelled) && chain.IsTicket(sent.Nonce)
	if isCancelled && sent.OpenTickets == nil {
		sent.OpenTickets = c.warnOfOpenTickets(ctx, sent.From, name)
	}
}

// namesToCancel returns the names whose tickets the cancellation of a name must use up: the name and its aliases.
//
// NAME#1, the first deal of the payroll NAME, is a special case, because its aliases are NAME and NAME#1#1. If a
// cancellation has used the ticket of NAME or is about to, then NAME#1 is cancelled only as an alias of NAME. The result
// is then that for NAME, which does not include NAME#1#1.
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
		default:
			// A cancellation has used the ticket, or a transaction whose block is pruned. The latter counts as a
			// cancellation too, because the caller may have recognised its ID from an approval file.
			isCancelled = true
		}
	}
	if !isCancelled {
		return uncancelledNames{}, nil
	}
	return rest, nil
}
