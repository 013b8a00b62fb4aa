package payer

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Lookup reads all evidence about a name of an account. It needs no key, and sends and stores nothing.
func (e *Engine) Lookup(ctx context.Context, account chain.Address, name string) (*NameStatus, error) {
	return e.newCall(Order{}).lookup(ctx, account, name)
}

func (c *call) lookup(ctx context.Context, account chain.Address, name string) (*NameStatus, error) {
	s := c.journal.nameStatus(account, c.journal.storedSpelling(account, name))
	var err error
	if s.sender, err = c.nodes.Account(ctx, account, false); err != nil {
		return nil, err
	}
	if s.hasOwnEntry() {
		found, err := c.checkEntry(ctx, s.entry)
		if err != nil {
			return nil, err
		}
		s.ofEntry = &found
		s.losses = c.losses
	}
	if s.sender.Protocol < chain.Version3 {
		return s, nil
	}

	c.hasVersion3 = true
	if err := c.askChain(ctx, s, s.record); err != nil {
		return nil, err
	}
	if by := s.onChain.UsedBy; by != nil && by.Tag != "" { // a record with a tag decides for the whole name
		if by.Unpaid > 0 {
			by.Transaction = nil // such a run's deals are paid in any order, so it is unknown which rows are paid
		}
		return s, nil
	}
	if s.isOnChain() && s.ticketState() != NameCancelled {
		return s, c.askDeals(ctx, s)
	}

	// The name's own ticket is unused or cancelled. Read the aliases in both cases: one may have been paid before the
	// cancellation reached it.
	if err := c.readAliases(ctx, s, c.journal.aliases(account, s.name)); err != nil {
		return nil, err
	}
	// The outbox has a transaction that the node does not show, and that may still become final. A cancelled alias does
	// not stop it, because the chain does not know aliases.
	if s.ticketState() == NamePending {
		s.aliases = slices.DeleteFunc(s.aliases, (*NameStatus).isCancellation)
	}

	// Cancelling a name also cancels its aliases. If its own ticket is cancelled, those add nothing, and are left out.
	// The exception is a payroll, whose first deal is such an alias and is needed to report its deals.
	isCancelledPayroll := slices.ContainsFunc(s.aliases, (*NameStatus).isCancellation) && c.journal.payroll(account, s.name) != nil
	if s.isOnChain() && !isCancelledPayroll {
		s.aliases = slices.DeleteFunc(s.aliases, (*NameStatus).isCancellation)
		if s.State() == NameCancelled {
			return s, nil
		}
	}
	return s, c.askDeals(ctx, s)
}

// askDeals adds the status of each deal if the name is that of a payroll. A payroll is a bulk payment that is split
// into transactions with several payments each, its deals, under the names NAME#1, NAME#2 and so on. Reading stops
// after the first deal that is not paid or not full.
func (c *call) askDeals(ctx context.Context, s *NameStatus) error {
	// A program may have paid the first deal under NAME itself, instead of NAME#1.
	if s.onChain.UsedBy != nil && s.isFullDeal() {
		s.payroll = c.journal.payroll(s.account, s.name)
	}
	name, first := s.name, s
	if s.payroll == nil {
		if name, first = s.firstDeal(); first == nil {
			return nil
		}
		s.payroll = c.journal.payroll(s.account, name)
	}

	s.deals = []*NameStatus{first}
	for last := first; last.isFullDeal(); {
		var err error
		if last, err = c.ticketStatus(ctx, s.sender, settlement.DealName(name, len(s.deals))); err != nil {
			return err
		}
		s.deals = append(s.deals, last)
	}
	return nil
}

// isFullDeal reports whether the name's ticket has paid a deal with the maximum number of payments. Only then can a
// payroll have a further deal.
func (s *NameStatus) isFullDeal() bool {
	return s.ticketState() == NamePaid && len(s.transaction().Payments()) == chain.MaxParts
}

// nameStatus reads what the outbox knows of a name. A record that cannot be read is evidence too.
func (j *journal) nameStatus(account chain.Address, name string) *NameStatus {
	s := &NameStatus{account: account, name: name}
	if j.box == nil || name == "" {
		return s
	}
	s.entry, s.entryErr = j.box.Find(j.genesis, name)
	s.record, s.recordErr = j.box.FindTicket(j.genesis, account, name)
	s.libraryFile = j.box.FileOfLibrary(name)
	return s
}

// askChain reads the state of a ticket from the nodes into s: the ticket of record, or if that is nil, the one that is
// derived from the name. The two differ if the name only labels this account's approval of another account's
// transaction.
func (c *call) askChain(ctx context.Context, s *NameStatus, record *outbox.Ticket) (err error) {
	if record == nil {
		record = &outbox.Ticket{From: s.account}
		if record.Nonce, err = chain.TicketFor(c.genesis, s.name); err != nil {
			return err
		}
	}

	for {
		c.readLosses(ctx)
		s.losses = c.losses
		s.onChain, err = c.lookUpTicket(ctx, record.From, record.Nonce)
		if err == nil && s.lacksRecord() {
			s.expiredBeforeLosses = c.expiredBeforeLosses(ctx, lostOfRecord(s.record))
		}
		// A node that has missed a recovery may show the ticket as used in a block that is lost. So ask all nodes
		// before trusting a used ticket, and read it again if one of them reveals a new loss.
		if err != nil || s.onChain.UsedBy == nil || !c.learnsOfLoss(ctx) {
			return err
		}
		if s.sender, err = c.nodes.Account(ctx, s.sender.Address, false); err != nil {
			return err
		}
	}
}

// ticketStatus reads what the outbox and the nodes know of the ticket that is derived from a name. It ignores the
// name's aliases, and a payment of that name with an ordinary nonce.
func (c *call) ticketStatus(ctx context.Context, sender *api.Account, name string) (*NameStatus, error) {
	stored := c.journal.nameStatus(sender.Address, name)
	s := &NameStatus{account: sender.Address, name: name, sender: sender, recordErr: stored.recordErr}
	if r := stored.record; r != nil && r.From == s.account && settlement.IsTicketOf(c.genesis, name, r.Nonce) {
		s.record = r
	}
	return s, c.askChain(ctx, s, nil)
}

// chainStatus reads what the nodes know of a name and its aliases.
func (c *call) chainStatus(ctx context.Context, sender *api.Account, name string) (*NameStatus, error) {
	s := &NameStatus{account: sender.Address, name: name, sender: sender}
	if err := c.askChain(ctx, s, nil); err != nil {
		return nil, err
	}
	return s, c.askAliases(ctx, s, name)
}
