package payroll

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// differsFrom is the refusal of a deal whose name was used for another transaction. Earlier deals match the file.
func (p *Run) differsFrom(ctx context.Context, d *Deal, tx *chain.Tx, state string) error {
	if settlement.CancelsTicket(tx) {
		return payer.AsRefused(fmt.Errorf("nothing was signed: a cancellation of %s %s. A final cancellation ends this payroll: "+
			"pay only the rows from line %d under a new name", d.Name, state, d.FirstLine))
	}

	sent := paymentsOf(tx)
	lookUp := p.job.Terms.Audience.LookUp(tx.ID())
	restore := p.job.Terms.Audience.Choose("Restore the file, its flags and --memo", "Upload the file as it was")
	return payer.AsRefused(fmt.Errorf("nothing was signed: lines %d to %d differ from deal %s, which %s: %s.\n"+
		"%s\n%s\n%s; a new name would pay every row again",
		d.FirstLine, d.LastLine, d.Name, state, lookUp, p.firstDifference(ctx, d, sent), p.describeUnpaid(ctx, d, sent), restore))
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
	return "The recipients, amounts and memos of the rows are the same."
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

// describeUnpaid compares the rows from a deal onwards with all that was sent from there, in any order, because an
// added or removed row moves the others into other deals.
func (p *Run) describeUnpaid(ctx context.Context, d *Deal, sent []payment) string {
	later, err := p.sentAfter(ctx, d)
	if err != nil {
		return fmt.Sprintf("It is not known which lines are unpaid: %v.", err)
	}
	unpaid, changed := unmatchedLines(p.deals[d.number-1:], append(later, sent...))

	var sentences []string
	if len(changed) > 0 {
		sentences = append(sentences, fmt.Sprintf("The recipient was sent another amount, asset or memo: %s.", listLines(changed)))
	}
	if len(unpaid) > 0 {
		sentences = append(sentences, fmt.Sprintf("Unpaid: %s.", listLines(unpaid)))
	}
	if len(sentences) == 0 {
		return "No line is unpaid: each is in a deal that was sent."
	}
	return strings.Join(sentences, "\n")
}

// sentAfter returns the payments of the later deals that are final or pending, also beyond the end of the file.
func (p *Run) sentAfter(ctx context.Context, d *Deal) ([]payment, error) {
	var sent []payment
	for index := d.number; ; index++ {
		order := d.order
		order.Name = settlement.DealName(p.job.Name, index)
		found, err := p.job.Engine.Compare(ctx, order)
		switch {
		case err != nil:
			return nil, err
		case !found.State.Taken():
			return sent, nil
		case found.Other == nil:
			sent = append(sent, paymentsOf(&order.Tx)...)
		case !settlement.CancelsTicket(found.Other):
			sent = append(sent, paymentsOf(found.Other)...)
		}
	}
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
