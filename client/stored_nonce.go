package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// An outbox of release 0.10.0 or earlier can hold a name with an ordinary nonce, the account's next number. The chain
// does not know such a name, so its ticket would pay it a second time. This file follows the stored transaction to its
// end, and never signs one.

// errOtherNonce means that the outbox holds the name with an ordinary nonce.
var errOtherNonce = fmt.Errorf("%w: the outbox holds it without a ticket", ErrOutcomeUnknown)

// indexPrefix begins the names under which such an outbox has a copy of each transaction that was sent with it. The
// first 32 digits of the transaction's ID follow.
const indexPrefix = "posnet-tx-"

// nonceCall is one call that follows a stored transaction with an ordinary nonce.
type nonceCall struct {
	*stored
	box Outbox
	net *Network

	wasOpen bool // the call has seen that the payment is not final
	delay   delay
}

// followNonce resends s, which box holds for the order's name, until it has ended. It returns neither a receipt nor an
// error if s has failed: it can never become final, so that the name may take its ticket.
func (n *Network) followNonce(ctx context.Context, o *order, box Outbox, s *stored) (*Receipt, error) {
	if !settlement.SamePayments(s.tx, &o.want) {
		return nil, n.otherPayment(ctx, &o.want, s.tx)
	}

	call := &nonceCall{stored: s, box: box, net: n}
	receipt, err := call.run(ctx)
	return receipt, call.delay.explain(withoutForeignCause(ctx, err))
}

func (c *nonceCall) run(ctx context.Context) (*Receipt, error) {
	for {
		seen := c.net.survey.mark()
		state, outcome, err := c.settle(ctx)
		if err != nil {
			return nil, unknown(err)
		}
		if state == settlement.Failed {
			c.net.survey.askAll(ctx) // a loss revives the transaction, so answers of the last minute do not suffice
		}

		switch {
		case c.net.survey.outdates(ctx, seen): // a recovery may have undone this outcome: ask again
			continue
		case state == settlement.Cancelled:
			return nil, ErrCancelled
		case state == settlement.Failed:
			return nil, nil
		}

		paid := settlement.Paid(outcome)
		receipt := Receipt{ID: paid.Id, Height: paid.Height}
		if !c.wasOpen {
			reportEarlier(ctx, receipt)
		}
		return &receipt, nil
	}
}

// settle sends the transaction until it is final, cancelled or failed. After an error its outcome is unknown, also after a
// refusal: the outbox does not record whether a node has accepted it earlier.
func (c *nonceCall) settle(ctx context.Context) (settlement.State, *api.Outcome, error) {
	node := c.net.RetryingNode()
	outcome, err := node.Put(ctx, c.raw, 0)
	for {
		c.delay.note(outcome)
		switch {
		case client.NotAccepted(err):
			return "", nil, fmt.Errorf("the outbox holds transaction %s, which has no ticket and is not signed again; repeat the call "+
				"until it is final or has expired, or cancel it with 'posnet tx cancel': %w", c.tx.ID(), err)
		case err != nil && (!client.Garbled(err) || ctx.Err() != nil):
			return "", nil, err
		case err == nil:
			state, err := c.judge(ctx, outcome)
			if err != nil || !state.Open() {
				return state, outcome, err
			}
		}

		c.wasOpen = true
		if ctx.Err() != nil {
			return "", nil, fmt.Errorf("it is not final yet: %w", context.Cause(ctx))
		}
		outcome, err = node.Poll(ctx, c.raw)
	}
}

// judge applies docs/client-rules.md, "Outcomes".
func (c *nonceCall) judge(ctx context.Context, outcome *api.Outcome) (settlement.State, error) {
	if outcome.Status == api.OutcomeExpired {
		// If the nonce is used by now, an equal payment may have been sent in place of this one. So ask again.
		account, err := c.net.RetryingNode().Account(ctx, c.tx.From, false)
		if err != nil || account.Nonce >= c.tx.Nonce {
			return settlement.Sent, err
		}
	}

	// A transaction that was sent with this outbox belongs to another payment. The exception is this payment with another
	// fee, which has the same expiry.
	var known settlement.Evidence
	if by := outcome.By; by != nil && outcome.Status == api.OutcomeReplaced {
		known.OtherPayment = !settlement.SameExpiry(c.tx, settlement.TxOf(&by.Tx)) && isIndexed(ctx, c.box, by.Id)
	}
	return settlement.Sent.After(c.tx, outcome, known)
}

func isIndexed(ctx context.Context, box Outbox, id chain.Hash) bool {
	raw, err := box.Get(ctx, indexPrefix+id.String()[:32])
	if err != nil {
		return false
	}
	signed, err := chain.DecodeTx(raw)
	return err == nil && signed.Tx.ID() == id
}

// refuseCancellation returns the error of cancelling a name that the outbox holds with an ordinary nonce, which no
// ticket can stop.
func (n *Network) refuseCancellation(ctx context.Context, s *stored) error {
	id := s.tx.ID()
	if found, err := n.node.Transaction(ctx, id); err == nil && found.Status == api.Final {
		return tooLate(&TicketUsedError{ID: id, Height: found.Height})
	}
	return errors.New("the outbox holds it without a ticket: use 'posnet tx cancel " + id.String() + "'")
}
