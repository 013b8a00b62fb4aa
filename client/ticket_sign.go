package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// admit returns an error if the call must not sign or send. It is called while no block has used a ticket of the name, so
// that it never refuses the retry of a payment that is made. mustReread means that it has waited for the first block.
func (c *ticketCall) admit(ctx context.Context, state ticketState) (mustReread bool, err error) {
	beginsAnew := (c.held == nil || c.expired) && !c.mayBecomeFinal(state.account)
	if beginsAnew {
		if err := checkVisibleName(ctx, c.box, c.name); err != nil {
			return false, err
		}
	}

	isUnsigned := c.held == nil && !c.cancels
	switch {
	case c.nameless && !c.isMadeBy(state.Pending):
		err = errNameless
	case isUnsigned && settlement.CancelsTicket(&c.want) && !c.isMadeBy(state.Pending):
		err = errToItself
	case isUnsigned && beginsAnew && c.failed == nil:
		err = settlement.CheckNewName(c.name)
	}

	switch {
	case err != nil:
	case awaitsFirstBlock(state.account):
		_, err = c.net.awaitFirstBlock(ctx, c.want.From)
		mustReread = true
	case state.account.Protocol < chain.Version3:
		err = lacksTickets(state.account)
	}
	if err != nil {
		return false, c.abandon(ctx, err)
	}
	return mustReread, nil
}

var errToItself = errors.New("a transfer with a name to the paying account itself would be a cancellation: " +
	"check To, or send it with 'posnet tx transfer' without --once")

// prepare chooses the transaction that the call sends next, c.held. It is called while no block has used the ticket, the
// nonce that is derived from the payment's name. It keeps the transaction that the call has, or signs and stores a new
// one if [ticketCall.next] returns one. All of them have the same ticket, so at most one becomes final.
func (c *ticketCall) prepare(ctx context.Context, state ticketState) error {
	if c.held != nil && !c.holdsOrder() {
		return c.otherPayment(ctx, state.Pending)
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
		return c.otherPayment(ctx, state.Pending)
	}
	return nil
}

// awaitEqual handles a refusal that a new signature cannot cure. A node's pool holds only one transaction for a ticket,
// so the cause may be that another machine has already sent the same payments. If such a transaction is pending,
// awaitEqual polls it once, and the call continues. Otherwise it returns the error that ends the call.
func (c *ticketCall) awaitEqual(ctx context.Context, pending *api.Transaction) error {
	if !c.isMadeBy(pending) {
		return c.failure(c.refusal)
	}
	return c.await(ctx, pending)
}

// await polls another machine's pending transaction once, which waits a short time for its outcome. It then clears the
// call's refusal. The call learns the outcome when it reads the ticket again.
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

// otherPayment returns the error for a name under which the outbox has stored a different payment than the order. If the
// order's payments are pending all the same, they may still happen, so the outcome is unknown.
func (c *ticketCall) otherPayment(ctx context.Context, pending *api.Transaction) error {
	if c.isMadeBy(pending) {
		return unknown(errors.New("it is pending, but the outbox holds its name for another payment"))
	}
	return c.net.otherPayment(ctx, &c.want, c.held.tx)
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
		return nil, c.lackOfFunds(state.account, tx.Fee)
	}
	return &tx, nil
}

// lackOfFunds returns the refusal that a node would give. Nothing is stored for such a payment, so that a later call knows
// that no node has accepted it.
func (c *ticketCall) lackOfFunds(account *api.Account, fee uint64) error {
	text := fmt.Sprintf("the amount is %s POS and the fee %s POS, but the account %s has %s POS",
		chain.FormatPOS(c.spends()), chain.FormatPOS(fee), account.Address, chain.FormatPOS(uint64(account.Balance)))
	if account.Balance == 0 && c.want.From == c.key.address && !c.cancels {
		text += "; if the key is to pay for another account, set For"
	}
	return &client.Error{Status: http.StatusUnprocessableEntity, Code: string(chain.RefusedBalance), Message: text}
}

// improved returns a replacement for the held transaction, to be signed, or nil if none is needed or the account cannot
// afford it. The replacement has a higher fee and the same expiry. It is needed in three cases:
//
//   - The held fee is below the network's minimum.
//   - The held transaction is a cancellation whose fee is too low to displace the pending payment.
//   - The nodes have refused the held transaction, another key has signed it, and this call has not signed yet.
func (c *ticketCall) improved(state ticketState) *chain.Tx {
	held := decoded(c.held.raw)
	fee := c.leastFee(state.account, state.Pending)

	belowMinimum := held.Tx.Fee < client.Fee(state.account)*held.Weight()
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
	minFee := client.Fee(account)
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

// signAndStore signs tx, writes it to the outbox if there is one, and makes it the held transaction. The write is a
// compare-and-swap, which does nothing if another call has stored a transaction for the name first. So the caller must
// read the outbox again, with [ticketCall.load], before it sends anything.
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

// hold makes s, which may be nil, the transaction to send. If a node may have accepted the one that it replaces, that one
// can still become final. It is then recorded as in flight, so that a later error is reported as an unknown outcome, and
// not as a refusal.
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

// load reads the outbox's transaction for the name, if there is one, verifies it, and makes it the one to send.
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
		c.withNonce = &stored{raw: raw, tx: tx}
		return errOtherNonce
	case tx.Nonce != c.want.Nonce:
		return unknown(errors.New("the outbox has a transaction with the ticket of another name for it"))
	}
	c.hold(&stored{raw: raw, tx: tx})
	return nil
}

// lastLookup is how long the outbox may take for the lookup that precedes an error, also after the caller's deadline.
const lastLookup = 5 * time.Second

// abandon returns the error of a call that cannot continue because of cause, such as a failure to sign or to store. It
// reads the outbox once more, even if ctx has ended. If a transaction was stored there meanwhile, another call may send
// it, so the outcome is unknown instead of refused.
func (c *ticketCall) abandon(ctx context.Context, cause error) error {
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastLookup)
	defer cancel()

	if err := c.load(last); err != nil {
		return fmt.Errorf("%w (after: %v)", err, cause)
	}
	return c.failure(cause)
}
