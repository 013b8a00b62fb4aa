package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// A partner pays in a deal that another account sends, and may give that delivery a name of its own. The chain records only
// the sender's name, so three things guard the partner's: the invoice, which the chain pays once to one payee; the partner's
// own record of the name on the chain; and a record in the outbox, which keeps the name from any other transaction.

// checkOrderOfPartner fails unless the chain lets the signer's account deliver only once under the order's name, although
// another account sends tx. That takes a single transaction with the field, in which the name is the invoice of each of the
// account's payments.
func (c *call) checkOrderOfPartner(tx *chain.Tx, label string) error {
	name, account, field := c.order.Name, c.order.Signer.Account, settlement.FieldOf(tx)
	isSame := func(stored *chain.Tx) bool { return stored != nil && stored.ID() == tx.ID() }
	if slices.ContainsFunc(transactionsOf(c.journal.nameStatus(account, name).record), isSame) {
		return nil // a release up to 0.11.0 may have approved it without these rules, and a retry must find its outcome
	}

	refuse := func(reason, remedy string) error {
		return AsRefused(fmt.Errorf("nothing was signed: the chain would not keep you from delivering %s twice, because %s. %s, "+
			"or check that yourself and leave --once out", name, reason, remedy))
	}
	askForMemo := fmt.Sprintf("Ask the sender for a file in which your payments have the memo %q", name)
	switch {
	case len(tx.Name) == 0:
		return refuse(label+" was written by a release up to 0.11.0", askForMemo+", written with a later release")
	case settlement.IsDealOfRun(tx):
		return refuse(label+" is a deal of a run, whose other deals may pay the same invoice", "Ask the sender for a single deal")
	}

	pays := false
	for i, part := range tx.Payments() {
		if part.From != account {
			continue
		}
		pays = true
		switch invoice, _ := part.Invoice(&field); {
		case invoice != chain.InvoiceOf(part.From, part.To, part.Asset, chain.Reference([]byte(name))):
			return refuse(fmt.Sprintf("payment %d of %s has the memo %q", i+1, label, part.Memo), askForMemo+", give that memo as --once")
		case field.PaysAgain(i):
			return refuse(fmt.Sprintf("payment %d of %s pays its invoice again", i+1, label), "Ask the sender for a file without --again")
		}
	}
	if !pays {
		return refuse(fmt.Sprintf("%s pays nothing in %s", account, label), "Name the paying account with --for")
	}
	return nil
}

// refuseNameOfPartner fails if the ticket is a partner's delivery that can still happen, and the partner's account has
// given its name to a payment, a run or a cancellation of its own. An error carries an outcome.
func (t *ticket) refuseNameOfPartner(ctx context.Context) error {
	if t.Account == t.From || t.used() != nil {
		return nil
	}
	c, of := t.call, singleClaim(t.Genesis, t.Name)
	reads := c.readsFor(t.Account, of)
	partner, err := reads.Account(ctx, t.Account)
	if err != nil {
		return Undecided(err)
	}
	own := c.journal.ticketStatus(partner, of)
	if err := c.askChain(ctx, reads, own); err != nil {
		return Undecided(err)
	}

	if state := own.State(); state != NameUnused {
		return t.classify(fmt.Errorf("nothing was signed: %s has used the name %s itself, and its status is %q; "+
			"use a new name only for a new payment", t.Account, t.Name, state))
	}
	return nil
}
