package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// takenAlias returns the ticket of an alias of name that is taken (used or pending), or nil. An alias is another name
// for the same payment, such as NAME#1 for NAME. It has another ticket, so the chain would execute both.
//
// It also returns nil if the name's own ticket is taken. An approval file with that ticket cannot add a payment,
// because the chain lets only one transaction use a ticket.
func (n *Network) takenAlias(ctx context.Context, account chain.Address, name string) (*namedTicket, error) {
	ticket, err := n.decidingTicket(ctx, account, name)
	if err != nil || ticket == nil || ticket.name == name {
		return nil, err
	}
	return ticket, nil
}

// orderToPropose returns the order for which to write an approval file. If an alias of its name is used or pending, it
// fails, because the file could pay a second time.
//
// A cancellation moves to another name in two cases. If an alias is pending, it gets that alias's ticket, which is the
// one that is about to pay. If no ticket is taken and the name has outer white space or control characters, it gets the
// ticket of the name without them.
func (n *Network) orderToPropose(ctx context.Context, o *order) (*order, error) {
	cancels := settlement.CancelsTicket(&o.want)
	taken, err := n.decidingTicket(ctx, o.want.From, o.name)
	switch {
	case err != nil:
		return nil, err
	case taken == nil && cancels && hasVisibleAlias(o.name):
		return n.visibleOrder(o), nil
	case taken == nil || taken.name == o.name:
		return o, nil
	case cancels && taken.UsedBy == nil:
		return o.renamed(taken.name, taken.Ticket.Ticket), nil
	}
	return nil, taken.refusal(&o.want)
}

// checkAliases refuses a file whose name has an alias that is used or pending.
func (n *Network) checkAliases(ctx context.Context, file *approval.File) error {
	name := file.VerifiedName()
	if name == "" {
		return nil
	}

	alias, err := n.takenAlias(ctx, file.Tx.From, name)
	if err != nil || alias == nil || alias.leavesOpen(&file.Tx) {
		return err
	}
	return fmt.Errorf("approve %s: %w", name, alias.refusal(&file.Tx))
}

// refusal returns the error of proposing or approving a file with the transaction want, although t, the ticket of an
// alias of its name, is used or pending.
func (t *namedTicket) refusal(want *chain.Tx) error {
	if t.UsedBy == nil {
		return t.pendingError()
	}

	cancels := settlement.CancelsTicket(want)
	receipt, err := judgeUse(want, t.UsedBy)
	used, byOther := errors.AsType[*TicketUsedError](err)
	switch {
	case cancels && byOther:
		err = tooLate(used)
	case cancels && err == nil:
		err = ErrCancelled
	case err == nil:
		err = fmt.Errorf("%w, by transaction %s in block %d", ErrPaid, receipt.ID, receipt.Height)
	}
	if errors.Is(err, ErrCancelled) {
		err = fmt.Errorf("%w, but its own ticket is still open: cancel this name too", err)
	}
	return t.explain(err)
}
