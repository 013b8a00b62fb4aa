package web

import (
	"encoding/base64"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// requestPage is a request, its state, and what the visitor can do with it.
type requestPage struct {
	summary
	*content

	Record   store.Record
	Notes    []string       // on how its file was read
	Unused   *unusedColumns // of that file, or nil
	Refusal  string
	Damaged  bool
	Stopping *desk.Entry // the cancellation that waits, or nil
	Target   *related    // the request that a cancellation stops, or nil
	// NameCancelled means that the chain has lost a cancellation of the name, so the desk never sends the request.
	NameCancelled bool

	Warnings      []warning
	FirstPayments string   // a note, or ""
	NotCompared   string   // likewise
	Outcome       *outcome // nil for an open request

	Approvals    []approval
	JustApproved *party  // the key with which the visitor has approved, or nil
	Next         *link   // to a request that waits for that key, or nil
	NotKept      []party // the keys whose approvals the visitor has brought in vain
	WasPaid      bool    // before the visitor entered it

	Forms                []approvalForm
	MayReject, MayCancel bool
	MayResend            bool
	IsSendable           bool
	WaitsForPartner      bool
}

// unusedColumns is what a file says besides its payments.
type unusedColumns struct {
	payroll.Summary
	OfWholeFile bool // the request has only the rest of that file's rows
}

type approval struct {
	Account, Key party
	Void         bool
	Time         time.Time // when the desk stored it; zero if that is unknown
}

// approvalForm approves a request for one of the desk's accounts.
type approvalForm struct {
	ID           chain.Hash
	Account      party
	Messages     string // in base64, with spaces between them
	NeedsConsent bool
	ValidUntil   uint64
	OneOfSeveral bool
}

func idOf(r *http.Request) (id chain.Hash, _ error) {
	if id.UnmarshalText([]byte(r.PathValue("id"))) != nil {
		return id, errNoPage
	}
	return id, nil
}

func (s *site) showRequest(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	id, err := idOf(r)
	if err != nil {
		return err
	}
	e, err := s.desk.Get(ctx, id)
	if err != nil {
		return err
	}
	record, book, err := s.recordOf(ctx, e)
	if err != nil {
		return err
	}
	description, err := e.Opened.Describe(ctx, book, audience.Form)
	if err != nil {
		return s.desk.Explain(ctx, err)
	}

	isCancelled := false
	if e.Lost != nil || e.IsOpen() {
		if isCancelled, err = s.desk.IsNameCancelled(ctx, e); err != nil {
			return err
		}
	}
	if e.Lost != nil {
		e.Lost.Cancelled = isCancelled
	}
	if isCancelled { // the page must not ask for approvals, which would only make a copy payable
		e.Missing = nil
	}

	p := &requestPage{
		summary: summaryOf(e, book), content: contentOf(description, book), Record: e.Record,
		Refusal: desk.ForPage(book, e.Refusal), Damaged: e.Damaged && e.IsOpen(), IsSendable: e.IsOpen() && e.Opened.IsSendable(),
		WasPaid: r.Form.Has("earlier") && e.Status == request.Final, NameCancelled: isCancelled,
	}
	p.addApprovals(e, book, r.Form.Get("by"))
	p.addNotKept(e, book, slices.Concat(r.Form["by"], r.Form["void"]))
	s.addHistory(ctx, p, e, record, book)
	s.addUnused(p, e)
	if err := s.addWarnings(ctx, p, e, record, description); err != nil {
		return err
	}
	if e.Opened.IsOpen() && !e.Cancellation {
		if p.Stopping, err = s.desk.CancellationOf(ctx, e); err != nil {
			return err
		}
	}
	if !desk.CallerOf(ctx).ReadOnly {
		p.addActions(e, book, s.desk.Accounts())
	}
	if p.JustApproved != nil {
		p.Next = s.nextFor(ctx, p.JustApproved.Address)
	}

	if p.IsSendable && p.Refusal == "" && e.Lost == nil && !isCancelled { // such a page has no approval form
		w.Header().Set("Refresh", strconv.Itoa(2+e.Rows/1000)) // in seconds: a long page takes longer to load
	}
	return s.page(r, p.Title, p).write(w, "request")
}

// addApprovals lists who has signed. by comes from the URL, so it counts only if that key is among them.
func (p *requestPage) addApprovals(e *desk.Entry, book *addressbook.Book, by string) {
	for _, a := range e.Opened.Approvals {
		key := partyOf(book, a.Key)
		p.Approvals = append(p.Approvals, approval{Account: partyOf(book, a.Account), Key: key, Void: a.Void})
		if a.Key.String() == by && !a.Void {
			p.JustApproved = &key
		}
	}
}

// addNotKept lists those of the keys in the URL of which a waiting request has no approval.
func (p *requestPage) addNotKept(e *desk.Entry, book *addressbook.Book, keys []string) {
	for _, written := range keys {
		key, err := chain.ParseAddress(written)
		isKept := slices.ContainsFunc(e.Opened.Approvals, func(a request.Approval) bool { return a.Key == key })
		if err == nil && !isKept && e.IsOpen() {
			p.NotKept = append(p.NotKept, partyOf(book, key))
		}
	}
}

func (p *requestPage) addActions(e *desk.Entry, book *addressbook.Book, ours []chain.Address) {
	p.MayReject = e.Status == request.Incomplete && e.Lost == nil
	p.MayResend = e.Lost != nil && e.Status == request.Complete && !p.NameCancelled
	p.MayCancel = e.Opened.IsOpen() && !e.Cancellation && p.Stopping == nil && slices.Contains(ours, e.Sender)

	var waiting []chain.Address
	for _, m := range e.Missing {
		if slices.Contains(ours, m.Account) && !slices.Contains(waiting, m.Account) {
			waiting = append(waiting, m.Account)
		}
	}
	p.WaitsForPartner = len(e.Missing) > 0 && len(waiting) == 0

	for _, account := range waiting {
		if account == e.Sender && e.Opened.Request().LacksName() { // a warning says what to do
			continue
		}
		var messages []string
		for _, message := range e.Opened.Request().Messages(account) {
			messages = append(messages, base64.StdEncoding.EncodeToString(message))
		}
		p.Forms = append(p.Forms, approvalForm{
			ID: e.ID, Account: partyOf(book, account), Messages: strings.Join(messages, " "),
			NeedsConsent: e.Opened.NeedsConsent(account), ValidUntil: e.ValidUntil, OneOfSeveral: len(waiting) > 1,
		})
	}
}

func (s *site) addUnused(p *requestPage, e *desk.Entry) {
	if lines := s.desk.UnusedColumns(e); len(lines) > 0 {
		p.Unused = new(unusedColumns)
		for i, line := range lines {
			lines[i], p.Unused.OfWholeFile = strings.CutSuffix(line, desk.InWholeFile)
		}
		p.Unused.Summary = payroll.SummaryOf(lines)
	}

	if lines := s.desk.UnusedByRow(e); len(lines) == len(p.Rows) {
		for i, line := range lines {
			p.Rows[i].Unused = line
		}
	}
}
