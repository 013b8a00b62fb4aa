package payer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Resume retries payments by sending their transactions again. labels are their names or transaction IDs; without
// labels, it resumes all unfinished payments of the outbox. With a signer, it raises fees that are too low. It returns
// the result of each payment that it has found, and one for the whole call. Files that wait for approval and payrolls
// that are partly paid are only reported.
func (e *Engine) Resume(ctx context.Context, labels []string, terms Terms) (each []Result, whole Result) {
	c := e.newCall(Order{Terms: terms})
	c.isResume = true
	subject := Labelled(labels...)
	payments, errs := finder{c}.resumable(ctx, labels)

	// All are sent before the call waits for any, since one may wait for the nonce of another.
	var pending []settler
	for _, settle := range payments {
		result := resultOf(settle(false))
		switch {
		case result.Sent == nil && result.Err == nil: // its approval files have expired, and resumeFiles has warned
		case terms.Wait && result.Outcome == Pending:
			pending = append(pending, settle)
		default:
			each = append(each, result)
		}
	}
	for _, settle := range pending {
		sent, err := settle(true)
		if sent != nil {
			sent.Earlier = false // it was pending
		}
		each = append(each, resultOf(sent, err))
	}
	each = withoutRepeatedCancellations(each)
	if len(labels) == 0 && c.journal.box != nil {
		errs = errors.Join(append(finder{c}.unfinishedPayrolls(ctx), errs)...)
	}

	allPaid := errs == nil
	for _, result := range each {
		allPaid = allPaid && result.Outcome == Paid
		// The first error of the list decides the outcome of the whole call, so put an unknown outcome first.
		if result.Outcome == Unknown {
			errs = errors.Join(result.Err, errs)
		} else {
			errs = errors.Join(errs, result.Err)
		}
	}
	whole = c.result(subject, nil, errs)
	if allPaid && errs == nil {
		whole.Outcome = Paid
	}
	return slices.DeleteFunc(each, wasNotFound), whole
}

// withoutRepeatedCancellations keeps one result for each cancellation, which may have ended many deals of a run.
func withoutRepeatedCancellations(each []Result) []Result {
	seen := map[chain.Hash]bool{}
	return slices.DeleteFunc(each, func(r Result) bool {
		if r.Sent == nil || r.Sent.Status != string(settlement.Cancelled) || r.Sent.Tx == nil || !settlement.CancelsTicket(r.Sent.Tx) {
			return false
		}
		isRepeated := seen[r.Sent.ID]
		seen[r.Sent.ID] = true
		return isRepeated
	})
}

// notFoundError is the error of a name for which neither the outbox nor the chain has a transaction to resume.
type notFoundError struct{ error }

func (e notFoundError) Unwrap() error { return e.error }

func wasNotFound(r Result) bool {
	_, notFound := errors.AsType[notFoundError](r.Err)
	return notFound
}

// settler resumes one payment and finds out its outcome. An error says whether the payment may have happened.
type settler func(wait bool) (*Sent, error)

// resumable returns the payments of these names or IDs, or all that are unfinished.
func (f finder) resumable(ctx context.Context, labels []string) (all []settler, _ error) {
	tickets, others, errs := f.selectedTickets(labels)
	for _, t := range tickets {
		resume := resumeTicket
		isSent := asEntry(t).Open() && t.State != settlement.Refused
		if len(labels) == 0 && !isSent {
			resume = resumeFiles
		}
		all = append(all, func(wait bool) (*Sent, error) { return resume(ctx, f.call, t, wait) })
	}

	var found []settler
	for _, label := range others {
		settle, err := f.resumableByLabel(ctx, label)
		if err != nil {
			return nil, err
		}
		found = append(found, settle)
	}
	if len(labels) == 0 {
		unfinished, err := f.unfinishedNonces()
		errs = errors.Join(err, errs)
		for _, p := range unfinished {
			found = append(found, f.settlerOf(ctx, p))
		}
	}
	return append(found, all...), errs
}

// resumableByLabel returns the payment of a name or an ID for which the outbox has no ticket.
func (f finder) resumableByLabel(ctx context.Context, label string) (settler, error) {
	p, err := f.find(ctx, label)
	if err == nil {
		if account := f.order.Account; !account.IsZero() && account != p.Tx().From {
			f.warn("--for has no effect: payment %s is from %s", label, p.Tx().From)
		}
		return f.settlerOf(ctx, p), nil
	}
	if _, notBegun := errors.AsType[notBegunError](err); !notBegun && !errors.Is(err, errNoOutbox) {
		return nil, err
	}

	account := f.accountOf(label)
	state, unread := f.nodes.Account(ctx, account, false)
	switch {
	case unread != nil:
		return nil, Undecided(unread)
	case state.Protocol < chain.Version3:
		return nil, err
	case account.IsZero():
		return nil, AsUnknown(fmt.Errorf("%w; to ask the chain whether another machine has paid it, add --for ACCOUNT", err))
	}
	return func(wait bool) (*Sent, error) {
		sent, err := resumeName(ctx, f.call, account, label, wait)
		if sent == nil && err != nil {
			return nil, notFoundError{err}
		}
		return sent, err
	}, nil
}

func (f finder) settlerOf(ctx context.Context, p *tracked) settler {
	if hasTicket(p) {
		record := ticketOfFetched(p)
		return func(wait bool) (*Sent, error) { return resumeTicket(ctx, f.call, record, wait) }
	}
	p.signer = f.order.Signer
	return func(wait bool) (*Sent, error) { return p.settle(ctx, wait) }
}

// accountOf chooses the account for which to look up the name label on the chain, since a ticket belongs to one
// account. It is the account that the caller has given, or else one for which the outbox has the first deal
// of a run with the name, or else the signer's. It is zero if there is none of these.
func (f finder) accountOf(label string) chain.Address {
	if !f.order.Account.IsZero() {
		return f.order.Account
	}
	if f.journal.box != nil {
		for _, t := range f.journal.box.TicketsNamed(firstDeal(label)) {
			if t.Genesis == f.genesis {
				return t.Account
			}
		}
	}
	if f.order.Signer != nil {
		return f.order.Signer.Account
	}
	return chain.Address{}
}
