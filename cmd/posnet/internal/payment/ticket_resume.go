package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// asEntry lets a [subject] select the record of a ticket.
func asEntry(t *outbox.Ticket) *outbox.Entry {
	e := &outbox.Entry{Name: t.Name, State: t.State, Genesis: t.Genesis}
	if signed := t.Signed(); signed != nil {
		e.ID = signed.Tx.ID()
	}
	return e
}

// ticketMayHaveHappened reports whether the outbox has sent a transaction of a subject with a ticket.
func (s *txFlags) ticketMayHaveHappened(about subject) bool {
	box, err := outbox.At(s.outbox)
	if about == nil || err != nil {
		return false
	}

	all, _ := box.Tickets() // a damaged record is reported when it is needed
	return slices.ContainsFunc(all, func(t *outbox.Ticket) bool {
		onThisChain := s.connectedTo.IsZero() || t.Genesis == s.connectedTo
		return onThisChain && t.MayHaveHappened() && about(asEntry(t))
	})
}

// selectedTickets returns the records that labels name, and the labels that name none. Without labels, it returns those
// whose outcome is unknown. The error lists records that cannot be read.
func (s *sender) selectedTickets(labels []string) (selected []*outbox.Ticket, others []string, _ error) {
	if s.box == nil {
		return nil, labels, nil
	}
	all, unreadable := s.box.Tickets()

	about := called(labels)
	others = slices.Clone(labels)
	for _, t := range all {
		e := asEntry(t)
		reported := len(labels) == 0 && isRefused(e)
		if t.Genesis == s.hash && about(e) && !reported {
			selected = append(selected, t)
			others = slices.DeleteFunc(others, e.IsCalled)
		}
	}

	if unreadable != nil && len(labels) == 0 {
		return selected, others, unknown(unreadable)
	}
	return selected, others, nil
}

// ticketOfFetched is the record of a transaction with a ticket that only the nodes have.
func ticketOfFetched(p *tracked) *outbox.Ticket {
	tx := p.Tx()
	return &outbox.Ticket{Account: tx.From, From: tx.From, Nonce: tx.Nonce, State: settlement.Sent, Transaction: p.Transaction}
}

func hasTicket(p *tracked) bool { return p.fetched && chain.IsTicket(p.Tx().Nonce) }

// resumeTicket sends the stored transaction of a ticket again, and reports its outcome.
func (s *sender) resumeTicket(ctx context.Context, stored *outbox.Ticket, wait bool) (*cli.Sent, error) {
	label := asEntry(stored).Label()
	signed := stored.Signed()
	if signed == nil {
		return nil, unknown(fmt.Errorf("payment %s is in a file: 'posnet tx show FILE' shows its outcome", label))
	}
	t, err := s.openTicket(ctx, *stored, label)
	if err != nil {
		return nil, err
	}

	cancelling := settlement.IsCancellation(&signed.Tx)
	isMadeBy := doesSameAs(&signed.Tx)
	if cancelling {
		isMadeBy = func(tx *chain.Tx) bool { return !settlement.CancelsTicket(tx) }
	}
	if used := t.onChain.UsedBy; used != nil {
		return s.reportUsed(t, used, isMadeBy)
	}
	if !cancelling {
		if err := s.guardUnsent(ctx, t, &signed.Tx); err != nil {
			return nil, err
		}
		return s.follow(ctx, t, signed, isMadeBy, wait)
	}

	sent, err := s.followCancellation(ctx, t, signed, wait)
	if sent != nil && sent.Height > 0 {
		return s.resumeTicket(ctx, &t.Ticket, false) // reports the payment instead of its cancellation
	}
	return sent, err
}
