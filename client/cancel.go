package client

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// ErrPaid means that a name cannot be cancelled, proposed or approved, because a payment has used it.
var ErrPaid = errors.New("it is already paid")

// Cancel stops the payment with a name (its idempotency key): the chain accepts none under that name afterwards. It returns
// nil once the cancellation is final, [ErrPaid] if a payment was first, and [ErrOutcomeUnknown] if the call should be
// retried. After any other error, the name is not cancelled. If the name is that of a run that has begun, Cancel stops the
// other deals, and returns [ErrPaid].
//
// A cancellation is one transaction. On a chain of protocol version 3, or if a release up to 0.11.0 has cancelled only one of
// the name's two tickets, it is one for each unused ticket.
//
// account is zero for that of the signer's key. box may be nil. Cancel refuses a name that it holds without a ticket, while
// that transaction can become final.
func (n *Network) Cancel(ctx context.Context, signer crypto.Signer, name string, account chain.Address, box Outbox) error {
	key, err := keyOf(signer)
	if err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	o, err := n.cancellationOrder(orElse(account, key.address), name)
	if err != nil {
		return err
	}

	n.findStaleNodes(ctx)
	call := &ticketCall{order: o, net: n, key: &key, entry: n.readOutbox(ctx, box, o)}
	if _, err := call.run(ctx, call.read); err != nil {
		return fmt.Errorf("cancel %s: %w", name, err)
	}
	return nil
}

// missingCancellations returns the transactions that the cancellation of a name still needs, in the order in which to send
// them, and without fee and expiry. There are none if the name is cancelled. The error is [ErrPaid] if it is too late.
func missingCancellations(v *nameView) ([]*chain.Tx, error) {
	own := v.Own.UsedBy
	isUsedWithoutName := func(t *api.Ticket) bool { return t.UsedBy != nil && t.UsedBy.Tag == "" }
	canHaveField := v.account.Protocol >= chain.Version4 && !isUsedWithoutName(v.Own) && !isUsedWithoutName(v.FirstDeal)

	switch {
	case canHaveField && (own == nil || settlement.IsOpenRun(own)):
		tx := settlement.TicketCancellation(v.account.Address, 0, 0, 0)
		v.name.SetCancellation(tx)
		return []*chain.Tx{tx}, nil
	case own != nil && own.Tag != "":
		return nil, checkCancelled(own)
	}

	var missing []*chain.Tx
	for _, ticket := range []*api.Ticket{v.Own, v.FirstDeal} {
		tx := settlement.TicketCancellation(v.account.Address, ticket.Ticket, 0, 0)
		switch {
		case ticket.UsedBy != nil:
			if err := checkCancelled(ticket.UsedBy); err != nil {
				return nil, explainRun(v, ticket, err)
			}
		case v.recordFor(tx) != nil: // another name has used it, so no nameless payment can
		case ticket.Pending != nil: // it is about to pay
			missing = slices.Insert(missing, 0, tx)
		default:
			missing = append(missing, tx)
		}
	}
	return missing, nil
}

// checkCancelled returns the error of a cancellation that finds a record, unless that shows that nothing was paid.
func checkCancelled(record *api.UsedBy) error {
	_, _, unreadable := settlement.JudgeUse(record, func(*chain.Tx) bool { return true })
	switch {
	case record.Tag == "" && unreadable != nil:
		return unknown(unreadable)
	case !isCancellation(record):
		return tooLate(record.Id, record.Height)
	case record.Unpaid > 0:
		text := "%w in part: it is a run, whose other deals are cancelled by transaction %s in block %d"
		return usedBy(record.Id, record.Height, fmt.Errorf(text, ErrPaid, record.Id, record.Height))
	}
	return nil
}

func explainRun(v *nameView, ticket *api.Ticket, err error) error {
	if ticket != v.FirstDeal || !errors.Is(err, ErrPaid) {
		return err
	}
	return fmt.Errorf("%w. It may be a run with unpaid rows, which 'posnet tx cancel' stops", err)
}

func tooLate(id chain.Hash, height uint64) error {
	return fmt.Errorf("it is too late to cancel it: %w", alreadyPaid(id, height))
}

// chooseCancellation makes the next missing cancellation the order of the call, or ends the call if there is none.
func (c *ticketCall) chooseCancellation() (step, error) {
	missing, err := missingCancellations(c.view)
	if len(missing) == 0 {
		return nil, err
	}

	isOrder := func(tx *chain.Tx) bool { return tx.Nonce == c.want.Nonce && equivalent(tx, &c.want) }
	isUnderWay := c.state != txMissing && slices.ContainsFunc(missing, isOrder)
	if !isUnderWay {
		c.want = *missing[0]
		c.held, c.state, c.cause = nil, txMissing, nil
	}
	return c.proceed, nil
}

// lastingRefusals mean that the account cannot pay the fee, or that the key alone may not sign for it. Retrying the
// cancellation cannot help.
var lastingRefusals = []chain.RefusalCode{chain.RefusedBalance, chain.RefusedNotAgreed, chain.RefusedSignature}

// failCancellation returns the result of a cancellation that cannot continue. open has the name's transactions that can
// still become final. If one of the two tickets is cancelled, clients refuse the name, so that is the result if the account
// cannot cancel the other.
func (c *ticketCall) failCancellation(cause error, open []*chain.Tx) error {
	isHalfDone := isNameless(&c.want) && (c.view.Own.UsedBy != nil || c.view.FirstDeal.UsedBy != nil)
	switch {
	case len(open) > 0:
		return unknown(cause)
	case !isHalfDone:
		return cause
	case slices.Contains(lastingRefusals, chain.RefusalCode(client.Code(cause))):
		return nil
	}
	return unknown(fmt.Errorf("the cancellation is not complete: %w", cause))
}

// judgeCancellation is [Network.judge] for the cancellation in an approval file.
func judgeCancellation(want *chain.Tx, v *nameView) (*Receipt, error) {
	missing, err := missingCancellations(v)
	if err != nil {
		return nil, err
	}

	record := v.recordFor(want)
	switch {
	case isNameless(want) && settlement.IsOpenRun(v.Own.UsedBy):
		return nil, tooLate(v.Own.UsedBy.Id, v.Own.UsedBy.Height)
	case record != nil && !settlement.IsOpenRun(record):
		return &Receipt{ID: record.Id, Height: record.Height}, checkCancelled(record)
	case !isNameless(want) && !slices.ContainsFunc(missing, cancelsName):
		return nil, errors.New("the chain cannot accept a cancellation of this form for the name: propose it again")
	}

	// A nameless cancellation does not stop a payment that is pending with the other ticket.
	for _, ticket := range []*api.Ticket{v.Own, v.FirstDeal} {
		pays := ticket.Pending != nil && !settlement.CancelsTicket(settlement.TxOf(&ticket.Pending.Tx))
		if pays && isNameless(want) && v.ticket(want.Nonce).Pending == nil {
			return nil, unknown(fmt.Errorf("transaction %s is pending with the same name: cancel that first", ticket.Pending.Id))
		}
	}
	return nil, nil
}
