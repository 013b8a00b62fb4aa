package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/cmd/posnet/internal/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// dealName and the number of rows in a deal must never change: a later release may continue a payroll.
func dealName(name string, index int) string { return fmt.Sprintf("%s#%d", name, index+1) }

// plan checks every row, and divides the rows into deals.
func (p *payrollRun) plan(ctx context.Context, rows []payroll.Row) error {
	memo, err := p.memoBytes()
	if err != nil {
		return certain(err)
	}
	if err := p.checkUnused(ctx, p.name, "a single payment"); err != nil {
		return err
	}

	var wrong payroll.Errors
	for chunk := range slices.Chunk(rows, chain.MaxParts) {
		deal := &payrollDeal{Name: dealName(p.name, len(p.deals)), FirstLine: chunk[0].Line, LastLine: chunk[len(chunk)-1].Line}
		deal.rows = chunk
		for _, row := range chunk {
			part, err := p.addRow(ctx, row)
			if err != nil && ctx.Err() != nil {
				return p.ticketUndecided(err)
			}
			if err != nil {
				wrong.Add(row.Line, err)
			}
			if wrong.Full() {
				return wrong.Err()
			}
			deal.parts = append(deal.parts, part)
		}

		deal.request = request{signer: p.by, tx: chain.Tx{From: p.by.account, Memo: memo}}
		deal.request.setPayments(deal.parts)
		p.deals = append(p.deals, deal)
	}
	return wrong.Err()
}

// addRow returns the payment of a row, and adds it to the totals.
func (p *payrollRun) addRow(ctx context.Context, row payroll.Row) (chain.Part, error) {
	if err := p.checkPayer(row.From); err != nil {
		return chain.Part{}, err
	}
	to, err := keyfile.ReadAddress(p.cmd, row.To)
	if err != nil {
		return chain.Part{}, err
	}
	memo, err := chain.TextMemo(row.Memo)
	if err != nil {
		return chain.Part{}, fmt.Errorf("%w: save the file as CSV UTF-8", err)
	}
	part, err := p.resolvePart(ctx, writtenPart{from: p.by.account, to: to, amount: row.Amount, asset: row.Asset, memo: memo})
	if err != nil {
		return chain.Part{}, err
	}
	return part, p.addToTotal(ctx, part)
}

func (p *payrollRun) checkPayer(written string) error {
	if written == "" {
		return nil
	}
	from, err := keyfile.ReadAddress(p.cmd, written)
	if err == nil && from != p.by.account {
		return fmt.Errorf("the row is from %s, but the paying account is %s; --for names another", from, p.by.account)
	}
	return err
}

func (p *payrollRun) addToTotal(ctx context.Context, part chain.Part) error {
	asset, err := p.assets.Numbered(ctx, part.Asset)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(p.totals, func(t payrollTotal) bool { return t.ID == part.Asset })
	if at < 0 {
		at = len(p.totals)
		p.totals = append(p.totals, payrollTotal{Asset: asset})
	}

	sum := uint64(p.totals[at].Amount) + part.Amount
	if sum > chain.MaxSupply {
		return fmt.Errorf("the sum exceeds the largest supply, %s", asset.Format(chain.MaxSupply))
	}
	p.totals[at].Amount = api.Units(sum)
	return nil
}

// compare finds the deals that are paid, and fails if anything else was sent under the payroll's names.
func (p *payrollRun) compare() error {
	for _, deal := range p.deals {
		err := p.timed(func(ctx context.Context) error { return p.compareDeal(ctx, deal) })
		if err != nil {
			return err
		}
	}
	return p.timed(func(ctx context.Context) error {
		return p.checkUnused(ctx, dealName(p.name, len(p.deals)), "a longer file")
	})
}

func (p *payrollRun) checkUnused(ctx context.Context, name, purpose string) error {
	t, err := p.readTicket(ctx, p.by.account, name)
	if err == nil && t.doubt {
		return certain(fmt.Errorf("nothing was signed: the name %s was used for %s; "+
			"use a new name only for rows that are not paid", name, purpose))
	}
	return err
}

// refusePayrollName keeps a single deal from repeating the rows of a payroll with the same name.
func (s *sender) refusePayrollName(ctx context.Context, from chain.Address) error {
	if s.once == "" {
		return nil
	}
	nonce, err := chain.TicketFor(s.hash, dealName(s.once, 0))
	if err != nil {
		return err
	}

	state, err := s.client.Ticket(ctx, from, nonce, false)
	if err == nil && state.Status != api.TicketUnused {
		return fmt.Errorf("the name %s was used for a payroll: continue it with --parts", s.once)
	}
	return err
}

func (p *payrollRun) compareDeal(ctx context.Context, deal *payrollDeal) error {
	t, err := p.readTicket(ctx, p.by.account, deal.Name)
	if err != nil {
		return err
	}

	if used := t.onChain.UsedBy; used != nil {
		if tx := t.user(used); tx != nil && !deal.request.isMadeBy(tx) {
			return deal.differsFrom(tx, "is final")
		}
		return deal.record(p.reportUsed(t, used, deal.request.isMadeBy))
	}

	for _, earlier := range []*chain.SignedTx{t.pending(), t.stored()} {
		if earlier != nil && !deal.request.isMadeBy(&earlier.Tx) {
			return deal.differsFrom(&earlier.Tx, "may still become final")
		}
	}
	deal.pending = t.doubt
	return nil
}

func (d *payrollDeal) differsFrom(tx *chain.Tx, state string) error {
	if settlement.CancelsTicket(tx) {
		return certain(fmt.Errorf("nothing was signed: a cancellation of %s %s. A final cancellation ends this payroll: "+
			"pay only the rows from line %d under a new name", d.Name, state, d.FirstLine))
	}
	return certain(fmt.Errorf("nothing was signed: lines %d to %d differ from deal %s, which %s: see 'posnet query tx %s'. "+
		"Restore the file and --memo; a new name would pay every row again", d.FirstLine, d.LastLine, d.Name, state, tx.ID()))
}
