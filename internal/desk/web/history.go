package web

import (
	"cmp"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// recordsPerPage is how many records a page of the history has.
const recordsPerPage = 50

type historyPage struct {
	Records    []recorded
	IsFiltered bool
	Damaged    int
	// These are links. Newer and Older are empty if there is no such page.
	Download, Newer, Older template.URL
}

// recorded is a row of the history.
type recorded struct {
	ID          chain.Hash
	Time        time.Time
	Title, Kind string
	Sender      *party // nil if the desk has one account
	Payee       *party // of a single payment, or nil
	Rows        int
	Totals      []amount
	Result      statusText
	IsPaid      bool
	PaidRows    int      // 0 unless only some are paid
	Paid        []amount // of these rows
	Successor   chain.Hash
}

func (s *site) showHistory(w http.ResponseWriter, r *http.Request) error {
	q, err := s.queryOf(r)
	if err != nil {
		p := s.page(r, "History", historyPage{IsFiltered: true})
		p.explain(&deskapi.Error{Status: http.StatusUnprocessableEntity, Message: err.Error()}, nil)
		return p.write(w, "history")
	}
	written, _ := strconv.ParseUint(r.Form.Get("page"), 10, 24) // anything else is the first page
	number := max(int(written), 1)
	found, err := s.desk.History(r.Context(), q, (number-1)*recordsPerPage, recordsPerPage+1)
	if err != nil {
		return err
	}

	body := historyPage{IsFiltered: q != history.Query{} || number > 1, Download: searchLink(r, "history.csv", 0)}
	body.Damaged, _ = s.desk.Index().Damaged() // History has reported the error
	if number > 1 {
		body.Newer = searchLink(r, "history", number-1)
	}
	if len(found) > recordsPerPage {
		body.Older = searchLink(r, "history", number+1)
		found = found[:recordsPerPage]
	}
	for _, each := range found {
		body.Records = append(body.Records, s.recordedOf(each))
	}
	return s.page(r, "History", body).write(w, "history")
}

// searchLink leads to a path with the present search. A page of 0 is none.
func searchLink(r *http.Request, path string, page int) template.URL {
	query := url.Values{}
	for _, field := range []string{"name", "payee", "from", "to"} {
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

// queryOf reads the form of a search. A payee's present name also finds what was paid to its address under another.
func (s *site) queryOf(r *http.Request) (history.Query, error) {
	q := history.Query{Name: strings.TrimSpace(r.Form.Get("name")), Payee: strings.TrimSpace(r.Form.Get("payee"))}
	book, _ := s.desk.Book()
	q.Address, _ = book.Resolve(q.Payee) // it may be only a part of a name

	first, firstErr := dayOf(r.Form.Get("from"))
	last, lastErr := dayOf(r.Form.Get("to"))
	if err := cmp.Or(firstErr, lastErr); err != nil {
		return q, err
	}

	q.Since = first
	if last.IsZero() {
		return q, nil
	}
	q.Until = last.AddDate(0, 0, 1)
	if last.Before(first) {
		return q, fmt.Errorf("the period begins after %s, its last day: exchange the two dates", last.Format(time.DateOnly))
	}
	return q, nil
}

// dayOf returns the zero time for an empty field.
func dayOf(written string) (time.Time, error) {
	if written = strings.TrimSpace(written); written == "" {
		return time.Time{}, nil
	}
	day, err := time.Parse(time.DateOnly, written)
	if err != nil {
		return day, fmt.Errorf("%q is not a date: write it like 2027-01-31", written)
	}
	return day, nil
}

func (s *site) recordedOf(found history.Found) recorded {
	row := recorded{
		ID: found.ID, Time: found.Time, Title: titleOf(itemOf(found.Summary)), Rows: found.Rows, Totals: amountsOf(found.Totals),
		Kind: kindWord(found.Kind, found.Cancellation, found.Exchange, found.Rows), Result: resultOf(found), Successor: found.Successor,
	}
	if len(s.desk.Accounts()) > 1 {
		book, _ := s.desk.Book()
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
