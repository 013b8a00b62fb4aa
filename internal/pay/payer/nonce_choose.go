package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// complete returns the order's transaction with the fields that depend on the chain: an ordinary nonce, the fee and the
// expiry. inFlight are the outbox's payments whose outcome is unknown.
func (d newPayment) complete(ctx context.Context, inFlight []*outbox.Entry) (*chain.Tx, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockedRequestTimeout, errLockedTimeout)
	defer cancel()

	tx := d.order.Tx
	account, err := d.nodes.Account(ctx, tx.From, false)
	if err != nil {
		return nil, err
	}
	d.readLosses(ctx)
	if err := d.completeForOneKey(ctx, account, &tx); err != nil {
		return nil, err
	}
	tx.Nonce = d.order.Nonce
	if tx.Nonce == 0 {
		tx.Nonce = d.nextNonce(ctx, account, inFlight)
	}
	if err := d.fillIn(ctx, account, inFlight, &tx); err != nil {
		return nil, err
	}

	switch {
	case d.order.Name != "":
	case d.order.Nonce != 0:
		return &tx, d.inheritExpiry(ctx, account, inFlight, &tx)
	case d.order.Summary == "" && !d.order.Insists:
		return &tx, d.refuseEqual(account, inFlight)
	}
	return &tx, nil
}

// refuseEqual fails while an equal payment may become final. The order is then most likely its retry, so the outcome is
// unknown: after a refusal, a script would repeat it when the first is final.
func (d newPayment) refuseEqual(account *api.Account, inFlight []*outbox.Entry) error {
	for _, e := range inFlight {
		if !isRefused(e) && MayStillHappen(account, e.Tx()) && samePayment(e, &d.order) {
			return AsUnknown(fmt.Errorf("nothing was sent, because an equal payment may still happen. Give --insist to make a "+
				"second one. Otherwise do not repeat this command, and finish the first: %s", d.engine.ResumeCommand(e.Label())))
		}
	}
	return nil
}

// nextNonce returns the lowest nonce that no accepted payment uses. It resends the payments that this node lacks,
// because the new one would wait for them. If the nodes now refuse one of them, its nonce is free.
func (d newPayment) nextNonce(ctx context.Context, account *api.Account, inFlight []*outbox.Entry) uint64 {
	held := map[uint64]bool{}
	for _, e := range inFlight {
		var raw []byte
		switch e.State {
		case settlement.Sent:
			raw = e.Raw()
		case settlement.Cancelling:
			raw = e.RawCancellation()
		}
		tx := e.Tx()
		if len(raw) == 0 || tx.Nonce < account.NextNonce || !MayStillHappen(account, tx) {
			continue
		}

		_, err := d.nodes.Put(ctx, raw, 0) // 'posnet tx resume' reports the outcome
		if !client.NotAccepted(err) {
			held[tx.Nonce] = true
		}
	}

	next := account.NextNonce
	for held[next] {
		next++
	}
	return next
}

// inheritExpiry handles a user who raises the fee of a payment by sending it again with --nonce. The new transaction
// gets the validUntil of the equal one that it replaces, unless the order has its own expiry. A program that waits for
// the original recognises the replacement as the same payment only by that value.
func (d newPayment) inheritExpiry(ctx context.Context, account *api.Account, inFlight []*outbox.Entry, tx *chain.Tx) error {
	if d.order.Expiry.Given {
		return nil
	}

	var originals []*chain.Tx
	for _, e := range inFlight {
		originals = append(originals, e.Tx())
	}
	// The original may be pending at the node, unless its nonce is already final, or is NextNonce, which is free.
	if account.Nonce < tx.Nonce && tx.Nonce != account.NextNonce {
		pending, err := PendingWithNonce(ctx, d.nodes, tx.From, tx.Nonce)
		if err != nil {
			return err
		}
		if pending != nil {
			originals = append(originals, settlement.TxOf(pending))
		}
	}

	for _, original := range originals {
		replaces := original.From == tx.From && original.Nonce == tx.Nonce && original.Fee != tx.Fee
		if replaces && settlement.Equal(original, tx) && !client.Expired(account, original.ValidUntil) {
			tx.ValidUntil = original.ValidUntil
		}
	}
	return nil
}
