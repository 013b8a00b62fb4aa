package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// The functions in this file return unsigned requests. They need no key and no outbox, and their errors carry
// their outcome. If a name has paid the same already, they return a request that is final when it is opened.

// Propose returns the request for an order with a name. Without a signer, the order's transaction must have its sender.
func Propose(ctx context.Context, engine *payer.Engine, order payer.Order) (*Request, error) {
	if order.Name == "" {
		return nil, payer.AsRefused(errors.New("a request needs a name, so that the chain pays it once"))
	}
	order.ProposeAs = order.Name
	order.Signer = cmp.Or(order.Signer, &payer.Signer{Account: order.Tx.From})
	order.Review = nil // the description has its warnings

	result := engine.Pay(ctx, order)
	if result.Proposal == nil {
		return nil, result.Err
	}
	return proposed(result.Proposal.File.Name, result.Proposal.File)
}

// ProposeRun checks a payroll against the chain, and returns the request for all its deals, including those that are
// paid. The signer of the payroll's terms needs only its account.
func ProposeRun(ctx context.Context, run *payroll.Run) (*Request, error) {
	planned := run.Result()
	if planned.Rows > MaxRows {
		return nil, payer.AsRefused(fmt.Errorf("one approval covers at most %d rows, not %d: divide the file, and give each "+
			"part a name of its own", MaxRows, planned.Rows))
	}

	files, err := run.Propose(ctx)
	if err != nil {
		return nil, err
	}
	return proposed(planned.Name, files...)
}

// ProposeCancellation returns the request that cancels what is unpaid of another, and every ticket of its name. It uses
// the fee and the expiry of the terms, which may be empty. If all of the other is paid, the cancellation is replaced when
// it is opened.
func (t *Tracker) ProposeCancellation(ctx context.Context, r *Request, terms payer.Terms) (*Request, error) {
	name := r.name
	if r.files[0].Name == name { // a single file may be the first deal of a run
		name = payer.PaymentName(name)
	}
	return t.CancelName(ctx, name, r.files, terms)
}

// CancelName returns the request that uses up every ticket of a name, and those of some files of that name. There must be
// one. The name may be "" if that file has lost it.
func (t *Tracker) CancelName(ctx context.Context, name string, files []*approval.File, terms payer.Terms) (*Request, error) {
	genesis, sender := files[0].Genesis, files[0].Tx.From
	var targets []*approval.File
	for _, other := range t.engine.NamesToCancel(sender, name) {
		ticket, _ := chain.TicketFor(genesis, other) // none of the names is empty
		targets = append(targets, &approval.File{Genesis: genesis, Name: other, Tx: chain.Tx{From: sender, Nonce: ticket}})
	}
	targets = append(targets, files...)

	terms = payer.Terms{Fee: terms.Fee, Expiry: terms.Expiry, Preread: t.prereadOf(targets)}
	var cancellations []*approval.File
	for _, target := range targets {
		if slices.ContainsFunc(cancellations, func(c *approval.File) bool { return c.Tx.Nonce == target.Tx.Nonce }) {
			continue
		}
		var cancellation *approval.File
		err := t.timed(ctx, func(ctx context.Context) (err error) {
			cancellation, err = t.engine.CancellationOf(ctx, target, terms)
			return err
		})
		if err != nil {
			return nil, err
		}

		cancellations = append(cancellations, cancellation)
		terms.Expiry = payer.Expiry{Given: true, At: cancellation.Tx.ValidUntil}
	}
	return proposed(name, cancellations...)
}

func proposed(name string, files ...*approval.File) (*Request, error) {
	r, err := New(name, files...)
	if err != nil {
		return nil, payer.AsRefused(err)
	}
	return r, nil
}

// labelOf is what messages call a file that has no path.
func labelOf(file *approval.File) string {
	if settlement.CancelsTicket(&file.Tx) {
		return cmp.Or(payer.PaymentName(file.Name), "the request")
	}
	return cmp.Or(file.Name, "the request")
}
