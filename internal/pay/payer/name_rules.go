package payer

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// A name is the idempotency key of a payment. The chain executes each nonce once, so a name can pay twice only if it
// gets two nonces. The rules in this file prevent that. A nonce is either ordinary, the account's next sequence number,
// or the ticket that is derived from the name. The outbox stores a payment with an ordinary nonce as an entry, and one
// with a ticket as a record.

// errHasTicket means that a name must not get an ordinary nonce. [Engine.Pay] then continues with its ticket.
var errHasTicket = errors.New("this name is paid with a ticket: add --ticket")

// takesTicket reports whether an order is paid with its ticket from the start. A deal of a payroll always is. An order
// that prefers a ticket is, unless the outbox shows that its name has, or may have, an ordinary nonce already.
func takesTicket(c *call) bool {
	if c.order.Route != PreferTicket {
		return c.order.Route == PayrollDeal
	}
	s := c.journal.nameStatus(c.order.Tx.From, c.order.Name)
	return !s.hasOwnEntry() && s.nonceState() == NameUnused
}

// entryToContinue looks up the name of an order that is about to get an ordinary nonce. If the outbox has an entry for
// the same payment, the order is a retry, and must continue that entry. It returns nil if the outbox does not have the
// name, and errHasTicket if the name must be paid with its ticket.
func entryToContinue(s *NameStatus, order *Order) (*outbox.Entry, error) {
	if s.entryErr != nil {
		return nil, s.entryErr
	}
	mayTakeTicket := !order.Reusable && (s.entry == nil || !s.entry.State.MayHaveHappened())
	switch {
	case mayTakeTicket && s.recordErr != nil:
		return nil, AsUnknown(s.recordErr)
	case mayTakeTicket && s.record != nil:
		return nil, errHasTicket
	case s.entry == nil:
		return nil, refuseLibrary(s)
	}

	if err := samePayment(s.entry, order); err != nil {
		return nil, AsRefused(fmt.Errorf("%w; its status is %q. To continue it, repeat its command unchanged; "+
			"use a new name only for a new payment", err, s.entry.State))
	}
	return s.entry, nil
}

// refuseTicketed is called before a name gets a new ordinary nonce. It returns errHasTicket if the name must use its
// ticket instead: either the outbox gives new names a ticket by default, or the nodes show the ticket of the name or of
// an alias as used or pending, so that an ordinary nonce could pay a second time.
func refuseTicketed(ctx context.Context, c *call, account *api.Account) error {
	if c.order.Name == "" || c.order.Reusable || account.Protocol < chain.Version3 {
		return nil
	}
	if c.order.fitsTicket() && c.journal.box.DefaultsToTickets() {
		c.ticketByDefault = true
		return errHasTicket
	}

	s, err := c.chainStatus(ctx, account, c.order.Name)
	if err != nil {
		return Undecided(fmt.Errorf("check whether %s was paid: %w", c.order.Name, err))
	}
	if s.State().Taken() {
		return errHasTicket
	}
	return nil
}

// refuseOtherAccount fails if the outbox has reserved the name for a payment from another account, unless that payment
// was refused or has failed.
//
// With an ordinary nonce, a name is unique in the outbox across all accounts, so repeating a command with another key
// cannot pay again. A ticket is unique only for one account. To keep that protection for a name that gets its ticket by
// default, [ticket.reserveName] reserves the name.
func refuseOtherAccount(j *journal, account chain.Address, name string) error {
	holder := j.nameStatus(chain.Address{}, name)
	if holder.recordErr != nil {
		return AsUnknown(holder.recordErr)
	}
	if holder.record == nil || holder.record.From == account {
		return nil
	}

	other := j.nameStatus(holder.record.From, name).record
	if other == nil || other.State == settlement.Refused || other.State == settlement.Failed {
		return nil
	}
	return AsRefused(fmt.Errorf("--once %s: this name was given to a payment from %s; its status is %q. To continue it, "+
		"repeat its command unchanged; use a new name only for a new payment", name, other.From, other.State))
}

