package payroll

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// explain says why a deal cannot be paid, what is paid under the run's name, and how to go on.
func (p *Run) explain(ctx context.Context, d *Deal, found payer.Comparison) string {
	name, other := p.job.Name, found.Other
	state := "is final"
	if !found.IsOtherFinal {
		state = "may still become final"
	}

	reader := p.job.Terms.Audience
	stop := reader.Choose("cancel the run ("+terminal.Command("posnet", "tx", "cancel", name)+")", "cancel the run")

	isCancelled, hasPaid := settlement.CancelsTicket(other), p.Result().PaidRows > 0
	isOfRun := found.HasBegun || settlement.IsDealOfRun(other) || !found.OfRun
	switch {
	case isCancelled && p.isNameless && !found.OfRun && (d.number > 1 || !found.IsOtherFinal):
		return fmt.Sprintf("a cancellation of %s %s. A final cancellation ends this payroll: "+
			"pay only the rows from line %d under a new name", d.Name, state, d.FirstLine)
	case isCancelled && !p.isNameless && !p.isCancelled:
		return fmt.Sprintf("a cancellation of only %s %s, and the other deals can still be paid. First %s, check this file "+
			"again when that is final, and pay only the unpaid rows under a new name", d.Name, state, stop)
	case isCancelled && hasPaid:
		return fmt.Sprintf("the rest of %s was cancelled, and %d of %d rows are paid. Pay only %s, under a new name",
			name, p.Result().PaidRows, p.Result().Rows, p.linesOf(dealUnpaid))
	case isCancelled && !found.HasBegun:
		return fmt.Sprintf("the name %s was cancelled, and never pays; use a new one", name)
	case !isOfRun:
		p.isChanged = true
		return fmt.Sprintf("the name %s was used for a single payment, transaction %s, which is %s%s; "+
			"use a new name only for rows that are not paid",
			name, found.OtherID, found.State, p.job.Engine.Differences(other, &d.order.Tx))
	}

	stage, lines := p.describeChange(ctx)
	switch stage {
	case payer.RunCancelled:
		return fmt.Sprintf("the rest of %s was cancelled, after another version of the file had paid some rows.\n%s\n"+
			"Use a new name only for rows that are not paid", name, lines)
	case payer.RunPaid:
		return fmt.Sprintf("the file differs from the one with which %s has begun, and all of that one is paid.\n%s\n"+
			"Use a new name only for rows that are not paid", name, lines)
	default:
	}
	restore := reader.Choose("Restore the file, its flags and --memo", "Upload the file as it was")
	return fmt.Sprintf("the file differs from the one with which %s has begun, whose transaction %s %s: %s.\n%s\n"+
		"%s. Or %s, check this file again when that is final, and pay only the unpaid rows under a new name",
		name, found.OtherID, state, reader.LookUp(found.OtherID), lines, restore, stop)
}

// describeChange compares the rows with all that was sent under the run's name, and keeps the result for [Run.Standing].
func (p *Run) describeChange(ctx context.Context) (payer.RunStage, string) {
	p.isChanged = true
	sent, err := p.job.Engine.SentDeals(ctx, p.from, p.job.Name, !p.isNameless)
	if err != nil {
		return sent.Stage, fmt.Sprintf("It is not known which lines are unpaid: %v.", err)
	}

	var rows []numbered
	for _, deal := range p.deals {
		for i, row := range paymentsOf(&deal.order.Tx) {
			rows = append(rows, numbered{row, deal.rows[i].Line})
		}
	}
	p.ofChangedFile = matchLines(rows, paymentsOf(sent.Final...), paymentsOf(sent.Pending...))
	p.ofChangedFile.IsCancelled = sent.Stage == payer.RunCancelled

	sentences := p.ofChangedFile.sentences()
	for _, tx := range slices.Concat(sent.Final, sent.Pending) {
		if text := p.differenceFrom(ctx, tx); text != "" {
			sentences = slices.Insert(sentences, 0, text)
			break
		}
	}
	return sent.Stage, strings.Join(sentences, "\n")
}

func (s *Standing) sentences() (all []string) {
	add := func(label string, lines []int) {
		if len(lines) > 0 {
			all = append(all, fmt.Sprintf("%s: %s.", label, listLines(lines)))
		}
	}
	add("Paid", s.Paid)
	add("Not paid yet, but in a deal that can still become final", s.Pending)
	add("Unpaid", s.Unpaid)
	add("Unpaid as written, but the invoice, or without a memo the payee, was paid another amount or asset", s.PaidOtherwise)
	if len(s.Pending)+len(s.Unpaid) == 0 {
		all = append(all, "No line is unpaid.")
	}
	if s.Unmatched > 0 {
		all = append(all, fmt.Sprintf("The run has made %s that no line has.", plural(s.Unmatched, "payment")))
	}
	return all
}

// differenceFrom describes how a deal that was sent differs from that of the file with the same ticket, or is "".
func (p *Run) differenceFrom(ctx context.Context, sent *chain.Tx) string {
	for _, d := range p.deals {
		if settlement.IsTicketOf(p.job.Engine.Genesis(), d.Name, sent.Nonce) && !chain.SamePayments(sent, &d.order.Tx) {
			return p.firstDifference(ctx, d, paymentsOf(sent))
		}
	}
	return ""
}

func (p *Run) firstDifference(ctx context.Context, d *Deal, sent []payment) string {
	rows := paymentsOf(&d.order.Tx)
	for i, row := range rows {
		line := d.rows[i].Line
		if i == len(sent) {
			return fmt.Sprintf("The deal ends before line %d, which has %s.", line, p.describe(ctx, row))
		}
		if row != sent[i] {
			return fmt.Sprintf("The first difference is in line %d:\n  the deal has %s\n  the file has %s",
				line, p.describe(ctx, sent[i]), p.describe(ctx, row))
		}
	}
	if len(sent) > len(rows) {
		return fmt.Sprintf("The file ends with line %d, and the deal continues with %s.", d.LastLine, p.describe(ctx, sent[len(rows)]))
	}
	return ""
}

func (p *Run) describe(ctx context.Context, row payment) string {
	amount := fmt.Sprintf("%d base units of asset %s", row.amount, row.asset)
	if asset, err := p.job.Assets.Numbered(ctx, row.asset); err == nil {
		amount = asset.Format(row.amount)
	}
	if row.memo == "" {
		return fmt.Sprintf("%s to %s", amount, row.to)
	}
	return fmt.Sprintf("%s to %s, memo %q", amount, row.to, row.memo)
}
