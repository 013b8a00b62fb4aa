package payer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/pay/outbox"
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
	switch used, err := t.useOf(ctx, o); {
	case err != nil:
		return nil, err
	case used != nil:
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

// useOf returns the record that has ended the transaction of an outcome, or nil. In two cases it reads the name again. The
// record of another transaction may be that of the other ticket. And only the name's record shows whether a cancellation
// came after some deals of a run.
func (t *ticket) useOf(ctx context.Context, o *api.Outcome) (*api.UsedBy, error) {
	used, field := settlement.UseOf(o), settlement.FieldOf(t.want)
	if used == nil || o.Status == api.OutcomeFinal && !field.Cancels() {
		return used, nil
	}
	if err := t.read(ctx); err != nil {
		return nil, err
	}
	return cmp.Or(t.used(), used), nil
}

// hold puts a transaction into the record with a state, without writing it. It returns the record as it was.
func (t *ticket) hold(signed *chain.SignedTx, state settlement.State) (before outbox.Ticket) {
	t.call.order.Preread = nil // a refusal or a conflict makes the call read the ticket again, and that answer must be new

	before = t.Ticket
	t.State = state
	t.Awaited = t.call.order.Wait
	t.SetSigned(signed)
	if before.Transaction == "" || before.State == settlement.Refused || before.State == settlement.Failed {
		// The record has no earlier transaction that a recovery could have undone, so it gets the chain's current
		// losses. Any other record keeps its old list until recordAcceptance, so that FindLost still reports it if no
		// node accepts this transaction.
		t.Losses = t.call.losses
	}
	return before
}

// storeAndSend stores a transaction in the outbox with the given state, and only then sends it. With wait, it polls
// until the transaction is no longer pending, or ctx ends. It returns a node's last answer, if there was one. An error
// says whether the payment may have happened.
func (t *ticket) storeAndSend(
	ctx context.Context, signed *chain.SignedTx, state settlement.State, wait bool,
) (last *api.Outcome, _ error) {
	if err := needVersion4(t.sender); err != nil && len(signed.Tx.Name) > 0 {
		return nil, t.classify(fmt.Errorf("nothing was sent: %w", err))
	}
	before := t.hold(signed, state)
	if err := t.store(); err != nil {
		return nil, t.classify(err)
	}

	raw := chain.Encode(signed)
	for longPoll := false; ; longPoll = true {
		o, err := t.call.submit(ctx, raw, longPoll)
		if paid := client.RefusedInvoice(&signed.Tx, err); paid != nil && !t.call.learnsOfLoss(ctx) {
			return nil, nodesRefusal{t.recordPaidInvoice(ctx, &before, &signed.Tx, *paid)}
		} else if paid != nil {
			continue // the answer may have come from the blocks that are lost
		}
		if client.NotAccepted(err) && t.phase != phaseSent {
			return nil, nodesRefusal{t.recordRefusal(&before, err)}
		}

		t.phase = phaseSent
		if err == nil && o.Status == api.OutcomePending {
			t.recordAcceptance()
		}
		switch {
		case err == nil && (o.Status != api.OutcomePending || !wait):
			return o, nil
		case err == nil:
			last = o
		case ctx.Err() == nil && client.Garbled(err): // ask again
		case client.Refused(err):
			return nil, nodesRefusal{Undecided(err)}
		case ctx.Err() == nil || last == nil:
			return nil, Undecided(err)
		}
		if ctx.Err() != nil {
			return last, t.call.notFinalError(ctx, signed.Tx.ID(), repeatSafely)
		}
	}
}

// nodesRefusal is the error of a transaction that the nodes have refused when the call sent it last. An earlier request
// may still have delivered it.
type nodesRefusal struct{ error }

func (e nodesRefusal) Unwrap() error { return e.error }

func wasRefusedByNodes(err error) bool {
	_, isRefusal := errors.AsType[nodesRefusal](err)
	return isRefusal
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

// recordRefusal records that no node has accepted the transaction that storeAndSend has just stored in place of before.
func (t *ticket) recordRefusal(before *outbox.Ticket, refusal error) error {
	t.restore(before)
	t.storeOrWarn()
	if t.phase != phaseFree {
		return Undecided(errors.Join(refusal, errors.New("an earlier transaction with its name may still become final")))
	}
	return refusedError(refusal)
}

// restore undoes [ticket.hold] after a refusal, without writing the record. The earlier transaction comes back if a node
// may have accepted it, or if the name was cancelled and a recovery has undone that: in both cases the outbox must not
// forget it.
func (t *ticket) restore(before *outbox.Ticket) {
	if before.Transaction == "" || !before.MayHaveHappened() && before.State != settlement.Cancelled {
		t.State = settlement.Refused
		return
	}
	t.State = before.State
	t.Transaction = before.Transaction
}

// recordPaidInvoice is [ticket.recordRefusal] for a paid invoice. That ends every transaction with the field of tx, even
// one that a node has accepted. An earlier one with another field may pay the invoice again.
func (t *ticket) recordPaidInvoice(ctx context.Context, before *outbox.Ticket, tx *chain.Tx, paid client.PaidInvoice) error {
	refusal := t.call.invoiceRefusal(ctx, tx, paid, t.claim.isLaterDeal())
	if t.claim.role == roleNamelessDeal && t.claim.isLaterDeal() {
		refusal.WaysOn += fmt.Sprintf(". It has begun with a release up to 0.11.0, so the name to cancel is %s", t.claim.name)
	}
	if t.claim.role == roleDeal && t.call.order.NamePart == nil {
		refusal.Where = fmt.Sprintf("payment %d of %s", paid.Part+1, t.label)
	}
	for _, earlier := range []*chain.SignedTx{t.pending(), liveTransaction(before, t.sender)} {
		if earlier == nil || bytes.Equal(earlier.Tx.Name, tx.Name) {
			continue
		}
		if len(earlier.Tx.Name) == 0 || len(settlement.FieldOf(&earlier.Tx).Again) > 0 {
			return t.recordRefusal(before, errors.New(refusal.Error()))
		}
	}

	if wasUsed(before, t.call.losses) {
		t.restore(before) // so that it stays on the list of lost payments
	} else {
		t.State = settlement.Refused
	}
	t.storeOrWarn()
	return AsRefused(refusal)
}

// checkQuorumOfUnsent calls [Terms.KeepsQuorum] before a transaction that was signed earlier is sent, because the
// validator set may have changed since. It skips the check if the transaction does not affect that set, or if a node
// may have accepted a transaction with the ticket already.
func (t *ticket) checkQuorumOfUnsent(ctx context.Context, tx *chain.Tx) error {
	if t.phase != phaseFree || !staking.Affects(tx.Kind) || settlement.IsCancellation(tx) {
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
