package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// ErrPaid means that a name cannot be cancelled, because a payment has used its ticket.
var ErrPaid = errors.New("it is too late to cancel it")

// Cancel uses up the ticket of a name, so that the account never pays it with a ticket. It returns nil once a
// cancellation is final, [ErrPaid] if a payment was first, and [ErrOutcomeUnknown] if it should be called again. After
// any other error, the name is not cancelled.
//
// account is zero for that of the signer's key. box may be nil, and is only read: Cancel refuses a name that it holds
// with an ordinary nonce, which no ticket can stop.
func (n *Network) Cancel(ctx context.Context, signer crypto.Signer, name string, account chain.Address, box Outbox) error {
	key, err := keyOf(signer)
	if err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	o, err := n.cancellationOrder(orElse(account, key.address), name)
	if err != nil {
		return err
	}

	if err := n.cancel(ctx, key, o, box); err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	return nil
}

func (n *Network) cancellationOrder(from chain.Address, name string) (*order, error) {
	return n.newOrder(name, *settlement.TicketCancellation(from, 0, 0, 0), 0)
}

func (n *Network) cancel(ctx context.Context, key signingKey, o *order, box Outbox) error {
	lookup := &ticketCall{order: o, box: box, net: n}
	err := lookup.load(ctx)
	if errors.Is(err, errOtherNonce) {
		return errors.New("the outbox holds it without a ticket: use 'posnet tx cancel' with its transaction's ID")
	}
	if err != nil {
		return err
	}

	call := &ticketCall{order: o, key: &key, cancels: true, net: n, node: n.RetryingNode()}
	_, err = call.run(ctx)
	if used, ok := errors.AsType[*TicketUsedError](err); ok {
		return fmt.Errorf("%w: %w", ErrPaid, used)
	}
	if errors.Is(err, ErrCancelled) { // by an earlier cancellation
		return nil
	}
	return err
}
