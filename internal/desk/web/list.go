package web

import (
	"context"
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

// maxEnded is how many of the requests that have ended are listed.
const maxEnded = 20

// summary is what the list and the page of a request both say about it.
type summary struct {
	ID                chain.Hash
	Name, Title, Kind string
	Status            string
	StatusText        statusText
	Cancellation      bool
	PaidRows          int
	Missing           []missing
	Lost              *deskapi.Loss
}

func summaryOf(e *desk.Entry, book *addressbook.Book) summary {
	s := summary{
		ID: e.ID, Name: e.Name, Title: titleOf(e.Item), Kind: kindOf(e.Opened.Request()), Status: e.Status,
		StatusText: statusTextOf(e.Item), Cancellation: e.Cancellation, PaidRows: e.PaidRows, Missing: missingOf(book, e),
		Lost: e.Lost,
	}
	if e.Status == deskapi.Rejected && e.Record.IsLost() {
		s.StatusText = dismissedText
	}
	return s
}

// listed is a row of the list.
type listed struct {
	summary
	Sender      *party // nil if it is the desk's only account
	Payee       *party // of a single payment, or nil
	Rows        int
	Totals      []amount
	ValidUntil  uint64
	IsTooLarge  bool // it is open, and needs more than the balance
	IsWarned    bool // it is open, and its page has a warning
	IsUnchecked bool // it is open, and only its page can tell
	IsStopping  bool // it is open, and so is its cancellation
}

type listPage struct {
	Lost, Open, Ended     []listed
	Unreadable, Unchecked int
	FeeWarnings           []string
	Treasury              *treasury
}

func (s *site) showList(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	list, err := s.desk.List(ctx, maxEnded)
	if err != nil {
		return err
	}

	book, _ := bookOf(ctx)
	catalog := amounts.NewCatalog(s.desk.Nodes())
	body := listPage{Unreadable: len(list.Unreadable), Unchecked: list.Unchecked, FeeWarnings: s.feeWarnings(ctx, book)}
	if body.Treasury, err = s.treasuryOf(ctx, catalog, book, list.Open); err != nil {
		return s.desk.Explain(ctx, err)
	}
	marks, err := s.desk.Marks(ctx, catalog, book, list.Open)
	if err != nil {
		return err
	}

	var cancellations []*request.Request // that are open
	for _, e := range list.Open {
		if e.Cancellation {
			cancellations = append(cancellations, e.Opened.Request())
		}
	}

	for _, e := range slices.Concat(list.Lost, list.Open, list.Ended) {
		totals, err := totalsOf(ctx, catalog, e.Opened.Request())
		if err != nil {
			return s.desk.Explain(ctx, err)
		}

		item := listed{summary: summaryOf(e, book), Rows: e.Rows, Totals: totals, ValidUntil: e.ValidUntil}
		item.IsWarned, item.IsUnchecked = marks[e.ID] == desk.HasWarnings, marks[e.ID] == desk.NotChecked
		if !slices.Equal(s.desk.Accounts(), []chain.Address{e.Sender}) {
			item.Sender = new(partyOf(book, e.Sender))
		}
		if e.Rows == 1 {
			item.Payee = new(partyOf(book, e.Opened.Request().Files()[0].Tx.Payments()[0].To))
		}
		if record := s.desk.Index().Get(e.ID); record != nil && record.Rows == 1 && !e.IsOpen() { // the name that it had
			item.Payee.Name = record.FirstPayee().Name
		}
		switch {
		case e.Lost != nil:
			body.Lost = append(body.Lost, item)
		case e.IsOpen():
			item.IsTooLarge = e.Status != request.Pending && body.Treasury.isExceededBy(e)
			item.IsStopping = !e.Cancellation && slices.ContainsFunc(cancellations, e.Opened.Request().SharesName)
			body.Open = append(body.Open, item)
		default:
			body.Ended = append(body.Ended, item)
		}
	}
	return s.page(r, "Requests", body).write(w, "list")
}

// feeWarnings has a warning for each account of the desk that is running out of POS. The list can do without them.
func (s *site) feeWarnings(ctx context.Context, book *addressbook.Book) (warnings []string) {
	for _, warning := range review.AccountFeeWarnings(ctx, s.desk.Nodes(), s.desk.Accounts(), audience.Form) {
		warnings = append(warnings, desk.ForPage(book, warning))
	}
	return warnings
}

// totalsOf adds up the payments of a request for each asset. Describing it would cost more requests.
func totalsOf(ctx context.Context, catalog *amounts.Catalog, r *request.Request) ([]amount, error) {
	if r.IsCancellation() {
		return nil, nil
	}

	var totals assets.Totals
	for _, deal := range r.Payments() {
		for _, debit := range chain.Debits(deal) {
			asset, err := catalog.Numbered(ctx, debit.Asset)
			if err != nil {
				return nil, err
			}
			totals.Add(unitOf(asset), debit.Amount)
		}
	}
	return amountsOf(totals), nil
}
