package txcmd

import (
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/httpapi/client"
)

// dryRunView is the answer of 'posnet tx deal --parts --dry-run'.
type dryRunView struct {
	*payroll.Result
	*payroll.Standing
	// Error is what any other command that fails has as its whole answer.
	Error *dryRunError `json:"error,omitempty"`
}

type dryRunError struct {
	Code    string `json:"code,omitempty"`
	Message string `json:"message"`
}

// checkOnly makes all checks of a run, and prints its warnings.
func (p *payrollFlags) checkOnly(s *session, file *payroll.File, run *payroll.Run, atDesk bool) error {
	if err := p.checkWarnings(s, file, run, atDesk); err != nil {
		return err
	}
	s.warnOfUnknownPayees(run)
	if err := run.AllowApprovals(s.cmd.Context()); err != nil {
		return err
	}
	if err := run.Check(s.cmd.Context()); err != nil {
		return err
	}
	s.warnBeforeRun(run)
	return nil
}

// showDryRun shows a run that has passed its checks. After a failure, it still shows one that has begun or is cancelled,
// because people pay the rest by these lines.
func showDryRun(s *session, run *payroll.Run, failure error) error {
	view := dryRunView{Result: run.Result(), Standing: run.Standing()}
	if failure == nil {
		return cli.Render(s.cmd.OutOrStdout(), s.remote.Output, view, showLines)
	}
	if view.Standing == nil || !view.hasHistory() {
		return failure
	}

	result := s.engine.Classify(failure, payer.Named(view.Name))
	view.PaidRows = len(view.Paid) // another version of the file may have paid them
	view.Error = &dryRunError{Code: client.Code(result.Err), Message: result.Err.Error()}
	return exitAfterOutput(cli.Render(s.cmd.OutOrStdout(), s.remote.Output, view, showLines), result)
}

// hasHistory reports whether anything has happened under the run's name.
func (v dryRunView) hasHistory() bool {
	return v.IsCancelled || len(v.Paid)+len(v.Pending)+v.Unmatched > 0
}

func showLines(w io.Writer, v dryRunView) {
	showResult(w, v.Result)
	if v.Standing == nil || !v.hasHistory() {
		return
	}
	if v.IsCancelled {
		cli.Row(w, "status", "cancelled")
	}

	show := func(label string, lines []int) {
		if len(lines) > 0 {
			cli.Row(w, label, string(review.RangesOf(lines)))
		}
	}
	show("paid lines", v.Paid)
	show("pending lines", v.Pending)
	show("unpaid lines", v.Unpaid)
}
