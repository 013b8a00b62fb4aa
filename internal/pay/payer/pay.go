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
// A payment uses either an ordinary nonce, which the outbox ties to the name, or a ticket, which is derived from the
// name. A name that is in use keeps its kind of nonce, whatever the order prefers, because two nonces could both pay.
func (e *Engine) Pay(ctx context.Context, order Order) Result {
	c := e.newCall(order)
	if order.Route != PayrollDeal {
		c.noteSpelling(order.Name)
		c.warnOfLetterCase(c.order.Tx.From, order.Name)
		c.order.Name = c.journal.storedSpelling(c.order.Tx.From, order.Name)
	}
	subject := Named(c.order.Name)
	if err := order.Check(); err != nil {
		return c.result(subject, nil, err)
	}
	switch {
	case order.Signer == nil:
		return c.result(subject, nil, ErrNoSigner)
	case order.NeedsOutbox() && e.box == nil:
		return c.result(subject, nil, outboxError(e.boxErr))
	case order.ProposeAs != "":
		return propose(ctx, c)
	}

	for try := 1; !takesTicket(c); try++ {
		p, err := newPayment{c}.prepareAndBegin(ctx)
		if errors.Is(err, errHasTicket) {
			break
		}
		if err != nil {
			return c.result(subject, nil, err)
		}

		sent, err := p.settle(ctx, order.Wait)
		if p.lostNonce() && try < maxNonceAttempts {
			continue
		}
		if err == nil && p.State == settlement.Cancelling {
			err = AsUnknown(fmt.Errorf("payment %s is being cancelled; %s", p.Label(), p.nextStep()))
		}
		if err == nil && c.order.Name != order.Name {
			c.warnOfAlias(ctx, order.Name, c.order.Name, sent)
		}
		result := c.result(subject, sent, err)
		if order.Reusable {
			result.reusable = p
		}
		return result
	}

	if order.Nonce != 0 {
		c.warn("--nonce has no effect: the chain records the name %s instead", order.Name)
	}
	sent, err := payByTicket(ctx, c)
	c.warnIfByAlias(ctx, sent, err)
	c.addOpenTickets(ctx, sent, c.order.Name)
	c.warnIfPaidElsewhere(ctx, sent, err)
	return c.result(subject, sent, err)
}

// maxNonceAttempts limits how often Pay signs a payment whose ordinary nonce turns out to be used by another
// transaction. Retries are needed because a node that has just started may be behind, and suggest a nonce that is used.
const maxNonceAttempts = 5
