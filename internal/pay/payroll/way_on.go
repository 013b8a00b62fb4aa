package payroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Commands writes command lines for a person to paste, with the flags of the present one.
type Commands interface {
	// Cancel cancels a name. isUnknown means that neither the outbox nor a node may know it.
	Cancel(name string, isUnknown bool) string
	// PayRest pays the file under a new name, without the rows that are paid.
	PayRest() string
}

// rest is what decides how the unpaid rows of a stopped run can be paid.
type rest struct {
	stage      payer.RunStage
	finalDeals int
	// standing is nil if it is not known what the name has paid.
	standing *Standing
	// again has the invoices that the name's deals pay again, whether or not the file still marks them.
	again map[Invoice]bool
	// strays is the number of payments without a memo or with again that the name has made, and that equal no line.
	strays int
}

func (p *Run) restOfSameFile(stage payer.RunStage) rest {
	return rest{stage: stage, finalDeals: len(p.deals) - len(p.Unpaid()), standing: p.Standing()}
}

// wayOn says how to pay the unpaid rows under a new name. It does not end with a command, because callers append to it.
func (p *Run) wayOn(r rest) string {
	lines := append(p.unguardedAdvice(r), p.openPartAdvice(r)...)
	switch commands := p.job.Commands; {
	case commands == nil && r.stage == payer.RunOpen:
		lines = append(lines, "To pay the rest, cancel the run. When that is final, upload the file under a new name, "+
			"and tick “Leave out paid rows”.")
	case commands == nil:
		lines = append(lines, "To pay the rest, upload the file under a new name, and tick “Leave out paid rows”.")
	case r.stage == payer.RunOpen:
		// Only the cancellation of its next deal stops a nameless run.
		name, isLater := p.job.Name, p.isNameless && r.finalDeals > 0
		if isLater {
			name = settlement.DealName(name, r.finalDeals)
		}
		lines = append(lines, "To pay the rest, cancel the run:", "  "+commands.Cancel(name, isLater),
			"When that is final, pay the file under a new name:", "  "+commands.PayRest())
	default:
		lines = append(lines, "To pay the rest, use a new name:", "  "+commands.PayRest())
	}
	return strings.Join(append(lines, "That leaves out the rows whose invoices are paid"), "\n")
}

// openPartAdvice is for a file that lacks some paid rows, and has others. In an export of open bills, those are further parts
// of their invoices, which nothing tells from the paid ones of the same amount. A new name would leave them out.
func (p *Run) openPartAdvice(r rest) []string {
	if r.stage == payer.RunPaid || r.standing == nil || r.standing.Unmatched == 0 || len(r.standing.Paid) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("If the file has only open bills, each row in %s is a further part of its invoice, "+
		"with the same amount. The new name leaves it out, unless you also use %s for it.",
		listLines(r.standing.Paid), p.job.Terms.Audience.Choose("--again PAYEE,MEMO", "“Pay again”"))}
}

// unguardedAdvice is about the rows that a new name would pay a second time.
func (p *Run) unguardedAdvice(r rest) (advice []string) {
	var unguarded []int
	for _, deal := range p.deals {
		for i, payment := range deal.order.Tx.Payments() {
			isMarked := p.job.Again != nil && p.job.Again(payment) // also in a nameless run: the new name would pay it again
			if chain.Reference(payment.Memo).IsZero() || isMarked || r.again[InvoiceOf(payment)] {
				unguarded = append(unguarded, deal.rows[i].Line)
			}
		}
	}
	if len(unguarded) == 0 {
		return nil
	}

	reason := "The chain does not guard rows without a memo, or with " + p.job.Terms.Audience.Choose("--again", "“Pay again”")
	if r.standing == nil {
		return []string{fmt.Sprintf("%s. Compare %s with the statement, and remove what %s has paid.",
			reason, listLines(unguarded), p.job.Name)}
	}

	paid := slices.DeleteFunc(slices.Clone(unguarded), func(line int) bool {
		_, isPaid := slices.BinarySearch(r.standing.Paid, line)
		return !isPaid
	})
	if len(paid) > 0 {
		advice = append(advice, fmt.Sprintf("%s. Remove %s, which %s has paid, and lower any control total by that.",
			reason, listLines(paid), p.job.Name))
	}
	if r.strays > 0 {
		advice = append(advice, fmt.Sprintf("%s. The run has made %s of that kind that no line equals: check in the statement "+
			"that the file does not have those bills in another form.", reason, plural(r.strays, "payment")))
	}
	if r.stage == payer.RunOpen && len(paid) < len(unguarded) {
		advice = append(advice, fmt.Sprintf("%s, and the run can still pay some. So once its cancellation is final, first check "+
			"this file again under the name %s, for the lines to remove.", reason, p.job.Name))
	}
	return advice
}
