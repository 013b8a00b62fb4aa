package payment

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// errChanged means that a payment has another transaction now, which has to be asked for.
var errChanged = errors.New("the payment has another transaction")

// settle finds out the outcome of a payment, and keeps it. An error has an exit code, and explains the result that is
// returned with it, if any. A payment that is stored as final is asked for too: the chain may have been restored.
func (s *sender) settle(ctx context.Context, p *tracked, wait bool) (*cli.Sent, error) {
	err := s.awaitFirstSend(p)
	if errors.Is(err, errGone) && p.Name != "" { // a name leaves the outbox only when its transaction has failed
		return s.report(p, settlement.Failed, nil)
	}
	if err != nil {
		return nil, s.undecided(p, err)
	}

	hold := false // the first request does not wait
	for {
		state, err := s.step(ctx, p, hold)
		if errors.Is(err, errChanged) {
			continue
		}
		if !state.Open() {
			return s.report(p, state, err)
		}

		stuck := err != nil || hold || !p.fresh
		notRetried := err != nil && isRefused(p.Entry) && p.refusal == nil // a higher fee would send it unchecked
		if stuck && !notRetried && s.raiseFee(ctx, p, client.Code(err) == string(chain.RefusedFee)) {
			hold = false
			continue
		}

		_, heldBack := errors.AsType[heldBackError](err)
		switch {
		case p.refusal != nil:
			return nil, refusedError(p.refusal)
		case heldBack && p.NeverAccepted():
			return nil, certain(err)
		case errors.Is(err, settlement.ErrNoHistory):
			return sentOf(p, state), unknown(fmt.Errorf("%w: ask another one with --node", err))
		case client.Garbled(err) && ctx.Err() == nil: // ask again
		case err != nil && (ctx.Err() == nil || p.recorded == nil):
			return nil, s.undecided(p, err)
		case !wait:
			return sentOf(p, state), nil
		case ctx.Err() != nil:
			return sentOf(p, state), s.stillPending(ctx, p)
		}
		hold = true
	}
}

// awaitFirstSend rereads an entry that another command may be sending for the first time. That command holds the lock
// until it has stored the answer, and its refusal is certain only if no other command has sent the transaction.
func (s *sender) awaitFirstSend(p *tracked) error {
	if p.State != settlement.Signed || p.answer != nil || p.fetched {
		return nil
	}
	release, _ := s.lock(p)
	release()
	return p.detached
}

// step gets one answer about a payment and records it. It returns what is known then.
func (s *sender) step(ctx context.Context, p *tracked, hold bool) (settlement.State, error) {
	if p.State == settlement.Cancelled {
		return p.State, nil
	}
	if isRefused(p.Entry) && p.refusal == nil && p.answer == nil {
		if err := s.retryRefused(ctx, p); err != nil {
			return settlement.Signed, err
		}
		if p.State == settlement.Failed || p.State == settlement.Cancelled {
			return p.State, nil
		}
	}
	if p.refusal != nil {
		return p.State, p.refusal
	}

	o, err := s.ask(ctx, p, hold)
	if p.State == settlement.Final && prunedAfter(err, p.Height) {
		return p.State, nil // the nonce is used, and no node can say more than the outbox
	}
	if err != nil {
		return p.openState(), err
	}
	return s.record(p, o)
}

// ask returns the outcome of the payment's transaction.
func (s *sender) ask(ctx context.Context, p *tracked, hold bool) (*api.Outcome, error) {
	switch o := p.answer; {
	case o != nil:
		p.answer = nil
		return o, nil
	case p.State == settlement.Cancelling:
		return s.pursueCancellation(ctx, p, hold)
	}
	return s.submit(ctx, p.Raw(), hold)
}

func (s *sender) submit(ctx context.Context, raw []byte, hold bool) (*api.Outcome, error) {
	if hold {
		return s.client.Poll(ctx, raw)
	}
	return s.client.Put(ctx, raw, 0)
}

// prunedAfter reports whether the error is that the nodes' history begins after a height.
func prunedAfter(err error, height uint64) bool {
	e, ok := errors.AsType[*client.Error](err)
	if !ok || e.Code != api.CodePruned {
		return false
	}
	first, known := e.Details["firstHeight"].(float64)
	return !known || uint64(first) > height
}

// retryRefused sends a payment that was refused once more, unless it has to be signed again: then it fails.
func (s *sender) retryRefused(ctx context.Context, p *tracked) error {
	outdated, err := s.isOutdated(ctx, p)
	if err != nil {
		return err
	}
	var objection error
	if !outdated { // a new transaction is checked before it is signed
		objection = s.guardRefused(ctx, p)
	}

	release, changed := s.lock(p)
	defer release()
	if changed {
		return errChanged
	}
	if !isRefused(p.Entry) {
		return nil
	}
	if objection != nil { // only now: another command may have sent the payment during the check
		return objection
	}

	p.wasRefused = true
	if outdated && p.NeverAccepted() {
		s.advance(p, settlement.Failed)
		return nil
	}
	p.State = settlement.Signed // after a crash it must not count as refused
	if err := s.store(p); err != nil {
		return err
	}
	s.sendFirst(ctx, p)
	p.wasRefused = p.State != settlement.Sent
	return nil
}