// reserveName stores that t's name belongs to t's sender, as a record under the zero account, which refuseOtherAccount
// reads. The caller holds the outbox's lock.
func (t *ticket) reserveName() error {
	journal := t.call.journal
	if holder := journal.nameStatus(chain.Address{}, t.Name).record; holder != nil && holder.From == t.From {
		return nil
	}
	if err := refuseOtherAccount(journal, t.From, t.Name); err != nil {
		return err
	}

	holder := outbox.Ticket{Name: t.Name, Genesis: t.Genesis, From: t.From, Nonce: t.Nonce, KeyOnly: true}
	if err := journal.box.PutTicket(&holder); err != nil {
		return journal.unavailable(err)
	}
	return nil
}

// refuseOtherNonce fails if the outbox has given a name to anything but this ticket.
func refuseOtherNonce(s *NameStatus, t *ticket) error {
	if err := refuseLibrary(s); err != nil {
		return err
	}
	if err := cmp.Or(s.entryErr, s.recordErr); err != nil {
		return AsUnknown(err)
	}

	switch stored := s.record; {
	case stored != nil && stored.KeyOnly && stored.From != t.From:
		return AsUnknown(fmt.Errorf("this key has signed the name %s for the account %s: add --for %s to continue it, "+
			"and use a new name only for a new payment", t.Name, stored.From, stored.From))
	case s.hasOwnEntry():
		return AsRefused(fmt.Errorf("the name %s was given to a payment that only this machine records, whose status is %q: "+
			"see %s", t.Name, s.entry.State, t.call.engine.ResumeCommand(t.Name)))
	case stored != nil && (stored.From != t.From || stored.Nonce != t.Nonce):
		return AsRefused(fmt.Errorf("the name %s was given to another transaction, from %s; "+
			"both could become final, so use a new name only for a new payment", t.Name, stored.From))
	}
	return nil
}

// refuseLibrary fails if a library has stored a name in the outbox's directory, in its own format.
func refuseLibrary(s *NameStatus) error {
	if s.libraryFile == "" {
		return nil
	}
	return AsUnknown(fmt.Errorf("%s looks like payment %s of the Go or TypeScript client, "+
		"which posnet tx cannot continue: repeat it in that program", s.libraryFile, s.name))
}

// refusePaidItself is for an account that approves a file under a name from which the file's ticket is not derived, as
// in another account's deal. The chain does not connect that name with the file, so it would also execute a payment
// with the account's own ticket for the name. The approval is refused if the nodes show that ticket, or that of an
// alias, as used or pending, whichever machine has sent it.
func refusePaidItself(ctx context.Context, t *ticket) error {
	isOwn := t.Account == t.From && settlement.IsTicketOf(t.Genesis, t.Name, t.Nonce)
	if t.Name == "" || isOwn {
		return nil
	}

	account, err := t.call.nodes.Account(ctx, t.Account, false)
	if err != nil {
		return t.classify(err)
	}
	s, err := t.call.chainStatus(ctx, account, t.Name)
	if err != nil {
		return t.classify(err)
	}
	if s.State().Taken() {
		return AsRefused(fmt.Errorf("the name %s was given to another transaction of %s, which is %s",
			t.Name, t.Account, s.State()))
	}
	return nil
}

// reserveNameOfKey is for a key that signs a named payment for another account (--for). The chain pays a name once per
// account, so the same command without --for would pay again, from the key's own account. To prevent that, it stores a
// record of the name under the key's own account. It fails if the outbox shows that this account may have paid the name
// already.
func (t *ticket) reserveNameOfKey() error {
	by := t.call.order.Signer
	if t.Name == "" || by.Account == by.Key || t.From == by.Key {
		return nil
	}

	release, err := t.call.journal.lockForNew((*outbox.Box).Lock)
	if err != nil {
		return err
	}
	defer release()
	if t.call.journal.box == nil {
		return nil
	}

	own := t.call.journal.nameStatus(by.Key, t.Name)
	if own.recordErr != nil {
		return AsUnknown(own.recordErr)
	}
	sentWithoutTicket := own.entryErr != nil || own.hasOwnEntry() && own.entry.State.MayHaveHappened()
	if own.ticketState().Taken() || sentWithoutTicket {
		return fmt.Errorf("the name %s was given to a payment from the key's own account, %s: "+
			"leave --for out to continue it, and use a new name only for a new payment", t.Name, by.Key)
	}

	record := outbox.Ticket{Name: t.Name, Genesis: t.Genesis, Account: by.Key, From: t.From, Nonce: t.Nonce, KeyOnly: true}
	if err := t.call.journal.box.PutTicket(&record); err != nil {
		return t.call.journal.unavailable(err)
	}
	return nil
}
