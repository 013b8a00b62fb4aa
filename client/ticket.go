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

// ticketCall is one call that pays, sends or cancels with a ticket: the nonce that is derived from the payment's name,
// its idempotency key. It implements docs/client-rules.md, "Pay once with a ticket".
//
// The chain lets an account use a ticket only once, so signing again with the same ticket cannot pay twice. The risk is
// in the result: a caller that is told "refused" may pay in another way. So while a transaction with the ticket may
// still become final, a failure is reported as [ErrOutcomeUnknown].
type ticketCall struct {
	*order
	key     *signingKey // nil if the call sends an approval file, whose transaction it cannot sign again
	box     Outbox      // may be nil
	cancels bool        // the order is a cancellation, which must outbid a pending payment
	visible bool        // a cancellation switches to [settlement.VisibleName] if no ticket of the name is taken
	failed  []byte      // a transaction with an ordinary nonce that box holds, and that can never become final
	// nameless means that the call sends a file in which only the sender pays, and which lacks its name.
	nameless bool

	net  *Network
	node *client.Client

	held    *stored // the transaction to send; nil: there is none yet
	signed  bool    // this call has asked the signer
	expired bool    // a node has reported held as expired
	refusal error   // the last answer to held, if no node has accepted it

	withNonce *stored // the transaction with an ordinary nonce that box holds, if that has ended the call

	account *api.Account // the sender, as last read
	shown   shownTickets // the tickets that a batch read returned together with account
	byAlias bool         // the call has followed an alias: another name for the same payment, with its own ticket
	alone   bool         // the call uses only the ticket of the order, and does not read those of its aliases
	wasOpen bool         // the call has seen that the payment is not final
	delay   delay

	aliasName string // of the alias that the call has followed last; "": none
}

// ticketState is what the nodes show of the sender and the ticket.
type ticketState struct {
	account *api.Account
	*api.Ticket
	alias *namedTicket // it decides in place of the ticket; nil: none does
}

// isFree reports whether the chain has tickets, and neither this one nor that of an alias is taken.
func (s ticketState) isFree() bool {
	return s.account.Protocol >= chain.Version3 && !isTaken(s.Ticket) && s.alias == nil
}

// run returns the receipt, or an error that tells the caller what is known.
func (c *ticketCall) run(ctx context.Context) (*Receipt, error) {
	if err := c.check(); err != nil {
		return nil, err
	}

	receipt, err := c.settle(ctx)
	if err == nil && !c.wasOpen && !c.cancels {
		reportEarlier(ctx, *receipt)
	}
	if err == nil && c.aliasName != "" && !settlement.CancelsTicket(&c.want) {
		c.net.warnOfAlias(ctx, c.name, c.aliasName, receipt)
	}
	if errors.Is(err, ErrCancelled) && c.account != nil && c.name != "" && !settlement.CancelsTicket(&c.want) {
		c.net.warnIfPaidToo(ctx, c.account, c.name, c.shown)
	}
	return receipt, c.delay.explain(withoutForeignCause(ctx, err))
}

// settle reads the ticket, signs if necessary and sends, and retries these steps until it has a result or an error. Each
// round begins with the read, also after a node has refused the transaction: another machine may have made the payment,
// and the call must then report it as paid.
func (c *ticketCall) settle(ctx context.Context) (*Receipt, error) {
	for {
		if err := c.load(ctx); err != nil {
			return nil, err
		}
		state, err := c.read(ctx)
		if err != nil {
			return nil, c.readFailure(err)
		}
		c.account = state.account
		c.net.hasTickets.Store(state.account.Protocol >= chain.Version3)

		c.aliasName = ""
		if state.UsedBy != nil {
			return c.judge(ctx, state.UsedBy)
		}
		if state.alias != nil {
			receipt, err := c.followAlias(ctx, state.alias)
			if receipt != nil || err != nil {
				return receipt, err
			}
			continue
		}
		if c.visible && c.held == nil && state.isFree() {
			c.turnToVisibleName()
			continue
		}

		c.wasOpen = true
		mustReread, err := c.admit(ctx, state)
		if err != nil {
			return nil, err
		}
		if mustReread {
			continue
		}
		if err := c.prepare(ctx, state); err != nil {
			return nil, err
		}
		used, err := c.send(ctx)
		if err != nil {
			return nil, unknown(err)
		}
		if used != nil {
			return c.judge(ctx, used)
		}
	}
}

// readFailure returns the error of a call that could not read the account or the tickets. The outcome is unknown,
// because another machine may have used the ticket.
func (c *ticketCall) readFailure(cause error) error {
	// The held transaction may come from the outbox. Lookup does not read the outbox, so it learns from inFlight that
	// the name is pending.
	if c.holdsOrder() && c.heldMayHappen() {
		c.net.inFlight.add(c.ticket(), c.held.tx)
	}
	return unknown(cause)
}

