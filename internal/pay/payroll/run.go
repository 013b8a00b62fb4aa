package payroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Job is a payroll to pay.
type Job struct {
	Name   string
	Memo   []byte // of the rows that have none
	Terms  payer.Terms
	Source string // the path of the file
	// Again reports whether a row, with its effective memo, is paid even if its invoice is. nil means that none is.
	Again func(chain.Part) bool
	// SkipPaid reports whether a row, with its effective memo, is left out if another name has paid exactly the sum of its
	// invoice's rows. nil means that none is.
	SkipPaid func(chain.Part) bool
	// Commands is nil if the person has a form.
	Commands Commands

	// Invoices may be nil, for a finder that only this run uses.
	Invoices *invoices.Finder
	Engine   *payer.Engine
	Assets   *amounts.Catalog
	// ReadAddress resolves an account as a row names it.
	ReadAddress func(written string) (chain.Address, error)
	// Timeout limits each step, so that the length of a file does not matter.
	Timeout time.Duration
}

// Run pays the rows of a file. Each deal has the content of the whole file in its field name, so the chain keeps two
// versions of a file from being mixed, even by commands that run at the same time. After the first deal, the others are
// sent together, and any of them may be unpaid after a stop.
//
// A nameless run signs a deal only when all earlier ones are final and match the file.
type Run struct {
	job    Job
	from   chain.Address
	nodes  *client.Client
	deals  []*Deal
	totals []Total
	paidAt *api.Time // of the last deal that was final before the run
	unsent Unsent

	skipped  []int // the lines that [Job.SkipPaid] has left out, which are in no deal and no total
	decimals []int // of the asset of each row, skipped or not

	// preread serves the checks and the proposal. Paying reads the chain again for each deal.
	preread *payer.Preread

	isNameless bool // it has begun without the field name, and ends without it
	isCompared bool // the deals have their states on the chain

	isCancelled bool // a final cancellation has ended it
	// isChanged means that the name has other payments than the file, so the states of the deals say nothing about the
	// rows. ofChangedFile does, unless it is nil.
	isChanged     bool
	ofChangedFile *Standing
}

// Unsent is what a run has yet to sign.
type Unsent struct {
	From  *api.Account
	Fee   uint64 // of all its deals
	Parts []chain.Part
}

// Deal is up to [chain.MaxParts] consecutive rows.
type Deal struct {
	Name      string     `json:"name"`
	FirstLine int        `json:"firstLine"`
	LastLine  int        `json:"lastLine"`
	ID        chain.Hash `json:"id,omitzero"`
	Height    uint64     `json:"height,omitempty"`  // 0 until it is final
	Earlier   bool       `json:"earlier,omitempty"` // it was final before this run

	rows       []Row
	parts      []chain.Part
	order      payer.Order
	number, of int // its place among the deals, from 1
	state      dealState
	batched    chain.Hash // the transaction that this run has put into a batch, or zero
}

// dealState is what a run knows of a deal.
type dealState int

const (
	dealUnread  dealState = iota // the chain was not asked, so it may be final
	dealUnpaid                   // no transaction is known that can pay it
	dealPending                  // it was sent, and may become final
	dealFinal                    // it has its ID and its height
)

// Total is the sum of the rows in one asset.
type Total struct {
	amounts.Asset
	Amount api.Units `json:"amount"`
}

// Result says how much of a payroll is paid.
type Result struct {
	Name     string `json:"name"`
	Rows     int    `json:"rows"`
	PaidRows int    `json:"paidRows"`
	// PaidNow is how many of the paid rows this run has paid.
	PaidNow int `json:"paidNow"`
	// Skipped are the lines that another name has paid. They count in none of the other fields.
	Skipped []int `json:"skippedLines,omitempty"`
	// Earlier means that all rows were paid before this run.
	Earlier bool `json:"earlier,omitempty"`
	// Time is that of the last deal that was final before this run, if a node has its block.
	Time   *api.Time `json:"time,omitempty"`
	Totals []Total   `json:"totals"`
	Deals  []*Deal   `json:"deals"`
}

func (d *Deal) String() string {
	return fmt.Sprintf("deal %d of %d (lines %d to %d)", d.number, d.of, d.FirstLine, d.LastLine)
}

