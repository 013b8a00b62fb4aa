package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// nameView is one read of a name: docs/client-rules.md, "Read a name".
type nameView struct {
	// account was read before the tickets. So if it shows that a transaction has expired, and its ticket is unused, that
	// transaction was never final.
	account *api.Account
	name    settlement.Name

	// NameRecords has the two tickets. For a deal of a run, FirstDeal is the ticket of that deal, whatever its number.
	settlement.NameRecords
	// ofOtherNames has, by ticket, the record of another name that shares it. That stops only a nameless transaction.
	ofOtherNames map[uint64]*api.UsedBy

	// open has the transactions of the name that can still become final: those that are pending, and those that a node may
	// have accepted from this Network.
	open []*chain.Tx
	// sending has the transactions of the name that concurrent calls were submitting during the read.
	sending []*chain.Tx
}

// ticket returns the one of the two tickets that has this number.
func (v *nameView) ticket(number uint64) *api.Ticket {
	if number == v.Own.Ticket {
		return v.Own
	}
	return v.FirstDeal
}

// recordFor returns the record that has used the ticket of tx, or nil.
func (v *nameView) recordFor(tx *chain.Tx) *api.UsedBy {
	if record := v.ticket(tx.Nonce).UsedBy; record != nil || !isNameless(tx) {
		return record
	}
	return v.ofOtherNames[tx.Nonce]
}

// hasEnded reports whether a transaction with one of the two tickets is final, or can never be.
func (v *nameView) hasEnded(tx *chain.Tx) bool {
	record := v.recordFor(tx)
	stopsOpenRun := settlement.IsOpenRun(record) && cancelsName(tx)
	return (record != nil && !stopsOpenRun) || client.Expired(v.account, tx.ValidUntil)
}

// belongsTo reports whether a transaction with a ticket of a name counts for that name.
func belongsTo(name settlement.Name, tx *chain.Tx) bool {
	return isNameless(tx) || settlement.FieldOf(tx).Tag == name.Tag
}

// readName reads the name of an order. Concurrent calls share the request.
func (n *Network) readName(ctx context.Context, o *order) (*nameView, error) {
	// Look before the read as well as after it: a concurrent call that ends meanwhile removes its transaction from inFlight,
	// although the read may still show the ticket as unused.
	numbers := o.tickets()
	left, sending := n.inFlight.get(o.want.From, numbers)
	v, err := n.readRecords(ctx, o, numbers)
	if err != nil {
		return nil, fmt.Errorf("read its name: %w", err)
	}
	leftSince, sendingSince := n.inFlight.get(o.want.From, numbers)

	for _, number := range numbers {
		n.inFlight.drop(ticketOf{o.want.From, number}, func(tx *chain.Tx) bool { return belongsTo(o.name, tx) && v.hasEnded(tx) })
	}

	isIrrelevant := func(tx *chain.Tx) bool { return !belongsTo(o.name, tx) || v.hasEnded(tx) }
	v.open = slices.DeleteFunc(append(left, leftSince...), isIrrelevant)
	v.sending = slices.DeleteFunc(append(sending, sendingSince...), isIrrelevant)
	for _, ticket := range []*api.Ticket{v.Own, v.FirstDeal} {
		if ticket.Pending != nil {
			v.open = append(v.open, settlement.TxOf(&ticket.Pending.Tx))
		}
	}
	return v, nil
}

// readRecords reads an order's account and tickets. A used ticket ends a call, so it must not come from a block that a
// recovery has undone: if the client learns of a loss meanwhile, readRecords begins again.
func (n *Network) readRecords(ctx context.Context, o *order, numbers []uint64) (*nameView, error) {
	for {
		seen := n.survey.mark()
		shown, err := n.sharing.read(ctx, o.want.From, numbers)
		if err != nil {
			return nil, err
		}
		v, err := n.complete(ctx, o, numbers, shown)
		if err != nil {
			return nil, err
		}

		anyUsed := v.Own.UsedBy != nil || v.FirstDeal.UsedBy != nil || len(v.ofOtherNames) > 0
		if !anyUsed || !n.survey.outdates(ctx, seen) {
			n.rememberChain(v.account, seen)
			return v, nil
		}
	}
}

// complete makes the single requests for whatever a shared read has not shown.
func (n *Network) complete(ctx context.Context, o *order, numbers []uint64, shown shownTickets) (_ *nameView, err error) {
	node := n.RetryingNode()
	v := &nameView{account: shown.account, name: o.name, ofOtherNames: map[uint64]*api.UsedBy{}}
	if v.account == nil {
		if v.account, err = node.Account(ctx, o.want.From, false); err != nil {
			return nil, err
		}
	}

	tickets := [2]*api.Ticket{{}, {}}
	for i, number := range numbers {
		ticket := shown.tickets[number]
		switch {
		case v.account.Protocol < chain.Version3: // it has no tickets, and its nodes may not know the request
			ticket = &api.Ticket{Ticket: number, Status: api.TicketUnused}
		case ticket == nil:
			ticket, err = node.LookUpTicket(ctx, o.want.From, number)
		}

		if err == nil && o.name.Text != "" && o.name.IsHiddenBy(ticket) {
			if ticket.UsedBy != nil {
				v.ofOtherNames[number] = ticket.UsedBy
			}
			ticket, err = node.TicketOfName(ctx, o.want.From, number, o.name.Tag, false)
		}
		if err != nil {
			return nil, err
		}
		tickets[i] = ticket
	}
	v.Own, v.FirstDeal = tickets[0], tickets[1]
	return v, nil
}
