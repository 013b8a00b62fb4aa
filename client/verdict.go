package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// judge returns the result that a read of its name gives an order, or neither a receipt nor an error if the order is still
// open. held is the caller's signed transaction, or nil. If the nodes have pruned a nameless transaction, its ID can still
// prove the payment.
func (n *Network) judge(ctx context.Context, o *order, held *stored, v *nameView) (*Receipt, error) {
	if o.cancels {
		return judgeCancellation(&o.want, v)
	}

	record := v.recordFor(&o.want)
	if record == nil {
		return nil, judgeOtherTicket(o, v)
	}

	want := &o.want
	if held != nil && held.tx.ID() == record.Id {
		want = held.tx
	}
	state, err := settlement.JudgeTicket(want, record)
	switch {
	case errors.Is(err, settlement.ErrNoHistory):
		return nil, unknown(err)
	case err != nil:
		return nil, n.usedForOther(ctx, want, record)
	case state == settlement.Final:
		return &Receipt{ID: record.Id, Height: record.Height}, nil
	case record.Tag == "": // a nameless cancellation closes only its own ticket
		if err := judgeOtherTicket(o, v); err != nil {
			return nil, err
		}
	}
	return nil, ErrCancelled
}

// judgeOtherTicket returns the error of a payment that the other ticket of its name stops, or nil. That is the ticket of
// NAME#1 for a single payment, and that of NAME for a deal of a run.
func judgeOtherTicket(o *order, v *nameView) error {
	var other *api.Ticket
	switch {
	case !o.isDealOfRun() && settlement.IsTakenWithoutName(v.FirstDeal):
		other = v.FirstDeal
	case o.isDealOfRun() && isNameless(&o.want) && settlement.IsTaken(v.Own):
		other = v.Own
	case o.isDealOfRun() && v.Own.UsedBy != nil && !isRecordOf(&o.want, v.Own.UsedBy):
		other = v.Own
	default:
		return nil
	}
	if other.UsedBy == nil {
		return unknown(fmt.Errorf("transaction %s is pending with the same name", other.Pending.Id))
	}

	verdict := usedByRunOrPayment(o, other.UsedBy)
	if isCancellation(other.UsedBy) {
		verdict = ErrCancelled
		if o.isMadeBy(v.ticket(o.want.Nonce).Pending) {
			return nil // the pending transaction decides
		}
	}

	// The chain does not know that the two tickets exclude each other, unless a transaction has the field.
	escapes := func(tx *chain.Tx) bool { return isNameless(tx) && tx.Nonce == o.want.Nonce }
	if slices.ContainsFunc(v.open, escapes) {
		return unknown(fmt.Errorf("a transaction that was signed for it can become final until it expires (%v)", verdict))
	}
	return verdict
}

// isRecordOf reports whether the record of a name is that of the run to which a deal with the field belongs.
func isRecordOf(deal *chain.Tx, record *api.UsedBy) bool {
	return record.Content != "" && record.Content == settlement.FieldOf(deal).Content.String()
}

// isCancellation reports whether a record is known to be that of a cancellation.
func isCancellation(record *api.UsedBy) bool {
	if record.Tag != "" {
		return record.Content == ""
	}
	_, state, _ := settlement.JudgeUse(record, func(*chain.Tx) bool { return false })
	return state == settlement.Cancelled
}

// checkOpen returns the error of proposing or approving an order, unless its name is still open.
func (n *Network) checkOpen(ctx context.Context, o *order, v *nameView) error {
	receipt, err := n.judge(ctx, o, nil, v)
	switch {
	case err != nil:
		return err
	case receipt != nil && o.cancels:
		return ErrCancelled
	case receipt != nil:
		return alreadyPaid(receipt.ID, receipt.Height)
	}
	return nil
}
