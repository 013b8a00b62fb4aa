package payer

import (
	"cmp"
	"context"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Lookup reads all evidence about a name of an account. It needs no key, and sends and stores nothing. It refuses an
// unused name that no payment can get.
func (e *Engine) Lookup(ctx context.Context, account chain.Address, name string) (*NameStatus, error) {
	s, err := e.newCall(Order{}).lookup(ctx, account, name)
	if err != nil {
		return nil, err
	}
	if fault := settlement.CheckNewName(name); fault != nil && s.State() == NameUnused {
		return nil, AsRefused(fault)
	}
	return s, nil
}

// LookupDeal is for a name such as NAME#2 that is unused itself. It reports that deal of the run NAME, because messages call
// the deal so. It returns nil if nothing was signed for such a deal.
func (e *Engine) LookupDeal(ctx context.Context, account chain.Address, name string) (*Report, error) {
	run, index, isDeal := settlement.PayrollOf(name)
	if !isDeal {
		return nil, nil
	}
	c, of := e.newCall(Order{}), dealClaim(e.genesis, run, index, true)
	reads := c.readsFor(account, of)
	sender, err := reads.Account(ctx, account)
	if err != nil || sender.Protocol < chain.Version4 {
		return nil, err
	}
	s := c.journal.ticketStatus(sender, of)
	if err := c.askChain(ctx, reads, s); err != nil || s.ticketState() == NameUnused {
		return nil, err
	}

	r := &Report{Name: name, Account: account, Status: s.ticketState(), DealOf: run}
	switch whole := s.otherTicket; {
	case s.onChain.UsedBy == nil && whole.hasTaggedRecord() && whole.isCancellation():
		r.Status, s = NameCancelled, whole
	case r.Status == NameLost:
		r.Lost = s.lossReport()
	case r.Status == NameUnknown:
		r.Reason = s.whyUnknown()
	case r.Status == NameAwaitsApproval:
		r.Files = s.waitingFiles()
	}
	r.addTicket(s)
	return r, nil
}

func (c *call) lookup(ctx context.Context, account chain.Address, name string) (*NameStatus, error) {
	s := c.journal.nameStatus(account, name)
	s.claim = singleClaim(c.genesis, name)
	if r := s.record; r != nil && r.Nonce != s.own && !r.KeyOnly {
		s.claim = claim{own: r.Nonce, name: name} // the name labels this account's approval of another's transaction
	}
	from := account
	if s.record != nil {
		from = s.record.From
	}

	reads := c.readsFor(from, s.claim)
	var err error
	if s.sender, err = reads.Account(ctx, from); err != nil {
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

	c.seen = max(c.seen, seenVersion3)
	if err := c.askChain(ctx, reads, s); err != nil {
		return nil, err
	}
	if s.run, err = c.readRun(ctx, s); err != nil {
		return nil, err
	}
	return s, nil
}

// nameStatus reads what the outbox knows of a name. A record that cannot be read is evidence too.
func (j *journal) nameStatus(account chain.Address, name string) *NameStatus {
	return j.statusOf(&outbox.Ticket{Name: name, Account: account})
}

// statusOf is [journal.nameStatus] for the name and the account of a record, which may be that of a run's deal.
func (j *journal) statusOf(wanted *outbox.Ticket) *NameStatus {
	s := &NameStatus{account: wanted.Account, name: wanted.Name}
	if j.box == nil || s.name == "" {
		return s
	}
	s.record, s.recordErr = j.box.CurrentTicket(&outbox.Ticket{Name: s.name, InRun: wanted.InRun, Genesis: j.genesis, Account: s.account})
	if !wanted.InRun {
		s.entry, s.entryErr = j.box.Find(j.genesis, s.name)
		s.libraryFile = j.box.FileOfLibrary(s.name)
	}
	return s
}

// ticketStatus returns what the outbox knows of the ticket of a claim. It ignores a payment of that name with an ordinary
// nonce, and a record that is about another ticket.
func (j *journal) ticketStatus(sender *api.Account, of claim) *NameStatus {
	stored := j.statusOf(new(of.record(sender.Address)))
	s := &NameStatus{account: sender.Address, claim: of, sender: sender, recordErr: stored.recordErr}
	if r := stored.record; r != nil && r.From == s.account && r.Nonce == of.own {
		s.record = r
	}
	return s
}

// otherStatus returns what the outbox knows of the other ticket of a status.
func (j *journal) otherStatus(s *NameStatus) *NameStatus {
	other := j.ticketStatus(s.sender, s.ofOther())
	if s.role != roleSingle || other.record != nil || other.name == "" {
		return other
	}

	// The first deal of a nameless run has the record that a single payment with its name would have.
	nameless := j.ticketStatus(s.sender, claim{own: s.other, name: s.otherName})
	other.recordErr = cmp.Or(other.recordErr, nameless.recordErr)
	if nameless.record != nil && claimOfRecord(j.genesis, nameless.record).role == roleNamelessDeal {
		other.record = nameless.record
	}
	return other
}

// readTicketStatus reads what the outbox and the nodes know of the ticket of a claim, without its other ticket.
func (c *call) readTicketStatus(ctx context.Context, reads *Preread, sender *api.Account, of claim) (*NameStatus, error) {
	of.other, of.otherName = 0, ""
	s := c.journal.ticketStatus(sender, of)
	return s, c.askChain(ctx, reads, s)
}

// askChain reads the tickets of a status from the nodes. s.sender is the account that has them.
func (c *call) askChain(ctx context.Context, reads *Preread, s *NameStatus) (err error) {
	for {
		c.readLosses(ctx)
		all := []*NameStatus{s}
		if s.other != 0 {
			s.otherTicket = c.journal.otherStatus(s)
			all = append(all, s.otherTicket)
		}

		isUsed := false
		for _, one := range all {
			if err := c.askTicket(ctx, reads, one); err != nil {
				return err
			}
			isUsed = isUsed || one.onChain.UsedBy != nil
		}

		// A node that has missed a recovery may show a ticket as used in a block that is lost. So ask all nodes before
		// trusting a used ticket, and read again if one of them reveals a new loss.
		if !isUsed || !c.learnsOfLoss(ctx) {
			return nil
		}
		reads.Expire()
		if s.sender, err = reads.Account(ctx, s.sender.Address); err != nil {
			return err
		}
	}
}

func (c *call) askTicket(ctx context.Context, reads *Preread, s *NameStatus) (err error) {
	s.losses = c.losses
	if s.onChain, err = reads.Ticket(ctx, s.sender.Address, s.own); err != nil {
		return err
	}

	// Another name may have the same ticket. Its record stops only a nameless transaction.
	isHidden := (s.role == roleSingle || s.role == roleDeal) && settlement.Name{Tag: s.tag}.IsHiddenBy(s.onChain)
	if isHidden {
		if s.onChain, err = c.nodes.TicketOfName(ctx, s.sender.Address, s.own, s.tag, false); err != nil {
			return err
		}
	}
	if s.lacksRecord() {
		s.expiredBeforeLosses = c.expiredBeforeLosses(ctx, lostOfRecord(s.record))
	}
	return nil
}

// narrowTo sets aside the record of an open run that lets the transaction want become final.
func (s *NameStatus) narrowTo(want *chain.Tx) {
	field := settlement.FieldOf(want)
	if field.Cancels() && s.role == roleSingle && s.onChain.UsedBy.IsOpenRun() {
		s.setOpenRunAside()
	}
	if name := s.otherTicket; s.role == roleDeal && name != nil && name.hasTaggedRecord() {
		if name.onChain.UsedBy.Content == field.Content.String() && !field.Content.IsZero() {
			name.setOpenRunAside()
		}
	}
}
