package web

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
)

// maxRetryBytes limits the form that [Refuse] reads. The approval of the longest run has about 10 KiB.
const maxRetryBytes = 64 << 10

// errorPage says what has become of a form that has failed.
type errorPage struct {
	Request string // the path of the request that the form was about, after the page's root; or ""
	Outcome string // of an approval
	// Retry has the fields of a form that may succeed later, so that a person need not type or sign again.
	Retry url.Values
	// Rest has the form for the unpaid rows of a run, as it was typed, if the visitor can correct it.
	Rest *restForm
}

type restForm struct {
	Without, Again string
	SkipPaid       bool
}

// Refuse answers with a page that explains an error.
func Refuse(w http.ResponseWriter, r *http.Request, status int, message string) {
	if isTemporary(status) {
		r.Body = http.MaxBytesReader(w, r.Body, maxRetryBytes)
		if r.ParseForm() != nil {
			r.PostForm = nil
		}
	}
	newPage(r, "", nil).showError(w, r, &deskapi.Error{Status: status, Message: message}, nil)
}

// isTemporary is never true of the refusal of another site's form, which a page must not offer to submit.
func isTemporary(status int) bool {
	return status == http.StatusTooManyRequests || status >= http.StatusInternalServerError
}

// showError makes an empty page the one that explains a refusal, and sends it.
func (p *page) showError(w http.ResponseWriter, r *http.Request, refusal *deskapi.Error, book *addressbook.Book) {
	body := &errorPage{}
	p.Title, p.Body = "That did not work", body
	p.explain(r, refusal, book)

	isPosted := r.Method == http.MethodPost
	if _, err := idOf(r); err == nil && !isPosted && isTemporary(refusal.Status) { // a page that follows its request goes on
		w.Header().Set("Refresh", strconv.Itoa(slowRefresh))
	}
	if refusal.Status == http.StatusNotFound {
		p.Title = "Not found"
	} else if id, err := idOf(r); err == nil && isPosted {
		body.Request = deskapi.PagePath(id)[1:]
	}
	if isPosted && strings.HasSuffix(r.URL.Path, "/approve") {
		body.Outcome = outcomeOfApproval(refusal.Status)
	}
	if isPosted && strings.HasSuffix(r.URL.Path, "/rest") && refusal.Status == http.StatusUnprocessableEntity {
		body.Rest = &restForm{Without: r.Form.Get("without"), Again: r.Form.Get("pay-again"), SkipPaid: r.Form.Get("skip-paid") != ""}
	}
	if isTemporary(refusal.Status) && r.MultipartForm == nil { // a page cannot hold a file
		body.Retry = r.PostForm
	}

	if err := p.write(w, "error"); err != nil {
		http.Error(w, refusal.Message, refusal.Status)
	}
}

// outcomeOfApproval relies on the desk asking its nodes before it writes. Only a write that fails may have had an effect.
func outcomeOfApproval(status int) string {
	if status < http.StatusInternalServerError || status == http.StatusServiceUnavailable {
		return "Your approval was not stored."
	}
	return "Your approval may not have been stored. The request's page shows it, and sending it again is safe."
}
