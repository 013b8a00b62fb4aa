package desk

import (
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/terminal"
)

// storeUnused stores what a report says about unused columns. It returns the rest, which the record keeps for ever.
func (d *Desk) storeUnused(id chain.Hash, report payroll.Report) (payroll.Report, error) {
	rest := *report.Shortened()
	if err := d.config.Store.NoteUnused(id, store.UnusedColumns, rest.Groups); err != nil {
		return rest, err
	}
	rest.Groups = nil
	return rest, d.config.Store.NoteUnused(id, store.UnusedByRow, report.UnusedByRow)
}

// checkWithheld refuses a repeated upload that withholds other columns than the request that waits. That request keeps
// the values of its own file, so a success would tell the clerk that they are gone.
func (d *Desk) checkWithheld(waiting *Entry, report payroll.Report) error {
	stored := d.UnusedColumns(waiting)
	isNew := func(line string) bool {
		return payroll.NamesWithheld(line) && !slices.Contains(stored, terminal.Line(line))
	}
	if !slices.ContainsFunc(report.Shortened().Groups, isNew) {
		return nil
	}

	refusal := refuse(http.StatusConflict, deskapi.CodeNameWaits,
		"these payments wait already, and may show columns that you withhold now: reject that request, and then submit this again")
	refusal.Link = waiting.Link
	return refusal
}

// UnusedColumns returns the [payroll.Report.Groups] of a request that is open or recent, or of an earlier release.
func (d *Desk) UnusedColumns(e *Entry) []string {
	return append(d.config.Store.ReadUnused(e.ID, store.UnusedColumns), e.Record.Origin.Groups...)
}

// UnusedByRow returns a line for each row of a request, or nil. See [payroll.Report.UnusedByRow].
func (d *Desk) UnusedByRow(e *Entry) []string {
	if lines := d.config.Store.ReadUnused(e.ID, store.UnusedByRow); len(lines) == e.Rows {
		return lines
	}
	return nil
}
