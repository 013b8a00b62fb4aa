package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ErrPaid means that a name cannot be cancelled, proposed or approved, because a payment has used it.
var ErrPaid = errors.New("it is already paid")

// Cancel stops the payment with a name (its idempotency key). It sends a cancellation that uses the name's ticket, the
// nonce that is derived from the name, so that the chain accepts no payment with that ticket afterwards. It returns nil
// once a cancellation is final, [ErrPaid] if a payment was first, and [ErrOutcomeUnknown] if the call should be
// retried. After any other error, the name is not cancelled.
//
// A name has several tickets, such as one for a payment and one for a run. Cancel uses up all of them, each for a fee, and
// first one that is pending. Once one is cancelled, clients refuse the name. So if the account cannot pay a further fee,
// or the key alone may not sign for it, the others stay unused.
//
// account is zero for that of the signer's key. box may be nil, and is only read: Cancel refuses a name that it holds
// without a ticket.
func (n *Network) Cancel(ctx context.Context, signer crypto.Signer, name string, account chain.Address, box Outbox) error {
	key, err := keyOf(signer)
	if err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	o, err := n.cancellationOrder(orElse(account, key.address), name)
	if err != nil {
		return err
	}

	n.findStaleNodes(ctx)
	err = n.cancel(ctx, key, o, box)
	if err == nil {
		err = n.cancelEveryTicket(ctx, key, o)
	}
	if errors.Is(err, ErrPaid) {
		if state, _ := n.Lookup(ctx, o.want.From, name); state != nil && state.Status == StatusPartlyPaid {
			err = fmt.Errorf("%w. It may be a run with unpaid rows, which 'posnet tx cancel' stops", err)
		}
	}
	if err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	return nil
}

// lastingRefusals mean that the account cannot pay the fee, or that the key alone may not sign for it. Retrying the
// cancellation cannot help.
var lastingRefusals = []chain.RefusalCode{chain.RefusedBalance, chain.RefusedNotAgreed, chain.RefusedSignature}

// cancelEveryTicket uses up the tickets of a cancelled name and of its aliases that are still unused.
func (n *Network) cancelEveryTicket(ctx context.Context, key signingKey, o *order) error {
	for _, name := range append([]string{o.name}, settlement.Aliases(o.name)...) {
		ticket, _ := chain.TicketFor(n.genesis, name) // no alias is empty
		call := &ticketCall{order: o.renamed(name, ticket), key: &key, cancels: true, alone: true, net: n, node: n.RetryingNode()}
		_, err := call.run(ctx)

		used, isPaid := errors.AsType[*TicketUsedError](err)
		cannotBeMade := !errors.Is(err, ErrOutcomeUnknown) && slices.Contains(lastingRefusals, chain.RefusalCode(client.Code(err)))
		switch {
		case err == nil || errors.Is(err, ErrCancelled) || cannotBeMade:
		case isPaid:
			return tooLate(used)
		default:
			return unknown(fmt.Errorf("the cancellation is not complete: %v", err))
		}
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
		return n.refuseCancellation(ctx, lookup.withNonce)
	}
	if err != nil {
		return err
	}
	if lookup.held == nil {
		if err := n.cancelVisibleName(ctx, key, o, box); err != nil {
			return err
		}
	}

	call := &ticketCall{order: o, key: &key, cancels: true, net: n, node: n.RetryingNode()}
	call.visible = lookup.held == nil && hasVisibleAlias(o.name)
	_, err = call.run(ctx)
	if used, ok := errors.AsType[*TicketUsedError](err); ok {
		return tooLate(used)
	}

	cancelled := err == nil || errors.Is(err, ErrCancelled) // also by an earlier cancellation
	switch {
	case !cancelled:
		return err
	case call.byAlias && lookup.mayBecomeFinal(call.account):
		return unknown(fmt.Errorf("a cancellation is final, but %w", errStillValid))
	}
	return nil
}

// cancelVisibleName cancels the payment that the outbox holds under the [settlement.VisibleName], if there is one. That
// is the name without control characters and outer white space, and it means the same payment.
func (n *Network) cancelVisibleName(ctx context.Context, key signingKey, o *order, box Outbox) error {
	err := checkVisibleName(ctx, box, o.name)
	if errors.Is(err, errVisibleName) {
		return n.cancel(ctx, key, n.visibleOrder(o), box)
	}
	return err
}

func tooLate(used *TicketUsedError) error {
	return fmt.Errorf("it is too late to cancel it: %w", alreadyPaid(used))
}
