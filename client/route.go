package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// errOtherNonce means that the outbox holds the name with the other kind of nonce.
var errOtherNonce = fmt.Errorf("%w: the outbox holds it with another kind of nonce", ErrOutcomeUnknown)

// needsTicketError ends a call with an ordinary nonce before it signs, so that the payment continues with its ticket.
type needsTicketError struct {
	failed []byte // what the outbox holds for the name, which can never become final; nil: nothing
	unread bool   // the call has not read its account
}

func (*needsTicketError) Error() string { return "it needs its ticket" }

func (*needsTicketError) Unwrap() error { return ErrOutcomeUnknown }

// maxRoutes limits how often a call starts over. Only an outbox that keeps changing reaches it.
const maxRoutes = 6

// pay pays an order with the kind of nonce that is asked for, unless the outbox or the chain has the name already, or
// the outbox implies a ticket. A call changes its route only while it has nothing under way.
func (n *Network) pay(ctx context.Context, key signingKey, o *order, withTicket bool, box Outbox) (*Receipt, error) {
	if err := o.check(); err != nil {
		return nil, fmt.Errorf("payment %s: %w", o.name, err)
	}
	n.findStaleNodes(ctx)

	name, askedForTicket := o.name, withTicket
	var (
		receipt *Receipt
		left    needsTicketError // by the call with an ordinary nonce that came just before; zero: none did
		err     error
	)
	for range maxRoutes {
		if withTicket {
			receipt, err = n.payWithTicket(ctx, key, o, box, left, askedForTicket)
		} else {
			receipt, err = n.payWithNonce(ctx, key, o, box)
		}

		left = needsTicketError{}
		needs, needsTicket := errors.AsType[*needsTicketError](err)
		lacksTickets := errors.Is(err, errNoTickets) && !errors.Is(err, ErrOutcomeUnknown)
		switch {
		case err == nil && o.name != name:
			n.warnOfAlias(ctx, name, o.name, receipt)
			return receipt, nil
		case err == nil:
			return receipt, nil
		case needsTicket:
			withTicket = true
			left = *needs
		case errors.Is(err, errOtherNonce):
			withTicket = !withTicket
		case lacksTickets && !askedForTicket: // the chain was restored from before version 3
			withTicket = false
		case errors.Is(err, errVisibleName):
			o = n.visibleOrder(o)
		default:
			return nil, fmt.Errorf("payment %s: %w", name, err)
		}
	}
	return nil, fmt.Errorf("payment %s: %w", name, err)
}

func (n *Network) payWithNonce(ctx context.Context, key signingKey, o *order, box Outbox) (*Receipt, error) {
	if o.want.Kind != chain.TxTransfer { // the outbox has a transfer
		return nil, ErrOtherPayment
	}

	call := &payment{
		Payment: Payment{To: o.want.To, Amount: o.want.Amount, Memo: string(o.want.Memo), Fee: o.fee},
		name:    o.name, from: o.want.From, key: key, weight: settlement.WeightFor(&o.want, key.address), box: box,
		ticket: o.want.Nonce, net: n, node: n.RetryingNode(), nonces: n.noncesOf(o.want.From),
	}
	defer call.nonces.release(call)

	receipt, err := call.run(ctx)
	return receipt, call.delay.explain(withoutForeignCause(ctx, err))
}

func (n *Network) payWithTicket(
	ctx context.Context, key signingKey, o *order, box Outbox, left needsTicketError, askedForTicket bool,
) (*Receipt, error) {
	call := &ticketCall{
		order: o, key: &key, box: box, failed: left.failed, implied: left.unread, net: n, node: n.RetryingNode(),
	}
	receipt, err := call.run(ctx)
	if err == nil && !askedForTicket && call.wasPaidElsewhere(ctx) {
		n.warnOfOtherOutbox(ctx, o.name, receipt)
	}
	return receipt, err
}

func (n *Network) noteProtocol(account *api.Account) {
	n.hasTickets.Store(account.Protocol >= chain.Version3)
}

// lockNonces waits for the payment's turn to choose a nonce. If the outbox implies a ticket and another call has found
// that the chain has tickets, the payment needs no turn and no request here: its read of the ticket has the account too.
func (p *payment) lockNonces(ctx context.Context, failed *stored) (unlock func(), err error) {
	implied, err := p.outboxImpliesTicket(ctx, failed)
	mayLeave := implied && err == nil // checkRoute reports the error
	if mayLeave && p.net.hasTickets.Load() {
		return nil, &needsTicketError{unread: true}
	}

	unlock, err = p.nonces.lock(ctx)
	if err == nil && mayLeave && p.net.hasTickets.Load() {
		unlock()
		return nil, &needsTicketError{unread: true}
	}
	return unlock, err
}

// outboxImpliesTicket reports whether the outbox gives the payment a ticket on a chain that has tickets.
func (p *payment) outboxImpliesTicket(ctx context.Context, failed *stored) (bool, error) {
	toItself := p.To == p.from // with a ticket, it would read as a cancellation
	box, ok := p.box.(TicketOutbox)
	if !ok || failed != nil || toItself {
		return false, nil
	}
	return box.ImpliesTickets(ctx)
}

// checkRoute returns nil if the call may sign a new transaction with an ordinary nonce.
func (p *payment) checkRoute(ctx context.Context, account *api.Account, failed *stored) error {
	needed, err := p.needsTicket(ctx, account, failed)
	switch {
	case err != nil:
		return err
	case !needed:
		return checkVisibleName(ctx, p.box, p.name)
	case failed != nil:
		return &needsTicketError{failed: failed.raw}
	}
	return &needsTicketError{}
}

// needsTicket reports whether the outbox implies a ticket, or the name has been sent with one.
func (p *payment) needsTicket(ctx context.Context, account *api.Account, failed *stored) (bool, error) {
	if account.Protocol < chain.Version3 {
		return false, nil
	}
	if p.net.inFlight.get(ticketOf{p.from, p.ticket}) != 0 {
		return true, nil
	}

	implied, err := p.outboxImpliesTicket(ctx, failed)
	if err != nil {
		return false, unknown(fmt.Errorf("ask the outbox whether it implies tickets: %w", err))
	}
	if implied {
		return true, nil
	}

	taken, err := p.net.decidingTicket(ctx, p.from, p.name)
	if err != nil {
		return false, unknown(err)
	}
	return taken != nil, nil
}
