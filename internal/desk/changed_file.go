package desk

import (
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/terminal"
)

// A request keeps what its first file has said. A later file with the same payments may say more or less, and a success
// would tell its author that approvers now see that.

// checkSameFile refuses an upload of which approvers would see anything else than of the request that waits.
func (d *Desk) checkSameFile(waiting *Entry, report payroll.Report) error {
	stored, short := &waiting.Record.Origin.Report, report.Shortened()
	same := func(a, b []string) bool {
		return slices.EqualFunc(a, b, func(a, b string) bool { return a == b || a == terminal.Line(b) })
	}

	switch {
	case !slices.Equal(stored.Warnings(), short.Warnings()):
		return fileDiffers(waiting, "other warnings")
	case !same(d.UnusedColumns(waiting), short.Groups), !same(d.UnusedByRow(waiting), report.UnusedByRow):
		return fileDiffers(waiting, "other unused columns, or shows others")
	case stored.ControlTotal != short.ControlTotal:
		return fileDiffers(waiting, "another control total")
	case !same(stored.Notes, short.Notes):
		return fileDiffers(waiting, "other headings or skipped lines")
	}
	return nil
}

// checkNoNewWarning is [Desk.checkSameFile] for a command. Each approver may repeat that with other flags, so only a warning
// counts that the others would not see. A complete request is being paid, which no refusal may deny.
func checkNoNewWarning(waiting *Entry, report payroll.Report) error {
	known := waiting.Record.Origin.Warnings()
	for _, warning := range report.Shortened().Warnings() {
		isSame := func(other review.Warning) bool {
			return other.Rows == warning.Rows && payroll.WithoutValues(other.Text) == payroll.WithoutValues(warning.Text)
		}
		if waiting.Status == request.Incomplete && !slices.ContainsFunc(known, isSame) {
			return fileDiffers(waiting, "other warnings")
		}
	}
	return nil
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
