package payer

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// compareUse returns the transaction that has used the ticket, and whether it is this payment (Final), a cancellation
// (Cancelled) or something else (an error). If the nodes have pruned its block, they report only its ID. compareUse
// then looks for that ID among the transactions of the outbox's record and of the call's approval file.
func (t *ticket) compareUse(used *api.UsedBy, isFulfilledBy func(*chain.Tx) bool) (*chain.Tx, settlement.State, error) {
	return settlement.JudgeUse(used, isFulfilledBy, append(transactionsOf(&t.Ticket), t.inFile)...)
}

// reportUsed returns the outcome of a payment whose ticket a final transaction has used, and updates the outbox's
// record. The payment is paid if isFulfilledBy accepts that transaction, refused if it is a cancellation or another
// payment, and unknown if it cannot be read.
func (t *ticket) reportUsed(used *api.UsedBy, isFulfilledBy func(*chain.Tx) bool) (*Sent, error) {
	t.call.engine.reached(used.Height)
	by, state, err := t.compareUse(used, isFulfilledBy)
	if errors.Is(err, settlement.ErrNoHistory) {
		return nil, AsUnknown(fmt.Errorf("transaction %s has used %s in block %d, and no node that was asked "+
			"still has it, so it is not known what it did: ask one that keeps that block with --node",
			used.Id, t.nameInWords(), used.Height))
	}

	sent := t.sent(by, string(settlement.Final))
	sent.Height = used.Height
	sent.Earlier = state == settlement.Final && used == t.onChain.UsedBy
	if used.Transaction != nil {
		sent.Asset = used.Transaction.Asset
	}

	switch state {
	case settlement.Final:
		t.keepUser(used)
		t.finish(settlement.Final, used.Height)
		return sent, nil
	case settlement.Cancelled:
		t.keepUser(used)
		if !t.cancelsAliases || t.State != settlement.Cancelling {
			t.finish(settlement.Cancelled, used.Height)
		}
		sent.Status = string(settlement.Cancelled)
		return sent, AsRefused(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", t.label))
	}

	if stored := t.Signed(); stored != nil && !sameEffect(&stored.Tx, by) {
		t.finish(settlement.Superseded, used.Height)
	}
	return nil, AsRefused(t.usedForAnother(used, by))
}

// usedForAnother is the error of a payment whose ticket another one, by, has used.
func (t *ticket) usedForAnother(used *api.UsedBy, by *chain.Tx) error {
	reader := t.call.order.Audience
	fact := reader.Choose(
		fmt.Sprintf("%s was used for %s, transaction %s in block %d", t.nameInWords(), t.otherPurpose(), used.Id, used.Height),
		fmt.Sprintf("the name %s was used before", t.label))
	return fmt.Errorf("%s%s: %s, and use a new name only for a new payment", fact, t.differences(by), reader.LookUp(used.Id))
}

// otherPurpose is what messages call a transaction that has the ticket, and is not the call's payment.
func (t *ticket) otherPurpose() string {
	if t.requestedName != "" && t.paymentName == firstDeal(t.requestedName) {
		return "a payroll or another payment"
	}
	return "another payment"
}

// differences is [call.differences] for a transaction that has the ticket.
func (t *ticket) differences(other *chain.Tx) string {
	request := ""
	if stored := t.Signed(); stored != nil && sameEffect(&stored.Tx, other) {
		request = t.Request
	}
	return t.call.differences(other, request, t.inFile)
}

// nameInWords is what messages call the ticket: "the name invoice-17", or "the name of 17.json".
func (t *ticket) nameInWords() string {
	if t.label == t.paymentName || t.label == t.requestedName {
		return "the name " + t.label
	}
	return "the name of " + t.label
}

// sent describes a transaction with the ticket.
func (t *ticket) sent(tx *chain.Tx, status string) *Sent {
	sent := describe(tx, status)
	sent.Name = t.Name
	if t.requestedName != "" {
		sent.Name = t.requestedName
		sent.Alias = t.paymentName
	}
	sent.Request = t.Request
	return sent
}
