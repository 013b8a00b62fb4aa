package payer

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// Remedies has what decides which ways on work for a payment whose invoice is paid.
type Remedies struct {
	Reader audience.Audience
	// HasBegun means that the payment's run has paid a deal, so that its rows cannot change.
	HasBegun bool
	// IsProposed means that the payment is in a file or a request, which its approvers cannot change.
	IsProposed bool
	// InRun means that the payment is a row of a file, which a nameless transaction does not show.
	InRun bool
	// IsSkipping means that the reader has already asked to leave out paid rows, and these have remained.
	IsSkipping bool

	byInvoice bool // the command names even a single payment by its payee and memo
}

// WaysOn is the advice for some payments, as sentences. They belong to tx, or to other deals of its run.
func (r Remedies) WaysOn(tx *chain.Tx, payments ...chain.Part) string {
	const otherInvoice = "If this is another invoice, put its period or instalment in the memo"
	skip := r.Reader.Choose("--skip-paid", "“Leave out paid rows”")
	again := ". To pay the same one again, " + r.payAgain(tx, payments)
	cannotChange := "The run has begun, so its rows cannot change. To leave a row out, or to put its period or instalment " +
		"in the memo, cancel the run, and when that is final, pay the file under a new name with " + skip

	switch {
	case len(tx.Name) == 0 && (r.HasBegun || r.InRun): // a nameless deal cannot have again
		return "The run is from a release up to 0.11.0, and cannot pay an invoice again. So cancel the run, and when that is " +
			"final, pay the file under a new name with " + skip + ". To pay the invoice a second time there, " + r.payAgain(tx, payments)
	case r.HasBegun:
		return cannotChange + ". Or, to pay the invoice a second time, " + r.payAgain(tx, payments)
	case r.IsSkipping:
		return "If it is the same bill, delete the row. " + otherInvoice + again
	case settlement.IsDealOfRun(tx) && r.IsProposed:
		return "If it is the same bill, propose the run anew with " + skip + ", or without the row. " + otherInvoice + again
	case settlement.IsDealOfRun(tx):
		return "If it is the same bill, leave it out with " + skip + ", or delete the row. " + otherInvoice + again
	}
	return otherInvoice + again
}

func (r Remedies) payAgain(tx *chain.Tx, payments []chain.Part) string {
	flags, inForm := "--again", "enter it with “Pay again”"
	if r.byInvoice || r.InRun || settlement.IsDealOfRun(tx) || len(tx.Payments()) > 1 {
		var args []string
		for i, payment := range payments {
			// One flag covers all rows of an invoice, however they spell it.
			hasSameInvoice := func(earlier chain.Part) bool {
				return earlier.To == payment.To && chain.Reference(earlier.Memo) == chain.Reference(payment.Memo)
			}
			if !slices.ContainsFunc(payments[:i], hasSameInvoice) {
				args = append(args, "--again", fmt.Sprintf("%s,%s", payment.To, payment.Memo))
			}
		}
		flags, inForm = terminal.Command(args...), "list its payee and memo under “Pay again”"
	}
	if len(tx.Name) == 0 && !r.InRun {
		flags = "--once NAME " + flags
	}
	if r.IsProposed {
		return r.Reader.Choose("propose it anew with "+flags, inForm)
	}
	return r.Reader.Choose("make the payment with "+flags, inForm)
}
