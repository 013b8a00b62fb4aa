package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/approval"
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

// ProposeCancellation returns the request that cancels what is unpaid of another. It uses the fee and the expiry of the
// terms, which may be empty. If all of the other is paid, the cancellation is replaced when it is opened.
func (t *Tracker) ProposeCancellation(ctx context.Context, r *Request, terms payer.Terms) (*Request, error) {
	var cancellation *payer.Cancellation
	err := t.timed(ctx, func(ctx context.Context) (err error) {
		cancellation, err = t.engine.CancellationOf(ctx, r.name, r.files, terms)
		return err
	})
	if err != nil {
		return nil, err
	}
	return OfCancellation(cancellation)
}

// OfCancellation returns the request for a cancellation that the engine has proposed.
func OfCancellation(cancellation *payer.Cancellation) (*Request, error) {
	return proposed(cancellation.Name, cancellation.Files...)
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
		return cmp.Or(payer.PaymentNameOf(file), "the request")
	}
	return cmp.Or(file.Name, "the request")
}
