package payer

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
)

// Subject selects the payments that a call is about. The zero value selects none, as for a payment without a name.
type Subject struct {
	name       string
	labels     []string
	unfinished bool
	elsewhere  bool
}

// Named is the payment of a name.
func Named(name string) Subject { return Subject{name: name} }

// Called is the payments with these names or IDs; without any, all that are unfinished.
func Called(labels ...string) Subject { return Subject{labels: labels, unfinished: len(labels) == 0} }

// Elsewhere sets whether another machine may have paid the subject with a ticket. Only a node can rule that out.
func (s Subject) Elsewhere(possible bool) Subject {
	s.elsewhere = possible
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
	return slices.ContainsFunc(s.labels, e.IsCalled)
}

// tickets returns the subject's records, of all chains. Those that are unfinished include the names that have files, and
// come with an error that lists what cannot be read.
func (s Subject) tickets(box *outbox.Box) ([]*outbox.Ticket, error) {
	switch {
	case s.name != "":
		return box.TicketsNamed(s.name), nil
	case s.unfinished:
		return box.UnfinishedTickets()
	}
	return box.TicketsCalled(s.labels...), nil
}

// asEntry lets a [Subject] select the record of a ticket.
func asEntry(t *outbox.Ticket) *outbox.Entry {
	e := &outbox.Entry{Name: t.Name, State: t.State, Genesis: t.Genesis}
	if signed := t.Signed(); signed != nil {
		e.ID = signed.Tx.ID()
	}
	return e
}

// Judge gives an error, which must not be nil, its outcome unless it has one. Refused would tell the caller that the
// payment was not made, so it is Unknown if an earlier call may have made it.
func (e *Engine) Judge(err error, about Subject) Result {
	return resultOf(nil, e.config.Outbox.judge(err, e.genesis, about))
}

// Judge is [Engine.Judge] for an error that occurs before the chain is known.
func (o Outbox) Judge(err error, about Subject) Result {
	return resultOf(nil, o.judge(err, chain.Hash{}, about))
}

func (o Outbox) judge(err error, genesis chain.Hash, about Subject) error {
	switch {
	case err == nil || isJudged(err):
		return err
	case o.mayHaveHappened(genesis, about):
		return AsUnknown(fmt.Errorf("%w; the outcome of the payment is unknown: "+
			"remove the cause, and run the command again with the same name", err))
	}
	return AsRefused(err)
}

// MayHaveHappened reports, without asking a node, whether an earlier call may have paid the subject.
func (e *Engine) MayHaveHappened(about Subject) bool {
	return e.config.Outbox.mayHaveHappened(e.genesis, about)
}

// mayHaveHappened considers all accounts, and all chains if genesis is zero.
func (o Outbox) mayHaveHappened(genesis chain.Hash, about Subject) bool {
	if about.elsewhere {
		return true
	}
	box, err := o.locate()
	if err != nil || about.isEmpty() {
		return false
	}

	tickets, _ := about.tickets(box) // a damaged record is reported when it is needed
	for _, t := range tickets {
		onThisChain := genesis.IsZero() || t.Genesis == genesis
		if onThisChain && t.MayHaveHappened() && about.selects(asEntry(t)) {
			return true
		}
	}

	if about.name == "" || genesis.IsZero() {
		payments, unreadable := o.entries(about)
		return len(payments) > 0 || unreadable != nil
	}
	e, unreadable := box.Find(genesis, about.name)
	return unreadable != nil || e != nil && e.State.MayHaveHappened()
}

// entries returns the payments of a subject, on all chains, that may have happened. It reads every entry, unless
// the subject is those that are unfinished.
func (o Outbox) entries(about Subject) ([]*outbox.Entry, error) {
	box, err := o.locate()
	if about.isEmpty() || err != nil {
		return nil, nil //nolint:nilerr // without a home directory there is no outbox
	}
	read := box.All
	if about.unfinished {
		read = box.Unfinished
	}
	all, err := read()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return !about.selects(e) || !e.State.MayHaveHappened() }), err
}
