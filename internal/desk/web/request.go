package web

import (
	"context"
	"encoding/base64"
	"net/http"
	"regexp"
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
	Stop     *stop       // its unpaid rows, or nil
	// NameCancelled means that the chain has lost a cancellation of the name, so the desk never sends the request.
	NameCancelled bool
	// InvoicePaid means that the chain would refuse the request, because of an invoice that its warnings name.
	InvoicePaid bool

	Warnings      []warning
	FirstPayments string   // a note, or ""
	NotCompared   string   // likewise
	Outcome       *outcome // nil for an open request

	Approvals    []approval
	JustApproved *party  // the key with which the visitor has approved, or nil
	Next         *link   // to a request that waits for that key, or nil
	NotKept      []party // the keys whose approvals the visitor has brought in vain
	NotNeeded    *party  // the key whose approval has come after the request's end, or nil
	WasApproved  bool    // by JustApproved, before the visitor's last action
	Repetition   string  // what has become of another action that was repeated or late, or ""

	Forms                []approvalForm
	MayReject, MayCancel bool
	MayResend            bool
	Correction           string // the link to the form that has a rejected request filled in, or ""
	IsSendable           bool
	WaitsForPartner      bool
}

// stop is what a cancellation stops.
type stop struct {
	Rows   int
	Payees int
	Payee  party // the first
	Totals []amount
	Memo   string
}

// slowRefresh is after how many seconds a page looks again at a request that is held up, as often as the desk tries it.
const slowRefresh = 10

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
	isInvoicePaid := e.IsOpen() && description.IsInvoiceRefused()
	if isInvoicePaid { // the desk refuses approvals, and the warnings have the reason
		e.Missing, e.Refusal = nil, ""
	}

	p := &requestPage{
		summary: summaryOf(e, book), content: contentOf(description, book), Record: e.Record,
		Refusal: refusalOf(e, book), Damaged: e.Damaged && e.IsOpen(), IsSendable: e.IsOpen() && e.Opened.IsSendable(),
		Repetition: repetitionOf(r.Form, e), WasApproved: r.Form.Get("again") == "approval", NameCancelled: isCancelled,
		InvoicePaid: isInvoicePaid,
	}
	p.addApprovals(e, book, r.Form.Get("by"))
	p.addNotKept(e, book, slices.Concat(r.Form["by"], r.Form["void"]))
	s.addHistory(ctx, p, e, record, book)
	present, _ := bookOf(ctx) // a record has only the names of those who approved
	p.addLateApproval(e, present, r.Form.Get("by"))
	s.addUnused(p, e)
	if err := s.addWarnings(ctx, p, e, record, description); err != nil {
		return err
	}
	if err := s.addCancellations(ctx, p, e); err != nil {
		return err
	}
	if !desk.CallerOf(ctx).ReadOnly {
		successor, err := s.desk.WaitingSuccessor(ctx, e)
		if err != nil {
			return err
		}
		p.addActions(e, book, s.desk.Accounts(), successor != nil)
	}
	if p.JustApproved != nil {
		p.Next = s.nextFor(ctx, p.JustApproved.Address)
	}

	if p.IsSendable && e.Lost == nil && !isCancelled && e.RefusalCode == "" { // such a page has no approval form
		seconds := 2 + e.Rows/1000 // a long page takes longer to load
		if p.Refusal != "" {
			seconds = max(seconds, slowRefresh)
		}
		w.Header().Set("Refresh", strconv.Itoa(seconds))
	}
	return s.page(r, p.Title, p).write(w, "request")
}

// refusalCode ends a node's refusal, for programs.
var refusalCode = regexp.MustCompile(` \([a-z]+(_[a-z]+)*\)$`)

// refusalOf says why a request is held up, without what only a terminal needs.
func refusalOf(e *desk.Entry, book *addressbook.Book) string {
	text := refusalCode.ReplaceAllString(e.Refusal, "")
	if e.Rows == 1 {
		text = strings.Replace(text, "part 1: ", "", 1)
	}
	return desk.ForPage(book, text)
}

// addCancellations adds the cancellation that waits for a request, or what a cancellation stops.
func (s *site) addCancellations(ctx context.Context, p *requestPage, e *desk.Entry) (err error) {
	if (e.Opened.IsOpen() || e.CanOnlyBeRepeated()) && !e.Cancellation {
		p.Stopping, err = s.desk.CancellationOf(ctx, e)
		return err
	}

	target, err := s.desk.TargetOf(ctx, e)
	if err != nil {
		return err
	}
	p.Target = s.related(target)

	stopped, err := s.desk.StopOf(ctx, e)
	if stopped != nil {
		book, _ := bookOf(ctx) // a cancellation's record has no names of payees
		p.Stop = &stop{
			Rows: stopped.Rows, Payees: len(stopped.Payees), Payee: partyOf(book, stopped.Payees[0]),
			Totals: amountsOf(stopped.Totals), Memo: stopped.Memo,
		}
	}
	return err
}

// addLateApproval tells the key in the URL whether a closed request has its approval. The chain may have one that the desk lacks.
func (p *requestPage) addLateApproval(e *desk.Entry, book *addressbook.Book, by string) {
	key, err := chain.ParseAddress(by)
	if err != nil || e.IsOpen() || p.JustApproved != nil {
		return
	}
	if slices.ContainsFunc(p.Approvals, func(a approval) bool { return a.Key.Address == key && !a.Void }) {
		p.JustApproved = new(partyOf(book, key))
	} else {
		p.NotNeeded = new(partyOf(book, key))
	}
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

func (p *requestPage) addActions(e *desk.Entry, book *addressbook.Book, ours []chain.Address, hasSuccessor bool) {
	p.MayReject = e.Status == request.Incomplete && e.Lost == nil
	p.MayResend = e.Lost != nil && e.Status == request.Complete && !p.NameCancelled
	isOwnName := !e.Cancellation && p.Stopping == nil && !hasSuccessor && slices.Contains(ours, e.Sender)
	p.MayCancel = isOwnName && (e.Opened.IsOpen() || e.CanOnlyBeRepeated())
	if form := correctionForm(e); isOwnName && form != "" {
		p.Correction = "../" + form + "?correct=" + e.ID.String()
	}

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
