package payer

import (
	"context"

	"github.com/posnet/posnet/node/chain"
)

// uncancelledNames are the names of a payment whose tickets its cancellation has not used.
type uncancelledNames struct{ open, paid []string }

// uncancelled reads all tickets of a name. It returns none unless one of them is cancelled. A cancellation uses them up one
// after the other, so it can be interrupted, and a payment can overtake it.
func (c *call) uncancelled(ctx context.Context, account chain.Address, name string) (uncancelledNames, error) {
	if name == "" {
		return uncancelledNames{}, nil
	}
	sender, err := c.nodes.Account(ctx, account, false)
	if err != nil || sender.Protocol < chain.Version3 {
		return uncancelledNames{}, err
	}

	// NAME#1 may be cancelled only as an alias of NAME, whose cancellation does not include NAME#1#1.
	if run := PaymentName(name); run != name {
		if s, err := c.ticketStatus(ctx, sender, run); err == nil && s.isCancellation() {
			name = run
		}
	}

	var rest uncancelledNames
	isCancelled := false
	for _, other := range c.namesToCancel(account, name) {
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
