package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// markLaterDeals sets followsDeal in a sorted list. The archive has no names, but there a run's first deal comes first.
func markLaterDeals(lost []*Lost) {
	listed := map[slot]bool{}
	for _, l := range lost {
		if settlement.IsDealOfRun(l.Tx) {
			_, index, isNamed := settlement.PayrollOf(l.Name)
			l.followsDeal = index > 0 || !isNamed && listed[nameSlotOf(l.Tx)]
			listed[nameSlotOf(l.Tx)] = true
		}
	}
}

// The chain stops a cancelled run only if its deals have the field name. Without it, each deal has a ticket of its own, and
// only the order of sending keeps the later ones unpaid. The archive does not show which deals form such a run.

// mayBeInPayroll reports whether a transaction can be a deal of such a payroll.
func mayBeInPayroll(tx *chain.Tx) bool {
	return chain.IsTicket(tx.Nonce) && len(tx.Name) == 0 && OnlySenderPays(tx)
}

// mayHaveNextDeal reports whether another deal of such a payroll can follow a transaction.
func mayHaveNextDeal(tx *chain.Tx) bool {
	return mayBeInPayroll(tx) && len(tx.Payments()) == chain.MaxParts
}

// holdStoppedRuns sets [LostRunStopped] for the lost payments that follow a full deal of the archive that stays unpaid,
// as after its cancellation. If the outbox has that deal's name, they are the next deals of its payroll. Otherwise they
// are all later ones of the account and the loss whose names are unknown.
func (c *call) holdStoppedRuns(ctx context.Context, archived []Archived, stored, lost []*Lost) error {
	names, repeatable := map[slot]string{}, map[slot]*Lost{}
	for _, l := range stored {
		if l.record != nil && settlement.IsTicketOf(c.genesis, l.Name, l.Tx.Nonce) {
			firstDeal := settlement.DealName(l.Name, 0) // which the cancellation of a name uses up too
			names[slotOf(l.Tx)], names[c.slotOfName(l.Tx.From, firstDeal)] = l.Name, firstDeal
		}
	}
	for _, l := range lost {
		if l.IsRepeatable() {
			repeatable[slotOf(l.Tx)] = l
		}
	}

	type source struct {
		from     chain.Address
		recovery chain.Hash
	}
	nextDeals := map[slot]string{}          // of the stopped payrolls whose names are known
	unnamedStops := map[source]chain.Hash{} // the first unpaid deal of any other
	for _, a := range archived {
		tx := &a.Signed.Tx
		if !mayBeInPayroll(tx) {
			continue
		}

		at, in := slotOf(tx), source{tx.From, a.Loss.Recovery}
		name, isStopped := nextDeals[at]
		l := repeatable[at]
		switch stop := unnamedStops[in]; {
		case l == nil:
		case isStopped:
			l.hold(fmt.Sprintf("it is %s, and an earlier deal of that run is cancelled or unpaid: cancel it too, which takes it "+
				"off this list, and pay the rows that are still owed under a new name", name))
		case l.Name == "" && !stop.IsZero():
			l.hold(unnamedRemedy(stop))
		}
		if !mayHaveNextDeal(tx) || l != nil && l.IsRepeatable() && sameEffect(l.Tx, tx) {
			continue
		}

		if !isStopped {
			name = names[at]
			if isPaid, err := c.isPaidAgain(ctx, tx); err != nil {
				return fmt.Errorf("check deal %s: %w", tx.ID(), err)
			} else if isPaid {
				continue
			}
		}
		if payroll, index, isDeal := settlement.PayrollOf(name); isDeal {
			next := settlement.DealName(payroll, index+1)
			nextDeals[c.slotOfName(tx.From, next)] = next
		} else if name == "" && unnamedStops[in].IsZero() {
			unnamedStops[in] = tx.ID()
		}
	}
	return nil
}

func (c *call) slotOfName(from chain.Address, name string) slot {
	ticket, _ := chain.TicketFor(c.genesis, name) // it is not empty
	return slot{from: from, nonce: ticket}
}

// isPaidAgain reports whether the payments of a lost transaction are final or pending with its ticket.
func (c *call) isPaidAgain(ctx context.Context, tx *chain.Tx) (bool, error) {
	ctx, cancel := c.engine.stepContext(ctx)
	defer cancel()

	ticket, err := c.nodes.LookUpTicket(ctx, tx.From, tx.Nonce)
	switch {
	case err != nil:
		return false, err
	case ticket.UsedBy != nil:
		_, state, _ := settlement.JudgeUse(ticket.UsedBy, doesSameAs(tx), tx)
		return state == settlement.Final, nil
	}
	return ticket.Pending != nil && sameEffect(tx, settlement.TxOf(&ticket.Pending.Tx)), nil
}

func (l *Lost) hold(remedy string) { l.Status, l.Remedy = LostRunStopped, remedy }

func unnamedRemedy(unpaid chain.Hash) string {
	return fmt.Sprintf("it may be a later deal of the same run as %s, which is cancelled or unpaid: "+
		"repeat it under its own name if it is still owed, or else cancel that name", unpaid)
}
