package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// errChanged tells the caller to start its step again, because what it knew is outdated. Either another call has
// changed the payment in the outbox, for example by raising its fee, or a recovery may have undone the block that a
// node's answer was about.
var errChanged = errors.New("the payment has another transaction")

// settle finds out the outcome of a payment with an ordinary nonce, and stores it in the outbox. With wait, it retries
// until the outcome is certain or ctx ends. It asks the chain even if the outbox has an outcome already, because a
// recovery may have undone that block.
//
// An error says whether the payment may have happened. It can come together with a result, such as a payment that is
// still pending at the timeout.
func (p *tracked) settle(ctx context.Context, wait bool) (*Sent, error) {
	err := p.awaitFirstSend()
	if errors.Is(err, errGone) && p.Name != "" { // a name leaves the outbox only when its transaction has failed
		return p.report(settlement.Failed, nil)
	}
	if err != nil {
		return nil, p.undecided(err)
	}

	longPoll := false // the first request does not wait
	for {
		state, err := p.step(ctx, longPoll)
		if errors.Is(err, errChanged) {
			continue
		}
		if !state.Open() {
			return p.report(state, err)
		}

		stuck := err != nil || longPoll || !p.choseNonce
		// If the entry is still marked as refused, but no node has refused it in this call, retryRefused has failed
		// before sending it, for example in the quorum check. Such a payment is not signed with a higher fee.
		notRetried := err != nil && isRefused(p.Entry) && p.refusal == nil
		if stuck && !notRetried && p.raiseFee(ctx, client.Code(err) == string(chain.RefusedFee)) {
			longPoll = false
			continue
		}

		_, unsent := errors.AsType[unsentError](err)
		switch {
		case p.refusal != nil:
			return nil, p.explainRefusal(ctx)
		case unsent && p.NeverAccepted():
			return nil, AsRefused(err)
		case errors.Is(err, settlement.ErrNoHistory):
			return sentOf(p, state), AsUnknown(fmt.Errorf("%w: ask another one with --node", err))
		case client.Garbled(err) && ctx.Err() == nil: // ask again
		case err != nil && (ctx.Err() == nil || p.lastOutcome == nil):
			return nil, p.undecided(err)
		case !wait:
			return sentOf(p, state), nil
		case ctx.Err() != nil:
			return sentOf(p, state), p.call.notFinalError(ctx, p.ID, p.nextStep())
		}
		longPoll = true
	}
}

// awaitFirstSend waits for another call that may be sending this entry for the first time, and then rereads the entry.
// That call holds the outbox's lock until it has stored the node's answer. If this call sent the transaction meanwhile,
// the other could report a refusal although a node has accepted the payment.
func (p *tracked) awaitFirstSend() error {
	if p.State != settlement.Signed || p.newOutcome != nil || p.fetched {
		return nil
	}
	release, _ := p.lock()
	release()
	return p.unwritable
}

// step gets one answer about a payment and records it. It returns what is known then.
func (p *tracked) step(ctx context.Context, longPoll bool) (settlement.State, error) {
	p.call.readLosses(ctx)
	if p.State == settlement.Cancelled {
		found, err := p.call.checkEntry(ctx, p.Entry)
		switch {
		case err != nil:
			return settlement.Cancelling, err
		case found.state == NameCancelled:
			return p.State, nil
		case found.state != NamePaid:
			return p.State, p.call.lostCancellation(p.Label(), p.Losses, p.Height, found.rival != nil)
		}
	}
	if isRefused(p.Entry) && p.refusal == nil && p.newOutcome == nil {
		if err := p.retryRefused(ctx); err != nil {
			return settlement.Signed, err
		}
		if p.State == settlement.Failed || p.State == settlement.Cancelled {
			return p.State, nil
		}
	}
	if p.refusal != nil {
		return p.State, p.refusal
	}

	o, err := p.ask(ctx, longPoll)
	if client.RefusedInvoice(p.Tx(), err) != nil && p.State.Pursued() && p.Height == 0 {
		return p.endByInvoice(ctx, err)
	}
	endedEarlier := err == nil && o.Status != api.OutcomePending && !p.seenUnfinished
	if endedEarlier && p.call.learnsOfLoss(ctx) {
		return "", errChanged
	}
	if p.State == settlement.Final && prunedAfter(err, p.Height) && !p.mayBeUndone() {
		return p.State, nil // the nodes have pruned its block, so the stored outcome stands
	}
	if err != nil {
		return p.openState(), err
	}
	return p.record(o)
}

// endByInvoice ends a payment that a node may have accepted, because a name has paid its invoice first.
func (p *tracked) endByInvoice(ctx context.Context, refusal error) (settlement.State, error) {
	if p.call.learnsOfLoss(ctx) {
		return "", errChanged
	}
	release, changed := p.lock()
	defer release()
	if changed {
		return "", errChanged
	}
	p.recordRefusal(refusal)
	return p.State, refusal
}

// ask returns the outcome of the payment's transaction.
func (p *tracked) ask(ctx context.Context, longPoll bool) (*api.Outcome, error) {
	switch o := p.newOutcome; {
	case o != nil:
		p.newOutcome = nil
		return o, nil
	case p.State == settlement.Cancelling:
		return cancellation{p}.sendCancellation(ctx, longPoll)
	case p.blocked != nil:
		return nil, p.blocked
	}
	return p.call.submit(ctx, p.Raw(), longPoll)
}

// record moves a payment to the state that follows from a node's report.
func (p *tracked) record(o *api.Outcome) (settlement.State, error) {
	otherPayment := o.Status == api.OutcomeReplaced && o.By != nil && p.isOtherPayment(&o.By.Tx)

	if o.Status == api.OutcomePending {
		p.seenUnfinished = true
	}

	release, changed := p.lock()
	defer release()
	if changed {
		return "", errChanged
	}

	p.lastOutcome = o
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
		// Another program has signed this payment, and it has ended without a cancellation in a block. That program
		// sees only a failed transaction, and may sign the payment again, so it must not be reported as cancelled.
		next = settlement.Failed
	}

	before := p.Height
	switch {
	case next == settlement.Final:
		p.Height = settlement.Paid(o).Height
		p.call.engine.reached(p.Height)
	case next == settlement.Cancelled && o.By != nil:
		p.Height = o.By.Height
	case o.Height < p.Height && next.Open() && !p.mayBeUndone():
		return next, err // keep the stored outcome: the node may just not have that block yet
	default:
		p.Height = 0
	}
	hasNewLoss := len(p.call.losses.Since(p.Losses)) > 0
	if hasNewLoss {
		p.Losses = p.call.losses
	}
	if next != p.State || before != p.Height || hasNewLoss {
		p.advance(next)
	}
	return next, err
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
