package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// orderToPropose returns the order for which to write an approval file. It fails if the name is already used, or if an
// alias is pending, because the file could pay a second time.
//
// A cancellation moves to another name in two cases. If an alias is pending, it gets that alias's ticket, which is the
// one that is about to pay. If no ticket is taken and the name has outer white space or control characters, it gets the
// ticket of the name without them.
func (n *Network) orderToPropose(ctx context.Context, o *order) (*order, error) {
	cancels := settlement.CancelsTicket(&o.want)
	taken, err := n.decidingTicket(ctx, o, settlement.Aliases(o.name))
	switch {
	case err != nil:
		return nil, err
	case taken == nil && cancels && hasVisibleAlias(o.name):
		return n.visibleOrder(o), nil
	case taken == nil && !cancels:
		return o, checkNameOfFile(o.name)
	case taken == nil || taken.name == o.name && (taken.UsedBy == nil || taken.leavesOpen(&o.want)):
		return o, nil
	case cancels && taken.UsedBy == nil:
		return o.renamed(taken.name, taken.Ticket.Ticket), nil
	}
	return nil, n.refusal(ctx, o, taken)
}

// checkNameOfFile refuses a name that the file of a new payment cannot have.
func checkNameOfFile(name string) error {
	if len(name) > approval.MaxNameBytes {
		return fmt.Errorf("its name has %d bytes, and that of a file has at most %d", len(name), approval.MaxNameBytes)
	}
	return settlement.CheckNewName(name)
}

// errNameless refuses a payment's file without its name: nobody can check whether that name was paid as a run.
var errNameless = errors.New("the file lacks the name of its payment: set its field Name to the name under which it was proposed")

// checkApproval refuses to approve a file for an account if its name is already used, if an alias is pending, or if the
// sender would approve a payment without its name.
func (n *Network) checkApproval(ctx context.Context, file *approval.File, account chain.Address) error {
	o := &order{name: file.VerifiedName(), want: file.Tx}
	var aliases []string
	if o.name != "" {
		aliases = settlement.FileAliases(o.name)
	}

	taken, err := n.decidingTicket(ctx, o, aliases)
	isOpen := taken == nil || taken.leavesOpen(&o.want) || taken.name == o.name && taken.UsedBy == nil
	switch {
	case err != nil:
		return err
	case !isOpen:
		return n.refusal(ctx, o, taken)
	case account == file.Tx.From && file.LacksName():
		return errNameless
	}
	return nil
}

// refusal returns the error of proposing or approving a file for an order, although t, the ticket of its name or of an
// alias, is taken.
func (n *Network) refusal(ctx context.Context, o *order, t *namedTicket) error {
	if t.UsedBy == nil {
		return t.pendingError()
	}

	cancels := settlement.CancelsTicket(&o.want)
	receipt, err := n.judgeUse(ctx, &o.want, t.UsedBy)
	used, byOther := errors.AsType[*TicketUsedError](err)
	switch {
	case cancels && byOther:
		return tooLate(used)
	case cancels && err == nil:
		return ErrCancelled
	case err == nil:
		err = alreadyPaid(&TicketUsedError{ID: receipt.ID, Height: receipt.Height})
	}
	if t.name == o.name {
		return err
	}
	return t.explain(err)
}
