package payment

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/settlement"
)

func (s *txFlags) cancel() *cobra.Command {
	return &cobra.Command{
		Use:   "cancel NAME|ID|FILE",
		Short: "Stop a payment that still waits",
		Long: `Stop a payment that still waits: its nonce is used for a payment of the smallest amount to yourself, with a higher fee. Which
of the two happens is certain only when one is final: with --wait, or by 'posnet tx resume'. The name of a payment that was cancelled never
pays again.

A payment that a program has sent is named by its ID, which 'posnet query pool' shows. Another payment that has taken the
nonce meanwhile is not displaced, if the outbox or the node has it.

A transaction with a ticket is cancelled by its sender, from any machine: give its file, or its name. A name that neither the outbox
nor the node knows needs --ticket. If one key is not enough, --out writes the cancellation to a file for 'posnet tx approve'.

Exit codes: 0 cancelled (without --wait: the cancellation has begun), 1 not cancelled, as when the payment is final, 3 outcome unknown.`,
		Example: `  posnet tx cancel order-4711 --key-file alice.pem --wait
  posnet tx cancel invoice-17.json --for acme.pem --key-file alice.pem --out cancel-17.json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, labels []string) error {
			signer, err := s.signer(cmd)
			if err != nil {
				return err
			}
			if err := s.checkOut(); err != nil {
				return err
			}
			s.byTicket = s.ticket || isFile(labels[0])
			err = s.with(cmd, called(labels), func(ctx context.Context, out *sender) error {
				return out.cancelLabelled(ctx, labels[0], signer)
			})
			return s.withExitCode(err, called(labels))
		},
	}
}

// cancelLabelled cancels the payment of a name, an ID or a file.
func (s *sender) cancelLabelled(ctx context.Context, label string, signer *signer) error {
	p, t, err := s.findToCancel(ctx, label, signer.account)
	switch {
	case err != nil:
		return err
	case t != nil:
		return s.cancelTicket(ctx, t, signer)
	case p.Tx().From != signer.account:
		return certain(fmt.Errorf("the payment is by %s: give its key with --key-file", p.Tx().From))
	case s.out != "":
		return certain(fmt.Errorf("--out: payment %s has no ticket, so its cancellation cannot wait in a file", p.Label()))
	}
	return s.stop(ctx, p, signer)
}

// findToCancel returns either the payment with an ordinary nonce that a label names, or the ticket.
func (s *sender) findToCancel(ctx context.Context, label string, account chain.Address) (*tracked, *ticket, error) {
	var id chain.Hash
	isID := id.UnmarshalText([]byte(label)) == nil
	stored, err := s.findStored(label)
	isMeant := stored != nil && (s.account == "" || stored.Tx().From == account)
	maybeStored := isMeant || err != nil && !errors.Is(err, errNoOutbox)

	isName := !isID || s.ticket && !s.isKnownID(ctx, id)
	if !maybeStored && isName {
		t, err := s.ticketToCancel(ctx, label, account)
		if t != nil || err != nil {
			return nil, t, err
		}
	}

	p, err := s.find(ctx, label)
	switch {
	case err != nil && s.hasVersion3:
		return nil, nil, fmt.Errorf("%w; to use up the ticket of this name all the same, add --ticket", err)
	case err != nil || !hasTicket(p):
		return p, nil, err
	}
	t, err := s.openTicket(ctx, *ticketOfFetched(p), label)
	return nil, t, err
}

// stop cancels a payment, and shows its outcome.
func (s *sender) stop(ctx context.Context, p *tracked, signer *signer) error {
	err := errChanged
	for errors.Is(err, errChanged) {
		err = s.beginCancellation(ctx, p, signer)
	}
	if err != nil {
		return err
	}

	sent, err := s.settle(ctx, p, s.wait)
	switch {
	case sent == nil:
		return err
	case sent.Status == string(settlement.Cancelled):
		return s.show(sent, nil)
	case sent.Status == string(settlement.Final):
		return s.show(sent, certain(fmt.Errorf("payment %s is final since block %d, and cannot be cancelled", p.Label(), sent.Height)))
	}
	return s.show(sent, err)
}

// beginCancellation stores that a payment is to be cancelled, so that no command sends or signs it again, and then sends
// the cancellation.
func (s *sender) beginCancellation(ctx context.Context, p *tracked, signer *signer) error {
	if p.State == settlement.Cancelled {
		return nil
	}
	if p.NeverAccepted() {
		return s.cancelRefused(p)
	}

	account, err := s.client.Account(ctx, p.Tx().From, false)
	if err != nil {
		return err
	}
	if account.Height < p.Height {
		return fmt.Errorf("payment %s was final in block %d, which no node has", p.Label(), p.Height)
	}
	var cancellation []byte // nil: the outcome is decided already
	if mayStillHappen(account, p.Tx()) {
		if cancellation, err = s.signCancellation(ctx, p, account, signer); err != nil {
			return err
		}
	}

	before, err := s.markCancelling(p, cancellation)
	if err != nil || p.State != settlement.Cancelling {
		return err
	}
	p.answer, err = s.pursueCancellation(ctx, p, false)
	if client.NotAccepted(err) && cancellation != nil {
		s.unmarkCancelling(p, before)
		return certain(fmt.Errorf("payment %s cannot be cancelled: %w", p.Label(), err))
	}
	return nil // settle asks again after any other error
}

// cancelRefused cancels a payment that no node has accepted. It sends nothing: the nonce may be that of another order.
func (s *sender) cancelRefused(p *tracked) error {
	release, changed := s.lock(p)
	defer release()
	if changed || !p.NeverAccepted() {
		return errChanged
	}
	p.State = settlement.Cancelled
	return s.store(p)
}

// signCancellation pays --fee, or else the least that the network accepts and that displaces the payment.
func (s *sender) signCancellation(ctx context.Context, p *tracked, account *api.Account, signer *signer) ([]byte, error) {
	displaced := p.Tx().Fee
	occupant, own, err := s.occupant(ctx, p, account)
	if err != nil {
		return nil, err
	}
	if own && !settlement.IsCancellation(occupant) {
		displaced = occupant.Fee
	}

	if err := s.checkSuffices(ctx, account, signer, settlement.Cancellation(p.Tx(), 0)); err != nil {
		return nil, certain(fmt.Errorf("payment %s is not cancelled: %w", p.Label(), err))
	}
	weight := settlement.WeightFor(settlement.Cancellation(p.Tx(), 0), signer.address)
	least := max(client.Fee(account, s.genesisFee)*weight, settlement.ReplacementFee(displaced))
	fee := least
	if s.fee != "" {
		if fee, err = s.feeOf(account, weight); err != nil {
			return nil, certain(err)
		}
	}
	if fee < least {
		return nil, certain(fmt.Errorf("--fee: cancelling payment %s takes a fee of at least %s POS", p.Label(), chain.FormatPOS(least)))
	}

	raw, err := s.sign(ctx, signer, settlement.Cancellation(p.Tx(), fee))
	if err != nil {
		return nil, certain(fmt.Errorf("payment %s is not cancelled: %w", p.Label(), err))
	}
	return raw, nil
}

// markCancelling stores a cancellation, which may be nil, and returns the entry's earlier state.
func (s *sender) markCancelling(p *tracked, cancellation []byte) (before settlement.State, err error) {
	release, changed := s.lock(p)
	defer release()
	if changed {
		return "", errChanged
	}

	before = p.State
	decided := cancellation == nil && (p.fetched || !before.Open())
	if decided || before == settlement.Cancelled {
		return before, nil
	}
	if errors.Is(p.detached, errGone) && (p.fetched || p.Name != "" && s.nameIsFree(p)) {
		p.detached = nil
	}

	p.State = settlement.Cancelling
	if cancellation != nil {
		p.Cancellation = hex.EncodeToString(cancellation)
	}
	return before, s.store(p)
}

// nameIsFree reports whether the outbox has no entry for the name of a payment, because it has just failed.
func (s *sender) nameIsFree(p *tracked) bool {
	e, err := s.box.Current(p.Entry)
	return e == nil && err == nil
}

// unmarkCancelling lets a payment continue whose cancellation no node has accepted.
func (s *sender) unmarkCancelling(p *tracked, before settlement.State) {
	release, changed := s.lock(p)
	defer release()
	if changed || p.State != settlement.Cancelling || before == settlement.Cancelling {
		return
	}

	p.State, p.Cancellation = before, ""
	if p.fetched {
		s.forget(p)
	} else {
		s.keep(p)
	}
}

// occupiedPause is the delay between requests while another payment has the nonce of one that is being cancelled.
const occupiedPause = 500 * time.Millisecond

// pursueCancellation returns the outcome of a payment that is being cancelled. It sends the payment's own transaction
// only when that cannot get into a block any more.
func (s *sender) pursueCancellation(ctx context.Context, p *tracked, hold bool) (*api.Outcome, error) {
	account, err := s.client.Account(ctx, p.Tx().From, false)
	if err != nil {
		return nil, err
	}
	if !mayStillHappen(account, p.Tx()) {
		return s.client.Put(ctx, p.Raw(), 0)
	}

	occupant, own, err := s.occupant(ctx, p, account)
	if err != nil {
		return nil, err
	}
	pending := &api.Outcome{Id: p.ID, Status: api.OutcomePending, Height: account.Height}
	if p.Cancellation == "" || occupant != nil && !own { // the other payment will use the nonce
		if hold {
			pause.For(ctx, occupiedPause)
		}
		return pending, nil
	}

	o, err := s.submit(ctx, p.RawCancellation(), hold)
	switch {
	case err != nil:
		return nil, err
	case o.Status == api.OutcomePending:
		return pending, nil
	}
	return s.client.Put(ctx, p.Raw(), 0)
}

// occupant returns the pending transaction that has the nonce of a payment, or nil. own means that it is that payment,
// with any fee, or its cancellation.
func (s *sender) occupant(ctx context.Context, p *tracked, account *api.Account) (tx *chain.Tx, own bool, err error) {
	if rival := s.resendRival(ctx, p); rival != nil {
		return rival, false, nil
	}
	if account.NextNonce == p.Tx().Nonce {
		return nil, false, nil // the nonce is free
	}
	pending, err := s.pendingWithNonce(ctx, account.Address, p.Tx().Nonce)
	if pending == nil || err != nil {
		return nil, false, err
	}

	tx = settlement.TxOf(pending)
	cancels := settlement.IsCancellation(tx) && tx.ValidUntil == p.Tx().ValidUntil
	return tx, cancels || settlement.Equal(tx, p.Tx()) && !s.isOtherPayment(p, pending), nil
}

// resendRival returns the transaction of another payment of the outbox that a node has accepted with the nonce of p, or
// nil. It sends that again, since this node may lack it.
func (s *sender) resendRival(ctx context.Context, p *tracked) *chain.Tx {
	unfinished, _ := s.unfinished() // the pool is looked at too
	for _, other := range unfinished {
		if other.State != settlement.Sent || !slices.ContainsFunc(p.Rivals, other.Has) {
			continue
		}
		o, err := s.client.Put(ctx, other.Raw(), 0)
		if !client.NotAccepted(err) && (err != nil || o.Status == api.OutcomePending) {
			return other.Tx()
		}
	}
	return nil
}
