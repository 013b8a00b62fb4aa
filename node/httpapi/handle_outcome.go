package httpapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// PutTransaction submits a signed transaction, or reports why it can no longer become final. It is idempotent, at any node.
func (s *Server) PutTransaction(c echo.Context, p api.PutTransactionParams) error {
	id, err := txIDParam(c)
	if err != nil {
		return err
	}
	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	raw, err := s.readTransaction(c)
	if err != nil {
		return err
	}
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return s.refuseEarly(undecodable(err))
	}
	if body := tx.Tx.ID(); body != id {
		return fail(api.CodeBadParameter, fmt.Sprintf("id: the transaction in the body is %s", body))
	}
	if wait > 0 {
		release, err := s.acquireWaiter(c)
		if err != nil {
			return err
		}
		defer release()
	}
	ctx := c.Request().Context()
	outcome, err := s.settle(ctx, id, tx, raw, wait)
	if err != nil {
		return err
	}
	outcomesOf(c)[outcome.Status]++
	out, err := s.describeOutcome(ctx, id, tx, outcome, p.Proof != nil && *p.Proof)
	if err == nil && wait > 0 && out.Status == api.OutcomePending {
		out.Delay = s.delay()
	}
	return respond(c, out, err)
}

// undecodable converts the error of decoding a transaction. It keeps the part that the error may name.
func undecodable(err error) error {
	refusal := &chain.Refusal{Code: chain.RefusedMalformed, Message: err.Error()}
	if cause, ok := errors.AsType[*chain.Refusal](err); ok {
		refusal.Details = cause.Details
	}
	return refusal
}

// settle submits a transaction until its status is known or the time is over. An error means that this node did not accept it.
func (s *Server) settle(ctx context.Context, id chain.Hash, tx *chain.SignedTx, raw []byte, wait time.Duration) (*Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, max(wait, s.opts.Limits.Request))
	defer cancel()
	defer context.AfterFunc(s.closing, cancel)()
	deadline := time.Now().Add(wait)
	wasTaken := false
	for {
		out, err := s.backend.Chain().Outcome(ctx, tx)
		if isRefusal(err) { // it can never be final, so it does not matter whether a node has taken it
			return nil, s.refuseEarly(err)
		}
		if err != nil || out.Status != api.OutcomePending {
			return out, err
		}
		taken, err := s.take(ctx, raw, out.By != nil)
		if s.isOvertaken(ctx, tx, err) {
			continue
		}
		if isRefusal(err) && wasTaken {
			return out, nil // peers may still have it, and a refusal tells the client that no node has
		}
		if err != nil {
			return nil, err
		}
		if taken {
			wasTaken = true
			out.By = nil
		}
		left := time.Until(deadline)
		if left <= 0 {
			return out, nil
		}
		err = s.await(ctx, left, func(ctx context.Context) error { return s.waitForNews(ctx, id, taken, out.Height) })
		if errors.Is(err, errStalled) {
			return out, nil
		}
		if err != nil {
			return out, err
		}
	}
}

func isRefusal(err error) bool {
	_, refused := errors.AsType[*chain.Refusal](err)
	return refused
}

// take submits a transaction that the pool may have lost. If its status has just been decided, or if another transaction with its nonce waits
// and pays more, the pool does not take it, which is not an error.
func (s *Server) take(ctx context.Context, raw []byte, rival bool) (taken bool, err error) {
	_, err = s.backend.Chain().Submit(ctx, raw)
	var refusal *chain.Refusal
	if !errors.As(err, &refusal) {
		return err == nil, err
	}
	switch refusal.Code {
	case chain.RefusedDuplicate:
		return true, nil
	case chain.RefusedNonceUsed, chain.RefusedExpired:
		return false, nil
	case chain.RefusedFee:
		if rival {
			return false, nil
		}
	}
	return false, err
}

