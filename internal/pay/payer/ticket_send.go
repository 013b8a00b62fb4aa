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

// follow sends a transaction with a ticket and reports its outcome. isMadeBy recognises another one that does the same.
func (t *ticket) follow(
	ctx context.Context, signed *chain.SignedTx, isMadeBy func(*chain.Tx) bool, wait bool,
) (*Sent, error) {
	o, err := t.pursue(ctx, signed, settlement.Sent, wait)
	if o == nil {
		return nil, err
	}
	if used := settlement.UseOf(o); used != nil {
		return t.reportUsed(used, isMadeBy)
	}

	sent := t.sent(&signed.Tx, o.Status)
	if o.Status == api.OutcomeExpired {
		t.advance(settlement.Failed)
		sent.PayAgain = true
		return sent, expiredError(t)
	}
	return sent, err
}

// pursue stores a transaction in a state and sends it, with wait until it is decided. It returns the last outcome, if there
// was one. An error is judged.
func (t *ticket) pursue(
	ctx context.Context, signed *chain.SignedTx, state settlement.State, wait bool,
) (last *api.Outcome, _ error) {
	before := t.Ticket
	t.State = state
	t.Awaited = t.call.order.Wait
	t.SetSigned(signed)
	if err := t.store(); err != nil {
		return nil, t.failed(err)
	}

	raw := chain.Encode(signed)
	for hold := false; ; hold = true {
		o, err := t.call.submit(ctx, raw, hold)
		t.refused = client.Refused(err)
		switch {
		case err == nil && (o.Status != api.OutcomePending || !wait):
			return o, nil
		case err == nil:
			last = o
		case client.NotAccepted(err) && !hold:
			return nil, t.recordRefusal(before.State, before.Transaction, err)
		case ctx.Err() == nil && client.Garbled(err): // ask again
		case ctx.Err() == nil || last == nil:
			return nil, Undecided(err)
		}

		t.doubt = true
		if ctx.Err() != nil {
			return last, t.call.notFinal(ctx, signed.Tx.ID(), repeatSafely)
		}
	}
}

// recordRefusal records that no node has accepted the stored transaction. An earlier one takes its place again if a
// node may have accepted that.
func (t *ticket) recordRefusal(earlier settlement.State, earlierTx string, refusal error) error {
	if earlierTx == "" || !earlier.MayHaveHappened() {
		t.advance(settlement.Refused)
	} else {
		t.State = earlier
		t.Transaction = earlierTx
		t.keep()
	}

	if t.doubt {
		return Undecided(errors.Join(refusal, errors.New("an earlier transaction with its ticket may still become final")))
	}
	return refusedError(refusal)
}

// guardUnsent applies [Terms.KeepsQuorum] to a transaction with a ticket that was signed earlier, and that no node has.
func (t *ticket) guardUnsent(ctx context.Context, tx *chain.Tx) error {
	if t.doubt || !staking.Affects(tx.Kind) {
		return nil
	}
	if err := t.call.guardQuorum(ctx, t.payer, tx); err != nil {
		return AsRefused(err)
	}
	return nil
}

func expiredError(t *ticket) error {
	err := fmt.Errorf("the transaction of %s has expired, and its ticket is unused: pay again with the same --once name",
		t.label)
	return AsFailed(err)
}
