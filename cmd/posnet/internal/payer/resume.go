package payer

import (
	"context"
	"errors"
)

// Resume sends the payments of these names or IDs again, or without any, all that are unfinished. With a signer, it
// raises fees that are too low. It returns the result of each payment that it has found, and one for the whole call.
func (e *Engine) Resume(ctx context.Context, labels []string, terms Terms) (each []Result, whole Result) {
	c := e.newCall(Order{Terms: terms})
	about := Called(labels...)
	payments, worst := finder{c}.resumable(ctx, labels)

	// All are sent before the call waits for any, since one may wait for the nonce of another.
	var pending []settler
	for _, settle := range payments {
		result := resultOf(settle(false))
		if terms.Wait && result.Err == nil && result.Outcome != Paid {
			pending = append(pending, settle)
		} else {
			each = append(each, result)
		}
	}
	for _, settle := range pending {
		each = append(each, resultOf(settle(true)))
	}

	allPaid := worst == nil
	for _, result := range each {
		allPaid = allPaid && result.Outcome == Paid
		if result.Outcome == Unknown { // the first error decides the outcome of the call
			worst = errors.Join(result.Err, worst)
		} else {
			worst = errors.Join(worst, result.Err)
		}
	}
	whole = c.result(about, nil, worst)
	if allPaid && worst == nil {
		whole.Outcome = Paid
	}
	return each, whole
}

// settler finds out the outcome of one payment. An error is judged.
type settler func(wait bool) (*Sent, error)

// resumable is [finder.selected] with the payments that have tickets.
func (f finder) resumable(ctx context.Context, labels []string) (all []settler, _ error) {
	tickets, others, worst := f.selectedTickets(labels)

	var payments []*tracked
	if len(labels) == 0 || len(others) > 0 {
		var err error
		payments, err = f.selected(ctx, others)
		if err != nil && len(labels) > 0 {
			return nil, f.journal.explainPayrolls(others, err)
		}
		worst = errors.Join(err, worst)
	}

	for _, p := range payments {
		if hasTicket(p) {
			tickets = append(tickets, ticketOfFetched(p))
			continue
		}
		p.signer = f.order.Signer
		all = append(all, func(wait bool) (*Sent, error) { return p.settle(ctx, wait) })
	}
	for _, t := range tickets {
		all = append(all, func(wait bool) (*Sent, error) { return resumeTicket(ctx, f.call, t, wait) })
	}
	return all, worst
}
