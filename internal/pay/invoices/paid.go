package invoices

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// maxDescribed is for how many rows the earlier payment is looked up. Each takes a request, and a line of a message.
const maxDescribed = 5

// Deal is a transaction of a name that is final, or can still be paid.
type Deal struct {
	Tx     *chain.Tx
	Height uint64 // 0 unless it is final
	Rows   []int  // the number by which people know each of its payments
	// IsLater marks a deal that is given without the earlier ones of its run, which has therefore begun.
	IsLater bool
	InRun   bool // it pays rows of a file, which a nameless transaction does not show
}

// Paid is a payment that has yet to be made, and whose invoice is paid.
type Paid struct {
	Row    int    `json:"row"`    // from [Deal.Rows]
	Height uint64 `json:"height"` // of the earlier payment
	// Earlier is that payment. Only the first few rows have it, and only if a node has its block.
	Earlier *api.InvoicePayment `json:"earlier,omitempty"`

	claim
	recordedAt uint64                  // the height in the chain's record; 0 if it has none, or it is the name's own
	unrecorded []api.InvoicePayment    // the payments from before protocol version 4
	refusal    *payer.InvoicePaidError // nil after the first few rows
}

// claim is an unpaid payment that names an invoice, and does not have again.
type claim struct {
	tx      *chain.Tx
	part    int // its index in tx
	row     int
	payment chain.Part
	invoice chain.Hash
}

// FindPaid returns the unpaid payments of a name's deals whose invoices something else has paid, before or after the switch
// to protocol version 4. It leaves out those that have again. After an error, which carries no outcome, the findings are
// [Findings.InvoicesUnread].
func (f *Finder) FindPaid(ctx context.Context, deals []Deal) (Findings, error) {
	found, err := f.find(ctx, deals)
	if err != nil {
		return Findings{InvoicesUnread: true}, err
	}

	ctx, cancel := context.WithTimeout(ctx, f.timeout)
	defer cancel()
	describe(ctx, f.engine, found.PaidInvoices[:min(len(found.PaidInvoices), maxDescribed)])
	return found, nil
}

func (f *Finder) find(ctx context.Context, deals []Deal) (Findings, error) {
	for {
		before, _ := f.nodes.LossMark()
		found, err := f.read(ctx, deals)
		if err != nil || len(found.PaidInvoices) == 0 {
			return found, err
		}

		// A node that has missed a recovery still shows the payments that it has undone.
		f.engine.AskAllNodes(ctx)
		if after, _ := f.nodes.LossMark(); after == before {
			return found, nil
		}
	}
}

func (f *Finder) read(ctx context.Context, deals []Deal) (found Findings, _ error) {
	claims := claimsOf(deals)
	if len(claims) == 0 {
		return found, nil
	}
	from := claims[0].tx.From
	sender, err := ask(ctx, f, func(ctx context.Context) (*api.Account, error) { return f.nodes.Account(ctx, from, false) })
	if err != nil {
		return found, fmt.Errorf("read which invoices are paid: %w", err)
	}
	recordedAt, err := f.readRecords(ctx, sender, deals)
	if err != nil {
		return found, err
	}

	// An exchange is left to the records, because its other accounts may have any number of entries.
	var unrecorded payments
	if !slices.ContainsFunc(claims[0].tx.Payments(), func(p chain.Part) bool { return p.From != from }) {
		if unrecorded, found.MissingBefore, err = f.searchHistory(ctx, sender, from, claims); err != nil {
			return found, err
		}
	}

	own := recordsOfNameless(deals)
	for _, c := range claims {
		p := Paid{Row: c.row, claim: c}
		isOwn := func(earlier api.InvoicePayment) bool { return own[record{c.invoice, earlier.Height}] }
		if p.unrecorded = slices.DeleteFunc(slices.Clone(unrecorded[c.invoice]), isOwn); len(p.unrecorded) > 0 {
			p.Height = p.unrecorded[len(p.unrecorded)-1].Height
		}
		if height := recordedAt[c.invoice]; height > 0 && !own[record{c.invoice, height}] {
			p.Height, p.recordedAt = height, height
		}
		if p.Height > 0 {
			found.PaidInvoices = append(found.PaidInvoices, p)
		}
	}
	found.deals = deals
	return found, nil
}

