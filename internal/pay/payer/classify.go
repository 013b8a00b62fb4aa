package payer

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Classify turns an error, which must not be nil, into a result that tells the caller whether the payment may have
// happened. subject selects the payments that the failed call was about.
//
// An error that already carries an outcome keeps it. Otherwise the outcome is [Unknown] if an earlier call may have
// made one of those payments. If none can have, it is [Refused], which tells the caller that the payment was not made.
func (e *Engine) Classify(err error, subject Subject) Result {
	return resultOf(nil, e.config.Outbox.classify(err, e.genesis, subject))
}

// Classify is [Engine.Classify] for an error that occurs before the chain is known.
func (o Outbox) Classify(err error, subject Subject) Result {
	return resultOf(nil, o.classify(err, chain.Hash{}, subject))
}

func (o Outbox) classify(err error, genesis chain.Hash, subject Subject) error {
	switch {
	case err == nil || hasOutcome(err):
		return err
	case o.mayHaveHappened(genesis, subject):
		return AsUnknown(fmt.Errorf("%w; the outcome of the payment is unknown: "+
			"remove the cause, and run the command again with the same name", err))
	}
	return AsRefused(err)
}

// MayHaveHappened reports, without asking a node, whether an earlier call may have paid the subject.
func (e *Engine) MayHaveHappened(subject Subject) bool {
	return e.config.Outbox.mayHaveHappened(e.genesis, subject)
}

// MayHaveSent reports whether the outbox has the transaction of one of some files, or its cancellation, as one that a node
// may have accepted and that has not expired. sender is their account, or nil if it was not read.
func (e *Engine) MayHaveSent(sender *api.Account, files ...*approval.File) bool {
	if e.box == nil || len(files) == 0 {
		return false
	}
	var names []string
	bySlot := map[slot]*chain.Tx{}
	for _, file := range files {
		names, bySlot[slotOf(&file.Tx)] = append(names, file.Name), &file.Tx
	}

	// An unfinished record may have a partner's name. A finished one counts if its block is lost.
	unfinished, _ := e.box.UnfinishedTickets() // a damaged record is reported when it is needed
	return slices.ContainsFunc(append(unfinished, e.box.TicketsNamed(names...)...), func(t *outbox.Ticket) bool {
		wanted, sent := bySlot[slot{from: t.From, nonce: t.Nonce}], liveTransaction(t, sender)
		isLive := t.Genesis == e.genesis && wanted != nil && sent != nil
		return isLive && (sameEffect(wanted, &sent.Tx) || settlement.IsCancellation(&sent.Tx))
	})
}

// mayHaveHappened considers all accounts, and all chains if genesis is zero.
func (o Outbox) mayHaveHappened(genesis chain.Hash, subject Subject) bool {
	if subject.maybePaidElsewhere {
		return true
	}
	box, err := o.locate()
	if err != nil || subject.isEmpty() {
		return false
	}

	tickets, _ := subject.tickets(box) // a damaged record is reported when it is needed
	for _, t := range tickets {
		onThisChain := genesis.IsZero() || t.Genesis == genesis
		if onThisChain && t.MayHaveHappened() && subject.selects(asEntry(t)) {
			return true
		}
	}

	if subject.name == "" || genesis.IsZero() {
		payments, unreadable := o.entries(subject)
		return len(payments) > 0 || unreadable != nil
	}
	e, unreadable := box.Find(genesis, subject.name)
	return unreadable != nil || e != nil && e.State.MayHaveHappened()
}

// entries returns the subject's payments with ordinary nonces that may have happened, on all chains. It reads every
// entry of the outbox, unless the subject selects only the unfinished payments.
func (o Outbox) entries(subject Subject) ([]*outbox.Entry, error) {
	box, err := o.locate()
	if subject.isEmpty() || err != nil {
		return nil, nil //nolint:nilerr // without a home directory there is no outbox
	}
	read := box.All
	if subject.unfinished {
		read = box.Unfinished
	}
	all, err := read()
	return slices.DeleteFunc(all, func(e *outbox.Entry) bool { return !subject.selects(e) || !e.State.MayHaveHappened() }), err
}
