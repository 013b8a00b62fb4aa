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

// sendAndReport sends a transaction whose nonce is a ticket, and reports its outcome. Another transaction may use the
// ticket first, such as a retry from another machine. isFulfilledBy reports whether that one makes the same payment,
// which then counts as paid.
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

// storeAndSend stores a transaction in the outbox with the given state, and only then sends it. With wait, it polls
// until the transaction is no longer pending, or ctx ends. It returns a node's last answer, if there was one. An error
// says whether the payment may have happened.
func (t *ticket) storeAndSend(
	ctx context.Context, signed *chain.SignedTx, state settlement.State, wait bool,
) (last *api.Outcome, _ error) {
	t.call.order.Preread = nil // a refusal or a conflict makes the call read the ticket again, and that answer must be new

	before := t.Ticket
	t.State = state
	t.Awaited = t.call.order.Wait
	t.SetSigned(signed)
	if before.Transaction == "" || before.State == settlement.Refused || before.State == settlement.Failed {
		// The record has no earlier transaction that a recovery could have undone, so it gets the chain's current
		// losses. Any other record keeps its old list until recordAcceptance, so that FindLost still reports it if no
		// node accepts this transaction.
		t.Losses = t.call.losses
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

// recordAcceptance updates the record after a node has reported its transaction as pending. If a recovery has undone an
// earlier block with it, the record still has that height, or lacks that loss. Updating both marks the transaction as
// sent again since the loss.
func (t *ticket) recordAcceptance() {
	if t.Height == 0 && len(t.call.losses.Since(t.Losses)) == 0 {
		return
	}
	t.Height = 0
	t.Losses = t.call.losses
	t.storeOrWarn()
}

// recordRefusal records that the nodes have refused the transaction that storeAndSend has just stored. That write has
// replaced earlierTx, if there was one. It is restored if a node may have accepted it, or if the name was cancelled and
// a recovery has undone that: in both cases the outbox must not forget it.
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

// checkQuorumOfUnsent calls [Terms.KeepsQuorum] before a transaction that was signed earlier is sent, because the
// validator set may have changed since. It skips the check if the transaction does not affect that set, or if a node
// may have accepted a transaction with the ticket already.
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
