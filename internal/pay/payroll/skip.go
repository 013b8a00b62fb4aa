package payroll

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// AnyRow is the [Job.SkipPaid] that excepts none.
func AnyRow(chain.Part) bool { return true }

// skipPaid divides the rows anew, without those that [Job.SkipPaid] leaves out. The name's own payments leave out none, so a
// repetition has the same content, unless others have paid more since.
func (p *Run) skipPaid(ctx context.Context) error {
	settled, err := p.job.Invoices.Settled(ctx, p.invoiceDeals())
	if err != nil {
		return payer.Undecided(err) // an earlier command may have begun the run
	}

	var kept []Row
	var skipped []int
	for _, deal := range p.deals {
		for i, payment := range deal.order.Tx.Payments() {
			row := deal.rows[i]
			if _, isSettled := slices.BinarySearch(settled, row.Line); isSettled && p.job.SkipPaid(payment) {
				skipped = append(skipped, row.Line)
			} else {
				kept = append(kept, row)
			}
		}
	}
	if len(skipped) == 0 {
		return nil
	}

	// A run without deals is compared with nothing, so it must not hide what its name has begun.
	if len(kept) == 0 {
		var status *payer.NameStatus
		err := p.withTimeout(ctx, func(ctx context.Context) (err error) {
			status, err = p.job.Engine.Lookup(ctx, p.from, p.job.Name)
			return err
		})
		if err != nil || status.State().Taken() {
			return err
		}
	}

	p.deals, p.totals, p.skipped = []*Deal{}, []Total{}, skipped
	if err := p.divide(ctx, kept); err != nil {
		return err
	}
	p.setFields()
	return nil
}

// IsEmpty reports whether all rows are skipped. The name then stays unused, and there is nothing to check, propose or pay.
func (p *Run) IsEmpty() bool { return len(p.deals) == 0 }

// Skips reports whether the row in a line is left out, because another name has paid it.
func (p *Run) Skips(line int) bool {
	_, isSkipped := slices.BinarySearch(p.skipped, line)
	return isSkipped
}

// SkipNote lists the skipped rows. It is "" if there are none.
func (p *Run) SkipNote() string {
	if len(p.skipped) == 0 {
		return ""
	}
	return fmt.Sprintf("skipped %s: already paid under another name", listLines(p.skipped))
}

// WithoutSkipped returns the report on some rows for the request that lacks the skipped ones.
func (p *Run) WithoutSkipped(whole Report, rows []Row) Report {
	if len(p.skipped) == 0 {
		return whole
	}
	report := Report{ControlTotal: whole.ControlTotal, Groups: whole.Groups, Notes: []string{p.SkipNote()}}
	if whole.ControlTotal != "" {
		report.ControlTotal += ", with " + plural(len(p.skipped), "skipped row")
	}
	for _, note := range whole.Notes {
		if !strings.HasPrefix(note, WarningPrefix) {
			report.Notes = append(report.Notes, note)
		}
	}

	numbers, kept := make([]int, len(rows)), 0 // in the request; 0 for a skipped row
	for i, row := range rows {
		if p.Skips(row.Line) {
			continue
		}
		kept++
		numbers[i] = kept
		if whole.UnusedByRow != nil {
			report.UnusedByRow = append(report.UnusedByRow, whole.UnusedByRow[i])
		}
	}

	for _, warning := range whole.Warnings() {
		before := warning.Rows.Numbers(len(rows))
		var now []int
		for _, number := range before {
			if numbers[number-1] > 0 {
				now = append(now, numbers[number-1])
			}
		}
		if len(before) == 0 || len(now) > 0 {
			report.Warn(review.Warning{Text: warning.Text, Rows: review.RangesOf(now)})
		}
	}
	return report
}
