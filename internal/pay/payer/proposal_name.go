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

// maxDeals is how many deal names (NAME#1, NAME#2 and so on) nameOfFile tries for an approval file that carries no name.
// A payroll is paid in deals of 100 rows, so this covers a million rows.
const maxDeals = 10_000

// nameOfFile returns the payment name of an approval file, or "" if it is not known. The file's nonce is a ticket, which
// is a hash of that name, so a candidate can be checked, but the name cannot be computed.
//
// A file normally carries its name. If it does not, the candidates are given, which is the name that the user gave, and
// the deal names of a payroll of that name. confirmed reports whether the result is given or one of its deals, apart from
// invisible characters.
func nameOfFile(file *approval.File, given string) (name string, confirmed bool) {
	if carried := file.VerifiedName(); carried != "" {
		payroll, _, _ := settlement.PayrollOf(carried)
		meant := settlement.VisibleName(given)
		return carried, given != "" && (settlement.VisibleName(carried) == meant || settlement.VisibleName(payroll) == meant)
	}
	if given == "" {
		return "", false
	}

	for _, spelling := range []string{given, settlement.VisibleName(given)} {
		candidate := spelling
		for deal := 0; deal <= maxDeals; deal++ {
			if settlement.IsTicketOf(file.Genesis, candidate, file.Tx.Nonce) {
				return candidate, true
			}
			candidate = settlement.DealName(spelling, deal)
		}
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

// recordOfFile returns the name and account under which the outbox keeps an approval file. confirmed is from
// [nameOfFile].
//
// A file that the signer's account sends is kept under its verified name. If the user gave a name that is not the file's,
// the file is refused: paying the file would not use that name's ticket, so the name could be paid again. The exception
// is a change of keys without a name. For that, and for a file that another account sends, such a name is accepted with a
// warning, and only identifies the signer's approval in this outbox.
func (c *call) recordOfFile(file *approval.File, label string, confirmed bool) (outbox.Ticket, error) {
	given, verified := c.order.Name, file.Name
	record := outbox.Ticket{Name: given, Account: file.Tx.From}
	if by := c.order.Signer; by != nil {
		record.Account = by.Account
	}
	isOwn := record.Account == file.Tx.From
	isUnnamed := verified == "" && file.Tx.Kind == chain.TxKeys // its ticket may be random

	switch {
	case isOwn && (given == "" || confirmed):
		record.Name = verified
	case given == "" || confirmed:
	case isOwn && !isUnnamed:
		return record, AsRefused(fmt.Errorf("nothing was signed: %s is not payment %s%s. Approving it would leave the name %s "+
			"free to be paid again", label, given, orNamed(verified), given))
	default:
		c.warn("%s is not payment %s%s: that name only labels your approval on this machine",
			label, given, orNamed(verified))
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
	if t.onChain.UsedBy != nil || settlement.CancelsTicket(tx) {
		return
	}
	if pending := t.pending(); pending != nil && !sameEffect(tx, &pending.Tx) {
		t.call.warn("transaction %s waits with %s, and does something else%s: only one of the two can happen",
			pending.Tx.ID(), t.nameInWords(), t.call.differences(&pending.Tx, "", tx))
	}
	t.warnOfFiles(doesSameAs(tx), tx)
}

// rivalFiles returns the approval files of the ticket's name or its aliases that can still be sent, and that would do
// something other than the call intends. isFulfilledBy reports whether a transaction does what the call intends. own is
// the transaction of the call's own file, or nil. later are those that were signed on this machine after that file.
func (t *ticket) rivalFiles(isFulfilledBy func(*chain.Tx) bool, own *chain.Tx) (earlier, later []outbox.ApprovalFile) {
	named := t.call.journal.nameStatus(t.From, t.paymentName)
	named.sender = t.sender
	files := named.liveFiles()
	for _, alias := range t.status.aliases {
		files = append(files, alias.liveFiles()...)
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
	for _, file := range earlier {
		t.call.warn("%s was signed earlier for payment %s, does something else, and can be sent until %s. Only the one "+
			"that is sent first is paid, so tell its approvers. To withdraw both, run 'posnet tx cancel' on the name",
			file.Path, t.paymentName, chain.FormatUntil(file.Tx().ValidUntil))
	}
	for _, file := range later {
		t.call.warn("this file is superseded: %s was signed later for payment %s, and does something else. "+
			"Only the one that is sent first is paid", file.Path, t.paymentName)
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

// recheckAliases reads the name's aliases again just before signing, and fails if one is taken by now. A person may have
// spent a long time reading the proposal since it was opened, and the payment may have been sent under an alias
// meanwhile.
func (p *Proposal) recheckAliases(ctx context.Context) error {
	t := p.ticket
	if t.paymentName == "" || settlement.CancelsTicket(&p.File.Tx) {
		return nil
	}
	now, err := t.call.chainStatus(ctx, t.sender, t.paymentName)
	if err != nil {
		return Undecided(err)
	}
	if now.takenAlias() != nil {
		return Undecided(fmt.Errorf("nothing was signed: another transaction has just used the name of %s", p.path))
	}
	return nil
}
