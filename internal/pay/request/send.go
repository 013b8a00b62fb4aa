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

	noCache := func(chain.Hash) (Deal, bool) { return Deal{}, false } // rule 4 must not rest on the cache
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

	// Another transaction may have come first, and deals that were sent together may have become final.
	readErr := o.read(ctx, o.tracker.cachedDeal, nil)
	if readErr == nil && !o.IsOpen() {
		return o.Err()
	}
	return o.Classify(err)
}

// sendInOrder applies rules 3 and 4. Once a run with the field has begun, it sends the other deals together. What that
// leaves unpaid is sent alone, which finds out why.
func (o *Opened) sendInOrder(ctx context.Context, terms payer.Terms, final func(number int)) error {
	terms.Wait = true
	if final == nil {
		final = func(int) {}
	}

	mayBatch := o.request.hasField()
	for o.IsSendable() {
		if paid := o.Count(Final); mayBatch && paid > 0 && len(o.Deals)-paid > 1 {
			mayBatch = false
			if err := o.sendTogether(ctx, terms, final); err != nil {
				return err
			}
			continue
		}

		next := o.next()
		if err := o.tracker.timed(ctx, func(ctx context.Context) error { return o.sendDeal(ctx, next, terms) }); err != nil {
			return err
		}
		final(next + 1)
	}
	return nil
}

// sendTogether may leave deals unpaid without an error: see [payer.Batch].
func (o *Opened) sendTogether(ctx context.Context, terms payer.Terms, final func(number int)) error {
	var names []string
	for i, file := range o.request.files {
		if o.Deals[i].Status != Final {
			names = append(names, file.Name)
		}
	}
	terms.Preread = terms.Preread.For(names...)

	batch := o.tracker.engine.NewBatch()
	for i := range o.request.files {
		if o.Deals[i].Status == Final {
			continue
		}
		var p *payer.Proposal
		err := o.tracker.timed(ctx, func(ctx context.Context) (err error) {
			p, err = o.openDeal(ctx, i, terms)
			return err
		})
		if err != nil {
			return err
		}
		batch.AddProposal(p, func(sent *payer.Sent) {
			progress := payer.Progress{Status: Final, Height: sent.Height}
			if sent.ID != o.Deals[i].ID {
				progress.UsedBy = sent.ID
			}
			o.recordFinal(i, progress)
			final(i + 1)
		})
	}
	return batch.Send(ctx, o.tracker.timeout)
}

// sendAtOnce submits all files of a cancellation before it waits for any, so that it overtakes a run that is being sent.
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
	if terms.Preread != nil {
		terms.Preread = terms.Preread.For(o.request.files[i].Name)
	}
	p, err := o.openDeal(ctx, i, terms)
	if err != nil {
		return err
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
		o.recordFinal(i, progress)
	}
	return nil
}

// openDeal opens a file that is about to be sent.
func (o *Opened) openDeal(ctx context.Context, i int, terms payer.Terms) (*payer.Proposal, error) {
	o.tracker.engine.AskAllNodes(ctx)
	if o.Rows > 1 {
		terms.NamePart = func(index int) string { return fmt.Sprint("row ", o.rowsBefore(i)+index+1) }
	}

	file := o.request.files[i]
	p, err := o.tracker.engine.Open(ctx, file, labelOf(file), "", terms)
	if err == nil && isUnsent(p.Progress().Status) {
		file.DropVoid(p.Agreement) // the keys may have changed since the last deal
	}
	return p, err
}

func (o *Opened) recordFinal(i int, progress payer.Progress) {
	o.Deals[i].record(progress)
	o.Deals[i].agreement = nil
	o.Deals[i].contested = false
	o.update()
}

func (o *Opened) rowsBefore(i int) (rows int) {
	for _, deal := range o.Deals[:i] {
		rows += deal.Rows
	}
	return rows
}

// describeDeal names a deal and its rows, because a node's refusal counts only within the deal.
func (o *Opened) describeDeal(i int) string {
	before := o.rowsBefore(i)
	return fmt.Sprintf("deal %d of %d (rows %d to %d)", i+1, len(o.Deals), before+1, before+o.Deals[i].Rows)
}
