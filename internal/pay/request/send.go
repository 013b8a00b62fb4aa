package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
)

// Send makes a complete request final, and waits for each deal. It calls final, if that is not nil, with the number of
// each deal that it has waited for. Of the terms it uses the signer's account, KeepsQuorum and Warn.
//
// The error is nil only if the request is final. It carries its outcome, and [Opened.State] says how far the request has come.
func (o *Opened) Send(ctx context.Context, terms payer.Terms, final func(number int)) error {
	terms.Review, terms.Preread = nil, nil
	if len(o.request.files) > 1 {
		terms.Preread = o.tracker.engine.Preread(o.request.Sender())
	}

	noCache := func(chain.Hash) (Deal, bool) { return Deal{}, false } // rule 3 must not rest on the cache
	if err := o.read(ctx, noCache, nil); err != nil {
		return o.Classify(err)
	}

	send := o.sendInOrder
	if o.request.IsCancellation() {
		send = o.sendAtOnce
	}
	err := send(ctx, terms, final)
	if err == nil {
		return o.Err()
	}

	err = o.Classify(err)
	readErr := o.read(ctx, o.tracker.cachedDeal, nil) // another transaction may have come first
	if readErr == nil && !o.IsOpen() {
		return o.Err()
	}
	return err
}

// sendInOrder applies rules 2 and 3.
func (o *Opened) sendInOrder(ctx context.Context, terms payer.Terms, final func(number int)) error {
	terms.Wait = true
	for o.IsSendable() {
		next := o.next()
		if err := o.tracker.timed(ctx, func(ctx context.Context) error { return o.sendDeal(ctx, next, terms) }); err != nil {
			return err
		}
		if final != nil {
			final(next + 1)
		}
	}
	return nil
}

// sendAtOnce submits all cancellations before it waits for any, so that it overtakes a run that is being sent.
func (o *Opened) sendAtOnce(ctx context.Context, terms payer.Terms, _ func(int)) error {
	if !o.IsSendable() {
		return nil
	}
	sendAll := func(ctx context.Context) (first error) {
		for i := range o.Deals {
			if IsOpen(o.Deals[i].Status) {
				first = cmp.Or(first, o.sendDeal(ctx, i, terms))
			}
		}
		return first
	}

	terms.Wait = false
	_ = o.tracker.timed(ctx, sendAll) // the next pass tries again, and reports the error
	terms.Wait = true
	return o.tracker.timed(ctx, sendAll)
}

// sendDeal sends a file as the chain is now. If it waits, the error is nil only if the ticket has the file's effect.
func (o *Opened) sendDeal(ctx context.Context, i int, terms payer.Terms) error {
	o.tracker.engine.AskAllNodes(ctx)

	file := o.request.files[i]
	terms.InPayroll = o.request.inPayroll(file)
	if terms.Preread != nil {
		terms.Preread = terms.Preread.For(file.Name)
	}
	p, err := o.tracker.engine.Open(ctx, file, labelOf(file), "", terms)
	if err != nil {
		return err
	}
	if isUnsent(p.Progress().Status) {
		file.DropVoid(p.Agreement) // the keys may have changed since the last deal
	}

	progress, result := p.Send(ctx)
	switch {
	case result.Err != nil && len(o.Deals) > 1 && !o.request.IsCancellation():
		return fmt.Errorf("%s: %w", o.describeDeal(i), result.Err)
	case result.Err != nil:
		return result.Err
	case result.Outcome != payer.Paid && terms.Wait:
		return payer.Undecided(errors.New("the transaction is not final"))
	case result.Outcome == payer.Paid:
		o.Deals[i].record(progress)
		o.Deals[i].agreement = nil
		o.Deals[i].contested = false
		o.update()
	}
	return nil
}

// describeDeal names a deal and its rows, because a node's refusal counts only within the deal.
func (o *Opened) describeDeal(i int) string {
	before := 0
	for _, deal := range o.Deals[:i] {
		before += deal.Rows
	}
	return fmt.Sprintf("deal %d of %d (rows %d to %d)", i+1, len(o.Deals), before+1, before+o.Deals[i].Rows)
}
