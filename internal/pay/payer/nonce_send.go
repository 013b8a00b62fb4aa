package payer

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/staking"
)

// sendFirst sends a stored transaction that no node has accepted, and records the answer. The caller holds the lock of
// the outbox, so that no other call sends it meanwhile and a refusal is certain.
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
		p.refusal = err
		p.State = settlement.Refused
		if p.Name == "" {
			p.removeOrWarn()
		} else {
			p.storeOrWarn()
		}
	}
}

// retryRefused sends a payment that was refused once more, unless it has to be signed again: then it fails.
func (p *tracked) retryRefused(ctx context.Context) error {
	outdated, err := p.isOutdated(ctx)
	if err != nil {
		return err
	}
	var quorumErr error
	if !outdated { // a new transaction is checked before it is signed
		quorumErr = p.checkQuorumOfRefused(ctx)
	}

	release, changed := p.lock()
	defer release()
	if changed {
		return errChanged
	}
	if !isRefused(p.Entry) {
		return nil
	}
	if quorumErr != nil { // only now: another call may have sent the payment during the check
		return quorumErr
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

// isOutdated reports whether a refused payment needs a new transaction: it could displace another payment that has
// got its nonce, its fee is not the one that the call asks for, or its amount depends on the balance.
func (p *tracked) isOutdated(ctx context.Context) (bool, error) {
	if !p.NeverAccepted() {
		return false, nil
	}
	if p.signer != nil && transfersAll(p.Entry) {
		return true, nil
	}
	account, err := p.call.nodes.Account(ctx, p.Tx().From, false)
	if err != nil {
		return false, err
	}

	fee, err := p.call.feeOf(account, p.weight())
	otherFee := p.signer != nil && fee != p.Tx().Fee && p.Tx().Kind != chain.TxEnter
	return MayStillHappen(account, p.Tx()) && (otherFee || len(p.Rivals) > 0), err
}

// quorumError is the error of [Terms.KeepsQuorum] for a stored payment, which stays refused.
type quorumError struct{ error }

// checkQuorumOfRefused applies [Terms.KeepsQuorum] to a refused payment that is about to be sent again.
func (p *tracked) checkQuorumOfRefused(ctx context.Context) error {
	tx := p.Tx()
	if !staking.Affects(tx.Kind) {
		return nil
	}
	account, err := p.call.nodes.Account(ctx, tx.From, false)
	if err != nil {
		return err
	}
	if !MayStillHappen(account, tx) {
		return nil // sending it only asks for its outcome
	}

	if err := p.call.checkQuorum(ctx, account, tx); err != nil {
		return quorumError{err}
	}
	return nil
}

// raiseFee signs a payment with the order's fee, or the network's minimum, if that is higher. It reports whether the
// payment has another transaction afterwards. tooLow means that a node has just refused its fee.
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
