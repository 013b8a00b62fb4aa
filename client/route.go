package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// errOtherNonce means that the call tried an ordinary nonce (the account's next sequence number) while the outbox holds
// a transaction with a ticket (the nonce derived from the name), or the reverse. [Network.pay] then switches to the
// stored kind, because a name with two nonces could be paid twice.
var errOtherNonce = fmt.Errorf("%w: the outbox holds it with another kind of nonce", ErrOutcomeUnknown)

// needsTicketError is how an attempt with an ordinary nonce tells [Network.pay], before it signs a new transaction,
// that the payment must use its ticket instead.
type needsTicketError struct {
	failed []byte // what the outbox holds for the name, which can never become final; nil: nothing
	unread bool   // the attempt ended before it read the account from a node
}

func (*needsTicketError) Error() string { return "it needs its ticket" }

func (*needsTicketError) Unwrap() error { return ErrOutcomeUnknown }

// maxRoutes limits how often a call starts over. Only an outbox that keeps changing reaches it.
const maxRoutes = 6

// pay pays an order by one of two routes: with the name's ticket, or with an ordinary nonce. withTicket is the caller's
// choice. It is overruled if the outbox or the chain already has the name with the other kind of nonce, or if the
// outbox gives new names a ticket by default. The attempt then returns an error that says so, and pay starts over. That
// happens only while the call has no transaction in flight.
func (n *Network) pay(ctx context.Context, key signingKey, o *order, withTicket bool, box Outbox) (*Receipt, error) {
	if err := o.check(); err != nil {
		return nil, fmt.Errorf("payment %s: %w", o.name, err)
	}
	n.findStaleNodes(ctx)

	name, askedForTicket := o.name, withTicket
	var (
		receipt *Receipt
		left    needsTicketError // from the previous attempt, if that handed over to the ticket; otherwise zero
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
	// Only a transfer can have an ordinary nonce here. Any other order gets this far only because the outbox holds a
	// transfer under its name, so the name belongs to another payment.
	if o.want.Kind != chain.TxTransfer {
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

// lockNonces waits for the payment's turn to choose an ordinary nonce.
//
// It returns a needsTicketError instead if the outbox gives new names a ticket and another call has already found that
// the chain supports tickets. Such a payment needs no lock, and need not read its account here, because the request
// that reads its ticket returns the account too.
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

// outboxImpliesTicket reports whether the outbox gives this payment a ticket by default, provided that the chain
// supports tickets. The default applies only to new names, so not if the outbox holds a failed transaction for the
// name.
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

// needsTicket reports whether the payment must use its ticket although the caller has not asked for that. It must if
// the outbox gives new names a ticket. It also must if an earlier call of this Network may have sent a transaction with
// the ticket, or a node shows the ticket of the name or of an alias as used or pending: an ordinary nonce could then
// pay a second time.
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
