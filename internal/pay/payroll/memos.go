package payroll

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// exponentForm matches a number as a spreadsheet shortens it: 2,02612E+17, 2E+17 or 1.00E-05. A spreadsheet always writes
// the sign, so 12E34 is a reference. So is 2026E-001, because a minus counts only after one digit and its decimals.
var exponentForm = regexp.MustCompile(`(?i)^(\d+([.,]\d+)?E\+|\d[.,]\d+E-)\d+$`)

// CheckMemos refuses a run with rows whose memos name no invoice, because the chain would let another name pay them again.
// It must follow [Run.Compare].
//
// A run that has begun passes. Its content is fixed, so that no remedy could apply, and its command must still finish it.
func (f *File) CheckMemos(run *Run) error {
	if run.hasBegun() {
		return nil
	}

	var missing, shortened []int
	var example string
	for _, deal := range run.deals {
		for i, payment := range deal.order.Tx.Payments() {
			switch line := deal.rows[i].Line; {
			case chain.Reference(payment.Memo).IsZero():
				missing = append(missing, line)
			case exponentForm.Match(payment.Memo):
				shortened, example = append(shortened, line), string(payment.Memo)
			}
		}
	}

	var faults []error
	if len(shortened) > 0 {
		faults = append(faults, fmt.Errorf("%s: a memo such as %s is a number that a spreadsheet has shortened, and names no invoice: "+
			"export the file again and do not save it in a spreadsheet, or format the column as text and type the numbers again",
			listLines(shortened), textfile.Quote(example)))
	}
	if len(missing) > 0 && !f.parser.options.AllowNoMemo {
		faults = append(faults, fmt.Errorf("%s: there is no memo, so a later file could pay the same bill again\n%s",
			listLines(missing), f.parser.layout.waysToMemos()))
	}
	if len(faults) == 0 {
		return nil
	}
	return payer.AsRefused(fmt.Errorf("nothing was signed: %w", errors.Join(faults...)))
}

// hasBegun reports whether a deal of the run is final, or may become so.
func (p *Run) hasBegun() bool {
	return p.isNameless || slices.ContainsFunc(p.deals, func(d *Deal) bool { return d.state == dealFinal || d.state == dealPending })
}

// waysToMemos has a line for each remedy for rows without a memo. Only the file's author reads it, so it has all headings.
func (l *layout) waysToMemos() string {
	unused := l.matching(func(c *column) bool { return c.isUnused() && len(c.cells) > 0 })
	names := make([]string, len(unused))
	for i, c := range unused {
		names[i] = c.asWritten()
	}

	var first string
	switch memo := l.column(roleMemo); {
	case memo != nil:
		first = fmt.Sprintf("write the invoice's number into the column %s", memo)
	case len(unused) == 0:
		first = `add a column "memo" with the invoice's number`
	default:
		value := "NAME"
		if len(unused) == 1 {
			value = l.flagValueOf(unused[0])
		}
		first = fmt.Sprintf("unused columns: %s. If one has the invoice's number, %s", strings.Join(names, ", "),
			l.audience.Choose("publish it as the memo with --column memo="+value, "choose “Memo, public” for it"))
	}

	if l.audience == audience.Form {
		return first + "\nif the rows really have no reference, tick “Pay rows without a memo”"
	}
	return "  " + first + `
  or give those rows one memo, such as --memo "wages 2027-01"
  or, if they really have no reference, give --allow-no-memo`
}
