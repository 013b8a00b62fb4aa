package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/settlement"
)

// Pay makes an order happen once, or finds that it has happened. The order's name is its idempotency key: a retry with
// the same name continues the same payment.
//
// A new name gets its ticket, the nonce that is derived from it. An order without a name gets an ordinary nonce.
func (e *Engine) Pay(ctx context.Context, order Order) Result {
	c := e.newCall(order)
	subject := Named(c.order.Name)
	if err := order.Check(); err != nil {
		return c.result(subject, nil, err)
	}
	switch {
	case order.Signer == nil:
		return c.result(subject, nil, ErrNoSigner)
	case order.NeedsOutbox() && e.box == nil:
		return c.result(subject, nil, outboxError(e.boxErr))
	case !order.wantsTicket():
		return payByNonce(ctx, c)
	}

	if result, decided := followEntry(ctx, c); decided {
		return result
	}
	if err := refuseNewName(ctx, c); err != nil {
		return c.result(subject, nil, err)
	}
	if order.ProposeAs != "" {
		return propose(ctx, c)
	}

	if order.Nonce != 0 {
		c.warn("--nonce has no effect: the chain records the name %s instead", order.Name)
	}
	sent, err := payByTicket(ctx, c)
	for errors.Is(err, errChanged) { // continue the transaction that another call has stored while this one signed
		sent, err = payByTicket(ctx, c)
	}
	return c.result(subject, sent, err)
}

// maxNonceAttempts limits how often payByNonce signs a payment whose ordinary nonce turns out to be used by another
// transaction. Retries are needed because a node that has just started may be behind, and suggest a nonce that is used.
const maxNonceAttempts = 5

// payByNonce pays an order that has no name, or a reusable one, with an ordinary nonce.
func payByNonce(ctx context.Context, c *call) Result {
	for try := 1; ; try++ {
		p, err := newPayment{c}.prepareAndBegin(ctx)
		if err != nil {
			return c.result(Named(c.order.Name), nil, err)
		}
		if result := p.pursue(ctx); !p.lostNonce() || try == maxNonceAttempts {
			return result
		}
	}
}

// pursue is [tracked.settle] for the call's order, whose caller wants the payment to happen.
func (p *tracked) pursue(ctx context.Context) Result {
	order := &p.call.order
	sent, err := p.settle(ctx, order.Wait)
	if err == nil && p.State == settlement.Cancelling {
		err = AsUnknown(fmt.Errorf("payment %s is being cancelled; %s", p.Label(), p.nextStep()))
	}

	result := p.call.result(Named(order.Name), sent, err)
	if order.Reusable {
		result.reusable = p
	}
	return result
}
