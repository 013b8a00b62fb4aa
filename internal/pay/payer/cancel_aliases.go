package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// A name is the idempotency key of a payment, and its ticket is the nonce that is derived from it. An alias is another
// name for the same payment, with another ticket. Clients check the aliases before they send an approval file, but
// reformatting a file drops its name, and then no client can find them. Cancelling a name therefore uses up the tickets
// of its aliases too, so that the chain itself refuses such a file.

// cancelName cancels the ticket t. label is how the user has referred to the payment. If it is a name, or the ID of the
// transaction that the outbox stores under a name, the tickets of the name's aliases are cancelled too. For any other
// label, such as the path of a file, only t is cancelled.
func (t *ticket) cancelName(ctx context.Context, label string) Result {
	if stored := transactionOf(&t.Ticket); stored != nil && stored.ID().String() == label {
		label = t.label
	}
	names := append([]string{label}, t.call.journal.aliases(t.From, label)...)
	isName := slices.Contains(names, t.paymentName)
	t.cancelsAliases = isName && t.call.order.ProposeAs == ""

	result := t.cancel(ctx)
	switch {
	case result.Err != nil || !isName:
		return result
	case t.call.order.ProposeAs != "":
		return t.proposeOthers(ctx, result, names)
	}
	return resultOf(t.cancelOthers(ctx, result.Sent, names))
}

// proposeOthers adds to the result for t a proposal for each other ticket of names that is not cancelled yet.
func (t *ticket) proposeOthers(ctx context.Context, first Result, names []string) Result {
	for _, name := range names {
		if name == t.paymentName {
			continue
		}
		other, err := t.unrecorded(ctx, name)
		if err != nil {
			return resultOf(nil, notAllCancelled(t.label, name, err))
		}

		result := other.cancel(ctx)
		if result.Err != nil {
			return result
		}
		if result.Proposal != nil {
			first.Others = append(first.Others, result.Proposal)
		}
	}
	return first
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
			return nil, notAllCancelled(t.label, name, err)
		}

		result := resultOf(nil, AsRefused(ErrNoSigner))
		if other.onChain.UsedBy != nil {
			result = resultOf(other.reportCancellation(other.onChain.UsedBy))
		} else if by := t.call.order.Signer; by.HasKey() {
			result = other.cancel(ctx)
		}

		switch {
		case result.Err == nil:
			first.AlsoCancelled = append(first.AlsoCancelled, name)
			if result.Outcome == Pending {
				first.Status, first.Height = string(settlement.Cancelling), 0
			}
		case result.Outcome == Paid:
			t.finishCancellation(first)
			return result.Sent, result.Err
		case result.Outcome == Refused && other.isBeyondSigner(ctx, result.Err):
			first.OpenTickets = append(first.OpenTickets, name)
			t.call.warn("the name %q is still unused, so an approval file that has lost that name can be paid. "+
				"To prevent that, repeat the cancellation with the fee, or with --out if one key is not enough: %v", name, result.Err)
		default:
			return nil, notAllCancelled(t.label, name, result.Err)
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
	return t.cancelOthers(ctx, &first, t.call.namesToCancel(ctx, t.sender, t.paymentName))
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

func notAllCancelled(label, name string, cause error) error {
	return AsUnknown(fmt.Errorf("the cancellation of %s must also use up the name %q: %v; repeat it", label, name, cause))
}

// isCancellation reports whether a cancellation has used the ticket, or is about to.
func (s *NameStatus) isCancellation() bool {
	tx := s.transaction()
	return tx != nil && settlement.CancelsTicket(tx)
}
