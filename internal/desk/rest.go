package desk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// RestName returns the name under which the unpaid rows of a stopped run can be entered, or "" if a copy may still pay
// them. An expired run keeps its name, so the chain pays no row twice even if someone uploads the file again.
func (d *Desk) RestName(e *Entry) string {
	isOwnRun := e.Rows > 1 && e.Name != "" && !e.Opened.Request().IsLoneDeal() && slices.Contains(d.config.Accounts, e.Sender)
	switch {
	case !isOwnRun || e.Lost != nil || e.Status == deskapi.Rejected || !e.Opened.IsStopped():
		return ""
	case slices.ContainsFunc(e.Opened.Request().Files()[0].Tx.Payments(), func(p chain.Part) bool { return p.From != e.Sender }):
		return "" // an exchange
	case e.Opened.Count(request.Cancelled) > 0:
		return history.RestName(e.Name)
	}
	return e.Name
}

// CanOnlyBeRepeated reports whether a run has expired after it has begun. The chain then accepts only the same rows under
// its name, until a cancellation closes that. A nameless run is not bound so.
func (e *Entry) CanOnlyBeRepeated() bool {
	o := e.Opened
	return o.Status == request.Expired && o.PaidRows > 0 && len(o.Request().Files()[0].Tx.Name) > 0
}

// ProposeRest stores the request for the unpaid rows of a stopped run, without those whose numbers are left out. They keep
// again, and more get it from a [Payroll.Again]. skipPaid is [Payroll.SkipPaid]. It can be repeated, like the methods in
// propose.go.
func (d *Desk) ProposeRest(ctx context.Context, id chain.Hash, leftOut []int, moreAgain string, skipPaid bool) (*Entry, error) {
	e, err := d.Get(ctx, id)
	if err != nil {
		return nil, err
	}
	name := d.RestName(e)
	if name == "" {
		return nil, refuse(http.StatusConflict, CodeInvalid,
			"only a run that has expired, or whose cancellation is final, has unpaid rows to enter again")
	}
	if e.CanOnlyBeRepeated() && (len(leftOut) > 0 || skipPaid) {
		return nil, invalid(errors.New("the run has begun, so its name pays all its rows or no more: to leave some out, cancel it first"))
	}

	book, _ := d.Book()
	again, err := parseAgain(moreAgain, book)
	if err != nil {
		return nil, invalid(err)
	}
	payments := slices.Concat(e.Opened.Request().Payments()...)
	for _, number := range e.Again {
		again = append(again, payroll.InvoiceOf(payments[number-1]))
	}

	rows, err := restOf(ctx, amounts.NewCatalog(d.Nodes()), e, leftOut)
	if err != nil {
		return nil, d.Explain(ctx, err)
	}
	job := payroll.Job{Name: name, Again: again.Has}
	if skipPaid {
		// What the stopped run has paid of an invoice is another part of it than an unpaid row, even with an equal amount.
		begun := paidInvoicesOf(e)
		job.SkipPaid = func(row chain.Part) bool { return !begun[payroll.InvoiceOf(row)] }
	}
	run, err := d.plan(ctx, e.Sender, job, rows)
	if err != nil {
		return nil, err
	}
	r, err := request.ProposeRun(ctx, run)
	if err != nil {
		return nil, d.explainName(ctx, err, e.Sender, name)
	}

	return d.propose(ctx, r, run.WithoutSkipped(d.reportOnRest(e, rows, leftOut), rows))
}

// paidInvoicesOf returns those of a request's final deals.
func paidInvoicesOf(e *Entry) map[payroll.Invoice]bool {
	paid := map[payroll.Invoice]bool{}
	for i, parts := range e.Opened.Request().Payments() {
		for _, part := range parts {
			if e.Opened.Deals[i].Status == request.Final {
				paid[payroll.InvoiceOf(part)] = true
			}
		}
	}
	return paid
}

// InWholeFile ends each line of [Desk.UnusedColumns] for the rest of a run, because its sums include the other rows.
const InWholeFile = " (in the whole file)"

// reportOnRest passes on what a stopped run's file has said, because the rows still come from there.
func (d *Desk) reportOnRest(e *Entry, rows []payroll.Row, leftOut []int) payroll.Report {
	report := payroll.Report{Notes: []string{"the rows are those of " + e.Name}}
	if len(leftOut) > 0 {
		report.Notes = append(report.Notes, fmt.Sprint("these rows were left out: ", leftOut))
	}

	for _, group := range d.UnusedColumns(e) {
		report.Groups = append(report.Groups, strings.TrimSuffix(group, InWholeFile)+InWholeFile)
	}
	if unused := d.UnusedByRow(e); unused != nil {
		for _, row := range rows {
			report.UnusedByRow = append(report.UnusedByRow, unused[row.Line-1])
		}
	}

	for _, warning := range e.Record.Origin.Warnings() {
		before := warning.Rows.Numbers(e.Rows)
		var now []int
		for i, row := range rows {
			if _, isWarned := slices.BinarySearch(before, row.Line); isWarned {
				now = append(now, i+1)
			}
		}
		if len(before) == 0 || len(now) > 0 {
			report.Warn(review.Warning{Text: warning.Text, Rows: review.RangesOf(now)})
		}
	}
	return report
}

// restOf returns the rows of the new request, whose lines are their numbers in the stopped run. Under the same name
// they include the paid ones, which the chain skips.
func restOf(ctx context.Context, catalog *amounts.Catalog, e *Entry, leftOut []int) (rows []payroll.Row, _ error) {
	keepsName := e.Opened.Count(request.Cancelled) == 0
	unused := map[int]bool{}
	for _, number := range leftOut {
		unused[number] = true
	}

	number, unpaid := 0, 0
	for i, file := range e.Opened.Request().Files() {
		isPaid := e.Opened.Deals[i].Status == request.Final
		for _, part := range file.Tx.Payments() {
			number++
			switch {
			case isPaid && !keepsName:
				continue
			case !isPaid && unused[number]:
				delete(unused, number)
				continue
			case !isPaid:
				unpaid++
			}

			asset, err := catalog.Numbered(ctx, part.Asset)
			if err != nil {
				return nil, err
			}
			rows = append(rows, payroll.Row{
				Line: number, To: part.To.String(), Amount: chain.FormatAmount(part.Amount, asset.Decimals), Asset: asset.Name,
				Memo: string(part.Memo),
			})
		}
	}

	if at := slices.IndexFunc(leftOut, func(number int) bool { return unused[number] }); at >= 0 {
		return nil, fmt.Errorf("the run has no unpaid row %d: leave out only unpaid rows", leftOut[at])
	}
	if unpaid == 0 {
		return nil, errors.New("all unpaid rows are left out, so there is nothing to enter")
	}
	return rows, nil
}
