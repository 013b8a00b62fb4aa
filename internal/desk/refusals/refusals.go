// Package refusals logs the requests that a desk refuses, with the message and the keys of a node's access log.
//
// The server calls [Log.Watch] for each request. Whoever answers with an error, as JSON or as a page, calls [Note].
package refusals

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/desk/deskapi"
)

const (
	// linesPerMinute limits each kind of refusal, so that a flood of one kind hides no other.
	linesPerMinute = 10
	// maxTextBytes bounds each text of a client in the log.
	maxTextBytes = 256
)

// Log writes a limited number of lines. It is safe for concurrent use.
type Log struct {
	log     *slog.Logger
	isToken func(word string) bool

	mu      sync.Mutex
	budgets map[kind]*budget
}

// kind has nothing that a client can choose freely, so there are few of them.
type kind struct{ code, tokenName string }

type budget struct {
	lines   *rate.Limiter
	dropped int // refusals since the last line
}

// NewLog returns a log that leaves out each word of a request for which isToken is true.
func NewLog(log *slog.Logger, isToken func(word string) bool) *Log {
	return &Log{log: log, isToken: isToken, budgets: map[kind]*budget{}}
}

// noteKey is the key in a context of the function that [Note] calls.
type noteKey struct{}

// Watch returns a copy of a request whose first [Note] is logged. tokenName is empty without a valid token.
func (l *Log) Watch(r *http.Request, tokenName string) *http.Request {
	var once sync.Once
	note := func(refusal *deskapi.Error) { once.Do(func() { l.write(r, tokenName, refusal) }) }
	return r.WithContext(context.WithValue(r.Context(), noteKey{}, note))
}

// Note reports that a request is answered with an error.
func Note(r *http.Request, refusal *deskapi.Error) {
	if note, ok := r.Context().Value(noteKey{}).(func(*deskapi.Error)); ok {
		note(refusal)
	}
}

func (l *Log) write(r *http.Request, tokenName string, refusal *deskapi.Error) {
	// Some errors of pages have no code.
	code := cmp.Or(refusal.Code, strings.ReplaceAll(strings.ToLower(http.StatusText(refusal.Status)), " ", "_"))
	dropped, ok := l.admit(kind{code, tokenName})
	if !ok {
		return
	}

	ip, _, _ := net.SplitHostPort(r.RemoteAddr)
	attrs := []any{
		slog.Group("http", "method", l.clean(r.Method), "url", l.clean(r.URL.Path), // a query may have a secret
			"status_code", refusal.Status, "useragent", l.clean(r.UserAgent())),
		slog.Group("network", slog.Group("client", "ip", ip)),
		"error_code", code,
	}
	if tokenName != "" {
		attrs = append(attrs, "token_name", tokenName)
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		attrs = append(attrs, "origin", l.clean(origin))
	}
	if dropped > 0 {
		attrs = append(attrs, "suppressed", dropped)
	}
	l.log.Log(r.Context(), levelOf(r, refusal.Status), "request refused", attrs...)
}

// admit reports whether a refusal gets a line, and how many of its kind have got none since the last.
func (l *Log) admit(k kind) (dropped int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	b := l.budgets[k]
	if b == nil {
		b = &budget{lines: rate.NewLimiter(rate.Every(time.Minute/linesPerMinute), linesPerMinute)}
		l.budgets[k] = b
	}
	if !b.lines.Allow() {
		b.dropped++
		return 0, false
	}
	dropped, b.dropped = b.dropped, 0
	return dropped, true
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

// word matches a segment of a path, or a word of a user agent.
var word = regexp.MustCompile(`[^/ ();,]+`)

// clean removes tokens from a text of a client, and shortens it.
func (l *Log) clean(text string) string {
	text = word.ReplaceAllStringFunc(text, func(w string) string {
		if l.isToken(w) {
			return "[redacted]"
		}
		return w
	})
	return text[:min(len(text), maxTextBytes)]
}
