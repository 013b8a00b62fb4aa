package review

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// PaidAgain returns the payments of a checked transaction, counted from 1, that are made even if their invoice is paid.
func PaidAgain(tx *chain.Tx) (payments []int) {
	for _, index := range settlement.FieldOf(tx).Again {
		payments = append(payments, int(index)+1)
	}
	return payments
}

// InvoicedByName returns the payments of a checked transaction, counted from 1, that pay the invoice which its name spells,
// because their memos name none.
func InvoicedByName(tx *chain.Tx) (payments []int) {
	field := settlement.FieldOf(tx)
	for i, part := range tx.Payments() {
		if _, hasInvoice := part.Invoice(&field); hasInvoice && chain.Reference(part.Memo).IsZero() {
			payments = append(payments, i+1)
		}
	}
	return payments
}

// AgainWarning is about the payments of a request that have again, by their numbers. There must be one.
func AgainWarning(numbers []int, payments int) Warning {
	rows := RangesOf(numbers)
	text := fmt.Sprintf("payments %s are made even if their invoices are already paid", rows)
	switch {
	case payments == 1:
		text = "this payment is made even if its invoice is already paid"
	case len(numbers) == 1:
		text = fmt.Sprintf("payment %s is made even if its invoice is already paid", rows)
	}
	return Warning{Text: text, Rows: rows}
}

// PartnerWarning is about the payments without a memo that other accounts make in a sender's deal. There must be one. Their
// invoice is the deal's name, which the sender chooses, so only a memo keeps such an account from delivering twice.
func PartnerWarning(numbers []int) Warning {
	subject := fmt.Sprintf("payment %d has no memo, so its invoice", numbers[0])
	if len(numbers) > 1 {
		subject = fmt.Sprintf("payments %s have no memo, so their invoice", RangesOf(numbers))
	}
	return Warning{
		Text: subject + " is the name that the sender has chosen. Under another name, the chain would deliver the same again: " +
			"check that the name is the order's number, or ask for that as the memo",
		Rows: RangesOf(numbers),
	}
}

// invoiceFields says which invoices the payments pay, where their memos do not, and which of them may be paid twice.
func (t *Transaction) invoiceFields() (f fields) {
	var own, partners []int
	for _, number := range t.InvoicedByName {
		if t.Kind == chain.TxDeal && t.Parts[number-1].From != t.From {
			partners = append(partners, number)
		} else {
			own = append(own, number)
		}
	}

	switch {
	case len(own) == 0:
	case len(t.Parts) <= 1:
		f.add("invoice", "the name, because the payment has no memo")
	default:
		f.add("invoice", fmt.Sprintf("the name, for the payments without a memo: %s", RangesOf(own)))
	}
	if len(partners) > 0 {
		f.add("invoice", PartnerWarning(partners).Text)
	}
	if len(t.Again) > 0 {
		f.add("WARNING", AgainWarning(t.Again, max(len(t.Parts), 1)).Text)
	}
	return f
}
