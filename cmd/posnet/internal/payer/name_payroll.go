package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// DealName is the name of a payroll's deal, counted from 0. It must never change: a later release may continue a
// payroll. The ticket of the payroll's own name stays unused.
func DealName(payroll string, index int) string { return fmt.Sprintf("%s#%d", payroll, index+1) }

func firstDeal(payroll string) string { return DealName(payroll, 0) }

func payrollNameError(name string) error {
	return AsUnknown(fmt.Errorf("%s is the name of a payroll, whose rows may be paid: repeat its command to continue it, "+
		"or with --dry-run to see what is paid. Its deals have names such as %s", name, firstDeal(name)))
}

// refuseStoredPayroll fails if the outbox has a payroll of an account under a name.
func refuseStoredPayroll(j *journal, account chain.Address, name string) error {
	if name == "" {
		return nil
	}
	first := j.standing(account, firstDeal(name))
	if first.recordErr != nil {
		return AsUnknown(first.recordErr)
	}
	if first.ticketState() != NameUnused {
		return payrollNameError(name)
	}
	return nil
}

// refuseDealOfPayroll keeps a single deal from repeating the rows of a payroll with the same name.
func refuseDealOfPayroll(ctx context.Context, c *call) error {
	order := &c.order
	if order.Name == "" || order.Tx.Kind != chain.TxDeal || order.Route == PayrollDeal {
		return nil
	}
	first, err := c.chainStanding(ctx, order.Tx.From, firstDeal(order.Name))
	if err == nil && first.State().Taken() {
		return fmt.Errorf("the name %s was used for a payroll: continue it with --parts", order.Name)
	}
	return err
}

// refusePayroll fails if an unused name is that of a payroll which the outbox or the nodes know.
func (t *ticket) refusePayroll(ctx context.Context) error {
	if t.doubt {
		return nil
	}

	first, err := t.call.readTicket(ctx, t.Account, firstDeal(t.Name))
	if err != nil {
		return err
	}
	if first.doubt {
		return payrollNameError(t.Name)
	}
	return nil
}

// explainPayrolls replaces the error of labels that were not found if one of them is a payroll.
func (j *journal) explainPayrolls(labels []string, notFound error) error {
	if j.box == nil {
		return notFound
	}

	all, _ := j.box.Tickets() // a damaged record is reported when it is needed
	for _, label := range labels {
		isFirst := func(t *outbox.Ticket) bool { return t.Genesis == j.genesis && t.Name == firstDeal(label) }
		if slices.ContainsFunc(all, isFirst) {
			return payrollNameError(label)
		}
	}
	return notFound
}

// TicketState returns the state of a name that must have its own ticket. It fails if the name has another nonce.
func (e *Engine) TicketState(ctx context.Context, account chain.Address, name string) (NameState, error) {
	t, err := e.newCall(Order{}).readTicket(ctx, account, name)
	if err != nil {
		return NameUnknown, err
	}
	return t.found, nil
}

// Comparison is how an order relates to what was sent under its name.
type Comparison struct {
	State NameState
	Paid  *Sent     // the final transaction of the order, or nil
	Other *chain.Tx // a transaction with the ticket that does something else, or nil
}

// Compare is [Engine.TicketState] for an order whose transaction is complete. It signs and sends nothing.
func (e *Engine) Compare(ctx context.Context, order Order) (Comparison, error) {
	c := e.newCall(order)
	t, err := c.readTicket(ctx, c.order.Tx.From, order.Name)
	if err != nil {
		return Comparison{State: NameUnknown}, err
	}

	if used := t.onChain.UsedBy; used != nil {
		if by, state, _ := t.judge(used, c.order.isMadeBy); by != nil && state != settlement.Final {
			return Comparison{State: t.found, Other: by}, nil
		}
		paid, err := t.reportUsed(used, c.order.isMadeBy)
		return Comparison{State: t.found, Paid: paid}, err
	}
	for _, earlier := range []*chain.SignedTx{t.pending(), t.stored()} {
		if earlier != nil && !c.order.isMadeBy(&earlier.Tx) {
			return Comparison{State: t.found, Other: &earlier.Tx}, nil
		}
	}
	return Comparison{State: t.found}, nil
}
