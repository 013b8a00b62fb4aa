package payment

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/amounts"
	"github.com/posnet/posnet/cmd/posnet/internal/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/textfile"
)

// payrollRun pays the rows of a file. It signs a deal only when all earlier ones are final and match the file. The used
// tickets therefore have no gaps, and two versions of a file cannot be mixed, even by commands that run at the same time.
type payrollRun struct {
	*sender
	name   string
	by     *signer
	deals  []*payrollDeal
	totals []payrollTotal
}

// payrollDeal is up to [chain.MaxParts] consecutive rows.
type payrollDeal struct {
	Name      string     `json:"name"`
	FirstLine int        `json:"firstLine"`
	LastLine  int        `json:"lastLine"`
	ID        chain.Hash `json:"id,omitzero"`
	Height    uint64     `json:"height,omitempty"` // 0 until it is final

	rows    []payroll.Row
	parts   []chain.Part
	request request
	pending bool // it was sent, and may become final
}

type payrollTotal struct {
	amounts.Asset
	Amount api.Units `json:"amount"`
}

type payrollResult struct {
	Name     string         `json:"name"`
	Rows     int            `json:"rows"`
	PaidRows int            `json:"paidRows"`
	Totals   []payrollTotal `json:"totals"`
	Deals    []*payrollDeal `json:"deals"`
}

// payFile is 'posnet tx deal --parts'.
func (s *txFlags) payFile(cmd *cobra.Command, path string, dryRun bool) error {
	if s.once == "" {
		return errors.New("--parts needs --once NAME, such as --once wages-2027-01, so that no row is paid twice")
	}
	if err := s.chooseNonce(&request{tx: chain.Tx{Kind: chain.TxDeal}}); err != nil {
		return err
	}

	content, err := textfile.ReadBytes(path, payroll.MaxBytes)
	if err != nil {
		return fmt.Errorf("--parts: %w", err)
	}
	rows, err := payroll.Parse(content)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	by, err := s.signer(cmd)
	if err != nil {
		return err
	}

	return s.with(cmd, s.named(), func(ctx context.Context, out *sender) error {
		run := &payrollRun{sender: out, name: s.once, by: by}
		if err := run.plan(ctx, rows); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		if err := run.compare(); err != nil {
			return err
		}
		if err := run.timed(run.checkFunds); err != nil {
			return run.stopped(err)
		}

		if dryRun {
			return run.showResult()
		}
		return run.pay()
	})
}

// timed gives one step the whole of --timeout, so that the length of a file does not matter.
func (p *payrollRun) timed(step func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(p.cmd.Context(), p.Timeout, fmt.Errorf("no answer within --timeout %s", p.Timeout))
	defer cancel()
	return step(ctx)
}

// pay makes the unpaid deals final, or with --out writes the first of them to a file.
func (p *payrollRun) pay() error {
	for i, deal := range p.deals {
		if deal.Height > 0 {
			continue
		}
		p.once = deal.Name
		progress := fmt.Sprintf("deal %d of %d (lines %d to %d)", i+1, len(p.deals), deal.FirstLine, deal.LastLine)

		if p.out != "" {
			fmt.Fprintf(p.cmd.ErrOrStderr(), "posnet: writing %s; repeat this command when it is final\n", progress)
			return p.stopped(p.timed(func(ctx context.Context) error { return p.writeRequest(ctx, &deal.request) }))
		}

		err := p.timed(func(ctx context.Context) error {
			return deal.record(p.settleByTicket(ctx, deal.Name, &deal.request, true))
		})
		if err != nil {
			return p.stopped(fmt.Errorf("%s: %w", progress, err))
		}
		fmt.Fprintf(p.cmd.ErrOrStderr(), "posnet: %s is final in block %d\n", progress, deal.Height)
	}
	return p.showResult()
}

// record notes the final transaction of a deal, unless there is an error, which it returns.
func (d *payrollDeal) record(sent *cli.Sent, err error) error {
	if err != nil {
		return err
	}
	d.ID = sent.ID
	d.Height = sent.Height
	return nil
}

// stopped gives an error exit code 3 if rows may be paid. The other codes would tell a script that nothing was.
func (p *payrollRun) stopped(err error) error {
	result := p.result()
	if err == nil || result.PaidRows == 0 && !p.deals[0].pending {
		return err
	}
	return unknown(fmt.Errorf("%v; %d of %d rows are paid: leave those unchanged, and continue with the same name",
		err, result.PaidRows, result.Rows))
}

func (p *payrollRun) result() *payrollResult {
	result := &payrollResult{Name: p.name, Totals: p.totals, Deals: p.deals}
	for _, deal := range p.deals {
		result.Rows += len(deal.parts)
		if deal.Height > 0 {
			result.PaidRows += len(deal.parts)
		}
	}
	return result
}

func (p *payrollRun) showResult() error {
	return cli.Render(p.cmd.OutOrStdout(), p.Output, p.result(), func(w io.Writer, r *payrollResult) {
		cli.Row(w, "payroll", r.Name)
		cli.Row(w, "paid", fmt.Sprintf("%d of %d rows", r.PaidRows, r.Rows))
		cli.Row(w, "deals", len(r.Deals))
		for _, total := range r.Totals {
			cli.Row(w, "total", total.Format(uint64(total.Amount)))
		}
	})
}
