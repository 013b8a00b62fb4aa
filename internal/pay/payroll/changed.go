package payroll

import (
	"context"
	"fmt"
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
	if found.State == payer.NamePending {
		state = "may still become final"
	}

	isCancelled, hasPaid := settlement.CancelsTicket(other), p.Result().PaidRows > 0
	isOfRun := found.HasBegun || settlement.IsDealOfRun(other) || !found.OfRun
	switch {
	case isCancelled && p.isNameless && !found.OfRun && (d.number > 1 || found.State == payer.NamePending):
		return fmt.Sprintf("a cancellation of %s %s. A final cancellation ends this payroll: "+
			"pay only the rows from line %d under a new name", d.Name, state, d.FirstLine)
	case isCancelled && hasPaid:
		return fmt.Sprintf("the rest of %s was cancelled, and %d of %d rows are paid. Pay only %s, under a new name",
			name, p.Result().PaidRows, p.Result().Rows, p.linesOf(func(d *Deal) bool { return d.Height == 0 }))
	case isCancelled && found.HasBegun:
		return fmt.Sprintf("the rest of %s was cancelled, after another version of the file had paid some rows.\n%s\n"+
			"Use a new name only for rows that are not paid", name, p.describeChange(ctx))
	case isCancelled:
		return fmt.Sprintf("the name %s was cancelled, and never pays; use a new one", name)
	case !isOfRun:
		return fmt.Sprintf("the name %s was used for a single payment, transaction %s, which is %s%s; "+
			"use a new name only for rows that are not paid",
			name, found.OtherID, found.State, p.job.Engine.Differences(other, &d.order.Tx))
	}

	reader := p.job.Terms.Audience
	restore := reader.Choose("Restore the file, its flags and --memo", "Upload the file as it was")
	stop := reader.Choose("cancel it ("+terminal.Command("posnet", "tx", "cancel", name)+")", "cancel the run")
	return fmt.Sprintf("the file differs from the one with which %s has begun, whose transaction %s %s: %s.\n%s\n"+
		"%s. Or, if that file has unpaid rows, %s, and when that is final, pay only the unpaid rows under a new name",
		name, found.OtherID, state, reader.LookUp(found.OtherID), p.describeChange(ctx), restore, stop)
}

// describeChange compares the rows with all that was sent under the run's name. It finds the unpaid ones in any order,
// because an added or removed row moves the others into other deals.
func (p *Run) describeChange(ctx context.Context) string {
	deals, err := p.job.Engine.SentDeals(ctx, p.from, p.job.Name, !p.isNameless)
	if err != nil {
		return fmt.Sprintf("It is not known which lines are unpaid: %v.", err)
	}

	var sentences []string
	var sent []payment
	for _, tx := range deals {
		sent = append(sent, paymentsOf(tx)...)
		if text := p.differenceFrom(ctx, tx); text != "" && len(sentences) == 0 {
			sentences = append(sentences, text)
		}
	}

	unpaid, changed := unmatchedLines(p.deals, sent)
	if len(changed) > 0 {
		sentences = append(sentences, fmt.Sprintf("The recipient was sent another amount, asset or memo: %s.", listLines(changed)))
	}
	if len(unpaid) > 0 {
		sentences = append(sentences, fmt.Sprintf("Unpaid: %s.", listLines(unpaid)))
	}
	if len(changed)+len(unpaid) == 0 {
		sentences = append(sentences, "No line is unpaid: each is in a deal that was sent.")
	}
	return strings.Join(sentences, "\n")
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

// unmatchedLines returns the lines that have no equal among the sent payments. A line is changed, and not unpaid, if its
// recipient was sent something that no line accounts for.
func unmatchedLines(deals []*Deal, sent []payment) (unpaid, changed []int) {
	spare := map[payment]int{}
	spareFor := map[chain.Address]int{}
	for _, row := range sent {
		spare[row]++
		spareFor[row.to]++
	}

	var lines []int
	recipients := map[int]chain.Address{}
	for _, deal := range deals {
		for i, row := range paymentsOf(&deal.order.Tx) {
			if spare[row] > 0 {
				spare[row]--
				spareFor[row.to]--
				continue
			}
			lines = append(lines, deal.rows[i].Line)
			recipients[deal.rows[i].Line] = row.to
		}
	}

	for _, line := range lines {
		if to := recipients[line]; spareFor[to] > 0 {
			spareFor[to]--
			changed = append(changed, line)
		} else {
			unpaid = append(unpaid, line)
		}
	}
	return unpaid, changed
}