// isOutdated reports whether a refused payment needs a new transaction: it could displace another payment that has
// got its nonce, its fee is not the one that the command asks for, or its amount depends on the balance.
func (s *sender) isOutdated(ctx context.Context, p *tracked) (bool, error) {
	if !p.NeverAccepted() {
		return false, nil
	}
	if p.signer != nil && transfersAll(p.Entry) {
		return true, nil
	}
	account, err := s.client.Account(ctx, p.Tx().From, false)
	if err != nil {
		return false, err
	}

	fee, err := s.feeOf(account, p.weight())
	otherFee := p.signer != nil && fee != p.Tx().Fee && p.Tx().Kind != chain.TxEnter
	return mayStillHappen(account, p.Tx()) && (otherFee || len(p.Rivals) > 0), err
}

// record moves a payment to the state that follows from a node's report.
func (s *sender) record(p *tracked, o *api.Outcome) (settlement.State, error) {
	otherPayment := o.Status == api.OutcomeReplaced && o.By != nil && s.isOtherPayment(p, &o.By.Tx)

	release, changed := s.lock(p)
	defer release()
	if changed {
		return "", errChanged
	}

	p.recorded = o
	known := settlement.Evidence{
		OtherPayment: otherPayment || o.By != nil && p.IsRival(o.By.Id),
		CameFirst:    o.By != nil && o.By.Id == p.cameFirst,
	}
	next, err := p.State.After(p.Tx(), o, known)
	if errors.Is(err, settlement.ErrNoHistory) {
		return settlement.Signed, err
	}

	cancellationWon := o.By != nil && settlement.IsCancellation(settlement.TxOf(&o.By.Tx))
	if p.Foreign && next == settlement.Cancelled && p.State != next && !cancellationWon {
		next = settlement.Failed // the program that waits for it cannot see a cancellation
	}

	before := p.Height
	switch {
	case next == settlement.Final:
		p.Height = settlement.Paid(o).Height
		s.Remember(s.hash, p.Height)
	case o.Height < p.Height && next.Open():
		return next, err // the node may only be behind the block of the payment
	default:
		p.Height = 0
	}
	if next != p.State || before != p.Height {
		s.advance(p, next)
	}
	return next, err
}

// raiseFee gives a payment the fee of --fee, or the network's new minimum, if that is higher. It reports whether the
// payment has another transaction afterwards. tooLow means that a node has just refused its fee.
func (s *sender) raiseFee(ctx context.Context, p *tracked, tooLow bool) bool {
	tx, ok := s.withHigherFee(ctx, p, tooLow)
	if !ok {
		return false
	}
	raw, err := s.sign(ctx, p.signer, tx)
	if err != nil {
		s.warn("the fee of payment %s cannot be raised: %v", p.Label(), err)
		p.signer = nil
		return false
	}

	release, changed := s.lock(p)
	defer release()
	if changed || !p.State.Pursued() {
		return true // another command has changed or cancelled it
	}
	raised := &tracked{Entry: new(*p.Entry), signer: p.signer, detached: p.detached}
	raised.Replace(tx, raw)
	if err := s.store(raised); err != nil {
		s.warn("the fee of payment %s cannot be raised: %v", p.Label(), err)
		p.signer = nil
		return false
	}
	*p = *raised
	return true
}

// withHigherFee returns the transaction that should replace that of a payment, if there is one.
func (s *sender) withHigherFee(ctx context.Context, p *tracked, tooLow bool) (tx *chain.Tx, ok bool) {
	old := p.Tx()
	mayRaise := p.signer != nil && p.signer.account == old.From && p.State.Pursued() && p.detached == nil
	if !mayRaise || old.Kind == chain.TxEnter || p.refusal != nil && p.Name == "" {
		return nil, false
	}
	if o := p.recorded; o != nil && o.By != nil && !p.Has(o.By.Id) {
		return nil, false // a higher fee would displace the transaction that has its nonce
	}

	account, err := s.client.Account(ctx, old.From, false)
	if err != nil || !tooLow && !mayStillHappen(account, old) {
		return nil, false
	}
	fee, err := s.feeOf(account, p.weight())
	if err != nil || fee <= old.Fee {
		return nil, false
	}

	tx = settlement.WithFee(old, fee)
	if s.fee != "" {
		tx.Fee = fee // never more than was asked for
	}
	if tx.Cost() > uint64(account.Balance) {
		s.warn("the fee of payment %s stays %s POS: the account has only %s", p.Label(), chain.FormatPOS(old.Fee), cli.POS(account.Balance))
		p.signer = nil
		return nil, false
	}
	return tx, true
}
