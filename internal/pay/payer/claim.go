package payer

import (
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// role is what a transaction with a ticket is for its name.
type role int

const (
	// roleAlone has no known name, so only its own ticket is read.
	roleAlone role = iota
	// roleSingle is the only transaction of NAME, or its cancellation. Its other ticket is that of NAME#1.
	roleSingle
	// roleDeal is a deal of a run with the field. Its other ticket is that of NAME, whose record decides for the run.
	roleDeal
	// roleNamelessDeal is a deal without the field, or its cancellation. Only the first has another ticket, that of NAME.
	roleNamelessDeal
)

// claim says which records of the chain decide about a transaction: that of its own ticket, and at most one other.
type claim struct {
	role role
	// tag is that of the name whose records count. It is zero for roleAlone.
	tag chain.Tag
	// own is the transaction's nonce. other is 0 if there is no other ticket.
	own, other uint64
	// name and otherName are the texts from which the tickets are derived, or "" if those are not known.
	name, otherName string
}

// singleClaim is the claim of the single payment or the cancellation of a name.
func singleClaim(genesis chain.Hash, text string) claim {
	name := settlement.NameOf(genesis, text)
	return claim{role: roleSingle, tag: name.Tag, own: name.Ticket(), other: name.DealTicket(0), name: text, otherName: firstDeal(text)}
}

// dealClaim is the claim of a run's deal, counted from 0.
func dealClaim(genesis chain.Hash, text string, index int, hasField bool) claim {
	run := settlement.NameOf(genesis, text)
	deal := claim{
		role: roleDeal, tag: run.Tag, own: run.DealTicket(index), other: run.Ticket(),
		name: settlement.DealName(text, index), otherName: text,
	}
	if hasField {
		return deal
	}

	// Without the field, a deal is no different from a single payment whose name ends in a number.
	deal.role, deal.tag = roleNamelessDeal, chain.NameTag(genesis, deal.name)
	if index > 0 {
		deal.other, deal.otherName = 0, ""
	}
	return deal
}

// claimOf returns the claim of a transaction with a ticket. text counts only if the ticket is derived from it.
func claimOf(genesis chain.Hash, text string, tx *chain.Tx) claim {
	if !settlement.IsTicketOf(genesis, text, tx.Nonce) {
		text = ""
	}
	field := settlement.FieldOf(tx)
	run, index, namesDeal := settlement.PayrollOf(text)

	switch isDeal, hasField := settlement.IsDealOfRun(tx), len(tx.Name) > 0; {
	case namesDeal && (isDeal || !hasField):
		return dealClaim(genesis, run, index, hasField)
	case isDeal:
		return claim{role: roleDeal, tag: field.Tag, own: tx.Nonce, other: field.Tag.Ticket()}
	case text != "":
		return singleClaim(genesis, text)
	case hasField:
		return claim{role: roleSingle, tag: field.Tag, own: tx.Nonce, other: field.Also}
	}
	return claim{own: tx.Nonce}
}

// claimOfRecord returns the claim of what the outbox has stored.
func claimOfRecord(genesis chain.Hash, record *outbox.Ticket) claim {
	for _, tx := range transactionsOf(record) {
		if tx != nil {
			return claimOf(genesis, record.Name, tx)
		}
	}
	if run, index, namesDeal := settlement.PayrollOf(record.Name); namesDeal && record.InRun {
		return dealClaim(genesis, run, index, true)
	}
	return claimOf(genesis, record.Name, &chain.Tx{Nonce: record.Nonce})
}

// ofOther returns the claim under which the other ticket is read. It has no other ticket itself.
func (c claim) ofOther() claim {
	other := claim{role: roleAlone, own: c.other, name: c.otherName}
	switch c.role {
	case roleSingle:
		other.role, other.tag = roleDeal, c.tag
	case roleDeal:
		other.role, other.tag = roleSingle, c.tag
	default:
	}
	return other
}

// record returns an empty record for the claim's ticket.
func (c claim) record(account chain.Address) outbox.Ticket {
	return outbox.Ticket{Name: c.name, InRun: c.role == roleDeal, Account: account, From: account, Nonce: c.own}
}

// isLaterDeal reports whether the name of the claim shows that a deal comes before it.
func (c claim) isLaterDeal() bool {
	_, index, _ := settlement.PayrollOf(c.name)
	return c.role != roleSingle && index > 0
}

func firstDeal(run string) string { return settlement.DealName(run, 0) }

// TicketsOf returns the ticket of a file, followed by the other ticket whose record can end it, if there is one.
func TicketsOf(file *approval.File) []uint64 {
	of := claimOf(file.Genesis, file.Name, &file.Tx)
	if of.other == 0 {
		return []uint64{of.own}
	}
	return []uint64{of.own, of.other}
}

// PaymentNameOf returns the name by which people know the transaction of a file: that of its run if it is a first deal or
// the nameless cancellation of one, and otherwise the file's own.
func PaymentNameOf(file *approval.File) string {
	if len(file.Tx.Name) == 0 {
		return PaymentName(file.Name)
	}
	if run, index, _ := settlement.PayrollOf(file.Name); settlement.IsDealOfRun(&file.Tx) && index == 0 {
		return run
	}
	return file.Name
}

// PaymentName is [PaymentNameOf] for the name of a nameless transaction. Releases up to 0.11.0 took "Order #1" for a single
// payment, because the name of a run did not end in white space.
func PaymentName(name string) string {
	if run, index, isDeal := settlement.PayrollOf(name); isDeal && index == 0 && run == settlement.VisibleName(run) {
		return run
	}
	return name
}
