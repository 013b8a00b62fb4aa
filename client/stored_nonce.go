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

// indexPrefix begins the names under which such an outbox has a copy of each transaction that was sent with it. The
// first 32 digits of the transaction's ID follow.
const indexPrefix = "posnet-tx-"

// followNonce resends the transaction of an outbox until it has ended. If it has failed, it can never become final, and the
// call continues with the ticket of the name.
func (c *ticketCall) followNonce(ctx context.Context, entry *outboxEntry) (step, error) {
	if record := c.view.Own.UsedBy; record != nil && !c.cancels {
		if state, _ := settlement.JudgeTicket(&c.want, record); state == settlement.Final {
			return c.decide, nil // another machine has paid with the ticket, so the stored transaction would pay twice
		}
	}

	if err := c.checkNonceEntry(ctx, entry.tx); err != nil {
		return nil, err
	}
	state, outcome, err := c.settleNonce(ctx, entry)
	if err != nil {
		return nil, unknown(err)
	}

	switch {
	case state == settlement.Failed:
		c.origin = originFailedNonce
		c.wasOpen = false // the ticket may have been used long ago
		return c.read, nil
	case state == settlement.Cancelled && c.cancels:
		return nil, nil
	case state == settlement.Cancelled:
		return nil, ErrCancelled
	}

	paid := settlement.Paid(outcome)
	if c.cancels {
		return nil, tooLate(paid.Id, paid.Height)
	}
	c.receipt = &Receipt{ID: paid.Id, Height: paid.Height}
	return nil, nil
}

// checkNonceEntry returns an error if the call must not send tx. If the name is cancelled, or is to be, it sends tx only to
// learn how that has ended: while tx can become final, no ticket stops it.
func (c *ticketCall) checkNonceEntry(ctx context.Context, tx *chain.Tx) error {
	id, account, record := tx.ID(), c.view.account, c.view.Own.UsedBy
	if c.cancels {
		if found, err := c.net.node.Transaction(ctx, id); err == nil && found.Status == api.Final {
			return tooLate(id, found.Height)
		}
	} else if !settlement.SamePayments(tx, &c.want) {
		return c.net.otherPayment(ctx, &c.want, tx)
	}

	stillOpen := errors.New("the outbox holds it without a ticket: use 'posnet tx cancel " + id.String() + "'")
	switch {
	case tx.From == account.Address && (account.Nonce >= tx.Nonce || client.Expired(account, tx.ValidUntil)):
		return nil
	case c.cancels:
		return stillOpen
	case record != nil && record.Tag != "":
		return unknown(fmt.Errorf("its name is cancelled, but %w", stillOpen))
	}
	return nil
}

// settleNonce returns how the transaction has ended, once the nodes have been checked for losses.
func (c *ticketCall) settleNonce(ctx context.Context, entry *outboxEntry) (settlement.State, *api.Outcome, error) {
	for {
		seen := c.net.survey.mark()
		state, outcome, err := c.resendNonce(ctx, entry)
		if err != nil {
			return "", nil, err
		}

		if state == settlement.Failed {
			c.net.survey.askAll(ctx) // a loss revives the transaction, so answers of the last minute do not suffice
		}
		if !c.net.survey.outdates(ctx, seen) {
			return state, outcome, nil
		}
	}
}

// resendNonce sends the transaction until it is final, cancelled or failed. After an error its outcome is unknown, also after
// a refusal: the outbox does not record whether a node has accepted it earlier. Only a paid invoice ends it for good.
func (c *ticketCall) resendNonce(ctx context.Context, entry *outboxEntry) (settlement.State, *api.Outcome, error) {
	node := c.net.RetryingNode()
	outcome, err := node.Put(ctx, entry.raw, 0)
	for {
		c.delay.note(outcome)
		_, isPaid := client.PaidAt(err)
		switch {
		case isPaid:
			return settlement.Failed, nil, nil
		case client.NotAccepted(err):
			return "", nil, fmt.Errorf("the outbox holds transaction %s, which has no ticket and is not signed again; repeat the call "+
				"until it is final or has expired, or cancel it with 'posnet tx cancel': %w", entry.tx.ID(), err)
		case err != nil && (!client.Garbled(err) || ctx.Err() != nil):
			return "", nil, err
		case err == nil:
			state, err := c.net.judgeNonce(ctx, entry, outcome)
			if err != nil || !state.Open() {
				return state, outcome, err
			}
		}

		c.wasOpen = true
		if ctx.Err() != nil {
			return "", nil, fmt.Errorf("it is not final yet: %w", context.Cause(ctx))
		}
		outcome, err = node.Poll(ctx, entry.raw)
	}
}

// judgeNonce applies docs/client-rules.md, "Outcomes".
func (n *Network) judgeNonce(ctx context.Context, entry *outboxEntry, outcome *api.Outcome) (settlement.State, error) {
	if outcome.Status == api.OutcomeExpired {
		// If the nonce is used by now, an equal payment may have been sent in place of this one. So ask again.
		account, err := n.RetryingNode().Account(ctx, entry.tx.From, false)
		if err != nil || account.Nonce >= entry.tx.Nonce {
			return settlement.Sent, err
		}
	}

	// A transaction that was sent with this outbox belongs to another payment. The exception is this payment with another
	// fee, which has the same expiry.
	var known settlement.Evidence
	if by := outcome.By; by != nil && outcome.Status == api.OutcomeReplaced {
		known.OtherPayment = !settlement.SameExpiry(entry.tx, settlement.TxOf(&by.Tx)) && isIndexed(ctx, entry.box, by.Id)
	}
	return settlement.Sent.After(entry.tx, outcome, known)
}

func isIndexed(ctx context.Context, box Outbox, id chain.Hash) bool {
	raw, err := box.Get(ctx, indexPrefix+id.String()[:32])
	if err != nil {
		return false
	}
	signed, err := chain.DecodeTx(raw)
	return err == nil && signed.Tx.ID() == id
}