// Check calls [Run.Compare] if that is still to do, and fails unless the account can pay the unpaid deals. It signs nothing.
func (p *Run) Check(ctx context.Context) error {
	if !p.isCompared {
		if err := p.Compare(ctx); err != nil {
			return err
		}
	}
	last := slices.MaxFunc(p.deals, func(a, b *Deal) int { return cmp.Compare(a.Height, b.Height) })
	p.paidAt = p.job.Engine.BlockTime(ctx, last.Height)
	return p.Classify(p.checkFunds(ctx))
}

// Record tells the outbox how long the payroll is, so that 'posnet tx resume' knows whether it is finished.
func (p *Run) Record() {
	result := p.Result()
	err := p.job.Engine.RecordPayroll(outbox.Payroll{
		Name: p.job.Name, Account: p.from, Rows: result.Rows, Source: p.job.Source, Finished: result.PaidRows == result.Rows,
	})
	if err != nil && p.job.Terms.Warn != nil {
		p.job.Terms.Warn(fmt.Sprintf("the length of the payroll cannot be kept: %v", err))
	}
}

// IsNameless reports whether a release up to 0.11.0 has begun the run, so that its deals lack the field name.
func (p *Run) IsNameless() bool { return p.isNameless }

// Unpaid returns the deals that are not final, in order. Only the first may be proposed.
func (p *Run) Unpaid() []*Deal {
	return slices.DeleteFunc(slices.Clone(p.deals), func(d *Deal) bool { return d.Height > 0 })
}

// Payments returns those of all rows, with their effective memos.
func (p *Run) Payments() (all []chain.Part) {
	for _, deal := range p.deals {
		all = append(all, deal.order.Tx.Payments()...)
	}
	return all
}

// toCheck is the order of a deal for a call that sends nothing.
func (p *Run) toCheck(deal *Deal) payer.Order {
	order := deal.order
	order.Preread = p.preread
	return order
}

// Order is the order that pays the deal.
func (d *Deal) Order() payer.Order { return d.order }

func (d *Deal) record(final *payer.Sent) {
	d.ID = final.ID
	d.Height = final.Height
	d.Earlier = final.Earlier && final.ID != d.batched // the answer to the batch may have been lost
	d.state = dealFinal
}

// withTimeout runs one step within the job's time limit.
func (p *Run) withTimeout(ctx context.Context, step func(context.Context) error) error {
	limit := p.job.Timeout
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer within --timeout %s", limit))
	defer cancel()
	return step(ctx)
}

// Classify makes the outcome of an error unknown if rows may be paid. Any other would tell a script that nothing was.
func (p *Run) Classify(err error) error {
	result := p.Result()
	pending := p.linesOf(dealPending)
	if err == nil || result.PaidRows == 0 && pending == "" {
		return err
	}

	progress := fmt.Sprintf("%d of %d rows are paid", result.PaidRows, result.Rows)
	if p.hasUnreadDeals() {
		progress = "at least " + progress
	}
	if pending != "" {
		progress += ", and " + pending + " may still become final"
	}
	if unpaid := p.linesOf(dealUnpaid); unpaid != "" && !p.isNameless && !p.hasUnreadDeals() {
		progress += " (unpaid: " + unpaid + ")"
	}
	if _, hasWaysOn := errors.AsType[*payer.InvoicePaidError](err); !hasWaysOn && !p.isCancelled {
		progress += ": leave those unchanged, and continue with the same name"
	}
	return payer.AsPartlyPaid(err, progress)
}

// linesOf lists the lines of the deals in a state as ranges. It is "" if there are none.
func (p *Run) linesOf(state dealState) string {
	var ranges []string
	for i := 0; i < len(p.deals); i++ {
		if p.deals[i].state != state {
			continue
		}
		first := p.deals[i].FirstLine
		for i+1 < len(p.deals) && p.deals[i+1].state == state {
			i++
		}
		ranges = append(ranges, fmt.Sprintf("%d to %d", first, p.deals[i].LastLine))
	}
	if len(ranges) == 0 {
		return ""
	}
	return "lines " + strings.Join(ranges, ", ")
}

// Result is what the run has found or made final so far.
func (p *Run) Result() *Result {
	result := &Result{Name: p.job.Name, Time: p.paidAt, Totals: p.totals, Deals: p.deals, Skipped: p.skipped}
	for _, deal := range p.deals {
		result.Rows += len(deal.parts)
		if deal.Height > 0 {
			result.PaidRows += len(deal.parts)
		}
		if deal.Height > 0 && !deal.Earlier {
			result.PaidNow += len(deal.parts)
		}
	}
	result.Earlier = result.Rows > 0 && result.PaidRows == result.Rows && result.PaidNow == 0
	return result
}
