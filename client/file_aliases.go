package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// takenAlias returns the alias that decides in place of a name, or nil. A file whose own ticket is taken needs no
// check: the chain lets only one transaction use it.
func (n *Network) takenAlias(ctx context.Context, account chain.Address, name string) (*namedTicket, error) {
	ticket, err := n.decidingTicket(ctx, account, name)
	if err != nil || ticket == nil || ticket.name == name {
		return nil, err
	}
	return ticket, nil
}

// orderToPropose returns an order under the name that its file must have, or refuses it because an alias is taken.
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

// refusal says why a taken alias leaves no room for a file with the transaction want.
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
