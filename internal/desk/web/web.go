// Package web has the pages of 'posnet desk', for clerks and approvers. Package server checks tokens and origins before them.
//
// Pages are rendered here, with the explorer's style sheet, and every action is a form. Only signing needs a script:
// assets/sign.js signs the messages that a form lists, and knows no rule of the chain.
//
// What a person is about to sign cannot change. The path of a request's page has the hash of its transactions, a form
// is submitted to that path, and a page that offers an approval never reloads itself.
//
// All links are relative, so that a proxy may serve the desk below a path.
package web

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/statement"
)

// maxFormBytes leaves room for the fields beside the largest file, which may be in base64.
const maxFormBytes = request.MaxBytes*4/3 + 64<<10

// site serves the pages of a desk.
type site struct {
	desk *desk.Desk
	log  *slog.Logger
}

// handler answers a request whose form has been read. If it fails, it has written nothing.
type handler func(http.ResponseWriter, *http.Request) error

// New returns the handler of all pages.
func New(d *desk.Desk, log *slog.Logger) http.Handler {
	s := &site{desk: d, log: log}
	mux := http.NewServeMux()
	for pattern, serve := range map[string]handler{
		"GET /{$}":                    s.showList,
		"GET /requests/{id}":          s.showRequest,
		"POST /requests/{id}/approve": s.approve,
		"POST /requests/{id}/reject":  s.reject,
		"POST /requests/{id}/cancel":  deciding("cancellation", d.ProposeCancellation),
		"POST /requests/{id}/resend":  deciding("resending", d.Resend),
		"GET /pay":                    forWriters(s.blank("pay")),
		"POST /pay":                   s.retrying("pay", s.pay),
		"GET /upload":                 forWriters(s.blank("upload")),
		"POST /upload":                s.retrying("upload", s.uploadRun),
		"POST /import":                s.retrying("upload", s.importFile),
		"POST /requests/{id}/rest":    s.enterRest,
		"GET /history":                s.showHistory,
		"GET /history.csv":            s.downloadHistory(statement.CSV),
		"GET /history.xlsx":           s.downloadHistory(statement.Workbook),
		"GET /statement":              s.blank("statement"),
		"GET /statement.csv":          s.retrying("statement", s.downloadStatement(statement.CSV)),
		"GET /statement.xlsx":         s.retrying("statement", s.downloadStatement(statement.Workbook)),
		"GET /passkey":                forWriters(s.offerPasskey),
		"POST /passkey":               s.showPasskey,
		"GET /notices":                s.showNotices,
		"GET /assets/{name}":          serveAsset,
		"/":                           func(http.ResponseWriter, *http.Request) error { return errNoPage },
	} {
		mux.Handle(pattern, s.handle(serve))
	}
	return mux
}

var (
	errNoPage  = &deskapi.Error{Status: http.StatusNotFound, Message: "there is no such page: check that the link is whole"}
	errBadForm = &deskapi.Error{Status: http.StatusBadRequest, Message: "the form has arrived incomplete: open it again"}
)

// handle reads the form of a request, and shows an error as a page.
func (s *site) handle(serve handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r = r.WithContext(s.withBook(r.Context()))
		err := readForm(w, r)
		if err == nil {
			err = serve(w, r)
		}
		if err == nil {
			return
		}

		refusal := desk.ErrorOf(err)
		if refusal.Code == desk.CodeInternal && !errors.Is(err, context.Canceled) {
			s.log.Error("page failed with an internal error", "path", r.URL.Path, "error", err)
		}
		book, _ := bookOf(r.Context())
		s.pageAfter(r, err, "", nil).showError(w, r, refusal, book)
	}
}

// readForm keeps uploads in memory, since a desk may have no directory for temporary files.
func readForm(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, maxFormBytes)
	err := r.ParseForm()
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data") && r.Method == http.MethodPost {
		err = r.ParseMultipartForm(maxFormBytes) //nolint:gosec // the body is limited above
	}

	if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
		return desk.ErrTooLarge
	}
	if err != nil {
		return errBadForm
	}
	return nil
}

// redirect sends the browser to a path of the desk, so that reloading repeats nothing.
func redirect(w http.ResponseWriter, r *http.Request, path string) {
	w.Header().Set("Location", rootOf(r)+path[1:]) // http.Redirect would make it absolute
	w.WriteHeader(http.StatusSeeOther)
}
