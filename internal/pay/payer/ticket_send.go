package payer

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/node/staking"
)

// sendAndReport sends a transaction with a ticket and reports its outcome. isFulfilledBy recognises another one that
// does the same.
func (t *ticket) sendAndReport(
	ctx context.Context, signed *chain.SignedTx, isFulfilledBy func(*chain.Tx) bool, wait bool,
) (*Sent, error) {
	o, err := t.storeAndSend(ctx, signed, settlement.Sent, wait)
	if o == nil {
		return nil, err
	}
	if used := settlement.UseOf(o); used != nil {
		return t.reportUsed(used, isFulfilledBy)
	}

	sent := t.sent(&signed.Tx, o.Status)
	if o.Status == api.OutcomeExpired {
		t.advance(settlement.Failed)
		sent.PayAgain = true
		return sent, expiredError(t)
	}
	return sent, err
}

// storeAndSend stores a transaction with a state, and sends it. With wait, it polls until the outcome is certain. It
// returns the last outcome, if there was one. An error carries an outcome.
func (t *ticket) storeAndSend(
	ctx context.Context, signed *chain.SignedTx, state settlement.State, wait bool,
) (last *api.Outcome, _ error) {
	before := t.Ticket
	t.State = state
	t.Awaited = t.call.order.Wait
	t.SetSigned(signed)
	if before.Transaction == "" || before.State == settlement.Refused || before.State == settlement.Failed {
		t.Losses = t.call.losses // otherwise a lost transaction stays listed until a node has accepted it
	}
	if err := t.store(); err != nil {
		return nil, t.classify(err)
	}

	raw := chain.Encode(signed)
	for longPoll := false; ; longPoll = true {
		o, err := t.call.submit(ctx, raw, longPoll)
		t.refused = client.Refused(err)
		if err == nil && o.Status == api.OutcomePending {
			t.recordAcceptance()
		}
		switch {
		case err == nil && (o.Status != api.OutcomePending || !wait):
			return o, nil
		case err == nil:
			last = o
		case client.NotAccepted(err) && !longPoll:
			return nil, t.recordRefusal(before.State, before.Transaction, err)
		case ctx.Err() == nil && client.Garbled(err): // ask again
		case ctx.Err() == nil || last == nil:
			return nil, Undecided(err)
		}

		t.mayBeAccepted = true
		if ctx.Err() != nil {
			return last, t.call.notFinalError(ctx, signed.Tx.ID(), repeatSafely)
		}
	}
}

// recordAcceptance records that a node has accepted a transaction whose earlier block is lost.
func (t *ticket) recordAcceptance() {
	if t.Height == 0 && len(t.call.losses.Since(t.Losses)) == 0 {
		return
	}
	t.Height = 0
	t.Losses = t.call.losses
	t.storeOrWarn()
}

// recordRefusal records that no node has accepted the stored transaction. An earlier one takes its place again if a
// node may have accepted that, or if it is a lost cancellation.
func (t *ticket) recordRefusal(earlier settlement.State, earlierTx string, refusal error) error {
	if earlierTx == "" || !earlier.MayHaveHappened() && earlier != settlement.Cancelled {
		t.advance(settlement.Refused)
	} else {
		t.State = earlier
		t.Transaction = earlierTx
		t.storeOrWarn()
	}

	if t.mayBeAccepted {
		return Undecided(errors.Join(refusal, errors.New("an earlier transaction with its name may still become final")))
	}
	return refusedError(refusal)
}

// checkQuorumOfUnsent applies [Terms.KeepsQuorum] to a transaction with a ticket that was signed earlier, and that no
// node has.
func (t *ticket) checkQuorumOfUnsent(ctx context.Context, tx *chain.Tx) error {
	if t.mayBeAccepted || !staking.Affects(tx.Kind) || settlement.IsCancellation(tx) {
		return nil
	}
	if err := t.call.checkQuorum(ctx, t.sender, tx); err != nil {
		return AsRefused(err)
	}
	return nil
}

func expiredError(t *ticket) error {
	err := fmt.Errorf("the transaction of %s has expired, and its name is unused: pay again with the same --once name",
		t.label)
	return AsFailed(err)
}
