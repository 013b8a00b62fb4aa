package payroll

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// explain says why a deal cannot be paid, what is paid under the run's name, and how to go on.
func (p *Run) explain(ctx context.Context, d *Deal, found payer.Comparison) string {
	name, other := p.job.Name, found.Other
	state := "is final"
	if !found.IsOtherFinal {
		state = "may still become final"
	}

	isCancelled, hasPaid := settlement.CancelsTicket(other), p.Result().PaidRows > 0
	isOfRun := found.HasBegun || settlement.IsDealOfRun(other) || !found.OfRun
	switch {
	case isCancelled && p.isNameless && !found.OfRun && (d.number > 1 || !found.IsOtherFinal):
		return fmt.Sprintf("a cancellation of %s %s. A final cancellation ends this payroll before line %d.\n%s",
			d.Name, state, d.FirstLine, p.wayOn(p.restOfSameFile(payer.RunCancelled)))
	case isCancelled && !p.isNameless && !p.isCancelled:
		return fmt.Sprintf("a cancellation of only %s %s, and the other deals can still be paid.\n%s",
			d.Name, state, p.wayOn(p.restOfSameFile(payer.RunOpen)))
	case isCancelled && hasPaid:
		return fmt.Sprintf("the rest of %s was cancelled, and %d of %d rows are paid. Unpaid: %s.\n%s",
			name, p.Result().PaidRows, p.Result().Rows, p.linesOf(dealUnpaid), p.wayOn(p.restOfSameFile(payer.RunCancelled)))
	case isCancelled && !found.HasBegun:
		return fmt.Sprintf("the name %s was cancelled, and never pays; use a new one", name)
	case !isOfRun:
		p.isChanged = true
		return fmt.Sprintf("the name %s was used for a single payment, transaction %s, which is %s%s; "+
			"use a new name only for rows that are not paid",
			name, found.OtherID, found.State, p.job.Engine.Differences(other, &d.order.Tx))
	}

	r, lines := p.describeChange(ctx)
	var fact string
	switch {
	case r.stage == payer.RunCancelled:
		fact = fmt.Sprintf("the rest of %s was cancelled, after another version of the file had paid some rows.", name)
	case r.stage == payer.RunPaid:
		fact = fmt.Sprintf("the file differs from the one with which %s has begun, and all of that one is paid.", name)
	default:
		fact = fmt.Sprintf("the file differs from the one with which %s has begun, whose transaction %s %s.", name, found.OtherID, state)
	}

	if r.stage == payer.RunOpen {
		lines += "\nThe name continues only with the same rows in the same order."
	}
	// A rent equals last month's row, and must not be left out for that.
	lines += "\nIf this file is another run, and no new export of that one, it only needs a name of its own."
	return fact + "\n" + lines + "\n" + p.wayOn(r)
}

// describeChange compares the rows with all that was sent under the run's name, and keeps the result for [Run.Standing].
func (p *Run) describeChange(ctx context.Context) (rest, string) {
	p.isChanged = true
	sent, err := p.job.Engine.SentDeals(ctx, p.from, p.job.Name, !p.isNameless)
	r := rest{stage: sent.Stage, finalDeals: len(sent.Final), again: map[Invoice]bool{}}
	if err != nil {
		return r, fmt.Sprintf("It is not known which lines are unpaid: %v.", err)
	}

	var rows []numbered
	for _, deal := range p.deals {
		for i, row := range paymentsOf(&deal.order.Tx) {
			rows = append(rows, numbered{row, deal.rows[i].Line})
		}
	}
	standing, spare := matchLines(rows, paymentsOf(sent.Final...), paymentsOf(sent.Pending...))
	standing.IsCancelled = sent.Stage == payer.RunCancelled
	p.ofChangedFile, r.standing = standing, standing

	for _, tx := range sent.Final {
		field, parts := settlement.FieldOf(tx), tx.Payments()
		for i, paid := range paymentsOf(tx) {
			if field.PaysAgain(i) {
				r.again[InvoiceOf(parts[i])] = true
			}
			if isUnguarded := field.PaysAgain(i) || chain.Reference(parts[i].Memo).IsZero(); isUnguarded && spare[paid.plain()] > 0 {
				spare[paid.plain()]--
				r.strays++
			}
		}
	}
	return r, strings.Join(standing.sentences(), "\n")
}

func (s *Standing) sentences() (all []string) {
	add := func(label string, lines []int) {
		if len(lines) > 0 {
			all = append(all, fmt.Sprintf("%s: %s.", label, listLines(lines)))
		}
	}
	if s.Unmatched == 0 {
		add("Paid", s.Paid)
	} else { // the file may have only open bills, and such a line be a second part of its invoice
		add("Equal to a payment that the run has made", s.Paid)
	}
	add("Not paid yet, but in a deal that can still become final", s.Pending)
	add("Unpaid", s.Unpaid)
	if len(s.Unpaid) > 0 {
		all = append(all, "That counts only the payments of this name: another name may have paid a line that it has not.")
	}
	if len(s.Pending)+len(s.Unpaid) == 0 {
		all = append(all, "No line is unpaid.")
	}
	if s.Unmatched > 0 {
		all = append(all, fmt.Sprintf("The run has made %s that no line has.", plural(s.Unmatched, "payment")))
	}
	return all
}
