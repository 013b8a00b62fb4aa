package web

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// outcome is what the page of a closed request takes from its record.
type outcome struct {
	Label string // of Time; "" if the page has that time elsewhere
	Time  time.Time
	Deals []history.Deal // that are paid
	// LacksApprovers means that the nodes had pruned a block before the record was written.
	LacksApprovers bool

	// Cancellation has ended the request. It is nil if that was made elsewhere.
	Cancellation *related

	Successor   *related
	LeftOut     int      // how many of the unpaid rows the successor lacks, at least
	Earlier     *related // that has paid some of the rows
	EarlierRows int
	RestName    string // under which the visitor can enter the unpaid rows, or ""
	IsBound     bool   // its name pays all of them or none
}

// related is another request that a page links to.
type related struct {
	ID     chain.Hash
	Title  string
	Result string // "" if it is open
}

// recordOf returns the record of a closed request or nil, and the book that has the names to show.
func (s *site) recordOf(ctx context.Context, e *desk.Entry) (*history.Record, *addressbook.Book, error) {
	if e.IsOpen() {
		book, _ := bookOf(ctx)
		return nil, book, nil
	}
	record, err := s.desk.RecordOf(ctx, e)
	if err != nil || record.Names == nil {
		return record, nil, err
	}
	return record, addressbook.OfNames(record.Names), nil
}

// addHistory adds what the desk remembers: of a closed request its record, and of an open one the times of approvals.
func (s *site) addHistory(ctx context.Context, p *requestPage, e *desk.Entry, record *history.Record, book *addressbook.Book) {
	if record == nil {
		p.addTimes(s.desk.Index().Approvals(e.Record, e.Opened))
		return
	}

	p.addTimes(record.Approvals)
	if approvers := record.Approvers(); len(approvers) > 0 {
		p.Approvals = nil
		for _, a := range approvers {
			p.Approvals = append(p.Approvals, approval{Account: partyOf(book, a.Account), Key: partyOf(book, a.Key), Time: a.Time})
		}
	}

	p.Outcome = s.outcomeOf(ctx, e, record)
	if p.Outcome.Successor != nil {
		p.showOwnRows(record)
	}
}

func (p *requestPage) addTimes(approvals []history.Approval) {
	for _, a := range approvals {
		isSame := func(shown approval) bool { return shown.Account.Address == a.Account && shown.Key.Address == a.Key }
		if at := slices.IndexFunc(p.Approvals, isSame); at >= 0 {
			p.Approvals[at].Time = a.Time
		}
	}
}

// showOwnRows keeps a superseded request from saying what is paid or unpaid of rows that its successor has taken over.
func (p *requestPage) showOwnRows(record *history.Record) {
	for i := range p.Totals {
		p.Totals[i].Partly = false
	}

	p.PaidRows = 0
	rows := p.Rows
	for _, deal := range record.Deals {
		for i := range deal.Payments {
			rows[i].Paid = deal.IsPaid()
		}
		rows = rows[len(deal.Payments):]
		if deal.IsPaid() {
			p.PaidRows += len(deal.Payments)
		}
	}
}

func (s *site) outcomeOf(ctx context.Context, e *desk.Entry, record *history.Record) *outcome {
	o := &outcome{Label: statusTextOf(e.Item).Word, Time: record.Time, Successor: s.related(e.SupersededBy)}
	if e.Status == deskapi.Rejected || e.Lost != nil {
		o.Label = ""
	}

	for _, deal := range record.Deals {
		switch {
		case deal.IsPaid():
			o.Deals = append(o.Deals, deal)
			o.LacksApprovers = o.LacksApprovers || len(deal.Approvers) == 0
		case deal.Status == request.Final && o.Successor == nil:
			o.Earlier = s.related(deal.Other)
			o.EarlierRows += len(deal.Payments)
		case deal.Status == request.Cancelled:
			if owner := s.desk.Index().Owner(deal.Transaction); owner != nil && owner.Cancellation && !e.Cancellation {
				o.Cancellation = s.related(owner.ID)
			}
		}
	}
	o.LeftOut = leftOutBy(s.desk.Index().Get(e.SupersededBy), e)

	if !desk.CallerOf(ctx).ReadOnly && s.isAbandoned(e.SupersededBy) {
		o.RestName, o.IsBound = s.desk.RestName(e), e.CanOnlyBeRepeated()
	}
	return o
}

// leftOutBy returns how many rows the paid successor of a stopped run has fewer than it would need to pay them all.
func leftOutBy(successor *history.Summary, e *desk.Entry) int {
	isStopped := e.Status == request.Cancelled || e.Status == request.Expired
	if !isStopped || successor == nil || successor.Status != request.Final {
		return 0
	}

	wanted := e.Rows // under the same name, the successor repeats the paid rows
	if successor.Name == history.RestName(e.Name) {
		wanted -= e.Opened.PaidRows
	}
	return max(wanted-successor.Rows, 0)
}

// isAbandoned reports whether a successor is missing, or was rejected like all its later versions.
func (s *site) isAbandoned(successor chain.Hash) bool {
	index := s.desk.Index()
	for version := index.Get(successor); version != nil; version = index.Next(version.Version) {
		if !version.Marks.Rejected {
			return false
		}
	}
	return true
}

func (s *site) related(id chain.Hash) *related {
	if id.IsZero() {
		return nil
	}
	other := s.desk.Index().Get(id)
	if other == nil { // its record is damaged
		return &related{ID: id, Title: titleOf(deskapi.Item{ID: id})}
	}

	r := &related{ID: id, Title: titleOf(itemOf(other))}
	if other.Recorded {
		r.Result = strings.ToLower(resultOf(s.desk.Index().Describe(other)).Word)
	}
	return r
}

func (s *site) reject(w http.ResponseWriter, r *http.Request) error {
	return deciding("rejection", func(ctx context.Context, id chain.Hash) (*desk.Entry, error) {
		return s.desk.RejectFor(ctx, id, r.Form.Get("reason"))
	})(w, r)
}

func (s *site) enterRest(w http.ResponseWriter, r *http.Request) error {
	leftOut, err := parseRows(r.Form.Get("without"))
	if err != nil {
		return err
	}

	id, err := idOf(r)
	if err != nil {
		return err
	}
	e, err := s.desk.ProposeRest(r.Context(), id, leftOut, r.Form.Get("pay-again"), r.Form.Get("skip-paid") != "")
	if err != nil {
		return err
	}
	showEntered(w, r, e)
	return nil
}
