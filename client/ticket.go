package client

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ticketCall is one call that pays, sends or cancels with a ticket: the rules of docs/api.md, "Pay once with a ticket".
// All its transactions have the same ticket, so signing again is always safe. What needs care is the report.
type ticketCall struct {
	*order
	key     *signingKey // nil: held is an approval file's, and cannot be signed again
	box     Outbox      // may be nil
	cancels bool        // the order is a cancellation, which must outbid a pending payment

	net  *Network
	node *client.Client

	held    *stored // the transaction to send; nil: there is none yet
	signed  bool    // this call has asked the signer
	expired bool    // a node has reported held as expired
	refusal error   // the last answer to held, if no node has accepted it
}

// ticketState is what the nodes show of the sender and the ticket.
type ticketState struct {
	account *api.Account
	*api.Ticket
}

// run returns the receipt, or an error that tells the caller what is known. Each round reads the ticket's record first,
// so that no refusal is reported for a payment that another machine has made.
func (c *ticketCall) run(ctx context.Context) (*Receipt, error) {
	if err := c.check(); err != nil {
		return nil, err
	}

	for {
		if err := c.load(ctx); err != nil {
			return nil, err
		}
		state, err := c.read(ctx)
		if err != nil {
			return nil, unknown(err)
		}
		if state.UsedBy != nil {
			return c.judge(state.UsedBy)
		}

		if err := c.prepare(ctx, state); err != nil {
			return nil, err
		}
		used, err := c.send(ctx)
		if err != nil {
			return nil, unknown(err)
		}
		if used != nil {
			return c.judge(used)
		}
	}
}

// read reads the account, and then the ticket: a balance that is too low may be the result of this very payment.
func (c *ticketCall) read(ctx context.Context) (ticketState, error) {
	account, err := c.node.Account(ctx, c.want.From, false)
	if err == nil && c.held == nil && !affords(account, c.spends(), c.leastFee(account, nil)) {
		c.node.FindNewest(ctx)
		account, err = c.node.Account(ctx, c.want.From, false)
	}
	if err != nil {
		return ticketState{}, err
	}
	if account.Protocol < chain.Version3 { // such a node may not know the request
		return ticketState{account, &api.Ticket{}}, nil
	}

	ticket, err := c.node.Ticket(ctx, c.want.From, c.want.Nonce, false)
	if err != nil {
		return ticketState{}, fmt.Errorf("read its ticket: %w", err)
	}
	if until := c.net.inFlight.get(c.ticket()); until != 0 && client.Expired(account, until) {
		c.net.inFlight.drop(c.ticket(), until)
	}
	if ticket.Pending != nil {
		c.net.inFlight.add(c.ticket(), ticket.Pending.Tx.ValidUntil)
	}
	return ticketState{account, ticket}, nil
}

func (c *ticketCall) ticket() ticketOf { return ticketOf{c.want.From, c.want.Nonce} }

// judge reports the result of a used ticket.
func (c *ticketCall) judge(used *api.UsedBy) (*Receipt, error) {
	c.net.inFlight.drop(c.ticket(), math.MaxUint64)

	want := &c.want
	if c.holdsOrder() {
		want = c.held.tx // its ID suffices where the block is pruned
	}

	state, err := settlement.JudgeTicket(want, used)
	switch {
	case errors.Is(err, settlement.ErrNoHistory):
		return nil, unknown(err)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrOtherPayment, err)
	case state == settlement.Cancelled:
		return nil, ErrCancelled
	}
	return &Receipt{ID: used.Id, Height: used.Height}, nil
}

// holdsOrder reports whether the held transaction is one of this order.
func (c *ticketCall) holdsOrder() bool {
	return c.held != nil && settlement.SamePayments(c.held.tx, &c.want)
}

// send makes one request for the held transaction, and returns the ticket's record if it is used.
func (c *ticketCall) send(ctx context.Context) (*api.UsedBy, error) {
	outcome, err := c.node.Poll(ctx, c.held.raw)
	if client.NotAccepted(err) {
		c.refusal = err
		return nil, nil
	}

	c.net.inFlight.add(c.ticket(), c.held.tx.ValidUntil)
	switch {
	case client.Garbled(err) && ctx.Err() == nil:
		return nil, nil
	case err != nil:
		return nil, err
	case outcome.Status == api.OutcomeReplaced && outcome.UsedBy == nil:
		return nil, settlement.ErrNoHistory
	case outcome.Status == api.OutcomeFinal || outcome.Status == api.OutcomeReplaced:
		return settlement.UseOf(outcome), nil
	case outcome.Status == api.OutcomeExpired:
		c.expired = true
		c.net.inFlight.drop(c.ticket(), c.held.tx.ValidUntil)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("it is not final yet: %w", context.Cause(ctx))
	}
	return nil, nil
}

// failure is the error of a call that cannot continue. It is a refusal only if no transaction with the ticket is known
// that may still become final.
func (c *ticketCall) failure(cause error) error {
	heldMayHappen := c.held != nil && !c.held.unaccepted && !c.expired
	if heldMayHappen || c.net.inFlight.get(c.ticket()) != 0 {
		return unknown(cause)
	}
	return cause
}
