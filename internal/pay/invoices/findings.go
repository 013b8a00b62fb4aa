package invoices

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// Findings are what the chain says about the invoices that a name has yet to pay.
type Findings struct {
	PaidInvoices []Paid `json:"paidInvoices,omitempty"` // in the order of their rows
	// InvoicesUnread means that the records could not be read, so that any invoice may be paid.
	InvoicesUnread bool `json:"invoicesUnread,omitempty"`
	// MissingBefore is zero unless no node has some blocks of the [Period] from before protocol version 4. They end at this
	// time at the latest.
	MissingBefore time.Time `json:"historyMissingBefore,omitzero"`
	// IsSkipping is [payer.Remedies.IsSkipping]. The caller sets it before it asks for the refusal.
	IsSkipping bool `json:"-"`

	deals []Deal // of the name
}

// Unit is the word for the numbers of [Deal.Rows].
type Unit string

// A request has rows, and a file has lines.
const (
	Rows  Unit = "row"
	Lines Unit = "line"
)

// IsInvoiceRefused reports whether a paid invoice stops the deals. A single nameless payment only gets a warning: older
// programs repeat a memo for a rent, and cannot give again.
func (f Findings) IsInvoiceRefused() bool {
	return len(f.PaidInvoices) > 0 && len(f.deals) > 0 && (len(f.deals[0].Tx.Name) > 0 || f.deals[0].InRun)
}

// Gap is the warning about [Findings.MissingBefore], or "".
func (f Findings) Gap() string {
	if f.MissingBefore.IsZero() {
		return ""
	}
	return fmt.Sprintf("no node that was asked has the account's payments before %s UTC. The chain has no record of those from "+
		"before protocol version 4, so an invoice may already be paid", f.MissingBefore.UTC().Format(time.DateTime))
}

// HasPaidInvoice reports whether the invoice of a row is paid.
func (f Findings) HasPaidInvoice(row int) bool {
	_, found := slices.BinarySearchFunc(f.PaidInvoices, row, func(p Paid, row int) int { return p.Row - row })
	return found
}

// InvoiceWarnings has one for each of the first rows, one for all others, and the [Findings.Gap]. Their rows are numbers in the unit.
func (f Findings) InvoiceWarnings(unit Unit) (warnings []review.Warning) {
	if f.InvoicesUnread {
		return []review.Warning{{Text: "it is not known whether an invoice is already paid, because no node has answered"}}
	}

	warnings = f.paidWarnings(unit)
	if gap := f.Gap(); gap != "" {
		warnings = append(warnings, review.Warning{Text: gap})
	}
	return warnings
}

func (f Findings) paidWarnings(unit Unit) (warnings []review.Warning) {
	var others []int
	for _, p := range f.PaidInvoices {
		if p.refusal == nil {
			others = append(others, p.Row)
			continue
		}
		text := p.refusal.Fact
		if unit == Lines || len(f.deals) > 1 || len(f.deals[0].Rows) > 1 {
			text = fmt.Sprintf("%s %d: %s", unit, p.Row, text)
		}
		warnings = append(warnings, review.Warning{Text: text, Rows: review.RangesOf([]int{p.Row})})
	}

	switch rows := review.RangesOf(others); {
	case len(others) == 1:
		warnings = append(warnings, review.Warning{Text: fmt.Sprintf("%s %s: its invoice is already paid too", unit, rows), Rows: rows})
	case len(others) > 1:
		warnings = append(warnings, review.Warning{Text: fmt.Sprintf("%ss %s: their invoices are already paid too", unit, rows), Rows: rows})
	}
	return warnings
}

// InvoiceRefusal is nil unless the findings are [Findings.IsInvoiceRefused]. It is a [payer.InvoicePaidError] that names all rows and
// the ways on, and it carries no outcome.
func (f Findings) InvoiceRefusal(unit Unit, reader audience.Audience) error {
	if !f.IsInvoiceRefused() {
		return nil
	}

	facts := review.Texts(f.paidWarnings(unit))
	if len(facts) == 1 {
		return &refusal{text: facts[0] + ". " + f.waysOn(unit, reader), first: f.PaidInvoices[0].refusal}
	}
	text := fmt.Sprintf("the invoices of %d rows are already paid:\n  %s\n%s",
		len(f.PaidInvoices), strings.Join(facts, "\n  "), f.waysOn(unit, reader))
	return &refusal{text: text, first: f.PaidInvoices[0].refusal}
}

func (f Findings) waysOn(unit Unit, reader audience.Audience) string {
	var payments []chain.Part
	for _, p := range f.PaidInvoices[:min(len(f.PaidInvoices), maxDescribed)] {
		payments = append(payments, p.refusal.Payment)
	}

	hasBegun := slices.ContainsFunc(f.deals, func(d Deal) bool { return d.Height > 0 || d.IsLater })
	remedies := payer.Remedies{
		Reader: reader, HasBegun: hasBegun, IsProposed: unit == Rows, InRun: f.deals[0].InRun, IsSkipping: f.IsSkipping,
	}
	text := remedies.WaysOn(f.PaidInvoices[0].tx, payments...)
	if len(f.PaidInvoices) > len(payments) {
		text += reader.Choose(", and likewise for the other rows", "")
	}
	return text
}

// refusal has the code and the details of its first row.
type refusal struct {
	text  string
	first *payer.InvoicePaidError
}

func (r *refusal) Error() string { return r.text }

func (r *refusal) Unwrap() error { return r.first }