// readAlone reads the account and the tickets with requests of its own, when the batch read that concurrent calls share
// is of no use. It reads the tickets last: if the balance is too low because this very payment has just become final,
// the ticket then shows that.
func (c *ticketCall) readAlone(ctx context.Context) (ticketState, error) {
	account, err := c.node.Account(ctx, c.want.From, false)
	if err == nil && c.held == nil && !c.isAffordable(account) {
		c.node.FindNewest(ctx)
		account, err = c.node.Account(ctx, c.want.From, false)
	}
	if err != nil {
		return ticketState{}, err
	}
	return c.readTickets(ctx, shownTickets{account: account})
}

// readTickets returns the state of the call's ticket. If that is free, it also checks the aliases.
// It asks a node only for the tickets that are not in shown.
func (c *ticketCall) readTickets(ctx context.Context, shown shownTickets) (ticketState, error) {
	account := shown.account
	c.account = account
	c.shown = shown
	if account.Protocol < chain.Version3 { // such a node may not know the request
		return ticketState{account: account, Ticket: &api.Ticket{}}, nil
	}

	ticket, err := c.net.ticketRecord(ctx, c.want.From, c.want.Nonce, shown)
	if err != nil {
		return ticketState{}, fmt.Errorf("read its ticket: %w", err)
	}
	if until := c.net.inFlight.get(c.ticket()); until != 0 && client.Expired(account, until) {
		c.net.inFlight.drop(c.ticket(), until)
	}
	if ticket.Pending != nil {
		c.net.inFlight.add(c.ticket(), settlement.TxOf(&ticket.Pending.Tx))
	}

	state := ticketState{account: account, Ticket: ticket}
	if !isTaken(ticket) {
		state.alias, err = c.net.decidingAlias(ctx, c.want.From, c.aliases(), shown)
	}
	return state, err
}

func (c *ticketCall) ticket() ticketOf { return ticketOf{c.want.From, c.want.Nonce} }

// judge reports the result of a used ticket.
func (c *ticketCall) judge(ctx context.Context, used *api.UsedBy) (*Receipt, error) {
	c.net.inFlight.drop(c.ticket(), math.MaxUint64)

	want := &c.want
	if c.holdsOrder() {
		want = c.held.tx // if the nodes have pruned the block, the ID of this transaction can still prove the payment
	}
	return c.net.judgeUse(ctx, want, used)
}

// judgeUse reports what the transaction that used a ticket means for the payment want.
func (n *Network) judgeUse(ctx context.Context, want *chain.Tx, used *api.UsedBy) (*Receipt, error) {
	state, err := settlement.JudgeTicket(want, used)
	other, _ := errors.AsType[*TicketUsedError](err)
	switch {
	case errors.Is(err, settlement.ErrNoHistory):
		return nil, unknown(err)
	case err != nil && settlement.IsCancellation(want):
		return nil, &usedTicketError{fmt.Errorf("%w: %v", ErrOtherPayment, tooLate(other)), other}
	case err != nil:
		return nil, &usedTicketError{n.otherPayment(ctx, want, settlement.TxOf(&used.Transaction.Tx)), other}
	case state == settlement.Cancelled:
		return nil, ErrCancelled
	}
	return &Receipt{ID: used.Id, Height: used.Height}, nil
}

// holdsOrder reports whether the held transaction is one of this order.
func (c *ticketCall) holdsOrder() bool {
	return c.held != nil && settlement.SamePayments(c.held.tx, &c.want)
}

// send submits the held transaction, and returns the transaction that has used the ticket, if there is one. It returns
// nil, nil if the call must start another round: the transaction is pending, has expired or was refused, or the response
// was not a valid answer.
func (c *ticketCall) send(ctx context.Context) (*api.UsedBy, error) {
	endSending := c.net.inFlight.beginSending(c.ticket(), *c.held.tx)
	defer endSending()

	outcome, err := c.poll(ctx)
	c.delay.note(outcome)
	if client.NotAccepted(err) {
		c.refusal = err
		return nil, nil
	}

	c.net.inFlight.add(c.ticket(), c.held.tx)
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

// mayBecomeFinal reports whether a node may have accepted a transaction with the ticket, which had not expired when the
// account was read.
func (c *ticketCall) mayBecomeFinal(account *api.Account) bool {
	if c.heldMayHappen() && !client.Expired(account, c.held.tx.ValidUntil) {
		return true
	}
	until := c.net.inFlight.get(c.ticket())
	return until != 0 && !client.Expired(account, until)
}

func (c *ticketCall) heldMayHappen() bool { return c.held != nil && !c.held.unaccepted && !c.expired }

// failure returns the error of a call that cannot continue. A plain error tells the caller that the payment was not
// made. So if the call knows of a transaction with the ticket that a node may have accepted, failure wraps the cause in
// [ErrOutcomeUnknown].
func (c *ticketCall) failure(cause error) error {
	if c.heldMayHappen() || c.net.inFlight.get(c.ticket()) != 0 {
		return unknown(cause)
	}
	return cause
}
