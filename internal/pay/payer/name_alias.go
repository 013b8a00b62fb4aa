package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// A name is a payment's idempotency key, and its ticket is the nonce that is derived from it. An alias is another name
// for the same payment: NAME#1, the first deal of the payroll NAME, or a spelling of the name that differs only in outer
// white space or control characters. An alias has another ticket, and the chain does not connect the two, so it would pay
// both.
//
// Every call therefore reads the tickets of the aliases before it uses a name's own. If one is taken, which means that a
// transaction with it is final or may become final, the call continues with that ticket instead.

// aliases returns the aliases of a name that a user has given: those that [settlement.Aliases] derives from the name
// itself, and those that come from its other spellings (see [journal.spellings]) if the outbox has a record of their ticket.
func (j *journal) aliases(account chain.Address, name string) []string {
	var stored []string
	for _, spelling := range j.spellings(name) {
		stored = append(stored, spelling)
		if j.mayBePayroll(account, spelling) {
			stored = append(stored, firstDeal(spelling))
		}
	}
	if payroll, index, _ := settlement.PayrollOf(name); index > 0 && payroll == settlement.VisibleName(payroll) {
		for _, spelling := range j.spellings(payroll) {
			if j.mayBePayroll(account, spelling) {
				stored = append(stored, settlement.DealName(spelling, index))
			}
		}
	}

	all := settlement.Aliases(name)
	for _, alias := range stored {
		if !slices.Contains(all, alias) && j.hasTicket(account, alias) {
			all = append(all, alias)
		}
	}
	return all
}

// mayBePayroll tells the first deal of the payroll "Order " from a single payment with the ordinary name "Order #1".
// Release 0.4.0 stored nothing about a payroll but its deals.
func (j *journal) mayBePayroll(account chain.Address, name string) bool {
	if settlement.CheckNewName(firstDeal(name)) != nil || j.payroll(account, name) != nil {
		return true
	}
	hasRows := func(tx *chain.Tx) bool { return tx != nil && len(tx.Payments()) > 1 }
	return slices.ContainsFunc(transactionsOf(j.nameStatus(account, firstDeal(name)).record), hasRows)
}

// fileAliases is [journal.aliases] for a transaction that is signed already or belongs to a payroll: see
// [settlement.FileAliases]. Only inPayroll tells the first deal of the payroll "Order " from the payment "Order #1".
func (j *journal) fileAliases(account chain.Address, name string, inPayroll bool) []string {
	all, more := j.aliases(account, name), settlement.FileAliases(name)
	if inPayroll {
		more = settlement.DealAliases(name)
	}
	if payroll, _, _ := settlement.PayrollOf(name); slices.Contains(more, payroll) {
		more = append(more, j.aliases(account, payroll)...)
	}
	for _, alias := range more {
		if alias != name && !slices.Contains(all, alias) {
			all = append(all, alias)
		}
	}
	return all
}

// askAliases reads the tickets of [journal.fileAliases] into s. It skips that if a block or the node's pool has the
// name's own ticket, because that transaction then determines the outcome.
func (c *call) askAliases(ctx context.Context, s *NameStatus, name string) error {
	if name == "" || s.isOnChain() {
		return nil
	}
	return c.readAliases(ctx, s, c.journal.fileAliases(s.sender.Address, name, c.order.InPayroll))
}

func (c *call) readAliases(ctx context.Context, s *NameStatus, aliases []string) error {
	for _, other := range aliases {
		alias, err := c.ticketStatus(ctx, s.sender, other)
		if err != nil {
			return err
		}
		if !c.needsOwnTicket || !alias.isCancellation() {
			s.aliases = append(s.aliases, alias)
		}
	}
	return nil
}

// takenAlias returns the alias whose ticket a call must follow instead of the name's own, or nil if none is taken. It
// prefers an alias that is paid, then one whose ticket a block has used in another way, as for a cancellation, and then
// any other that is taken, such as a pending one.
func (s *NameStatus) takenAlias() *NameStatus {
	isPaid := func(alias *NameStatus) bool { return alias.ticketState() == NamePaid }
	isUsed := func(alias *NameStatus) bool { return alias.onChain.UsedBy != nil }
	isTaken := func(alias *NameStatus) bool { return alias.ticketState().Taken() }
	for _, decides := range []func(*NameStatus) bool{isPaid, isUsed, isTaken} {
		if i := slices.IndexFunc(s.aliases, decides); i >= 0 {
			return s.aliases[i]
		}
	}
	return nil
}

// resolve returns the ticket with which a call must continue: that of a taken alias, or else t. It fails with an unknown
// outcome if a transaction with t's own ticket may still become final, and the alias is not known to do the same. Each of
// its errors carries an outcome, which says whether the payment may have happened.
func (t *ticket) resolve(ctx context.Context) (*ticket, error) {
	if t.inFile == nil && t.status.ticketState() == NameCancelled {
		return t.resolveCancelled(ctx)
	}
	alias := t.status.takenAlias()
	if alias == nil {
		return t, nil
	}
	if own := t.stored(); own != nil && !alias.isTakenFor(&own.Tx) {
		return nil, AsUnknown(fmt.Errorf("payment %s is %s in another form, but transaction %s was sent for it too, "+
			"and may become final until %s; it is not sent again",
			t.label, alias.ticketState(), own.Tx.ID(), chain.FormatUntil(own.Tx.ValidUntil)))
	}

	if alias.onChain.UsedBy != nil {
		t.finish(settlement.Superseded, alias.onChain.UsedBy.Height)
	}
	return t.switchTo(ctx, alias.name)
}

// resolveCancelled is [ticket.resolve] for a name whose own ticket is cancelled. A cancellation uses up the tickets of a
// name and its aliases one after the other, so a payment under an alias may have become final first. If so, it returns
// the ticket of that alias, so that the name is reported as paid.
func (t *ticket) resolveCancelled(ctx context.Context) (*ticket, error) {
	rest, err := t.call.uncancelled(ctx, t.From, t.paymentName)
	if err != nil {
		return nil, Undecided(err)
	}
	if len(rest.paid) == 0 {
		return t, nil
	}
	t.finish(settlement.Cancelled, t.onChain.UsedBy.Height)
	return t.switchTo(ctx, rest.paid[0])
}

// switchTo opens the ticket of an alias in place of t.
func (t *ticket) switchTo(ctx context.Context, alias string) (*ticket, error) {
	other, err := t.call.openOwnTicket(ctx, t.call.recordOf(t.From, alias), t.label)
	if err != nil {
		return nil, err
	}

	other.paymentName = alias
	other.requestedName = t.paymentName
	other.inFile = t.inFile
	return other, nil
}

// recordOf returns a new record for the ticket of an alias.
func (c *call) recordOf(account chain.Address, alias string) outbox.Ticket {
	nonce, _ := chain.TicketFor(c.genesis, alias) // no alias is empty
	return outbox.Ticket{Name: alias, Account: account, From: account, Nonce: nonce}
}

// isTakenFor reports whether the transaction that has used the ticket, or may be about to, is known to have the same
// effect as tx.
func (s *NameStatus) isTakenFor(tx *chain.Tx) bool {
	taker := s.transaction()
	return taker != nil && sameEffect(tx, taker)
}