func claimsOf(deals []Deal) (claims []claim) {
	for _, deal := range deals {
		field := settlement.FieldOf(deal.Tx)
		for i, part := range deal.Tx.Payments() {
			if invoice, ok := part.Invoice(&field); ok && deal.Height == 0 && !field.PaysAgain(i) {
				claims = append(claims, claim{tx: deal.Tx, part: i, row: deal.Rows[i], payment: part, invoice: invoice})
			}
		}
	}
	return claims
}

// readRecords returns the heights of the records that the unpaid deals claim, and that their name does not own.
func (f *Finder) readRecords(ctx context.Context, sender *api.Account, deals []Deal) (map[chain.Hash]uint64, error) {
	if sender.Protocol < chain.Version4 { // its nodes may not know the request
		return nil, nil
	}
	var unpaid []*chain.Tx
	for _, deal := range deals {
		if deal.Height == 0 {
			unpaid = append(unpaid, deal.Tx)
		}
	}

	all, err := ask(ctx, f, func(ctx context.Context) ([]client.PaidInvoice, error) { return f.nodes.PaidInvoices(ctx, unpaid...) })
	heights := map[chain.Hash]uint64{}
	for _, paid := range all {
		heights[paid.Invoice] = paid.PaidAt
	}
	return heights, err
}

// record is an invoice with the height of its first payment.
type record struct {
	invoice chain.Hash
	height  uint64
}

// recordsOfNameless returns the payments of the final nameless deals, as records. Those have no owner, so a node
// cannot tell them from another run's.
func recordsOfNameless(deals []Deal) map[record]bool {
	records := map[record]bool{}
	for _, deal := range deals {
		if deal.Height == 0 || len(deal.Tx.Name) > 0 {
			continue
		}
		for _, part := range deal.Tx.Payments() {
			if invoice, ok := part.Invoice(&chain.Name{}); ok {
				records[record{invoice, deal.Height}] = true
			}
		}
	}
	return records
}

// describe looks up the earlier payments.
func describe(ctx context.Context, engine *payer.Engine, paid []Paid) {
	var lookups sync.WaitGroup
	for i := range paid {
		lookups.Go(func() {
			p := &paid[i]
			found := client.PaidInvoice{Part: p.part, Invoice: p.invoice, PaidAt: p.Height}
			if p.recordedAt == 0 {
				found.Earlier = &p.unrecorded[len(p.unrecorded)-1]
			}
			p.refusal = engine.InvoicePaid(ctx, p.tx, found, audience.Terminal)
			p.Earlier = p.refusal.Earlier
		})
	}
	lookups.Wait()
}

// Claimed returns the invoices of a transaction's payments, except those that it pays again.
func Claimed(tx *chain.Tx) (claimed []chain.Hash) {
	field := settlement.FieldOf(tx)
	for i, part := range tx.Payments() {
		if invoice, ok := part.Invoice(&field); ok && !field.PaysAgain(i) {
			claimed = append(claimed, invoice)
		}
	}
	return claimed
}

// Recorded returns those of some invoices that anything has paid.
func Recorded(ctx context.Context, nodes *client.Client, all []chain.Hash) (map[chain.Hash]bool, error) {
	const perRead = 256
	recorded := map[chain.Hash]bool{}
	for some := range slices.Chunk(all, perRead) {
		read, err := nodes.Invoices(ctx, some, chain.Address{}, chain.Tag{})
		if err != nil {
			return nil, fmt.Errorf("read which invoices are paid: %w", err)
		}
		for _, shown := range read.Invoices {
			recorded[shown.Invoice] = shown.PaidAt > 0
		}
	}
	return recorded, nil
}
