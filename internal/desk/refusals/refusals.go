// Package refusals logs the requests that a desk refuses.
//
// The server calls [Watch] for each request. A handler that writes an error, as JSON or as a page, calls [Note].
package refusals

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/pkg/server/accesslog"
)

// noteKey is the key in a context of the function that [Note] calls.
type noteKey struct{}

// Watch returns a copy of a request whose first [Note] is logged. tokenName is empty without a valid token.
func Watch(r *http.Request, log *accesslog.Log, tokenName string, isToken func(word string) bool) *http.Request {
	began := time.Now()
	write := func(refusal *deskapi.Error) {
		// A client that disconnects cancels the desk's calls to the nodes, which then seem unavailable.
		if refusal.Status == http.StatusServiceUnavailable && errors.Is(r.Context().Err(), context.Canceled) {
			return
		}

		// Some errors of pages have no code.
		code := cmp.Or(refusal.Code, strings.ReplaceAll(strings.ToLower(http.StatusText(refusal.Status)), " ", "_"))
		address, _, _ := net.SplitHostPort(r.RemoteAddr)
		kind := log.Count(accesslog.Kind{Level: levelOf(r, refusal.Status), Code: code, TokenName: tokenName}, address)
		if kind.Level == slog.LevelDebug { // a desk never logs that level
			return
		}

		shown := accesslog.Request{
			Method: r.Method, URL: r.URL.EscapedPath(), // a query may have a secret
			Agent: r.UserAgent(), Origin: r.Header.Get("Origin"), Status: refusal.Status, Took: time.Since(began),
		}
		log.Write(r.Context(), "request refused", kind, address, shown.Attrs(isToken)...)
	}

	var once sync.Once
	note := func(refusal *deskapi.Error) { once.Do(func() { write(refusal) }) }
	return r.WithContext(context.WithValue(r.Context(), noteKey{}, note))
}

// Note reports that a request is answered with an error.
func Note(r *http.Request, refusal *deskapi.Error) {
	if note, ok := r.Context().Value(noteKey{}).(func(*deskapi.Error)); ok {
		note(refusal)
	}
}

// levelOf is warn if a client is locked out or the desk cannot serve it, and info for the mistake of one request.
func levelOf(r *http.Request, status int) slog.Level {
	// A browser first asks without a token.
	hasWrongToken := status == http.StatusUnauthorized && r.Header.Get("Authorization") != ""
	isUnable := status == http.StatusTooManyRequests || status >= http.StatusInternalServerError
	if hasWrongToken || isUnable || status == http.StatusForbidden {
		return slog.LevelWarn
	}
	return slog.LevelInfo
}
