package payer

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// compareUse returns the transaction that a record is about, and whether it is this payment (Final), a cancellation
// (Cancelled) or something else (an error).
//
// If the nodes have pruned its block, they report only its ID, which may be that of a transaction of the call. A record with
// a tag needs no transaction: the result is then one with the same content, or else an empty one.
func (t *ticket) compareUse(used *api.UsedBy, isFulfilledBy func(*chain.Tx) bool) (*chain.Tx, settlement.State, error) {
	known := append(transactionsOf(&t.Ticket), t.want)
	if other := t.status.otherTicket; other != nil {
		known = append(known, transactionsOf(other.record)...)
	}
	by, state, err := settlement.JudgeUse(used, isFulfilledBy, known...)
	unshown := &chain.Tx{From: t.From, Nonce: t.Nonce}
	another := &settlement.TicketUsedError{ID: used.Id, Height: used.Height}

	switch {
	case used.Tag == "" && t.isOfNamelessRun(used):
		return cmp.Or(by, unshown), "", another
	case used.Tag == "":
		return by, state, err
	case used.Content == "" && (t.claim.role != roleSingle || used.Tag == t.claim.tag.String()):
		return cmp.Or(by, settlement.TicketCancellation(t.From, t.Nonce, 0, 0)), settlement.Cancelled, nil
	}

	if by == nil {
		by = cmp.Or(withContent(used.Content, known), unshown)
	}
	isOwnName := t.claim.role == roleAlone || used.Tag == t.claim.tag.String()
	isOfRun := t.claim.role == roleDeal && used == t.status.otherTicket.onChain.UsedBy // which does not say that this deal is paid
	switch order := &t.call.order; {
	case isOwnName && !isOfRun && used.Content != "" && isFulfilledBy(by):
		return by, settlement.Final, nil
	case by == unshown && used.Unpaid == 0 && (order.dependsOnState() || order.Tx.Kind == chain.TxKeys):
		return nil, "", err // the content depends on the state of the chain when it was signed
	}
	return by, "", another
}

// isOfNamelessRun reports whether a record is that of a nameless run, which keeps a single payment from its name.
func (t *ticket) isOfNamelessRun(used *api.UsedBy) bool {
	return t.status.hasNamelessRun() && used == t.status.otherTicket.onChain.UsedBy
}

// withContent returns the first of some transactions, which may be nil, that has the content of a record. It returns nil
// if there is none.
func withContent(content string, txs []*chain.Tx) *chain.Tx {
	for _, tx := range txs {
		if tx != nil && cmp.Or(settlement.FieldOf(tx).Content, settlement.Content(tx)).String() == content {
			return tx
		}
	}
	return nil
}

// reportUsed returns the outcome of a payment that a record has ended, and updates the outbox. The payment is paid if
// isFulfilledBy accepts the record's transaction, refused if that is a cancellation or another payment, and unknown if it
// cannot be read.
func (t *ticket) reportUsed(used *api.UsedBy, isFulfilledBy func(*chain.Tx) bool) (*Sent, error) {
	t.call.engine.reached(used.Height)
	by, state, err := t.compareUse(used, isFulfilledBy)
	if errors.Is(err, settlement.ErrNoHistory) {
		return nil, AsUnknown(fmt.Errorf("transaction %s has used %s in block %d, and no node that was asked "+
			"still has it, so it is not known what it did: ask one that keeps that block with --node",
			used.Id, t.nameInWords(), used.Height))
	}

	sent := t.sent(by, string(settlement.Final))
	sent.Pruned, sent.ID = sent.ID != used.Id, used.Id
	sent.Nonce = cmp.Or(sent.Nonce, t.Nonce)
	sent.Height = used.Height
	sent.Earlier = state == settlement.Final && t.phase != phaseSent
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
		if t.State != settlement.Cancelling || !t.leavesOtherOpen() {
			t.finish(settlement.Cancelled, used.Height)
		}
		sent.Status = string(settlement.Cancelled)
		return t.reportCancelled(sent)
	}

	if stored := t.Signed(); stored != nil && !sameEffect(&stored.Tx, by) {
		t.finish(settlement.Superseded, used.Height)
	}
	return nil, AsRefused(t.usedForAnother(used, by))
}

// reportCancelled is the outcome of a payment whose name a cancellation has closed.
func (t *ticket) reportCancelled(cancellation *Sent) (*Sent, error) {
	if run := t.claim.otherName; t.claim.role == roleDeal && run != "" {
		if t.outlivesItsCancellation() {
			return cancellation, AsUnknown(fmt.Errorf("only the deal %s was cancelled, and the others can still be paid: "+
				"run %s before you pay any row under a new name", t.claim.name, terminal.Command("posnet", "tx", "cancel", run)))
		}
		return cancellation, AsRefused(fmt.Errorf("the payroll %s was cancelled: its command with --dry-run lists the unpaid lines. "+
			"Use a new name only for those", run))
	}

	cancellation.PartlyPaid = t.isStoppedRun()
	if !cancellation.PartlyPaid {
		return cancellation, AsRefused(fmt.Errorf("payment %s was cancelled and did not happen; "+
			"to make it after all, give it another name", t.label))
	}

	err := fmt.Errorf("%s is that of a payroll whose rest was cancelled after some deals were paid: its command with "+
		"--dry-run lists the unpaid rows. Use a new name only for those", t.nameInWords())
	if settlement.CancelsTicket(t.want) {
		return cancellation, AsUnknown(err)
	}
	return nil, AsRefused(err) // "cancelled" would tell the caller that nothing was paid under the name
}

// isStoppedRun reports whether the name's own record shows a cancellation that came after some deals of a run.
func (t *ticket) isStoppedRun() bool {
	return t.claim.role != roleDeal && t.status.ticketState() == NamePartlyPaid && t.status.isCancellation()
}

// usedForAnother is the error of a payment whose name another one, by, has used.
func (t *ticket) usedForAnother(used *api.UsedBy, by *chain.Tx) error {
	if settlement.IsCancellation(t.want) {
		return t.tooLateToCancel(cmp.Or(t.claim.name, t.label), used)
	}
	purpose, differences := "another payment", t.differences(by)
	if first := t.status.otherTicket; t.claim.role == roleSingle && first.onChain.UsedBy != nil && !first.isCancellation() {
		purpose, differences = "a payroll", ""
	}

	reader := t.call.order.Audience
	fact := reader.Choose(
		fmt.Sprintf("%s was used for %s, transaction %s in block %d", t.nameInWords(), purpose, used.Id, used.Height),
		fmt.Sprintf("the name %s was used before", t.label))
	return fmt.Errorf("%s%s: %s, and use a new name only for a new payment", fact, differences, reader.LookUp(used.Id))
}

// differences is [call.differences] for a transaction that has the ticket.
func (t *ticket) differences(other *chain.Tx) string {
	request := ""
	if stored := t.Signed(); stored != nil && sameEffect(&stored.Tx, other) {
		request = t.Request
	}
	return t.call.differences(other, request, t.want)
}

// nameInWords is what messages call the ticket: "the name invoice-17", or "the name of 17.json".
func (t *ticket) nameInWords() string {
	if t.label == t.claim.name || t.label == t.claim.otherName {
		return "the name " + t.label
	}
	return "the name of " + t.label
}

// sent describes a transaction with the ticket.
func (t *ticket) sent(tx *chain.Tx, status string) *Sent {
	sent := describe(tx, status)
	sent.Name = t.Name
	if t.Name == "" && t.label == t.claim.name {
		sent.Name = t.label
	}
	sent.Request = t.Request
	return sent
}
