package payer

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// A name is the idempotency key of a payment. The chain executes each nonce once, so a name can pay twice only if it
// gets two nonces. The rules in this file prevent that. A nonce is either ordinary, the account's next sequence number,
// or the ticket that is derived from the name. The outbox stores a payment with an ordinary nonce as an entry, and one
// with a ticket as a record.

// refuseNewName fails if the order's name is not in use, and must not begin as it is ordered. A name that is in use
// passes, so that a retry finds its payment.
func refuseNewName(ctx context.Context, c *call) error {
	var fault, otherCase error
	switch {
	case c.order.Name == "" || c.order.InPayroll: // [Engine.IsNamelessRun] has checked the name of a run
	case c.order.Nonce != 0:
		fault = ErrNonceWithName
	default:
		fault = cmp.Or(settlement.CheckNewName(c.order.Name), refuseEntryOfOtherAccount(c),
			c.journal.refuseOtherSpelling(c.order.Tx.From, c.order.Name))
		otherCase = c.refuseOtherCase(c.order.Tx.From, c.order.Name)
	}
	if fault == nil && otherCase == nil {
		return nil
	}

	t, err := c.openOrder(ctx)
	if err != nil || t.initialState != NameUnused {
		return err
	}
	if fault == nil {
		// Insisting would not get past a paid invoice, whose refusal has its own code and names the earlier payment.
		tx := c.order.Tx
		settlement.NameOf(c.genesis, c.order.Name).SetSingle(&tx, c.order.Again)
		if paid, _ := c.nodes.PaidInvoices(ctx, &tx); len(paid) > 0 {
			return nil
		}
	}
	return t.classify(fmt.Errorf("nothing was signed: %w", cmp.Or(fault, otherCase)))
}

// refuseOtherSpelling fails if the outbox has a name with characters that people do not see, as releases up to 0.10.0
// allowed. That is another name for the chain, but probably the same payment. Release 0.4.0 recorded no spellings, so this
// also tries the forms that a name commonly gets from a text file.
func (j *journal) refuseOtherSpelling(account chain.Address, name string) error {
	if j.box == nil {
		return nil
	}
	for _, spelling := range append(j.box.Spellings(j.genesis, name), name+"\r", name+" ", "\ufeff"+name) {
		isInUse := j.nameStatus(account, spelling).State() != NameUnused
		if first := j.nameStatus(account, firstDeal(spelling)); j.payroll(account, spelling) != nil && first.State() != NameUnused {
			isInUse = true
		}
		if isInUse && spelling != name {
			return AsUnknown(fmt.Errorf("this machine has used the name as %q, which may have paid: repeat the command with "+
				"exactly that spelling, and use another name for a new payment", spelling))
		}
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

// refuseOtherCase fails if the outbox has paid, or may pay, the lower-case or upper-case form of a name. Letter case counts,
// so the name would make a second payment, which people rarely intend. [Terms.Insists] allows it.
func (c *call) refuseOtherCase(account chain.Address, name string) error {
	for _, other := range []string{strings.ToLower(name), strings.ToUpper(name)} {
		state := c.journal.nameStatus(account, other).State()
		mayPay := (state != NameUnused && state != NameCancelled) || c.journal.payroll(account, other) != nil
		if other != name && mayPay && !c.order.Insists {
			return fmt.Errorf("this machine has used the name %s, and letter case counts in a name: "+
				"repeat the command with that spelling, or give --insist to pay %s as well", other, name)
		}
	}
	return nil
}

// reserveNameOfKey is for a key that signs a named payment for another account (--for). The chain pays a name once per
// account, so the same command without --for would pay again, from the key's own account. To prevent that, it stores a
// record of the name under the key's own account. It fails if the outbox shows that this account may have paid the name
// already. The deals of a run with the field share the record of the run's name.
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

	record := outbox.Ticket{Name: t.Name, Genesis: t.Genesis, Account: by.Key, From: t.From, Nonce: t.Nonce, KeyOnly: true}
	if t.InRun {
		record.Name, record.Nonce = t.claim.otherName, t.claim.other
	}
	own := t.call.journal.statusOf(&record)
	if own.recordErr != nil {
		return AsUnknown(own.recordErr)
	}
	if r := own.record; r != nil && r.KeyOnly && r.From == t.From {
		return nil
	}

	run := t.call.journal.statusOf(&outbox.Ticket{Name: firstDeal(record.Name), InRun: true, Account: by.Key})
	sentWithoutTicket := own.entryErr != nil || own.hasOwnEntry() && own.entry.State.MayHaveHappened()
	if own.ticketState().Taken() || run.ticketState().Taken() || sentWithoutTicket {
		return fmt.Errorf("the name %s was given to a payment from the key's own account, %s: "+
			"leave --for out to continue it, and use a new name only for a new payment", record.Name, by.Key)
	}
	if err := t.call.journal.box.PutTicket(&record); err != nil {
		return t.call.journal.unavailable(err)
	}
	return nil
}
