package web

import (
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

const (
	// recordsPerPage is how many records a page of the history has.
	recordsPerPage = 50
	// namedPayees is how many payees one of them names.
	namedPayees = 10
)

type historyPage struct {
	Records    []recorded
	IsFiltered bool
	Zone       *time.Location // of the dates
	desk.Gaps
	// These are links. Newer and Older are empty if there is no such page.
	Workbook, CSV, Newer, Older template.URL
}

// recorded is a row of the history.
type recorded struct {
	ID          chain.Hash
	Time        time.Time
	Title, Kind string
	Sender      *party  // nil if the desk has one account
	Payee       *party  // of a single payment, or nil
	Payees      []party // the first of those that a search for a payee has found in a run
	MorePayees  int
	Rows        int
	OfRows      int // all rows of the request, if the other fields describe only those that a search has found
	Totals      []amount
	Result      statusText
	IsPaid      bool
	PaidRows    int      // 0 unless only some are paid
	Paid        []amount // of these rows
	Successor   chain.Hash
}

func (s *site) showHistory(w http.ResponseWriter, r *http.Request) error {
	q, err := s.searchOf(r)
	if err != nil {
		p := s.page(r, "History", historyPage{IsFiltered: true})
		p.explain(r, desk.ErrorOf(err), nil)
		return p.write(w, "history")
	}
	written, _ := strconv.ParseUint(r.Form.Get("page"), 10, 24) // anything else is the first page
	number := max(int(written), 1)
	gaps, err := s.desk.HistoryGaps(r.Context(), q.Query)
	if err != nil {
		return err
	}
	found, err := s.desk.History(r.Context(), q.Query, (number-1)*recordsPerPage, recordsPerPage+1)
	if err != nil {
		return err
	}

	body := historyPage{
		Gaps: *gaps, Zone: q.period.Zone, IsFiltered: q.Name != "" || q.Payee != "" || q.period.IsLimited() || number > 1,
		Workbook: searchLink(r, "history.xlsx", 0), CSV: searchLink(r, "history.csv", 0),
	}
	if number > 1 {
		body.Newer = searchLink(r, "history", number-1)
	}
	if len(found) > recordsPerPage {
		body.Older = searchLink(r, "history", number+1)
		found = found[:recordsPerPage]
	}
	for _, each := range found {
		if row, matches := s.matchOf(each, q.Query); matches {
			body.Records = append(body.Records, row)
		}
	}
	return s.page(r, "History", body).write(w, "history")
}

// searchLink leads to a path with the present search. A page of 0 is none.
func searchLink(r *http.Request, path string, page int) template.URL {
	query := url.Values{}
	for _, field := range []string{"name", "payee", "from", "to", "time-zone"} {
		if value := r.Form.Get(field); value != "" {
			query.Set(field, value)
		}
	}
	if page > 0 {
		query.Set("page", strconv.Itoa(page))
	}
	link := url.URL{Path: path, RawQuery: query.Encode()}
	return template.URL(link.String()) //nolint:gosec // the path is a constant, and the query is encoded
}

// search is a query with its period, in whose zone its results are shown.
type search struct {
	history.Query
	period statement.Period
}

// searchOf reads the form of a search.
func (s *site) searchOf(r *http.Request) (search, error) {
	period, err := periodOf(r)
	if err != nil {
		return search{}, err
	}

	q := history.Query{
		Name: strings.TrimSpace(r.Form.Get("name")), Payee: strings.TrimSpace(r.Form.Get("payee")), Since: period.Since, Until: period.Until,
	}
	q.Book, _ = bookOf(r.Context())
	return search{Query: s.desk.Index().Resolve(q), period: period}, nil
}

// periodOf reads the period of the history or of a statement. A form that comes back has the days of a link's month.
func periodOf(r *http.Request) (statement.Period, error) {
	if month, err := statement.ParseMonth(r.Form.Get("month")); err == nil {
		r.Form.Set("from", month.FirstDay())
		r.Form.Set("to", month.LastDay())
	}
	period, err := statement.PeriodOf(r.Form)
	if err != nil {
		return period, &deskapi.Error{Status: http.StatusUnprocessableEntity, Message: err.Error()}
	}
	return period, nil
}

// matchOf describes only those rows of a run that a search selects, and reports whether there are any.
func (s *site) matchOf(found history.Found, q history.Query) (recorded, bool) {
	whole := s.recordedOf(found, q.Book)
	if found.Rows <= 1 || (q.Name == "" && q.Payee == "" && q.Spans(found.Summary)) {
		return whole, true
	}
	record, err := s.desk.Index().Load(found.ID)
	if err != nil { // the download reports the damage
		return whole, true
	}

	var latest time.Time // of the selected rows
	for i := range record.Deals {
		deal := &record.Deals[i]
		at := record.TimeOf(deal)
		deal.Payments = slices.DeleteFunc(deal.Payments, func(p history.Payment) bool { return !q.Overlaps(at, at) || !q.HasRow(record, p) })
		if len(deal.Payments) > 0 && at.After(latest) {
			latest = at
		}
	}
	selected := found
	selected.Summary = record.Summary()
	if selected.Rows == found.Rows {
		whole.namePayees(selected.Summary, q)
		return whole, true
	}

	if selected.PaidRows == selected.Rows && !found.Unchecked { // whatever has become of the run's other rows
		selected.Status, selected.Lost, selected.Successor = request.Final, nil, chain.Hash{}
	}
	part := s.recordedOf(selected, q.Book)
	part.Time, part.Kind, part.OfRows = latest, whole.Kind, found.Rows
	part.namePayees(selected.Summary, q)
	paidByEarlierVersion := whole.IsPaid && selected.PaidRows == 0
	return part, selected.Rows > 0 && !paidByEarlierVersion
}

// namePayees says whom a search for a payee has found in several rows, because their amounts are added up.
func (r *recorded) namePayees(selected *history.Summary, q history.Query) {
	if q.Payee == "" || r.Payee != nil {
		return
	}
	payees := selected.Payees()
	for _, payee := range payees[:min(len(payees), namedPayees)] {
		r.Payees = append(r.Payees, party{Address: payee.Address, Name: payee.Name})
	}
	r.MorePayees = len(payees) - len(r.Payees)
}

func (s *site) recordedOf(found history.Found, book *addressbook.Book) recorded {
	row := recorded{
		ID: found.ID, Time: found.Time, Title: titleOf(itemOf(found.Summary)), Rows: found.Rows, Totals: amountsOf(found.Totals),
		Kind: kindWord(found.Kind, found.Cancellation, found.Exchange, found.Rows), Result: resultOf(found), Successor: found.Successor,
	}
	if len(s.desk.Accounts()) > 1 {
		row.Sender = new(partyOf(book, found.Sender))
	}
	if found.Rows == 1 {
		row.Payee = &party{Address: found.FirstPayee().Address, Name: found.FirstPayee().Name}
	}

	switch {
	case found.Unchecked || found.PaidRows == 0:
	case found.Status == request.Final && found.Successor.IsZero(): // an earlier version may have paid the other rows
		row.IsPaid, row.Rows, row.Totals = true, found.PaidRows, amountsOf(found.Paid)
	default:
		row.PaidRows, row.Paid = found.PaidRows, amountsOf(found.Paid)
	}
	return row
}

func itemOf(s *history.Summary) deskapi.Item {
	return deskapi.Item{ID: s.ID, Name: s.Name, Rows: s.Rows, Status: s.Status, Cancellation: s.Cancellation, Lost: s.Lost}
}

var uncheckedText = statusText{Word: "Being checked after a loss", Alarming: true}

// resultOf returns the words for the status of a record.
func resultOf(found history.Found) statusText {
	switch {
	case found.Unchecked:
		return uncheckedText
	case found.Status == deskapi.Rejected && found.Marks.Lost:
		return dismissedText
	}
	item := itemOf(found.Summary)
	item.SupersededBy = found.Successor
	return statusTextOf(item)
}
