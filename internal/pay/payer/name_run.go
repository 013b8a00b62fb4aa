package payer

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// runStatus is what a lookup finds out about a run beyond the record of its name. For a run with the field, that record
// alone gives the state.
type runStatus struct {
	isNameless bool
	// count is the number of deals of a run with the field; 0 if no transaction shows it.
	count int
	// deals are in order, and begin with the first. Of a nameless run, they are the paid ones and the one after those. Of
	// any other, they are the first, the last, and those that are unfinished in the outbox.
	deals []*NameStatus
	// payroll is the outbox's record of the run, or nil.
	payroll *outbox.Payroll
}

// readRun returns nil unless the name of a status is that of a run.
func (c *call) readRun(ctx context.Context, s *NameStatus) (*runStatus, error) {
	first := s.otherTicket
	if first == nil || s.onChain.UsedBy != nil && s.onChain.UsedBy.Tag == "" && !s.isCancellation() {
		return nil, nil
	}

	run := &runStatus{deals: []*NameStatus{first}, payroll: c.journal.payroll(s.account, s.name)}
	isPartlyPaid := s.ticketState() == NamePartlyPaid
	hasFirstDeal := first.ticketState() != NameUnused && !first.isCancellation()
	switch {
	case s.hasTaggedRecord() && !isPartlyPaid && !(hasFirstDeal && first.hasTaggedRecord()):
		return nil, nil
	case !isPartlyPaid && (!hasFirstDeal || s.ticketState().Taken() && !first.isOnChain()):
		return nil, nil
	case s.hasNamelessRun() || !s.hasTaggedRecord() && !first.isOnChain() && beganNameless(first.record, s.sender):
		run.isNameless = true
		return run, c.readNamelessDeals(ctx, s, run)
	}
	return run, c.readDeals(ctx, s, run)
}

// readNamelessDeals reads up to the first deal that is not paid, or not full.
func (c *call) readNamelessDeals(ctx context.Context, s *NameStatus, run *runStatus) error {
	for run.last().isFullDeal() {
		next, err := c.readTicketStatus(ctx, c.readsFor(s.account), s.sender, dealClaim(c.genesis, s.name, len(run.deals), false))
		if err != nil {
			return err
		}
		run.deals = append(run.deals, next)
	}
	return nil
}

func (c *call) readDeals(ctx context.Context, s *NameStatus, run *runStatus) error {
	first := run.deals[0]
	for _, tx := range append([]*chain.Tx{first.transaction()}, transactionsOf(first.record)...) {
		if tx != nil && run.count == 0 && settlement.IsDealOfRun(tx) {
			run.count = int(min(settlement.FieldOf(tx).Deals, maxDeals))
		}
	}

	var claims []claim
	for i := 1; i < run.count; i++ {
		deal := dealClaim(c.genesis, s.name, i, true)
		record := c.journal.ticketStatus(s.sender, deal).record
		isUnfinished := record != nil && (record.State != settlement.Final || len(c.losses.Since(record.Losses)) > 0)
		if i == run.count-1 || isUnfinished && s.ticketState() != NamePaid {
			claims = append(claims, deal)
		}
	}

	reads := c.readsFor(s.account, claims...)
	for _, of := range claims {
		deal, err := c.readTicketStatus(ctx, reads, s.sender, of)
		if err != nil {
			return err
		}
		run.deals = append(run.deals, deal)
	}
	return nil
}

func (r *runStatus) last() *NameStatus { return r.deals[len(r.deals)-1] }

// isFullDeal reports whether the ticket has paid a deal with the maximum number of payments. Only then can a nameless run
// have a further deal.
func (s *NameStatus) isFullDeal() bool {
	tx := s.transaction()
	return s.ticketState() == NamePaid && tx != nil && len(tx.Name) == 0 && len(tx.Payments()) == chain.MaxParts
}

// runState is the state of a run. For a nameless one, it follows from the last deal that was read, and from the number of
// rows if the outbox has it. That is what the owner of the run acts on, but a lookup does not promise it.
func (s *NameStatus) runState() NameState {
	run := s.run
	if !run.isNameless {
		return s.State()
	}

	last := run.last().ticketState()
	paid, _ := s.paidRows()
	allRowsPaid := run.payroll != nil && paid >= run.payroll.Rows
	switch {
	case len(run.deals) == 1 || last == NamePaid || last == NameUnknown:
		return last
	case allRowsPaid && (last == NameUnused || last == NameCancelled):
		return NamePaid
	}
	return NamePartlyPaid
}

// isStopped reports whether a cancellation has ended the run.
func (s *NameStatus) isStopped() bool {
	if s.run.isNameless {
		return s.run.last().ticketState() == NameCancelled
	}
	return s.hasTaggedRecord() && s.isCancellation()
}

// paidRows counts the rows of a run that are paid. All deals but the last are full.
func (s *NameStatus) paidRows() (rows int, isKnown bool) {
	run, last := s.run, s.run.last()
	paidDeals := len(slices.DeleteFunc(slices.Clone(run.deals), func(deal *NameStatus) bool { return deal.ticketState() != NamePaid }))
	if !run.isNameless && s.hasTaggedRecord() {
		if run.count == 0 {
			return 0, false
		}
		paidDeals = run.count - int(s.onChain.UsedBy.Unpaid)
	}

	switch tx := last.transaction(); {
	case last.ticketState() != NamePaid:
		return paidDeals * chain.MaxParts, last.ticketState() != NameUnknown
	case tx != nil:
		return (paidDeals-1)*chain.MaxParts + len(tx.Payments()), true
	}
	return 0, false
}
