package payer

import (
	"context"

	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
)

// Lookup reads all evidence about a name of an account. It needs no key, and sends and stores nothing.
func (e *Engine) Lookup(ctx context.Context, account chain.Address, name string) (*Standing, error) {
	c := e.newCall(Order{})
	s := c.journal.standing(account, name)
	var err error
	if s.sender, err = c.nodes.Account(ctx, account, false); err != nil {
		return nil, err
	}
	if s.hasOwnEntry() && s.entry.Open() {
		if state, height := finalState(ctx, c.nodes, s.entry); height > 0 {
			s.entry.State = state
		}
	}
	if s.sender.Protocol < chain.Version3 {
		return s, nil
	}

	if err := c.askChain(ctx, s, s.record); err != nil {
		return nil, err
	}
	for more := !s.State().Taken(); more; {
		deal := c.journal.standing(account, DealName(name, len(s.deals)))
		deal.sender = s.sender
		if err := c.askChain(ctx, deal, deal.record); err != nil {
			return nil, err
		}
		s.deals = append(s.deals, deal)
		more = deal.isFullDeal()
	}
	return s, nil
}

// isFullDeal reports whether the name has paid a deal with the most parts, so that a payroll may have another.
func (s *Standing) isFullDeal() bool {
	if s.ticketState() != NamePaid {
		return false
	}
	by, _ := s.use()
	return len(by.Payments()) == chain.MaxParts
}

// standing reads what the outbox knows of a name. A record that cannot be read is evidence too.
func (j *journal) standing(account chain.Address, name string) *Standing {
	s := &Standing{account: account, name: name}
	if j.box == nil || name == "" {
		return s
	}
	s.entry, s.entryErr = j.box.Find(j.genesis, name)
	s.record, s.recordErr = j.box.FindTicket(j.genesis, account, name)
	s.library = j.box.FileOfLibrary(name)
	return s
}

// askChain adds the state of a record's ticket, or without a record, of the name's own. They differ if the
// account has approved a transaction of another one.
func (c *call) askChain(ctx context.Context, s *Standing, record *outbox.Ticket) (err error) {
	if record != nil {
		s.onChain, err = c.nodes.Ticket(ctx, record.From, record.Nonce, false)
		return err
	}
	nonce, err := chain.TicketFor(c.genesis, s.name)
	if err != nil {
		return err
	}
	s.onChain, err = c.nodes.Ticket(ctx, s.account, nonce, false)
	return err
}

// chainStanding reads what the chain alone knows of a name.
func (c *call) chainStanding(ctx context.Context, account chain.Address, name string) (*Standing, error) {
	s := &Standing{account: account, name: name}
	return s, c.askChain(ctx, s, nil)
}
