package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// prepare makes sure that the call holds a transaction that is worth sending, while the ticket is unused.
func (c *ticketCall) prepare(ctx context.Context, state ticketState) error {
	beginsAnew := (c.held == nil || c.expired) && !c.mayBecomeFinal(state.account)
	if beginsAnew {
		if err := checkVisibleName(ctx, c.box, c.name); err != nil {
			return err
		}
	}
	if state.account.Protocol < chain.Version3 {
		return c.failure(errNoTickets)
	}
	if c.held != nil && !c.holdsOrder() {
		return c.otherPayment(state.Pending)
	}

	tx, err := c.next(ctx, state)
	switch {
	case err != nil:
		return c.abandon(ctx, err)
	case tx == nil && c.refusal != nil:
		return c.awaitEqual(ctx, state.Pending)
	case tx == nil:
		return nil
	}

	if err := c.signAndStore(ctx, tx); err != nil {
		return c.abandon(ctx, err)
	}
	if err := c.load(ctx); err != nil { // another call may have stored its transaction first
		return err
	}
	if !c.holdsOrder() {
		return c.otherPayment(state.Pending)
	}
	return nil
}

// awaitEqual ends a refused call, unless another machine's transaction with the same payments is pending: a pool holds
// only one transaction for a ticket. It then waits for one answer about that transaction, and the call continues.
func (c *ticketCall) awaitEqual(ctx context.Context, pending *api.Transaction) error {
	if !c.isMadeBy(pending) {
		return c.failure(c.refusal)
	}
	return c.await(ctx, pending)
}

// await waits for one answer about another machine's transaction.
func (c *ticketCall) await(ctx context.Context, pending *api.Transaction) error {
	outcome, err := c.node.Poll(ctx, chain.Encode(settlement.SignedOf(&pending.Tx)))
	c.delay.note(outcome)
	if err != nil {
		return unknown(fmt.Errorf("wait for transaction %s, which has its ticket: %w", pending.Id, err))
	}
	c.refusal = nil
	return nil
}

// isMadeBy reports whether a pending transaction, which may be nil, makes the order's payments.
func (o *order) isMadeBy(pending *api.Transaction) bool {
	return pending != nil && settlement.SamePayments(settlement.TxOf(&pending.Tx), &o.want)
}

var errNoTickets = errors.New("tickets, assets and deals need protocol version 3, which this chain has not reached")

// otherPayment is the error of an order whose name the outbox holds for another one.
func (c *ticketCall) otherPayment(pending *api.Transaction) error {
	if c.isMadeBy(pending) {
		return unknown(errors.New("it is pending, but the outbox holds its name for another payment"))
	}
	return ErrOtherPayment
}

// next returns the transaction to sign, or nil if signing would not help.
func (c *ticketCall) next(ctx context.Context, state ticketState) (*chain.Tx, error) {
	switch {
	case c.key == nil && c.expired:
		return nil, ErrExpired
	case c.key == nil:
		return nil, nil
	case c.held != nil && !c.expired:
		return c.improved(state), nil
	}

	tx := c.want
	tx.Fee = c.leastFee(state.account, state.Pending)
	tx.ValidUntil = client.Expiry(state.account)
	if err := c.confirmAssets(ctx, c.net.assetNames); err != nil {
		return nil, err
	}
	if balance := uint64(state.account.Balance); c.cancels && balance == tx.Fee {
		return settlement.WithoutPOS(&tx, balance, c.net.validator), nil
	}
	if !affords(state.account, c.spends(), tx.Fee) {
		return nil, lackOfFunds(state.account, c.spends(), tx.Fee)
	}
	return &tx, nil
}

// improved returns the held transaction for a new signature, if its fee has become too low, or if it is refused and
// another key has signed it. The expiry stays.
func (c *ticketCall) improved(state ticketState) *chain.Tx {
	held := decoded(c.held.raw)
	fee := c.leastFee(state.account, state.Pending)

	belowMinimum := held.Tx.Fee < client.Fee(state.account, c.net.minFee)*held.Weight()
	outbid := c.cancels && held.Tx.Fee < fee
	ofOtherKey := c.refusal != nil && !c.signed && held.Signers()[0].Key != c.key.address
	if !belowMinimum && !outbid && !ofOtherKey {
		return nil
	}

	tx := settlement.WithFee(&held.Tx, fee)
	if !affords(state.account, c.spends(), tx.Fee) {
		return nil
	}
	return tx
}

// leastFee is the fee of a transaction that this call signs now.
func (c *ticketCall) leastFee(account *api.Account, pending *api.Transaction) uint64 {
	minFee := client.Fee(account, c.net.minFee)
	weight := settlement.WeightFor(&c.want, c.key.address)
	if c.cancels {
		return settlement.CancellationFee(minFee, weight, pending)
	}
	return max(c.fee, minFee*weight)
}

// isAffordable reports whether an account can pay for the order, at the least fee. It needs the key.
func (c *ticketCall) isAffordable(account *api.Account) bool {
	return affords(account, c.spends(), c.leastFee(account, nil))
}

// signAndStore replaces the held transaction by tx, also in the outbox unless another call was first.
func (c *ticketCall) signAndStore(ctx context.Context, tx *chain.Tx) error {
	c.signed = true
	raw, err := c.key.signTx(ctx, c.net.genesis, tx)
	if err != nil {
		return err
	}

	if c.box != nil {
		if err := c.box.Put(ctx, c.name, raw, c.heldBytes()); err != nil {
			return fmt.Errorf("store it in the outbox: %w", err)
		}
	}
	c.hold(&stored{raw: raw, tx: tx, unaccepted: true})
	return nil
}

// hold makes s, which may be nil, the transaction to send. Its predecessor may still become final.
func (c *ticketCall) hold(s *stored) {
	if c.holdsOrder() && !c.held.unaccepted && !c.expired {
		c.net.inFlight.add(c.ticket(), c.held.tx)
	}
	c.held = s
	c.expired = false
	c.refusal = nil
}

// heldBytes is what the call expects the outbox to have.
func (c *ticketCall) heldBytes() []byte {
	if c.held == nil {
		return c.failed
	}
	return c.held.raw
}

// load holds the transaction that the outbox has for the name, if there is one.
func (c *ticketCall) load(ctx context.Context) error {
	if c.box == nil {
		return nil
	}

	raw, err := c.box.Get(ctx, c.name)
	switch {
	case err != nil:
		return unknown(fmt.Errorf("look it up in the outbox: %w", err))
	case bytes.Equal(raw, c.heldBytes()):
		return nil
	case len(raw) == 0:
		return unknown(errors.New("it has disappeared from the outbox"))
	}

	tx, err := settlement.Verify(c.net.genesis, raw)
	switch {
	case err != nil:
		return unknown(fmt.Errorf("the outbox has an unusable transaction for it: %w", err))
	case !chain.IsTicket(tx.Nonce):
		return errOtherNonce
	case tx.Nonce != c.want.Nonce:
		return unknown(errors.New("the outbox has a transaction with the ticket of another name for it"))
	}
	c.hold(&stored{raw: raw, tx: tx})
	return nil
}

// abandon is the error of a call that could not sign or store. If the outbox has changed meanwhile, another call may
// send what it holds now.
func (c *ticketCall) abandon(ctx context.Context, cause error) error {
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastLookup)
	defer cancel()

	if err := c.load(last); err != nil {
		return fmt.Errorf("%w (after: %v)", err, cause)
	}
	return c.failure(cause)
}
