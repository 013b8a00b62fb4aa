package payer

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// A cancellation is nameless on protocol version 3, and if a nameless transaction has used a ticket of its name. The chain
// then knows only tickets, so closing NAME takes one transaction for that ticket, and one for NAME#1.

// leavesOtherOpen reports whether the call's transaction is a nameless cancellation, and the other ticket is unused.
func (t *ticket) leavesOtherOpen() bool {
	other := t.status.otherTicket
	return isNamelessCancellation(t.want) && other != nil && other.onChain.UsedBy == nil
}

// cancelBoth cancels t, and then the other ticket if that takes a transaction of its own.
func (t *ticket) cancelBoth(ctx context.Context) (*Sent, error) {
	first, err := t.cancel(ctx, t.call.order.Wait)
	if err != nil {
		return first, err
	}
	return t.cancelOther(ctx, first, t.call.order.Wait)
}

// cancelOther completes a cancellation. first is that of t, which has been sent already. It returns the transaction to
// report: first, as pending while either is, or a payment that has used the other ticket.
//
// The outbox stores only the cancellation of t. That record stays unfinished while the other ticket is open, so that
// [Engine.Resume] continues the work. A repeated call finds the other cancellation on the chain.
func (t *ticket) cancelOther(ctx context.Context, first *Sent, wait bool) (*Sent, error) {
	if !t.leavesOtherOpen() {
		return first, nil
	}
	other, err := t.call.openAlone(ctx, t.From, t.claim.other, t.label)
	if err != nil {
		return nil, notAllCancelled(t.label, err)
	}

	result := resultOf(nil, AsRefused(ErrNoSigner))
	if used := other.used(); used != nil {
		result = resultOf(other.reportCancellation(used))
	} else if t.hasSigner() {
		result = resultOf(other.cancel(ctx, wait))
	}

	switch {
	case result.Outcome == Pending:
		first.Status, first.Height = string(settlement.Cancelling), 0
	case result.Err == nil || result.Outcome == Paid:
	case result.Outcome == Refused && other.isBeyondSigner(ctx, result.Err):
		t.call.warn("the cancellation of %s is incomplete, so the chain may still accept a signed copy of the payment. "+
			"To prevent that, repeat it with the fee, or with --out if one key is not enough: %v", t.label, result.Err)
	default:
		return nil, notAllCancelled(t.label, result.Err)
	}

	if first.Status == string(settlement.Cancelled) {
		t.finish(settlement.Cancelled, first.Height)
	}
	if result.Outcome == Paid {
		return result.Sent, result.Err
	}
	return first, nil
}

// openAlone opens a ticket for its nameless cancellation. Nothing that is sent with it is stored in the outbox.
func (c *call) openAlone(ctx context.Context, account chain.Address, nonce uint64, label string) (*ticket, error) {
	of := claim{own: nonce}
	return c.open(ctx, of.record(account), of, settlement.TicketCancellation(account, nonce, 0, 0), label)
}

// hasSigner reports whether the call has a key that signs for the ticket's account.
func (t *ticket) hasSigner() bool {
	by := t.call.order.Signer
	return by.HasKey() && by.Account == t.From
}

// isBeyondSigner reports whether repeating a refused cancellation cannot help: the account lacks the fee, or the signer
// does not suffice.
func (t *ticket) isBeyondSigner(ctx context.Context, refusal error) bool {
	if !t.hasSigner() || client.Code(refusal) == string(chain.RefusedBalance) {
		return true
	}
	agreement, err := t.call.agreementOf(ctx, t.sender, t.want)
	return err == nil && len(agreement.Missing([]chain.Signer{t.call.order.Signer.identity()})) > 0
}

func notAllCancelled(label string, cause error) error {
	return AsUnknown(fmt.Errorf("the cancellation of %s is incomplete: %v; repeat it", label, cause))
}
