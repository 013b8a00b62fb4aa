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
}

// Paid is a payment that has yet to be made, and whose invoice is paid.
type Paid struct {
	Row    int    `json:"row"`    // from [Deal.Rows]
	Height uint64 `json:"height"` // of the earlier payment
	// Earlier is that payment. Only the first few rows have it, and only if a node has its block.
	Earlier *api.InvoicePayment `json:"earlier,omitempty"`

	tx      *chain.Tx
	found   client.PaidInvoice
	refusal *payer.InvoicePaidError // nil after the first few rows
}

// FindPaid returns the unpaid payments of a name's deals whose invoices something else has paid. It leaves out those that
// have again. After an error, which carries no outcome, the findings are [Findings.InvoicesUnread].
func FindPaid(ctx context.Context, engine *payer.Engine, deals []Deal) (Findings, error) {
	nodes := engine.Nodes()
	for {
		before, _ := nodes.LossMark()
		paid, err := readPaid(ctx, nodes, deals)
		if err != nil || len(paid) == 0 {
			return Findings{InvoicesUnread: err != nil}, err
		}

		// A node that has missed a recovery still shows the payments that it has undone.
		engine.AskAllNodes(ctx)
		if after, _ := nodes.LossMark(); after == before {
			describe(ctx, engine, paid[:min(len(paid), maxDescribed)])
			return Findings{PaidInvoices: paid, deals: deals}, nil
		}
	}
}

func readPaid(ctx context.Context, nodes *client.Client, deals []Deal) (paid []Paid, _ error) {
	unpaid := slices.DeleteFunc(slices.Clone(deals), func(d Deal) bool { return d.Height > 0 })
	txs := make([]*chain.Tx, len(unpaid))
	for i, deal := range unpaid {
		txs[i] = deal.Tx
	}
	if has, err := canHaveRecords(ctx, nodes, txs); !has {
		return nil, err
	}
	all, err := nodes.PaidInvoices(ctx, txs...)
	if err != nil || len(all) == 0 {
		return nil, err
	}

	own := recordsOfNameless(deals)
	for _, found := range all {
		if !own[record{found.Invoice, found.PaidAt}] {
			deal := unpaid[found.Tx]
			paid = append(paid, Paid{Row: deal.Rows[found.Part], Height: found.PaidAt, tx: deal.Tx, found: found})
		}
	}
	return paid, nil
}

// canHaveRecords reports whether some transactions name an invoice, on a chain that records those. A nameless one may be
// for a chain of version 3, whose nodes may not know the request.
func canHaveRecords(ctx context.Context, nodes *client.Client, txs []*chain.Tx) (bool, error) {
	if !slices.ContainsFunc(txs, func(tx *chain.Tx) bool { return len(Claimed(tx)) > 0 }) {
		return false, nil
	}
	if len(txs[0].Name) > 0 {
		return true, nil
	}
	sender, err := nodes.Account(ctx, txs[0].From, false)
	if err != nil {
		return false, fmt.Errorf("read which invoices are paid: %w", err)
	}
	return sender.Protocol >= chain.Version4, nil
}

// record is an invoice with the height of its first payment.
type record struct {
	invoice chain.Hash
	height  uint64
}

// recordsOfNameless returns the records that the final nameless deals can have written. Those have no owner, so a node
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
			p.refusal = engine.InvoicePaid(ctx, p.tx, p.found, audience.Terminal)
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
