package payer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// A name is the idempotency key of a payment, and its ticket is the nonce that is derived from it. An alias is another
// name for the same payment, with another ticket. Clients check the aliases before they send an approval file, but the
// chain does not. Cancelling a name therefore uses up the tickets of its aliases too, so that the chain itself refuses
// every signed copy of the payment.

// PaymentName returns the name by which people know a transaction that was signed under a name: that of the run if it
// is a run's first deal, and otherwise the name itself.
func PaymentName(name string) string {
	if run, index, isDeal := settlement.PayrollOf(name); isDeal && index == 0 && settlement.CheckNewName(name) != nil {
		return run
	}
	return name
}

// NamesToCancel returns the names whose tickets the cancellation of a name uses up: the name, and then its aliases.
func (e *Engine) NamesToCancel(account chain.Address, name string) []string {
	return e.newCall(Order{}).namesToCancel(account, name)
}

func (c *call) namesToCancel(account chain.Address, name string) []string {
	if name == "" {
		return nil
	}
	return append([]string{name}, c.journal.aliases(account, name)...)
}

// cancelName cancels the ticket t, and the other tickets of its name if that is known. label is how the user has referred
// to the payment: a name, an ID or the path of a file.
func (t *ticket) cancelName(ctx context.Context, label string) Result {
	name := label
	if !slices.Contains(t.call.namesToCancel(t.From, name), t.paymentName) {
		name = PaymentName(cmp.Or(t.requestedName, t.paymentName))
	}
	if t.call.order.ProposeAs != "" {
		return t.proposeCancellation(ctx, name)
	}

	t.cancelsAliases = name != ""
	result := t.cancel(ctx)
	if result.Err != nil || name == "" {
		return result
	}
	return resultOf(t.cancelOthers(ctx, result.Sent, t.call.namesToCancel(t.From, name)))
}

// proposeCancellation returns the proposal that cancels t, a ticket of name. It does so even if t is cancelled already,
// as long as another ticket of the name is unused.
func (t *ticket) proposeCancellation(ctx context.Context, name string) Result {
	if err := t.checkSender(); err != nil {
		return resultOf(nil, err)
	}
	if used := t.onChain.UsedBy; used != nil {
		result := resultOf(t.reportCancellation(used))
		if result.Err != nil {
			return result
		}
		rest, err := t.call.uncancelled(ctx, t.From, name)
		if err != nil {
			return resultOf(nil, notAllCancelled(t.label, err))
		}
		if len(rest.open) == 0 && len(rest.paid) == 0 {
			return result
		}
	}

	tx, err := t.cancellationForFile(ctx)
	if err != nil {
		return resultOf(nil, AsRefused(err))
	}
	result := proposalResult(ctx, t, tx, Proposed)
	if result.Proposal != nil {
		result.Proposal.Cancels = name
	}
	return result
}

// cancelOthers cancels the tickets of names, except t itself. first is the cancellation of t, which has been sent
// already. It returns the transaction to report: first, updated with the other cancellations, or a payment that has
// used one of the tickets. An error says whether the payment may have happened.
//
// The outbox stores only the cancellation of t. That record stays unfinished while any of the other cancellations is
// pending, so that [Engine.Resume] continues the work. A repeated call finds the other cancellations on the chain.
func (t *ticket) cancelOthers(ctx context.Context, first *Sent, names []string) (*Sent, error) {
	for _, name := range names {
		if name == t.paymentName {
			continue
		}
		other, err := t.unrecorded(ctx, name)
		if err != nil {
			return nil, notAllCancelled(t.label, err)
		}

		result := resultOf(nil, AsRefused(ErrNoSigner))
		if other.onChain.UsedBy != nil {
			result = resultOf(other.reportCancellation(other.onChain.UsedBy))
		} else if by := t.call.order.Signer; by.HasKey() {
			result = other.cancel(ctx)
		}

		switch {
		case result.Err == nil:
			if result.Outcome == Pending {
				first.Status, first.Height = string(settlement.Cancelling), 0
			}
		case result.Outcome == Paid:
			t.finishCancellation(first)
			return result.Sent, result.Err
		case result.Outcome == Refused && other.isBeyondSigner(ctx, result.Err):
			t.call.warn("the cancellation of %s is incomplete, so the chain may still accept a signed copy of the payment. "+
				"To prevent that, repeat it with the fee, or with --out if one key is not enough: %v", t.label, result.Err)
		default:
			return nil, notAllCancelled(t.label, result.Err)
		}
	}
	t.finishCancellation(first)
	return first, nil
}

// finishCancellation marks t's record in the outbox as cancelled. It does nothing while sent is still pending.
func (t *ticket) finishCancellation(sent *Sent) {
	if sent.Status == string(settlement.Cancelled) {
		t.finish(settlement.Cancelled, sent.Height)
	}
}

// cancelAliases calls [ticket.cancelOthers] for all names of t's payment, with wait in place of the order's Wait. It is
// for resuming and for repeating lost transactions, which send first and wait in a later pass.
func (t *ticket) cancelAliases(ctx context.Context, first Sent, wait bool) (*Sent, error) {
	ordered := t.call.order.Wait
	defer func() { t.call.order.Wait = ordered }()
	t.call.order.Wait = wait
	return t.cancelOthers(ctx, &first, t.call.namesToCancel(t.From, PaymentName(t.paymentName)))
}

// hasSigner reports whether the call has a key that signs for the ticket's account.
func (t *ticket) hasSigner() bool {
	by := t.call.order.Signer
	return by.HasKey() && by.Account == t.From
}

// unrecorded reads the ticket of name, which is another name of t's payment, without following any alias. The result
// has no Name, so nothing that is sent with it is stored in the outbox.
func (t *ticket) unrecorded(ctx context.Context, name string) (*ticket, error) {
	wanted := t.call.recordOf(t.From, name)
	wanted.Name = ""
	other, err := t.call.openOwnTicket(ctx, wanted, t.label)
	if err != nil {
		return nil, err
	}
	other.paymentName = name
	other.requestedName = t.label
	return other, nil
}

// isBeyondSigner reports whether repeating a refused cancellation cannot help: the account lacks the fee, or the signer
// does not suffice.
func (t *ticket) isBeyondSigner(ctx context.Context, refusal error) bool {
	by := t.call.order.Signer
	if !t.hasSigner() || client.Code(refusal) == string(chain.RefusedBalance) {
		return true
	}
	agreement, err := t.call.agreementOf(ctx, t.sender, settlement.TicketCancellation(t.From, t.Nonce, 0, 0))
	return err == nil && len(agreement.Missing([]chain.Signer{by.identity()})) > 0
}

func notAllCancelled(label string, cause error) error {
	return AsUnknown(fmt.Errorf("the cancellation of %s is incomplete: %v; repeat it", label, cause))
}

// isCancellation reports whether a cancellation has used the ticket, or is about to.
func (s *NameStatus) isCancellation() bool {
	tx := s.transaction()
	return tx != nil && settlement.CancelsTicket(tx)
}
