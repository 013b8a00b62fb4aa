package payer

import (
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
)

// Subject selects the payments that a call is about. When the call fails, [Engine.Classify] looks them up in the
// outbox, to tell whether an earlier call may have paid them. The zero value selects none, as for a payment without a
// name (idempotency key).
type Subject struct {
	// At most one of name, labels and unfinished is set.
	name       string
	labels     []string // names, or IDs of transactions
	unfinished bool     // all payments whose outcome is unknown

	maybePaidElsewhere bool // see [Subject.MaybePaidElsewhere]
}

// Named selects the payment of a name.
func Named(name string) Subject { return Subject{name: name} }

// Labelled selects the payments with these names or IDs; without any, all that are unfinished.
func Labelled(labels ...string) Subject { return Subject{labels: labels, unfinished: len(labels) == 0} }

// MaybePaidElsewhere sets whether another machine may have paid the subject with a ticket. Only a node can rule that
// out, so an error is then classified as [Unknown].
func (s Subject) MaybePaidElsewhere(possible bool) Subject {
	s.maybePaidElsewhere = possible
	return s
}

func (s Subject) isEmpty() bool { return s.name == "" && len(s.labels) == 0 && !s.unfinished }

func (s Subject) selects(e *outbox.Entry) bool {
	switch {
	case s.name != "":
		return e.Name == s.name
	case s.unfinished:
		return e.Open()
	}
	return slices.ContainsFunc(s.labels, e.HasLabel)
}

// tickets returns the outbox's records of the subject's payments with tickets, of all chains. If the subject is all
// unfinished payments, that includes names with approval files, and the error lists the records that cannot be read.
// Otherwise the error is nil.
func (s Subject) tickets(box *outbox.Box) ([]*outbox.Ticket, error) {
	switch {
	case s.name != "":
		return box.TicketsNamed(s.name), nil
	case s.unfinished:
		return box.UnfinishedTickets()
	}
	return box.TicketsLabelled(s.labels...), nil
}

// asEntry lets a [Subject] select the record of a ticket.
func asEntry(t *outbox.Ticket) *outbox.Entry {
	e := &outbox.Entry{Name: t.Name, State: t.State, Genesis: t.Genesis}
	if signed := t.Signed(); signed != nil {
		e.ID = signed.Tx.ID()
	}
	return e
}
