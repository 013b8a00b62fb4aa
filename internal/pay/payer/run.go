package payer

import (
	"cmp"
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// IsNamelessRun reports whether the run with a name has begun without the field name, so that it must end without it.
//
// It fails if the outbox has the name with an ordinary nonce, and for a new name that [settlement.CheckNewName] refuses or
// that the chain cannot record. An error carries an outcome.
func (e *Engine) IsNamelessRun(ctx context.Context, account chain.Address, name string, terms Terms) (bool, error) {
	t, err := e.newCall(Order{Terms: terms}).openName(ctx, account, name)
	if err != nil {
		return false, err
	}

	s, first := t.status, t.status.otherTicket
	switch {
	case s.hasTaggedRecord():
		return false, nil
	case s.onChain.UsedBy != nil || settlement.IsTakenWithoutName(first.onChain):
		return true, nil
	case !first.isOnChain() && beganNameless(first.record, t.sender):
		return true, nil
	}

	fault := needVersion4(t.sender)
	if fault == nil && t.initialState == NameUnused {
		fault = cmp.Or(settlement.CheckNewName(name), t.call.journal.refuseOtherSpelling(account, name),
			t.call.refuseOtherCase(account, name))
	}
	if fault != nil {
		return false, t.classify(fmt.Errorf("nothing was signed: %w", fault))
	}
	return false, nil
}

// RecordPayroll stores that a run has begun, so that [Engine.Resume] asks whether it is finished. No payment depends on
// the record.
func (e *Engine) RecordPayroll(payroll outbox.Payroll) error {
	if e.box == nil {
		return nil
	}
	payroll.Genesis = e.genesis
	return e.box.PutPayroll(&payroll)
}

// Comparison is how a deal relates to what was sent under its name, and under that of its run.
type Comparison struct {
	State NameState
	// Paid is the final transaction of the deal, or nil.
	Paid *Sent
	// Other is a transaction that keeps the deal from being paid, or nil. It is empty if no node shows it.
	Other *chain.Tx
	// OtherID is the ID of Other.
	OtherID chain.Hash
	// IsOtherFinal means that the deal can never be paid.
	IsOtherFinal bool
	// OfRun means that Other has the ticket of the run's name, and not that of the deal.
	OfRun bool
	// IsRunCancelled means that a final cancellation has ended the whole run. For one with the field, that is only the
	// cancellation of its name.
	IsRunCancelled bool
	// HasBegun means that the chain has paid a deal of some run with the field under this name.
	HasBegun bool
}

// Compare finds out what has become of an order with [Terms.InPayroll]. It signs and sends nothing.
func (e *Engine) Compare(ctx context.Context, order Order) (Comparison, error) {
	c := e.newCall(order)
	t, err := c.openOrder(ctx)
	if err != nil {
		return Comparison{State: NameUnknown}, err
	}
	found := Comparison{State: t.initialState}
	name := t.status.otherTicket
	if name != nil {
		found.HasBegun = name.openRun != nil || name.ticketState() == NamePartlyPaid
	}

	if used := t.used(); used != nil {
		if by, state, _ := t.compareUse(used, c.order.isFulfilledBy); by != nil && state != settlement.Final {
			found.Other, found.OtherID, found.OfRun = by, used.Id, used != t.onChain.UsedBy
			found.IsOtherFinal = true
			found.IsRunCancelled = settlement.CancelsTicket(by) && !t.outlivesItsCancellation()
			if found.IsRunCancelled && (t.State == settlement.Signed || t.State == settlement.Sent) {
				// The rows may now be paid under another name, so a loss must not bring this deal back.
				t.finish(settlement.Cancelled, used.Height)
			}
			return found, nil
		}
		found.Paid, err = t.reportUsed(used, c.order.isFulfilledBy)
		return found, err
	}

	for _, earlier := range []*chain.SignedTx{t.pending(), t.stored()} {
		if earlier != nil && !c.order.isFulfilledBy(&earlier.Tx) {
			found.Other, found.OtherID = &earlier.Tx, earlier.Tx.ID()
			return found, nil
		}
	}
	return found, t.refuseOtherTicket()
}

// outlivesItsCancellation reports whether the run of a cancelled deal can still pay its other deals. Releases up to 0.11.0
// cancel only the ticket of a deal, which does not stop a run with the field.
func (t *ticket) outlivesItsCancellation() bool {
	name := t.status.otherTicket
	return t.claim.role == roleDeal && (name.onChain.UsedBy == nil || !name.isCancellation())
}

// refuseBeforeFirstDeal fails for a later deal of a run with the field until the name's record has the run's content. The
// first deal shares its ticket with that of a nameless run of the name, so only it shows that no such run has begun.
func (t *ticket) refuseBeforeFirstDeal(isLater bool) error {
	if t.claim.role != roleDeal || !isLater || t.status.otherTicket.openRun != nil {
		return nil
	}
	err := fmt.Errorf("%s is not sent: the first deal of its run must be final before it", t.label)
	if t.status.ticketState() == NamePending {
		return Undecided(err)
	}
	return AsRefused(err)
}
