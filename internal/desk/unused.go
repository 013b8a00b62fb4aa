package desk

import (
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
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
