package payer

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// maxDeals bounds every search among the deals of a run. A deal has 100 rows, so this covers a million.
const maxDeals = 10_000

// nameOfFile returns the payment name of an approval file, or "" if it is not known. The file's nonce is a ticket, which
// is a hash of that name, so a candidate can be checked, but the name cannot be computed.
//
// A file normally carries its name. If it does not, the candidates are given, which is the name that the user gave, and
// the deal names of a run of that name. confirmed reports whether the result is given or one of its deals.
func nameOfFile(file *approval.File, given string) (name string, confirmed bool) {
	if carried := file.VerifiedName(); carried != "" {
		run, _, _ := settlement.PayrollOf(carried)
		mayBeDeal := len(file.Tx.Name) == 0 || settlement.IsDealOfRun(&file.Tx)
		return carried, given != "" && (carried == given || mayBeDeal && run == given)
	}
	if given == "" {
		return "", false
	}

	candidate := given
	for deal := range maxDeals + 1 {
		if settlement.IsTicketOf(file.Genesis, candidate, file.Tx.Nonce) {
			return candidate, true
		}
		candidate = settlement.DealName(given, deal)
	}
	return "", false
}

// NamelessError explains why a payment's file that has lost its name is refused. The same payment may have been made with
// another ticket, as in a run, and only the name leads to that ticket.
func NamelessError(label string) error {
	return fmt.Errorf("%s has no name, so it cannot be checked whether its payment was made in another way: "+
		"give the name with 'posnet tx approve --once NAME', or use the file as it was written", label)
}

// OnlySenderPays reports whether a transaction does nothing but pay other accounts from that of its sender.
func OnlySenderPays(tx *chain.Tx) bool {
	parts := tx.Payments()
	othersPay := slices.ContainsFunc(parts, func(p chain.Part) bool { return p.From != tx.From })
	return len(parts) > 0 && !othersPay && !settlement.CancelsTicket(tx)
}

// nameOfWaiting finds the name of an approval file that carries none, as after it was reformatted. It returns the name of
// the outbox's unfinished record with the file's ticket, or "".
func (j *journal) nameOfWaiting(file *approval.File) string {
	if j.box == nil || !file.LacksName() {
		return ""
	}
	records, _ := j.box.UnfinishedTickets() // resuming reports damaged ones
	for _, record := range records {
		if settlement.IsTicketOf(file.Genesis, record.Name, file.Tx.Nonce) {
			return record.Name
		}
	}
	return ""
}

// recordOfFile returns the record under which the outbox keeps an approval file. That has the file's name if the signer's
// account sends it, and otherwise the name that the user has given to the delivery, if any. confirmed is from [nameOfFile].
//
// It refuses a name that the user has given, unless the chain pays it once: see [call.checkOrderOfPartner] for another
// account's transaction. A change of keys needs no name, because it has a serial number.
func (c *call) recordOfFile(file *approval.File, label string, confirmed bool) (outbox.Ticket, error) {
	given, by := c.order.Name, c.order.Signer
	record := claimOf(c.genesis, file.Name, &file.Tx).record(file.Tx.From)
	isOwn := by == nil || by.Account == file.Tx.From
	if !isOwn {
		record.Name = ""
	}

	switch {
	case given == "" || confirmed && (isOwn || file.Tx.Kind == chain.TxKeys):
	case file.Tx.Kind == chain.TxKeys && (!isOwn || file.Name == ""):
		c.warn("--once has no effect: %s is a change of keys, which the chain accepts only once", label)
	case isOwn:
		return record, AsRefused(fmt.Errorf("nothing was signed: %s is not payment %s%s. Approving it would leave the name %s "+
			"free to be paid again", label, given, orNamed(file.Name), given))
	default:
		record.Name, record.Account, record.InRun = given, by.Account, false
		return record, c.checkOrderOfPartner(&file.Tx, label)
	}
	return record, nil
}

func orNamed(verified string) string {
	if verified == "" {
		return ""
	}
	return ", but " + verified
}

// Differences continues a sentence about other, a transaction that has a name already, with what distinguishes it from
// wanted, in parentheses. It is "" if there is no difference to tell.
func (e *Engine) Differences(other, wanted *chain.Tx) string {
	return e.newCall(Order{}).differences(other, "", wanted)
}

// warnOfOtherFiles warns if a pending transaction or another approval file has the proposal's name, but a different
// effect. Only one of them can happen.
func (p *Proposal) warnOfOtherFiles() {
	t, tx := p.ticket, &p.File.Tx
	if t.used() != nil || settlement.CancelsTicket(tx) {
		return
	}
	if pending := t.pending(); pending != nil && !sameEffect(tx, &pending.Tx) {
		t.call.warn("transaction %s waits with %s, and does something else%s: only one of the two can happen",
			pending.Tx.ID(), t.nameInWords(), t.call.differences(&pending.Tx, "", tx))
	}
	t.warnOfFiles(doesSameAs(tx), tx)
}

