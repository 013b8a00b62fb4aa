package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/staking"
)

// sendFirst sends a stored transaction that no node has accepted, and records the answer. The caller holds the lock of
// the outbox, so no other call can send the transaction meanwhile. A refusal therefore proves that no node has it.
func (p *tracked) sendFirst(ctx context.Context) {
	ctx, cancel := context.WithTimeoutCause(ctx, lockedRequestTimeout, errLockedTimeout)
	defer cancel()

	outcome, earlier, err := p.call.nodes.PutNew(ctx, p.Raw())
	switch {
	case err == nil:
		p.newOutcome = outcome
		if p.choseNonce {
			p.cameFirst = earlier
		}
		if outcome.Status == api.OutcomePending {
			p.State = settlement.Sent // later calls skip its nonce, also at a node that has not received it
			p.storeOrWarn()
		}
	case client.Blocked(err) && ctx.Err() == nil:
		p.blocked = err
	case client.NotAccepted(err):
		p.recordRefusal(err)
	}
}

// recordRefusal records that the transaction cannot become final as things are. The caller holds the lock.
func (p *tracked) recordRefusal(refusal error) {
	p.refusal = refusal
	p.State = settlement.Refused
	if p.Name == "" {
		p.removeOrWarn()
	} else {
		p.storeOrWarn()
	}
}

// explainRefusal is the error of a payment that the nodes have refused in this call.
func (p *tracked) explainRefusal(ctx context.Context) error {
	if paid := client.RefusedInvoice(p.Tx(), p.refusal); paid != nil {
		return AsRefused(p.call.invoiceRefusal(ctx, p.Tx(), *paid, false))
	}
	return refusedError(p.refusal)
}

// retryRefused retries a payment that the nodes refused earlier, by sending the stored transaction again. If the payment
// needs a new transaction instead (see isOutdated), it sends nothing and marks the payment as failed. That frees the
// name, so that [Engine.Pay] can sign again.
func (p *tracked) retryRefused(ctx context.Context) error {
	outdated, err := p.isOutdated(ctx)
	if err != nil {
		return err
	}
	var obstacle error
	if !outdated { // an outdated transaction is not sent, and its replacement gets its own check
		obstacle = p.checkRefused(ctx)
	}

	release, changed := p.lock()
	defer release()
	if changed {
		return errChanged
	}
	if !isRefused(p.Entry) {
		return nil
	}
	// Report this only now, under the lock: if another call has sent the payment during the check, it is not refused.
	if obstacle != nil {
		return obstacle
	}

	p.wasRefused = true
	if outdated && p.NeverAccepted() {
		p.advance(settlement.Failed)
		return nil
	}
	p.State = settlement.Signed // after a crash it must not count as refused
	if err := p.store(); err != nil {
		return err
	}
	p.sendFirst(ctx)
	p.wasRefused = p.State != settlement.Sent
	return nil
}

// isOutdated reports whether a payment that no node has ever accepted must be signed again rather than resent. There are
// two reasons: its fee differs from the one that this call would pay; or another payment has been given its nonce since,
// and resending could displace that one.
//
// Only an order that would get an ordinary nonce again qualifies. A ticket could pay beside the refused transaction,
// which stays valid.
func (p *tracked) isOutdated(ctx context.Context) (bool, error) {
	if !p.NeverAccepted() || !p.call.order.NeedsOutbox() {
		return false, nil
	}
	account, err := p.call.nodes.Account(ctx, p.Tx().From, false)
	if err != nil {
		return false, err
	}

	fee, err := p.call.feeOf(account, p.weight())
	otherFee := p.signer != nil && fee != p.Tx().Fee && p.Tx().Kind != chain.TxEnter
	return MayStillHappen(account, p.Tx()) && (otherFee || len(p.Rivals) > 0), err
}

// unsentError is why a stored payment is not sent again, and so stays refused.
type unsentError struct{ error }

// checkRefused checks a refused payment that is about to be sent again. It must pass [Terms.KeepsQuorum], and must not
// displace a pending payment that has been given its nonce since the refusal.
func (p *tracked) checkRefused(ctx context.Context) error {
	tx := p.Tx()
	mayDisplace := p.NeverAccepted() && len(p.Rivals) > 0
	if !mayDisplace && !staking.Affects(tx.Kind) {
		return nil
	}
	account, err := p.call.nodes.Account(ctx, tx.From, false)
	if err != nil {
		return err
	}
	if !MayStillHappen(account, tx) {
		return nil // sending it only asks for its outcome
	}

	if mayDisplace {
		if rival := p.resendRival(ctx); rival != nil {
			return unsentError{fmt.Errorf("payment %s was not sent: the pending transaction %s has its nonce. "+
				"Repeat this command when that is final", p.Label(), rival.ID())}
		}
	}
	if !staking.Affects(tx.Kind) {
		return nil
	}
	if err := p.call.checkQuorum(ctx, account, tx); err != nil {
		return unsentError{err}
	}
	return nil
}

// raiseFee signs the payment again with the order's fee, or else the network's minimum, if that is higher than its
// present fee, and stores the result. The nonce stays the same. It returns true if the caller must start its step again:
// the fee was raised, or another call has changed or cancelled the payment meanwhile. tooLow means that a node has just
// refused the transaction because of its fee.
func (p *tracked) raiseFee(ctx context.Context, tooLow bool) bool {
	tx, ok := p.withHigherFee(ctx, tooLow)
	if !ok {
		return false
	}
	raw, err := p.call.sign(ctx, tx)
	if err != nil {
		p.call.warn("the fee of payment %s cannot be raised: %v", p.Label(), err)
		p.signer = nil
		return false
	}

	release, changed := p.lock()
	defer release()
	if changed || !p.State.Pursued() {
		return true // another call has changed or cancelled it
	}
	raised := &tracked{call: p.call, Entry: new(*p.Entry), signer: p.signer, unwritable: p.unwritable}
	raised.Replace(tx, raw)
	if err := raised.store(); err != nil {
		p.call.warn("the fee of payment %s cannot be raised: %v", p.Label(), err)
		p.signer = nil
		return false
	}
	*p = *raised
	return true
}

// withHigherFee returns the transaction that should replace that of a payment, if there is one.
func (p *tracked) withHigherFee(ctx context.Context, tooLow bool) (tx *chain.Tx, ok bool) {
	old := p.Tx()
	mayRaise := p.signer != nil && p.signer.Account == old.From && p.State.Pursued() && p.unwritable == nil
	if !mayRaise || old.Kind == chain.TxEnter || p.refusal != nil && p.Name == "" {
		return nil, false
	}
	if o := p.lastOutcome; o != nil && o.By != nil && !p.Has(o.By.Id) {
		return nil, false // a higher fee would displace the transaction that has its nonce
	}

	account, err := p.call.nodes.Account(ctx, old.From, false)
	if err != nil || !tooLow && !MayStillHappen(account, old) {
		return nil, false
	}
	tx, err = p.call.replacement(account, old, p.Label())
	if err != nil {
		p.call.warn("%v", err)
		p.signer = nil
	}
	return tx, tx != nil
}
