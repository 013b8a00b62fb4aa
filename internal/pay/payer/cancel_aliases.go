package payer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// An approval file can lose its name, and then no client finds its aliases. The cancellation of a name therefore uses up
// their tickets too, so that the chain itself refuses such a file.

// cancelName is [ticket.cancel] for a label. If that is a name, or the ID of a name in the outbox, the call also cancels
// its other tickets.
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

// cancelOthers uses up the tickets of names, apart from t, whose cancellation is first. It returns the transaction to
// report: that one, or a payment that has used one of the tickets. An error carries an outcome.
//
// The outbox keeps only the first cancellation, which is unfinished while another is. A repeated call finds the others
// on the chain.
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

// finishCancellation finishes the record of a name, unless its cancellation is still pending.
func (t *ticket) finishCancellation(sent *Sent) {
	if sent.Status == string(settlement.Cancelled) {
		t.finish(settlement.Cancelled, sent.Height)
	}
}

// cancelAliases is [ticket.cancelOthers] for a step that decides itself whether it waits.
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

// unrecorded opens the own ticket of another name of t's payment, without a record in the outbox.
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
