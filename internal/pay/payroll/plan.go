package payroll

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Plan checks every row, and divides the rows into deals. The number of rows in a deal must never change: a later
// release may continue a payroll.
func Plan(ctx context.Context, job Job, rows []Row) (*Run, error) {
	if job.Invoices == nil {
		job.Invoices = invoices.NewFinder(job.Engine, job.Timeout)
	}
	p := &Run{job: job, from: job.Terms.Signer.Account, nodes: job.Engine.Nodes()}
	var err error
	if p.isNameless, err = job.Engine.IsNamelessRun(ctx, p.from, job.Name, job.Terms); err != nil {
		return nil, err
	}
	if err := p.divide(ctx, rows); err != nil {
		return nil, err
	}
	for _, payment := range p.Payments() {
		p.decimals = append(p.decimals, int(p.totalOf(payment.Asset).Decimals))
	}

	// A nameless run has begun with all its rows, and the chain cannot tell its own payments from those of others.
	if !p.isNameless {
		p.setFields()
	}
	if !p.isNameless && job.SkipPaid != nil {
		if err := p.skipPaid(ctx); err != nil {
			return nil, err
		}
	}

	for i, deal := range p.deals {
		deal.number, deal.of = i+1, len(p.deals)
	}
	p.preread = job.Engine.Preread(p.from, namesOf(p.deals)...)
	return p, nil
}

func (p *Run) divide(ctx context.Context, rows []Row) error {
	var errs Errors
	for chunk := range slices.Chunk(rows, chain.MaxParts) {
		name := settlement.DealName(p.job.Name, len(p.deals))
		deal := &Deal{Name: name, FirstLine: chunk[0].Line, LastLine: chunk[len(chunk)-1].Line, rows: chunk}
		for _, row := range chunk {
			part, err := p.addRow(ctx, row)
			if err != nil && ctx.Err() != nil {
				return payer.Undecided(err)
			}
			if err != nil {
				errs.Add(row.Line, err)
			}
			if errs.Full() {
				return errs.Err()
			}
			deal.parts = append(deal.parts, part)
		}

		tx := chain.Tx{From: p.from, Memo: p.job.Memo}
		payer.SetPayments(&tx, deal.parts)
		deal.order = payer.Order{Name: name, Tx: tx, Terms: p.job.Terms}
		deal.order.InPayroll = true
		deal.order.NamePart = func(index int) string { return fmt.Sprint("line ", chunk[min(index, len(chunk)-1)].Line) }
		p.deals = append(p.deals, deal)
	}
	return errs.Err()
}

// setFields gives each deal the field name, whose content covers the payments of all.
func (p *Run) setFields() {
	txs := make([]*chain.Tx, len(p.deals))
	for i, deal := range p.deals {
		txs[i] = &deal.order.Tx
	}

	name, content := settlement.NameOf(p.job.Engine.Genesis(), p.job.Name), settlement.RunContent(txs)
	for i, tx := range txs {
		name.SetDeal(tx, i, len(txs), content, MarkAgain(tx, p.job.Again))
	}
}

// addRow returns the payment of a row, and adds it to the totals.
func (p *Run) addRow(ctx context.Context, row Row) (chain.Part, error) {
	if err := p.checkPayer(row.From); err != nil {
		return chain.Part{}, err
	}
	to, err := p.job.ReadAddress(row.To)
	if err != nil {
		return chain.Part{}, err
	}
	memo, err := chain.TextMemo(row.Memo)
	if err != nil {
		return chain.Part{}, err
	}
	written := amounts.WrittenPart{From: p.from, To: to, Amount: row.Amount, Asset: row.Asset, Memo: memo}
	part, err := p.job.Assets.Part(ctx, written)
	if err != nil {
		return chain.Part{}, err
	}
	return part, p.addToTotal(ctx, part)
}

func (p *Run) checkPayer(written string) error {
	if written == "" {
		return nil
	}
	from, err := p.job.ReadAddress(written)
	if err == nil && from != p.from {
		remedy := p.job.Terms.Audience.Choose("; --for names another", ": correct the row, or choose another account in this form")
		return fmt.Errorf("the row is from %s, but the paying account is %s%s", from, p.from, remedy)
	}
	return err
}

func (p *Run) addToTotal(ctx context.Context, part chain.Part) error {
	asset, err := p.job.Assets.Numbered(ctx, part.Asset)
	if err != nil {
		return err
	}
	if p.totalOf(part.Asset) == nil {
		p.totals = append(p.totals, Total{Asset: asset})
	}

	total := p.totalOf(part.Asset)
	sum := uint64(total.Amount) + part.Amount
	if sum > chain.MaxSupply {
		return fmt.Errorf("the sum exceeds the largest supply, %s", asset.Format(chain.MaxSupply))
	}
	total.Amount = api.Units(sum)
	return nil
}

// totalOf returns nil if no row pays the asset.
func (p *Run) totalOf(asset chain.AssetID) *Total {
	for i := range p.totals {
		if p.totals[i].ID == asset {
			return &p.totals[i]
		}
	}
	return nil
}
