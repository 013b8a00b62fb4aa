package payment

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// errHasTicket means that a name must not get an ordinary nonce, because it has been signed with its ticket.
var errHasTicket = errors.New("this name is paid with a ticket: add --ticket")

// ticket is what is known of one ticket of an account.
type ticket struct {
	outbox.Ticket        // as it is stored, or will be; without a name, nothing is
	label         string // what messages call it
	payer         *api.Account
	onChain       *api.Ticket
	inFile        *chain.Tx // the transaction of the command's file; nil: it has none

	// doubt means that a transaction with the ticket may be final or become so, whatever fails now.
	doubt bool
	// refused means that the nodes have refused the transaction that this command sent last.
	refused bool
}

// readTicket returns the state of the ticket of a name. It signs nothing. An error has an exit code.
func (s *sender) readTicket(ctx context.Context, from chain.Address, name string) (*ticket, error) {
	nonce, err := chain.TicketFor(s.hash, name)
	if err != nil {
		return nil, certain(err)
	}
	return s.openTicket(ctx, outbox.Ticket{Name: name, Account: from, From: from, Nonce: nonce}, name)
}

// openTicket reads what the outbox and the nodes know of a ticket. An error has an exit code.
func (s *sender) openTicket(ctx context.Context, wanted outbox.Ticket, label string) (*ticket, error) {
	wanted.Genesis = s.hash
	t := &ticket{Ticket: wanted, label: label}
	if err := s.loadTicket(t); err != nil {
		return nil, err
	}

	var err error
	if t.payer, err = s.client.Account(ctx, t.From, false); err != nil {
		return nil, s.ticketUndecided(err)
	}
	if err := needVersion3(t.payer); err != nil {
		return nil, certain(err)
	}
	if t.onChain, err = s.client.Ticket(ctx, t.From, t.Nonce, false); err != nil {
		return nil, s.ticketUndecided(err)
	}

	s.hasVersion3 = true
	s.ticketRead = true
	t.doubt = t.onChain.Status != api.TicketUnused || t.stored() != nil
	return t, nil
}

// loadTicket adds the outbox's record of the name. It refuses a name that belongs to another nonce.
func (s *sender) loadTicket(t *ticket) error {
	if s.box == nil || t.Name == "" {
		return nil
	}

	if err := s.checkOtherClients(t.Name); err != nil {
		return err
	}

	entry, err := s.box.Find(s.hash, t.Name)
	if err != nil {
		return unknown(err)
	}

	stored, err := s.box.FindTicket(s.hash, t.Account, t.Name)
	switch {
	case err != nil:
		return unknown(err)
	case stored != nil && stored.KeyOnly && stored.From != t.From:
		return unknown(fmt.Errorf("this key has signed the name %s for the account %s: add --for %s to continue it, "+
			"and use a new name only for a new payment", t.Name, stored.From, stored.From))
	case entry != nil && entry.Tx().From == t.Account:
		return certain(fmt.Errorf("the name %s was given to a payment without a ticket, whose status is %q: "+
			"see %s", t.Name, entry.State, s.resumeCommand(entry)))
	case stored == nil:
		return nil
	case stored.From != t.From || stored.Nonce != t.Nonce:
		return certain(fmt.Errorf("the name %s was given to another transaction, from %s with ticket %d; "+
			"both could become final, so use a new name only for a new payment", t.Name, stored.From, stored.Nonce))
	}
	t.Ticket = *stored
	t.KeyOnly = false // the key's own account takes part now
	return nil
}

// stored returns the outbox's transaction, if a node may have accepted it and it has not expired.
func (t *ticket) stored() *chain.SignedTx {
	signed := t.Signed()
	if signed == nil || !t.MayHaveHappened() || client.Expired(t.payer, signed.Tx.ValidUntil) {
		return nil
	}
	return signed
}

// dropUnaccepted forgets a stored transaction that was refused or has expired, so that it is not resumed in place of
// its successor.
func (t *ticket) dropUnaccepted() {
	if !t.MayHaveHappened() {
		t.State = ""
		t.Transaction = ""
	}
}

// pending returns the transaction that waits with the ticket at the node, or nil.
func (t *ticket) pending() *chain.SignedTx {
	if t.onChain.Pending == nil {
		return nil
	}
	return settlement.SignedOf(&t.onChain.Pending.Tx)
}

// storeTicket writes the record of a name before its transaction leaves this process.
func (s *sender) storeTicket(t *ticket) error {
	if t.Name == "" {
		return nil
	}
	release, err := s.lockForNew(func() (func(), error) { return s.box.Lock() })
	if err != nil {
		return err
	}
	defer release()
	if s.box == nil {
		return nil
	}

	// Another command may have given the name another nonce meanwhile.
	if err := s.loadTicket(&ticket{Ticket: t.Ticket}); err != nil {
		return err
	}
	if err := s.box.PutTicket(&t.Ticket); err != nil {
		return s.outboxUnavailable(err)
	}
	return nil
}

// advanceTicket records the new state of the stored transaction. It only warns if that fails: the chain knows the outcome.
func (s *sender) advanceTicket(t *ticket, next settlement.State) {
	if t.Transaction == "" || t.State == next {
		return
	}
	t.State = next
	if err := s.storeTicket(t); err != nil {
		s.warn("the outcome of payment %s cannot be kept: %v", t.label, err)
	}
}

// ticketFailed gives an error its exit code: 1 only if no transaction with the ticket can be on its way.
func (s *sender) ticketFailed(t *ticket, err error) error {
	if _, decided := errors.AsType[*cli.ExitError](err); decided {
		return err
	}
	if t.doubt {
		return s.ticketUndecided(err)
	}
	return certain(err)
}

func (s *sender) ticketUndecided(err error) error {
	return unknown(fmt.Errorf("%w; it is not known whether the payment happens; %s", err, repeatSafely))
}

// repeatSafely is the next step for every transaction with a ticket whose outcome is unknown.
const repeatSafely = "run the same command again, which cannot pay twice"

// refuseTicketed fails with errHasTicket if the chain or the node's pool has the ticket of the command's name.
func (s *sender) refuseTicketed(ctx context.Context, account *api.Account) error {
	if s.once == "" || s.ignoresTickets || account.Protocol < chain.Version3 {
		return nil
	}
	nonce, err := chain.TicketFor(s.hash, s.once)
	if err != nil {
		return err
	}

	state, err := s.client.Ticket(ctx, account.Address, nonce, false)
	if err != nil {
		return fmt.Errorf("check whether %s was paid with a ticket: %w", s.once, err)
	}
	if state.Status != api.TicketUnused {
		return errHasTicket
	}
	return nil
}

// refuseStoredTicket fails with errHasTicket if the outbox has a ticket for the command's name.
func (s *sender) refuseStoredTicket(account chain.Address) error {
	if s.ignoresTickets {
		return nil
	}
	stored, err := s.box.FindTicket(s.hash, account, s.once)
	if err != nil {
		return unknown(err)
	}
	if stored != nil {
		return errHasTicket
	}
	return nil
}

func needVersion3(a *api.Account) error {
	if a.Protocol >= chain.Version3 {
		return nil
	}
	return fmt.Errorf("this network has protocol version %d; assets, deals, several keys, tickets, --for and --out need "+
		"version 3: see \"Upgrade the protocol\" in docs/operations.md", max(a.Protocol, 1))
}
