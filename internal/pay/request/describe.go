package request

import (
	"context"
	"encoding/hex"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Description is all that an approval of a request agrees to, and its state. Like package review, it takes everything
// from the bytes that are signed. Amounts are in base units.
type Description struct {
	ID           chain.Hash    `json:"id"`
	Name         string        `json:"name,omitempty"`
	GenesisHash  chain.Hash    `json:"genesisHash"`
	From         chain.Address `json:"from"`
	Cancellation bool          `json:"cancellation,omitempty"`
	State
	review.Parties
	// Findings are about what was unpaid. Warnings has them too.
	invoices.Findings

	Totals []Total `json:"totals"`
	// Fee and ValidUntil are those of the deals whose tickets are unused, or of all deals if there are none.
	Fee        api.Units `json:"fee"`
	ValidUntil uint64    `json:"validUntil"`
	// Warnings are about what was unpaid. A request that has ended has none.
	Warnings []string `json:"warnings,omitempty"`
	// WarnedRows has the rows of those warnings that are about some, by their texts.
	WarnedRows map[string]review.RowRanges `json:"-"`
	// FeeWarning and NewPayeeNote are about what was unpaid too, and may be empty. A command writes them to standard error.
	FeeWarning   string `json:"-"`
	NewPayeeNote string `json:"-"`

	Payments []Row `json:"payments"`
	// Transaction is set if the request has one file. Only it describes a kind that makes no payments.
	Transaction *review.Transaction `json:"transaction,omitempty"`

	opened *Opened
}

// Total is all that an account pays in an asset.
type Total struct {
	Account chain.Address `json:"account"`
	amounts.Asset
	Amount api.Units `json:"amount"`
	Unpaid api.Units `json:"unpaid"`
}

// Row is one payment.
type Row struct {
	Number int `json:"row"`  // from 1
	Deal   int `json:"deal"` // from 1
	review.Part
	Paid bool `json:"paid,omitempty"`
	// Again means that it is paid even if its invoice is.
	Again bool `json:"again,omitempty"`
	// Formatted is the amount for people, with the asset's ID.
	Formatted string `json:"-"`

	total int // the index of the total that it adds to
}

// Describe asks the nodes for what the request refers to. book may be nil.
func (o *Opened) Describe(ctx context.Context, book *addressbook.Book, reader audience.Audience) (*Description, error) {
	nodes := o.tracker.engine.Nodes()
	return o.DescribeWith(ctx, book, review.NewReviewer(nodes, amounts.NewCatalog(nodes), reader))
}

// DescribeWith is [Opened.Describe] with a reviewer that serves several requests.
func (o *Opened) DescribeWith(ctx context.Context, book *addressbook.Book, reviewer *review.Reviewer) (*Description, error) {
	d, err := o.describeWithoutInvoices(ctx, book, reviewer)
	if err != nil {
		return nil, err
	}

	if !reviewer.IsForList() { // a list reads the invoices of all its requests together
		d.Findings, _ = o.FindPaidInvoices(ctx) // a failure is a warning, so that the request can still be rejected or cancelled
	}
	d.addInvoiceWarnings()
	return d, nil
}

// DescribeChecked is [Opened.Describe] and then [Opened.CheckInvoices], with one read of the invoices for both.
func (o *Opened) DescribeChecked(ctx context.Context, book *addressbook.Book, reader audience.Audience) (*Description, error) {
	if o.request.IsLoneNameless() {
		return o.Describe(ctx, book, reader)
	}

	nodes := o.tracker.engine.Nodes()
	d, err := o.describeWithoutInvoices(ctx, book, review.NewReviewer(nodes, amounts.NewCatalog(nodes), reader))
	if err != nil {
		return nil, err
	}
	if d.Findings, err = o.FindPaidInvoices(ctx); err != nil {
		return nil, err
	}
	if err := d.InvoiceRefusal(invoices.Rows, reader); err != nil {
		return nil, err
	}
	d.addInvoiceWarnings()
	return d, nil
}

func (o *Opened) describeWithoutInvoices(ctx context.Context, book *addressbook.Book, reviewer *review.Reviewer) (*Description, error) {
	r, nodes, assets := o.request, o.tracker.engine.Nodes(), reviewer.Catalog()
	txs := make([]*chain.Tx, len(r.files))
	for i, file := range r.files {
		txs[i] = &file.Tx
	}
	d := &Description{
		ID: r.id, GenesisHash: r.Genesis(), From: r.Sender(), Cancellation: r.IsCancellation(),
		Parties: review.PartiesOf(book, txs...), Totals: []Total{}, Payments: []Row{}, opened: o,
	}

	err := o.tracker.timed(ctx, func(ctx context.Context) (err error) {
		if err := d.addRows(ctx, assets, r.rows); err != nil {
			return err
		}
		for _, number := range r.AgainRows() {
			d.Payments[number-1].Again = true
		}
		if len(txs) == 1 {
			if d.Transaction, err = review.Of(ctx, nodes, assets, book, txs[0]); err != nil {
				return err
			}
		}
		d.Update()
		return d.addWarnings(ctx, reviewer)
	})
	if err != nil {
		return nil, o.Classify(err)
	}
	return d, nil
}

func (d *Description) addRows(ctx context.Context, assets *amounts.Catalog, deals [][]chain.Part) error {
	totals := map[holding]int{}
	for i, rows := range deals {
		for _, p := range rows {
			asset, err := assets.Numbered(ctx, p.Asset)
			if err != nil {
				return err
			}
			from := holding{p.From, p.Asset}
			if _, exists := totals[from]; !exists {
				totals[from] = len(d.Totals)
				d.Totals = append(d.Totals, Total{Account: p.From, Asset: asset})
			}
			d.Totals[totals[from]].Amount += api.Units(p.Amount)

			part := review.Part{From: p.From, To: p.To, Asset: asset.Name, Amount: api.Units(p.Amount), Text: string(p.Memo)}
			if !utf8.Valid(p.Memo) {
				part.Hex = hex.EncodeToString(p.Memo)
			}
			row := Row{Number: len(d.Payments) + 1, Deal: i + 1, Part: part, Formatted: asset.Format(p.Amount), total: totals[from]}
			d.Payments = append(d.Payments, row)
		}
	}
	return nil
}

// PaymentName is [Request.PaymentName].
func (d *Description) PaymentName() string { return d.opened.request.PaymentName() }

// CancelledDeals is [Opened.CancelledDeals].
func (d *Description) CancelledDeals() (paid, all int) { return d.opened.CancelledDeals() }

// Update takes over the present state of the opened request, as after it was approved or sent. It asks no node.
func (d *Description) Update() {
	o := d.opened
	d.State = o.State
	d.Name = o.request.name

	for i := range d.Totals {
		d.Totals[i].Unpaid = 0
	}
	for i := range d.Payments {
		row := &d.Payments[i]
		row.Paid = o.Deals[row.Deal-1].Status == Final
		if !row.Paid {
			d.Totals[row.total].Unpaid += row.Amount
		}
	}

	d.Fee, d.ValidUntil = 0, 0
	for _, i := range o.unusedOrAll() {
		tx := &o.request.files[i].Tx
		d.Fee += api.Units(tx.Fee)
		d.ValidUntil = max(d.ValidUntil, tx.ValidUntil)
	}
}
