package payment

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// isFile reports whether the argument of 'posnet tx cancel' names a file.
func isFile(label string) bool {
	info, err := os.Stat(label)
	return err == nil && !info.IsDir()
}

// ticketToCancel returns the ticket of a file or a name, or nil if the label is neither. Without --ticket, a name counts
// only if it is known: cancelling a misspelt one would succeed, and leave the payment alive.
func (s *sender) ticketToCancel(ctx context.Context, label string, account chain.Address) (*ticket, error) {
	var stored *outbox.Ticket
	if s.box != nil {
		stored, _ = s.box.FindTicket(s.hash, account, label) // readTicket reports a damaged one
	}

	switch {
	case stored != nil:
		return s.openTicket(ctx, *stored, label)
	case isFile(label):
		file, err := readFile(label)
		if err != nil {
			return nil, certain(fmt.Errorf("%w; if you mean the payment of this name, run the command in another directory", err))
		}
		return s.ticketOfFile(ctx, file, label, outbox.Ticket{})
	case s.ticket:
		t, err := s.readTicketToCancel(ctx, account, label)
		if err == nil && !t.doubt {
			s.warn("no payment of %s is known by the name %q. This cancels only that name: "+
				"it stops no transaction with this ID, and no file with this path", account, label)
		}
		return t, err
	}

	payer, err := s.client.Account(ctx, account, false)
	if err != nil || payer.Protocol < chain.Version3 {
		return nil, err
	}
	t, err := s.readTicketToCancel(ctx, account, label)
	if err != nil || !t.doubt {
		return nil, err
	}
	return t, nil
}

// readTicketToCancel refuses the name of a payroll, whose deals have other tickets.
func (s *sender) readTicketToCancel(ctx context.Context, account chain.Address, name string) (*ticket, error) {
	t, err := s.readTicket(ctx, account, name)
	if err != nil {
		return nil, err
	}
	return t, s.refusePayroll(ctx, t)
}

// cancelTicket uses up a ticket by a transfer to its own account, and shows the outcome.
func (s *sender) cancelTicket(ctx context.Context, t *ticket, signer *signer) error {
	if t.From != signer.account {
		return certain(fmt.Errorf("only the sender of a transaction can cancel it, which is %s: "+
			"give its key with --key-file, or one of its keys with --for %s", t.From, t.From))
	}
	if used := t.onChain.UsedBy; used != nil {
		return s.show(s.reportCancellation(t, used))
	}
	if s.out != "" {
		return s.writeCancellation(ctx, t, signer)
	}

	signed := cmp.Or(t.pending(), t.stored())
	t.doubt = signed != nil && settlement.IsCancellation(&signed.Tx) // from here on, about the cancellation
	if !t.doubt || s.raisesFee(&signed.Tx) {
		var err error
		if signed, err = s.signTicketCancellation(ctx, t, signer); err != nil {
			return s.ticketFailed(t, fmt.Errorf("payment %s is not cancelled: %w", t.label, err))
		}
	}
	return s.show(s.followCancellation(ctx, t, signed, s.wait))
}

func (s *sender) signTicketCancellation(ctx context.Context, t *ticket, signer *signer) (*chain.SignedTx, error) {
	tx := settlement.TicketCancellation(t.From, t.Nonce, client.Expiry(t.payer), 0)
	if err := s.checkSuffices(ctx, t.payer, signer, tx); err != nil {
		return nil, err
	}
	if err := s.completeCancellation(t, tx, settlement.WeightFor(tx, signer.address)); err != nil {
		return nil, err
	}

	raw, err := s.sign(ctx, signer, tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}

// completeCancellation applies --valid-until, and --fee or else the least fee that displaces what waits with the ticket.
func (s *sender) completeCancellation(t *ticket, tx *chain.Tx, weight uint64) (err error) {
	if s.validUntil.given {
		if tx.ValidUntil, err = s.validUntil.limited(t.payer); err != nil {
			return err
		}
	}

	least := settlement.CancellationFee(client.Fee(t.payer, s.genesisFee), weight, t.onChain.Pending)
	tx.Fee = least
	if s.fee != "" {
		if tx.Fee, err = s.feeOf(t.payer, weight); err != nil {
			return err
		}
	}
	if tx.Fee < least {
		return fmt.Errorf("--fee: cancelling it takes a fee of at least %s POS", chain.FormatPOS(least))
	}
	return nil
}

// writeCancellation writes the file of a cancellation that several keys must approve.
func (s *sender) writeCancellation(ctx context.Context, t *ticket, signer *signer) error {
	tx := settlement.TicketCancellation(t.From, t.Nonce, 0, 0)
	tx.ValidUntil = fileExpiry(t.payer, tx)
	weight, err := s.mostWeight(ctx, tx)
	if err == nil {
		err = s.completeCancellation(t, tx, weight)
	}
	if err != nil {
		return certain(err)
	}

	t.Name = "" // the outbox keeps its record of the payment
	return s.signIntoFile(ctx, t, tx, signer)
}

// followCancellation sends a cancellation. Its error is nil if the ticket is cancelled or, without wait, may still be.
func (s *sender) followCancellation(ctx context.Context, t *ticket, signed *chain.SignedTx, wait bool) (*cli.Sent, error) {
	o, err := s.pursue(ctx, t, signed, settlement.Cancelling, wait)
	if o == nil {
		return nil, err
	}
	if used := usedBy(o); used != nil {
		return s.reportCancellation(t, used)
	}

	if o.Status == api.OutcomeExpired {
		s.advanceTicket(t, settlement.Failed)
		return nil, certain(fmt.Errorf("payment %s is not cancelled: the cancellation has expired; cancel it again", t.label))
	}
	return t.sent(&signed.Tx, string(settlement.Cancelling)), err
}

// reportCancellation is the outcome of a cancellation whose ticket is used.
func (s *sender) reportCancellation(t *ticket, used *api.UsedBy) (*cli.Sent, error) {
	sent, err := s.reportUsed(t, used, func(tx *chain.Tx) bool { return !settlement.CancelsTicket(tx) })
	switch {
	case sent == nil:
		return nil, err
	case sent.Status == string(settlement.Cancelled):
		return sent, nil
	}
	return sent, certain(fmt.Errorf("payment %s is final since block %d, and cannot be cancelled", t.label, sent.Height))
}

// isKnownID reports whether the nodes have a transaction. A name can look like an ID.
func (s *sender) isKnownID(ctx context.Context, id chain.Hash) bool {
	_, err := s.fetch(ctx, id)
	return err == nil
}
