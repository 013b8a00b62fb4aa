package payment

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// settleByTicket makes the transaction of a name happen once, or finds that it has. It prints no outcome. An error has an
// exit code, and explains the result that is returned with it, if any.
func (s *sender) settleByTicket(ctx context.Context, name string, r *request, wait bool) (*cli.Sent, error) {
	t, err := s.readTicket(ctx, r.tx.From, name)
	if err != nil {
		return nil, err
	}
	if err := s.prepare(ctx, r); err != nil {
		return nil, s.ticketFailed(t, err)
	}

	stored := t.stored()
	sent, err := s.attempt(ctx, t, r, cmp.Or(t.pending(), stored), wait)
	if !t.refused {
		return sent, err
	}

	// Another command may have been first, or the stored transaction needs a new fee or signature.
	now, unread := s.readTicket(ctx, r.tx.From, name)
	if unread != nil || now.onChain.Status == api.TicketUnused && stored == nil {
		return sent, err
	}
	now.doubt = true
	return s.attempt(ctx, now, r, now.pending(), wait)
}

// attempt continues an earlier transaction of the request, which may be nil, or signs a new one.
func (s *sender) attempt(ctx context.Context, t *ticket, r *request, earlier *chain.SignedTx, wait bool) (*cli.Sent, error) {
	isMadeBy := s.matcher(t, r)
	if used := t.onChain.UsedBy; used != nil {
		return s.reportUsed(t, used, isMadeBy)
	}
	if earlier != nil && !isMadeBy(&earlier.Tx) {
		return nil, otherIsPending(t, &earlier.Tx)
	}

	signed := earlier
	if earlier == nil || s.raisesFee(&earlier.Tx) {
		var err error
		if signed, err = s.signWithTicket(ctx, t, r); err != nil {
			return nil, s.ticketFailed(t, err)
		}
	}
	t.Request = r.summary
	return s.follow(ctx, t, signed, isMadeBy, wait)
}

// matcher is [request.isMadeBy], made exact by the outbox where the transaction does not show what was asked for.
func (s *sender) matcher(t *ticket, r *request) func(*chain.Tx) bool {
	if t.Request != "" && r.summary != t.Request && t.MayHaveHappened() {
		return func(*chain.Tx) bool { return false }
	}
	if r.summary != "" && t.Request == "" && t.doubt {
		s.warn("the name %s was used elsewhere, and the chain does not show whether that was for %q", t.label, r.summary)
	}
	return r.isMadeBy
}

// otherIsPending is the error of a request whose ticket another transaction is about to use.
func otherIsPending(t *ticket, other *chain.Tx) error {
	if settlement.CancelsTicket(other) {
		return unknown(fmt.Errorf("payment %s is being cancelled; %s", t.label, repeatSafely))
	}
	return certain(fmt.Errorf("the name %s was given to another payment, transaction %s, which may still become final. "+
		"To continue it, repeat its command unchanged; use a new name only for a new payment", t.label, other.ID()))
}

// raisesFee reports whether --fee is above that of a transaction.
func (s *sender) raisesFee(tx *chain.Tx) bool {
	fee, err := chain.ParsePOS(s.fee)
	return err == nil && fee > tx.Fee && tx.Kind != chain.TxEnter
}

// signWithTicket completes a request and signs it, if the signer suffices.
func (s *sender) signWithTicket(ctx context.Context, t *ticket, r *request) (*chain.SignedTx, error) {
	tx := r.tx
	tx.Nonce = t.Nonce
	if err := s.completeAlone(ctx, t.payer, r, &tx); err != nil {
		return nil, err
	}
	kept, _ := s.unfinished() // they have ordinary nonces, and only inform checks
	if err := s.fillIn(ctx, t.payer, r, kept, &tx); err != nil {
		return nil, err
	}

	if err := s.reserveNameOfKey(t, r.signer); err != nil {
		return nil, err
	}

	raw, err := s.sign(ctx, r.signer, &tx)
	if err != nil {
		return nil, err
	}
	return chain.DecodeTx(raw)
}

// follow sends a transaction with a ticket and reports its outcome. isMadeBy recognises another one that does the same.
func (s *sender) follow(
	ctx context.Context, t *ticket, signed *chain.SignedTx, isMadeBy func(*chain.Tx) bool, wait bool,
) (*cli.Sent, error) {
	o, err := s.pursue(ctx, t, signed, settlement.Sent, wait)
	if o == nil {
		return nil, err
	}
	if used := usedBy(o); used != nil {
		return s.reportUsed(t, used, isMadeBy)
	}

	sent := t.sent(&signed.Tx, o.Status)
	if o.Status == api.OutcomeExpired {
		s.advanceTicket(t, settlement.Failed)
		sent.PayAgain = true
		return sent, expiredError(t)
	}
	return sent, err
}

func expiredError(t *ticket) error {
	err := fmt.Errorf("the transaction of %s has expired, and its ticket is unused: pay again with the same --once name", t.label)
	return &cli.ExitError{Code: cli.ExitPayAgain, Err: err}
}

// usedBy is the record of the ticket in an outcome, or nil if it is unused.
func usedBy(o *api.Outcome) *api.UsedBy {
	if o.Status == api.OutcomeFinal && o.Transaction != nil {
		return &api.UsedBy{Id: o.Id, Height: o.Transaction.Height, Transaction: o.Transaction}
	}
	return o.UsedBy
}

// pursue stores a transaction in a state and sends it, with wait until it is decided. It returns the last outcome, if there
// was one. An error has an exit code.
func (s *sender) pursue(
	ctx context.Context, t *ticket, signed *chain.SignedTx, state settlement.State, wait bool,
) (last *api.Outcome, _ error) {
	before := t.Ticket
	t.State = state
	t.SetSigned(signed)
	if err := s.storeTicket(t); err != nil {
		return nil, s.ticketFailed(t, err)
	}

	raw := chain.Encode(signed)
	for hold := false; ; hold = true {
		o, err := s.submit(ctx, raw, hold)
		t.refused = client.Refused(err)
		switch {
		case err == nil && (o.Status != api.OutcomePending || !wait):
			return o, nil
		case err == nil:
			last = o
		case client.NotAccepted(err) && !hold:
			return nil, s.ticketRefused(t, before.State, before.Transaction, err)
		case ctx.Err() == nil && client.Garbled(err): // ask again
		case ctx.Err() == nil || last == nil:
			return nil, s.ticketUndecided(err)
		}

		t.doubt = true
		if ctx.Err() != nil {
			return last, s.notFinal(ctx, signed.Tx.ID(), repeatSafely)
		}
	}
}

// ticketRefused records that no node has accepted the stored transaction. An earlier one takes its place again if a
// node may have accepted that.
func (s *sender) ticketRefused(t *ticket, earlier settlement.State, earlierTx string, refusal error) error {
	if earlierTx == "" || !earlier.MayHaveHappened() {
		s.advanceTicket(t, settlement.Refused)
	} else {
		t.State = earlier
		t.Transaction = earlierTx
		if err := s.storeTicket(t); err != nil {
			s.warn("the outcome of payment %s cannot be kept: %v", t.label, err)
		}
	}

	if t.doubt {
		return s.ticketUndecided(errors.Join(refusal, errors.New("an earlier transaction with its ticket may still become final")))
	}
	return refusedError(refusal)
}