// rivalFiles returns the approval files of the ticket, or of its other one, that can still be sent, and that would do
// something other than the call intends. isFulfilledBy reports whether a transaction does what the call intends. own is
// the transaction of the call's own file, or nil. later are those that were signed on this machine after that file.
func (t *ticket) rivalFiles(isFulfilledBy func(*chain.Tx) bool, own *chain.Tx) (earlier, later []outbox.ApprovalFile) {
	files := t.call.journal.ticketStatus(t.sender, t.claim).liveFiles()
	if other := t.status.otherTicket; other != nil && other.openRun == nil {
		files = append(files, other.liveFiles()...)
	}
	ownAt := slices.IndexFunc(files, func(f outbox.ApprovalFile) bool { return own != nil && f.Tx().ID() == own.ID() })

	for at, file := range files {
		switch other := file.Tx(); {
		case isFulfilledBy(other) || settlement.CancelsTicket(other):
		case ownAt >= 0 && at > ownAt:
			later = append(later, file)
		default:
			earlier = append(earlier, file)
		}
	}
	return earlier, later
}

// warnOfFiles warns of each of [ticket.rivalFiles].
func (t *ticket) warnOfFiles(isFulfilledBy func(*chain.Tx) bool, own *chain.Tx) {
	earlier, later := t.rivalFiles(isFulfilledBy, own)
	name := t.claim.name
	if t.claim.role == roleDeal {
		name = t.claim.otherName // a correction changes every deal, and one warning is enough
	}
	for _, file := range earlier {
		t.call.warn("%s was signed earlier for payment %s, does something else, and can be sent until %s. Only the one "+
			"that is sent first is paid, so tell its approvers. To withdraw both, run 'posnet tx cancel' on the name",
			file.Path, name, chain.FormatUntil(file.Tx().ValidUntil))
	}
	for _, file := range later {
		t.call.warn("this file is superseded: %s was signed later for payment %s, and does something else. "+
			"Only the one that is sent first is paid", file.Path, name)
	}
}

// refuseSuperseded fails if the outbox has a later file that may correct the proposal, unless the caller insists.
func (p *Proposal) refuseSuperseded() error {
	t, tx := p.ticket, &p.File.Tx
	_, later := t.rivalFiles(doesSameAs(tx), tx)
	if len(later) == 0 || t.call.order.Insists {
		return nil
	}
	// The outbox has the order of signing. An approver may have got the correction first, so neither file is recommended.
	return fmt.Errorf("nothing was signed or sent: this machine has since signed %s, which differs. Ask the author which is right: "+
		"approve that file, or give --insist to pay %s", later[len(later)-1].Path, p.path)
}

// recordFile adds a proposal's file to the record of its name, drops those that have expired, and stores the record.
//
// A cancellation is recorded only when it is sent. Until then its record would pass for a payment that waits for approval.
func (p *Proposal) recordFile() error {
	t := p.ticket
	if settlement.CancelsTicket(&p.File.Tx) {
		return nil
	}

	path, err := filepath.Abs(p.path)
	if err != nil || strings.Contains(p.path, "://") { // the URL of a request at an approval desk (the web UI)
		path = p.path
	}
	file := outbox.NewApprovalFile(path, &p.File.Tx)

	t.Expired = false
	t.Files = liveFiles(&t.Ticket, t.sender)
	isSame := func(other outbox.ApprovalFile) bool { return other.Transaction == file.Transaction }
	if !slices.ContainsFunc(t.Files, isSame) {
		t.Files = append(t.Files, file)
	}
	return t.store()
}

// recheckOtherTicket reads the other ticket of a nameless payment again just before signing, and fails if it is taken by
// now. A person may have spent a long time reading the proposal, and the chain does not know that the two exclude each other.
func (p *Proposal) recheckOtherTicket(ctx context.Context) error {
	t := p.ticket
	if t.claim.other == 0 || len(p.File.Tx.Name) > 0 || settlement.CancelsTicket(&p.File.Tx) || t.status.isOnChain() {
		return nil
	}
	now, err := t.call.readTicketStatus(ctx, t.call.readsFor(t.From), t.sender, t.claim.ofOther())
	if err != nil {
		return Undecided(err)
	}
	if now.ticketState().Taken() {
		return Undecided(fmt.Errorf("nothing was signed: another transaction has just used the name of %s", p.path))
	}
	return nil
}
