package desk

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

// Warnings returns all that the approvers of an open request are warned of, in the words of its page.
func (d *Desk) Warnings(ctx context.Context, e *Entry, described *request.Description) ([]history.Caution, error) {
	if !e.IsOpen() {
		return nil, nil
	}
	all, err := d.Cautions(ctx, e, described.Findings)
	if err != nil {
		return nil, err
	}

	book, _ := d.Book()
	warnings := slices.Concat(e.FileWarnings(), describedWarnings(e, described, book))
	if err := d.noteCheck(ctx, e, len(all)+len(warnings) > 0); err != nil {
		return nil, err
	}
	for _, warning := range append(d.AccountWarnings(ctx, e), review.Warning{Text: described.FeeWarning}) {
		if warning.Text != "" {
			warnings = append(warnings, review.Warning{Text: ForPage(book, warning.Text), Rows: warning.Rows})
		}
	}
	for _, warning := range warnings {
		all = append(all, history.Caution{Warning: warning})
	}
	return all, nil
}

// FileWarnings are those about the file of a request.
func (e *Entry) FileWarnings() []review.Warning {
	warnings := e.Record.Origin.Warnings()
	for i := range warnings {
		warnings[i].Text = "in the uploaded file, " + warnings[i].Text
	}
	return warnings
}

// describedWarnings are those that follow from the request itself, the chain and the address book.
func describedWarnings(e *Entry, described *request.Description, book *addressbook.Book) (warnings []review.Warning) {
	var unknown, unseen []review.Row
	for _, row := range e.Opened.UnpaidRows() {
		if described.IsUnknown(row.From, row.To) {
			unknown = append(unknown, row)
		}
		if described.NewPayeeNote != "" && strings.Contains(described.NewPayeeNote, row.To.String()) {
			unseen = append(unseen, row)
		}
	}

	switch count := countPayees(unknown); {
	case count == 1:
		warnings = append(warnings, review.About(unknown, "1 payee is not in the address book. Check the address with its owner"))
	case count > 1:
		text := assets.Grouped(strconv.Itoa(count)) + " payees are not in the address book. Check each address with its owner"
		warnings = append(warnings, review.About(unknown, text))
	}

	for _, text := range described.Warnings {
		warnings = append(warnings, review.Warning{Text: ForPage(book, text), Rows: described.WarnedRows[text]})
	}
	if described.NewPayeeNote != "" { // it keeps its addresses: the book may have the wrong one
		warnings = append(warnings, review.About(unseen, described.NewPayeeNote))
	}
	return warnings
}

func countPayees(rows []review.Row) int {
	payees := map[chain.Address]bool{}
	for _, row := range rows {
		payees[row.To] = true
	}
	return len(payees)
}

// FirstPayments notes the rows of an open request to whose addresses no record has a payment. Without such rows, its
// text is empty. It is not among the warnings, because every payee begins that way.
func (d *Desk) FirstPayments(e *Entry) review.Warning {
	rows := slices.DeleteFunc(e.Opened.UnpaidRows(), func(row review.Row) bool {
		leavesCompany := slices.Contains(d.Accounts(), row.From) && !slices.Contains(d.Accounts(), row.To)
		return !leavesCompany || d.history.HasPaid(row.To)
	})

	switch {
	case !e.IsOpen() || len(rows) == 0:
		return review.Warning{}
	case e.Rows == 1:
		return review.About(rows, "this is the desk's first payment to this address")
	}
	return review.About(rows, fmt.Sprintf("this is the desk's first payment to %d of the addresses", countPayees(rows)))
}

// Notes returns what approvers at a terminal are told besides the warnings.
func (d *Desk) Notes(e *Entry) (notes []string) {
	if e.Status != request.Incomplete {
		return nil
	}
	if e.Rows > 1 && e.Record.Origin.ControlTotal == "" {
		notes = append(notes, "no control total was checked")
	}
	report := e.Record.Origin.Report
	report.Groups = d.UnusedColumns(e)
	notes = append(notes, report.Figures()...)
	if first := d.FirstPayments(e); first.Text != "" {
		notes = append(notes, first.Text)
	}
	if missing := d.NotCompared(e); missing != "" {
		notes = append(notes, missing)
	}
	return notes
}

// noteWithWarnings returns the note of a copy with new approvals, from which the record takes what they were warned of.
func (d *Desk) noteWithWarnings(ctx context.Context, e *Entry, describe describer) (store.CopyNote, error) {
	note := d.sourceOf(e).Note(d.now())
	book, _ := d.Book()
	described, err := describe(ctx, book, audience.Form)
	if err != nil {
		return note, d.Explain(ctx, err)
	}

	for _, paid := range described.PaidInvoices {
		note.PaidRows = append(note.PaidRows, paid.Row)
	}
	warnings, err := d.Warnings(ctx, e, described)
	for _, warning := range warnings {
		note.Warnings = append(note.Warnings, warning.Warning)
	}
	return note, err
}
