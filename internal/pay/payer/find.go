package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// finder resolves names and IDs to the payments that a call resumes or cancels.
type finder struct{ *call }

// find returns the payment of a name or an ID. An ID that is not in the outbox is looked up at the nodes.
func (f finder) find(ctx context.Context, label string) (*tracked, error) {
	e, err := f.journal.findStored(label)
	if e != nil {
		return &tracked{call: f.call, Entry: e}, nil
	}

	var id chain.Hash
	isID := id.UnmarshalText([]byte(label)) == nil
	switch {
	case isID:
		return f.fetch(ctx, id)
	case err != nil:
		return nil, err
	}
	return nil, notBegunError{label: label, outbox: f.journal.box.Dir()}
}

// notBegunError means that the outbox has no entry for a name, that is, no payment with an ordinary nonce. The name may
// still have been paid with its ticket.
type notBegunError struct{ label, outbox string }

func (e notBegunError) Error() string {
	return fmt.Sprintf("no payment %q was begun for this chain in %s, or it has failed; --outbox names another directory",
		e.label, e.outbox)
}

// fetch returns a transaction that only the nodes have: it was final and has left the outbox, or a program sent it.
func (f finder) fetch(ctx context.Context, id chain.Hash) (*tracked, error) {
	found, err := f.nodes.Transaction(ctx, id)
	if err != nil {
		return nil, AsUnknown(fmt.Errorf("transaction %s was not sent from this machine, and its outcome is unknown: %w", id, err))
	}

	raw := chain.Encode(settlement.SignedOf(&found.Tx))
	tx, err := settlement.Verify(f.genesis, raw)
	if err != nil || tx.ID() != id {
		return nil, AsUnknown(fmt.Errorf("the node at %s answered with another transaction than %s", f.nodes.Address(), id))
	}
	e := outbox.New("", f.genesis, tx, raw)
	e.Foreign = true
	return &tracked{call: f.call, Entry: e, fetched: true}, nil
}

// isKnownID reports whether the nodes have a transaction. A name can look like an ID.
func (f finder) isKnownID(ctx context.Context, id chain.Hash) bool {
	_, err := f.fetch(ctx, id)
	return err == nil
}

// unfinishedNonces returns the payments with ordinary nonces whose outcome is unknown. If some entries cannot be read, it
// returns the others with an error.
func (f finder) unfinishedNonces() (payments []*tracked, _ error) {
	if f.journal.box == nil {
		return nil, errNoOutbox
	}

	unfinished, unreadable := f.journal.unfinished()
	unfinished = slices.DeleteFunc(unfinished, isRefused) // their refusal was reported
	slices.SortStableFunc(unfinished, func(a, b *outbox.Entry) int { return cmp.Compare(a.Tx().Nonce, b.Tx().Nonce) })
	for _, e := range unfinished {
		payments = append(payments, &tracked{call: f.call, Entry: e})
	}
	if unreadable != nil {
		return payments, AsUnknown(unreadable)
	}
	return payments, nil
}

// selectedTickets returns the outbox's records of payments with tickets that match labels (names or transaction IDs),
// and the labels that match no record. Without labels, it returns the records whose outcome is unknown or that have
// approval files. The error lists records that cannot be read.
func (f finder) selectedTickets(labels []string) (selected []*outbox.Ticket, others []string, _ error) {
	if f.journal.box == nil {
		return nil, labels, nil
	}
	subject := Labelled(labels...)
	all, unreadable := subject.tickets(f.journal.box)

	others = slices.Clone(labels)
	for _, t := range all {
		e := asEntry(t)
		ofOtherAccount := !f.order.Account.IsZero() && t.Account != f.order.Account && t.From != f.order.Account
		isWanted := len(labels) == 0 || !ofOtherAccount
		if t.Genesis == f.genesis && isWanted {
			selected = append(selected, t)
			others = slices.DeleteFunc(others, e.HasLabel)
		}
	}

	if unreadable != nil {
		return selected, others, AsUnknown(unreadable)
	}
	return selected, others, nil
}

// ticketOfFetched is the record of a transaction with a ticket that only the nodes have.
func ticketOfFetched(p *tracked) *outbox.Ticket {
	tx := p.Tx()
	return &outbox.Ticket{Account: tx.From, From: tx.From, Nonce: tx.Nonce, State: settlement.Sent, Transaction: p.Transaction}
}

func hasTicket(p *tracked) bool { return p.fetched && chain.IsTicket(p.Tx().Nonce) }
