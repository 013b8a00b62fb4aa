package desk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// Cautions warns the approvers of an open request of payees whose addresses have changed, and of duplicates. found are the
// request's own, whose rows have a warning already.
func (d *Desk) Cautions(ctx context.Context, e *Entry, found invoices.Findings) ([]history.Caution, error) {
	if !e.IsOpen() || e.Rows == 0 {
		return nil, nil
	}
	catalog := amounts.NewCatalog(d.Nodes())
	rows, err := d.rowsToPay(ctx, catalog, e)
	if err != nil {
		return nil, err
	}
	undecided := undecidedRows(e, rows, found)
	unrecorded, err := d.unrecordedDuplicates(ctx, catalog, e, rows, undecided)
	if err != nil {
		return nil, err
	}
	book, _ := d.Book()
	return append(d.recordedCautions(e, rows, undecided, book), unrecorded...), nil
}

// undecidedRows returns the rows that are compared with earlier payments: those without again, whose invoices the chain
// does not call paid. It knows nothing of payments without a memo, or long before protocol version 4.
func undecidedRows(e *Entry, rows []history.Row, found invoices.Findings) []history.Row {
	return slices.DeleteFunc(slices.Clone(rows), func(row history.Row) bool {
		number := max(row.Number, 1)
		_, hasAgain := slices.BinarySearch(e.Again, number)
		return hasAgain || found.HasPaidInvoice(number)
	})
}

// rowsToPay returns those of a request that the desk's accounts have yet to pay.
func (d *Desk) rowsToPay(ctx context.Context, catalog *amounts.Catalog, e *Entry) ([]history.Row, error) {
	deals, _, err := history.PaymentsOf(ctx, catalog, e.Opened.Request())
	if err != nil {
		return nil, d.Explain(ctx, err)
	}

	var rows []history.Row
	number := 0
	for i, deal := range deals {
		for _, p := range deal {
			if e.Rows > 1 {
				number++
			}
			if e.Opened.Deals[i].Status != request.Final && slices.Contains(d.config.Accounts, cmp.Or(p.From, e.Sender)) {
				rows = append(rows, history.Row{Payment: p, Number: number})
			}
		}
	}
	return rows, nil
}

// recordedCautions compares rows with the records. It asks no node.
func (d *Desk) recordedCautions(e *Entry, rows, undecided []history.Row, book *addressbook.Book) []history.Caution {
	return append(d.history.ChangedAddresses(rows, book), d.history.PaidDuplicates(e.ID, undecided)...)
}

// unrecordedDuplicates compares rows with the requests that wait, and the undecided ones with those that have ended a
// moment ago.
func (d *Desk) unrecordedDuplicates(
	ctx context.Context, catalog *amounts.Catalog, e *Entry, rows, undecided []history.Row,
) ([]history.Caution, error) {
	records, _, err := d.cache.records()
	if err != nil {
		return nil, d.storeFailed(err)
	}
	justClosed := slices.DeleteFunc(closedOf(records), d.history.IsCurrent)
	records = append(slices.DeleteFunc(records, isClosed), justClosed[:min(len(justClosed), d.limits.checks)]...)

	keys := map[history.RowKey]bool{}
	for _, row := range rows {
		keys[row.Key()] = true
	}

	var cautions []history.Caution
	for _, record := range records {
		if record.ID == e.ID {
			continue
		}
		other, shared, err := d.sharedRows(ctx, catalog, record, keys)
		if err != nil {
			return nil, err
		}
		if len(shared) == 0 || other.Opened.Request().SharesName(e.Opened.Request()) { // the chain pays a name once
			continue
		}

		what, compared := "paid in "+history.Quote(other.Name), undecided
		if other.IsOpen() {
			what, compared = "requested in "+history.Quote(other.Name)+", which is still open", rows
		}
		equal := slices.DeleteFunc(slices.Clone(compared), func(row history.Row) bool { return !shared[row.Key()] })
		if len(equal) == 0 {
			continue
		}
		caution := history.Duplicates(equal, other.ID, what)
		caution.IsPaid = !other.IsOpen()
		cautions = append(cautions, caution)
	}
	return cautions, nil
}

// sharedRows returns those of some rows that a request has paid, or may pay. It asks for its state only if it has any.
func (d *Desk) sharedRows(
	ctx context.Context, catalog *amounts.Catalog, record store.Record, keys map[history.RowKey]bool,
) (*Entry, map[history.RowKey]bool, error) {
	copies, _ := d.cache.copies(record) // one that is unreadable is never sent
	if len(copies) == 0 {
		return nil, nil, nil
	}
	deals, _, err := history.PaymentsOf(ctx, catalog, copies[0])
	isWanted := func(p history.Payment) bool { return keys[p.Key()] }
	if err == nil && !slices.ContainsFunc(slices.Concat(deals...), isWanted) {
		return nil, nil, nil
	}
	other, openErr := d.openListed(ctx, d.tracker, record)
	if other == nil {
		return nil, nil, openErr
	}

	shared := map[history.RowKey]bool{}
	for i, deal := range deals {
		isPaid := other.Opened.Deals[i].Status == request.Final && other.others[i].IsZero()
		for _, p := range deal {
			if (isPaid || other.IsOpen()) && isWanted(p) {
				shared[p.Key()] = true
			}
		}
	}
	return other, shared, nil
}

// explainName is [Desk.Explain] for a refused proposal. It adds what the name has paid, if anything.
func (d *Desk) explainName(ctx context.Context, err error, sender chain.Address, name string) error {
	refusal, paid := ErrorOf(d.Explain(ctx, err)), d.history.PaidAs(sender, name)
	if paid != nil && refusal.Code == CodeInvalid {
		var sums []string
		for _, total := range paid.Paid {
			sums = append(sums, total.String())
		}
		refusal.Message += fmt.Sprintf("\nthe request %s has paid %s", paid.Label(), strings.Join(sums, " and "))
		refusal.Link = deskapi.PagePath(paid.ID)
	}
	return refusal
}
