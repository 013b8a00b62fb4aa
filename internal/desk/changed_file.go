package desk

import (
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// A request keeps what its first file has said. A later file with the same payments may say more or less, and a success
// would tell its author that approvers now see that.

const otherColumns = "other unused columns, or shows others"

// checkSameFile refuses an upload of which approvers would see anything else than of the request that waits.
func (d *Desk) checkSameFile(waiting *Entry, report payroll.Report) error {
	stored, short := &waiting.Record.Origin.Report, report.Shortened()
	switch {
	case !slices.Equal(stored.Warnings(), short.Warnings()):
		return fileDiffers(waiting, "other warnings")
	case !sameLines(d.UnusedColumns(waiting), short.Groups), !sameLines(d.UnusedByRow(waiting), report.UnusedByRow):
		return fileDiffers(waiting, otherColumns)
	case stored.ControlTotal != short.ControlTotal:
		return fileDiffers(waiting, "another control total")
	case !sameLines(stored.Notes, short.Notes):
		return fileDiffers(waiting, "other headings or skipped lines")
	}
	return nil
}

// checkCommandsFile is [Desk.checkSameFile] for a command, which each approver may repeat on another day, and without the
// control total. A complete request is being paid, which no refusal may deny.
func (d *Desk) checkCommandsFile(waiting *Entry, report payroll.Report) error {
	stored, short := &waiting.Record.Origin.Report, report.Shortened()
	isNew := func(warning review.Warning) bool {
		return !slices.ContainsFunc(stored.Warnings(), func(known review.Warning) bool {
			return known.Rows == warning.Rows && payroll.WithoutValues(known.Text) == payroll.WithoutValues(warning.Text)
		})
	}

	switch {
	case waiting.Status != request.Incomplete:
	case slices.ContainsFunc(short.Warnings(), isNew):
		return fileDiffers(waiting, "other warnings")
	case !sameLines(payroll.WithoutAssumption(d.UnusedColumns(waiting)), payroll.WithoutAssumption(short.Groups)):
		return fileDiffers(waiting, otherColumns)
	case short.ControlTotal != "" && short.ControlTotal != stored.ControlTotal:
		return fileDiffers(waiting, "another control total")
	}
	return nil
}

// sameLines compares what the store has with a report's lines, which it may have escaped.
func sameLines(stored, lines []string) bool {
	return slices.EqualFunc(stored, lines, func(a, b string) bool { return a == b || a == terminal.Line(b) })
}

func fileDiffers(waiting *Entry, what string) error {
	remedy := "reject that request first, and then submit this again"
	if waiting.Status != request.Incomplete {
		remedy = "that request has all approvals, so only a cancellation stops it"
	}
	refusal := refuse(http.StatusConflict, deskapi.CodeNameWaits,
		"these payments wait already, but this file has %s, and approvers would not see the change: %s", what, remedy)
	refusal.Link = waiting.Link
	return refusal
}
