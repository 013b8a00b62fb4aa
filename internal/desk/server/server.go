// Package server makes a desk safe to expose, and serves its JSON routes, which package deskapi describes.
//
// Every request, also for a page, a script or an unknown path, passes the same steps: security headers, the token, the
// checks of a change, a slot, and the limits of time and size. Only the health check of a load balancer needs no token.
package server

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/refusals"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/pkg/server/accesslog"
	"github.com/posnet/posnet/pkg/server/healthcheck"
)

// The codes of the refusals that precede those of package desk.
const (
	CodeUnauthorized = "unauthorized"
	CodeReadOnly     = "read_only"
	CodeCrossOrigin  = "cross_origin"
	CodeBusy         = "busy"
)

const (
	// RequestTimeout limits the work on one request, and the time in which its body must arrive.
	RequestTimeout = 2 * time.Minute
	// otherFieldBytes is room for the other fields of a form with a file.
	otherFieldBytes = 64 << 10

	// Reads and changes have slots of their own, which bound the memory for pages and uploads.
	readSlots   = 8
	changeSlots = 4
)

// securityHeaders are on every answer. With no-referrer, a browser would hide the origin of the desk's own forms.
var securityHeaders = map[string]string{
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
	"Cache-Control":                "no-store",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "same-origin",
	"X-Content-Type-Options":       "nosniff",
}

// Config is what a server needs.
type Config struct {
	// Desk is nil until a node has answered. Each request with a token is then refused with 503.
	Desk *desk.Desk
	// Tokens returns those that are valid now.
	Tokens func() Tokens
	// Pages serves the paths that are not JSON routes. It may be nil.
	Pages http.Handler
	// Refuse writes an error as a page. Without it, a browser gets text.
	Refuse func(w http.ResponseWriter, r *http.Request, status int, message string)
	Log    *slog.Logger
	// AccessLog gets the refused requests. It may be nil.
	AccessLog *accesslog.Log
}

type server struct {
	Config
	routes         http.Handler
	crossOrigin    http.CrossOriginProtection
	reads, changes *slots
}

// New returns the handler of all paths.
func New(config Config) http.Handler {
	s := &server{Config: config, reads: newSlots(readSlots), changes: newSlots(changeSlots)}
	s.routes = s.newRoutes()
	return s
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for name, value := range securityHeaders {
		w.Header().Set(name, value)
	}
	if healthcheck.Serve(w, r, s.hasStarted) {
		return
	}
	tokens := s.Tokens()
	caller, found := tokens.find(r)
	if s.AccessLog != nil {
		r = refusals.Watch(r, s.AccessLog, caller.Name, tokens.has)
	}
	if !found {
		challenge(w, r)
		return
	}

	ctx, cancel := context.WithTimeout(desk.WithCaller(r.Context(), caller), RequestTimeout)
	defer cancel()
	r = r.WithContext(ctx)
	if err := s.check(r, caller); err != nil {
		s.fail(w, r, err)
		return
	}

	pool := s.reads
	if isChange(r) {
		pool = s.changes
	}
	release := pool.take(ctx, caller.ID)
	if release == nil {
		w.Header().Set("Retry-After", "10")
		s.fail(w, r, refusal(http.StatusTooManyRequests, CodeBusy, "the desk is busy with other requests: try again in a moment"))
		return
	}
	defer release()

	r.Body = http.MaxBytesReader(w, r.Body, maxBodyBytes(r))
	s.routes.ServeHTTP(w, r)
}

// maxBodyBytes is higher for a form, because the page of columns sends its file in base64.
func maxBodyBytes(r *http.Request) int64 {
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data") {
		return request.MaxBytes*4/3 + otherFieldBytes
	}
	return request.MaxBytes + otherFieldBytes
}

// hasStarted stays true while no node answers: there is no other desk, and this one tells its users what is wrong.
func (s *server) hasStarted(context.Context) bool { return s.Desk != nil }

func isChange(r *http.Request) bool { return r.Method != http.MethodGet && r.Method != http.MethodHead }

// check refuses what a caller may not do. A browser also sends its password with the forms of other sites.
func (s *server) check(r *http.Request, caller desk.Caller) error {
	switch {
	case isChange(r) && caller.ReadOnly:
		return refusal(http.StatusForbidden, CodeReadOnly, "this token is read-only: ask the desk's administrator for another")
	case s.crossOrigin.Check(r) != nil:
		return refusal(http.StatusForbidden, CodeCrossOrigin, "the request comes from another site, and has changed nothing")
	case r.ContentLength > maxBodyBytes(r):
		return desk.ErrTooLarge
	case s.Desk == nil:
		return refusal(http.StatusServiceUnavailable, desk.CodeUnavailable,
			"the desk is starting: no node has answered it yet, or it still reads its records")
	}
	return nil
}

func refusal(status int, code, message string) error {
	return &deskapi.Error{Status: status, Code: code, Message: message}
}

func (s *server) fail(w http.ResponseWriter, r *http.Request, err error) {
	if e := desk.ErrorOf(err); wantsPage(r) && s.Refuse != nil {
		refusals.Note(r, e)
		s.Refuse(w, r, e.Status, e.Message)
		return
	}
	writeError(w, r, err)
}

// writeError answers a browser with text, and a program with JSON.
func writeError(w http.ResponseWriter, r *http.Request, err error) {
	e := desk.ErrorOf(err)
	refusals.Note(r, e)
	if !wantsPage(r) {
		writeJSON(w, e.Status, e)
		return
	}
	http.Error(w, e.Message, e.Status)
}

func wantsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }

func writeJSON(w http.ResponseWriter, status int, value any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(value) // it fails only if the client has gone
}