// isOvertaken reports whether a refusal is out of date: since the outcome was read, a block has decided it, or a rival
// with a higher fee has arrived. A transaction that has just become final must not be reported as refused.
func (s *Server) isOvertaken(ctx context.Context, tx *chain.SignedTx, submitErr error) bool {
	refusal, ok := errors.AsType[*chain.Refusal](submitErr)
	if !ok {
		return false
	}

	out, err := s.backend.Chain().Outcome(ctx, tx)
	if err != nil {
		return isRefusal(err)
	}
	return out.Status != api.OutcomePending || out.By != nil && refusal.Code == chain.RefusedFee
}

// waitForNews returns when the status of a transaction may have changed, or the time is over.
func (s *Server) waitForNews(ctx context.Context, id chain.Hash, taken bool, height uint64) error {
	var err error
	if taken {
		err = s.backend.Chain().WaitFinal(ctx, id)
	} else {
		err = s.backend.Chain().WaitBlock(ctx, height+1)
	}
	if isRefusal(err) { // the pool has dropped it
		err = s.pauseAfterDrop(ctx, height)
	}

	switch {
	case err == nil, errors.Is(err, context.DeadlineExceeded):
		return nil
	case s.closing.Err() != nil:
		return shuttingDown().with("id", id)
	}
	return err
}

// resubmitAfter is the longest pause before a transaction that the pool has dropped is submitted again.
const resubmitAfter = time.Second

// pauseAfterDrop waits for a block above a height. Until then the pool may admit the transaction only to drop it again.
func (s *Server) pauseAfterDrop(ctx context.Context, height uint64) error {
	ctx, cancel := context.WithTimeout(ctx, resubmitAfter)
	defer cancel()
	return s.backend.Chain().WaitBlock(ctx, height+1)
}

// describeOutcome makes the answer, with its proofs.
func (s *Server) describeOutcome(ctx context.Context, id chain.Hash, tx *chain.SignedTx, o *Outcome, proof bool) (*api.Outcome, error) {
	out := &api.Outcome{Id: id, Status: o.Status, Height: o.Height, PayAgain: o.Status == api.OutcomeExpired}

	var err error
	switch {
	case o.UsedBy != nil:
		err = s.addTicketUser(ctx, out, o.UsedBy)
	case o.By != nil && !chain.IsTicket(tx.Tx.Nonce): // `by` is about nonces, and a client may pay again when it sees one
		err = s.addNonceUser(ctx, out, &tx.Tx, o.By)
	}
	if err != nil {
		return nil, err
	}

	if o.Status == api.OutcomePending {
		out.MissingNonces = s.backend.Chain().MissingNonces(id)
	}
	if proof && (o.Status == api.OutcomeExpired || o.Status == api.OutcomeReplaced) {
		out.Account, err = s.backend.Chain().Account(ctx, tx.Tx.From, true)
		return out, err
	}
	return out, nil
}

// addTicketUser adds the transaction that has used the ticket to an outcome.
func (s *Server) addTicketUser(ctx context.Context, out *api.Outcome, user *UsedBy) error {
	usedBy, err := s.describeUser(ctx, user)
	if err != nil {
		return err
	}

	if out.Status == api.OutcomeFinal && usedBy.Transaction != nil {
		out.Transaction = usedBy.Transaction
	} else {
		out.UsedBy = usedBy
	}
	return nil
}

// addNonceUser adds the transaction that has the ordinary nonce of tx to its outcome.
func (s *Server) addNonceUser(ctx context.Context, out *api.Outcome, tx *chain.Tx, user *Tx) error {
	by, err := s.describeTx(ctx, user)
	if err != nil {
		return err
	}
	if out.Status == api.OutcomeFinal {
		out.Transaction = by
		return nil
	}

	other, err := chain.DecodeTx(user.Raw)
	if err != nil {
		return err
	}
	out.By = by
	out.PayAgain = out.Status == api.OutcomeReplaced && !overlap(tx, &other.Tx)
	return nil
}

// overlap reports whether two transactions do the same, or share a payment.
func overlap(a, b *chain.Tx) bool {
	sameFields := a.Kind == b.Kind && a.To == b.To && a.Amount == b.Amount
	same := sameFields && bytes.Equal(a.Memo, b.Memo) && bytes.Equal(a.Payload, b.Payload)
	return same || chain.SharePayment(a, b)
}
