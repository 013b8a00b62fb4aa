package payroll

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// AlreadyPaid searches the account's entries, which also have the payments from before the chain recorded invoices. It
// returns a warning for each transaction that has paid the invoice of an unpaid row, and a note if the nodes lack some history.
//
// It must follow [Run.CheckInvoices], whose warnings are known. See [invoices.Reader.Progress] for progress.
func (p *Run) AlreadyPaid(ctx context.Context, known []Warning, progress func(int, time.Time)) (_ []Warning, note string, _ error) {
	lines, assets := p.unpaidInvoices(known)
	if len(lines) == 0 {
		return nil, "", nil
	}

	var payments []invoices.Payment
	linesOf := map[invoices.Payment][]int{}
	reader := invoices.NewReader(p.nodes, []chain.Address{p.from}, assets, p.job.Timeout)
	reader.Progress = progress
	err := reader.Read(ctx, 0, func(key invoices.Key, payment invoices.Payment) {
		if len(lines[key]) == 0 {
			return
		}
		if linesOf[payment] == nil {
			payments = append(payments, payment)
		}
		linesOf[payment] = append(linesOf[payment], lines[key]...)
	})
	if err != nil || len(payments) == 0 {
		return nil, reader.Missing(), err
	}

	// One of the run's own deals may have become final during the search.
	if err := p.Compare(ctx); err != nil {
		return nil, "", err
	}
	var warnings []Warning
	for _, payment := range payments {
		if slices.ContainsFunc(p.deals, func(d *Deal) bool { return d.ID == payment.Transaction }) {
			continue
		}
		w := Warning{Kind: KindAlreadyPaid, Lines: slices.Compact(slices.Sorted(slices.Values(linesOf[payment])))}
		w.Text = listLines(w.Lines) + ": the same payee, amount and memo were already paid " + payment.String()
		warnings = append(warnings, w)
	}
	return warnings, reader.Missing(), nil
}

// unpaidInvoices returns the lines of the unpaid rows by their invoice, and their assets. It leaves out the rows that have
// a known warning or again, and those without a memo of their own: the run's memo is the same for all.
func (p *Run) unpaidInvoices(known []Warning) (lines map[invoices.Key][]int, assets []string) {
	isWarned := map[int]bool{}
	for _, w := range known {
		for _, line := range w.Lines {
			isWarned[line] = true
		}
	}

	lines = map[invoices.Key][]int{}
	for _, deal := range p.Unpaid() {
		field := settlement.FieldOf(&deal.order.Tx)
		for i, part := range deal.parts {
			if len(part.Memo) == 0 || field.PaysAgain(i) || isWarned[deal.rows[i].Line] {
				continue
			}
			asset := p.totalOf(part.Asset).Name
			key := invoices.KeyOf(p.from, part.To, asset, part.Amount, string(part.Memo))
			lines[key] = append(lines[key], deal.rows[i].Line)
			if !slices.Contains(assets, asset) {
				assets = append(assets, asset)
			}
		}
	}
	return lines, assets
}
