package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// followEntry continues a name that the outbox has stored with an ordinary nonce, as releases up to 0.10.0 could. The
// chain does not know such a name, so its ticket would pay a second time. The entry leaves the outbox only when its
// transaction can never become final (see [tracked.advance]), and until then refuseOtherNonce denies the name its ticket.
//
// decided is false if the order must continue with the ticket.
func followEntry(ctx context.Context, c *call) (_ Result, decided bool) {
	s := c.journal.nameStatus(c.order.Tx.From, c.order.Name)
	if !s.hasOwnEntry() || c.order.InPayroll || c.order.ProposeAs != "" {
		return Result{}, false
	}
	if s.record != nil && !s.entry.State.MayHaveHappened() {
		return Result{}, false // sending the entry could pay the name beside its ticket
	}

	if err := c.prepare(ctx); err != nil {
		return c.result(Named(c.order.Name), nil, err), true
	}
	switch isOverruled, err := c.isOverruled(ctx, s); {
	case err != nil:
		return resultOf(nil, OrUndecided(err)), true
	case isOverruled:
		return Result{}, false
	}
	if err := c.refuseOtherPayment(s.entry); err != nil {
		return c.result(Named(c.order.Name), nil, err), true
	}

	p := &tracked{call: c, Entry: s.entry, signer: c.order.Signer}
	result := p.pursue(ctx)
	if len(c.order.Again) > 0 && client.RefusedInvoice(p.Tx(), p.refusal) != nil {
		return result, !p.yieldToTicket(ctx)
	}
	return result, !p.lostNonce()
}

// yieldToTicket ends an entry that the nodes have refused for its invoice, and reports whether it has. That transaction can
// never become final, and only one with the name's ticket can pay the invoice again.
func (p *tracked) yieldToTicket(ctx context.Context) bool {
	if p.call.learnsOfLoss(ctx) {
		return false // the payment of the invoice may be lost, which would revive the transaction
	}
	release, changed := p.lock()
	defer release()
	if changed || p.unwritable != nil {
		return false
	}
	p.advance(settlement.Failed)
	return true
}

// isOverruled reports whether the name's ticket decides in place of the entry of a status, because another machine has used
// it. The entry must then not be sent. If it has paid, that is the outcome all the same.
func (c *call) isOverruled(ctx context.Context, stored *NameStatus) (bool, error) {
	of := singleClaim(c.genesis, stored.name)
	reads := c.readsFor(stored.account, of)
	sender, err := reads.Account(ctx, stored.account)
	if err != nil || sender.Protocol < chain.Version3 {
		return false, err
	}
	s, err := c.readTicketStatus(ctx, reads, sender, of)
	if err != nil || !s.hasTaggedRecord() && !s.overrules(stored, &c.order.Tx) {
		return false, err
	}

	switch found, err := c.checkEntry(ctx, stored.entry); {
	case err != nil || found.state == NamePaid:
		return false, err
	case s.overrules(stored, &c.order.Tx):
		return true, nil
	}
	return false, AsUnknown(fmt.Errorf("the name %s is cancelled, but that does not stop transaction %s, which an earlier "+
		"release has signed for it on this machine: run 'posnet tx cancel' here too", stored.name, stored.entry.ID))
}

// refuseEntryOfOtherAccount fails if another account may have paid the order's name with an ordinary nonce. Such a name is
// unique in its outbox across all accounts, so that a retry with another key, or without --for, does not pay again.
func refuseEntryOfOtherAccount(c *call) error {
	s := c.journal.nameStatus(c.order.Tx.From, c.order.Name)
	if s.entry == nil || s.hasOwnEntry() || !s.entry.State.MayHaveHappened() {
		return nil
	}
	return fmt.Errorf("the name %s was given to a payment from %s, whose status is %q. To continue it, "+
		"repeat its command unchanged; use a new name only for a new payment", s.name, s.entry.Tx().From, s.entry.State)
}
