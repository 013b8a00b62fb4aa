// Package accesslog logs the HTTP requests of a node or a desk. It leaves out tokens, and limits the lines about
// refusals, so that no client can flood the log.
package accesslog

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"sync"
	"time"

	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Redacted replaces a token.
const Redacted = "[redacted]"

// maxTextBytes bounds each text of a client in the log.
const maxTextBytes = 256

// Log is an access log. Any goroutine may use it. Call [Log.Flush] when the server has stopped.
type Log struct {
	log *slog.Logger

	mu     sync.Mutex
	counts map[Kind]map[string]int // refusals by the client's address; nil between two windows
	timer  *time.Timer             // ends the window
}

// New returns an access log that writes to log.
func New(log *slog.Logger) *Log { return &Log{log: log} }

// Kind has only values that the server chooses, so clients cannot make new kinds. Each kind has its own limit, so a
// flood of one hides no other.
type Kind struct {
	Level           slog.Level
	Code, TokenName string
}

// Write logs a line about a client. The address may be empty.
func (l *Log) Write(ctx context.Context, message string, kind Kind, address string, attrs ...slog.Attr) {
	attrs = append(attrs, telemetry.Optional("error_code", kind.Code), telemetry.Optional("token_name", kind.TokenName))
	if address != "" {
		attrs = append(attrs, slog.Group("network", slog.Group("client", slog.String("ip", address)))) // as in Datadog
	}
	l.log.LogAttrs(ctx, kind.Level, message, attrs...)
}

// Request is what the log shows of a request.
type Request struct {
	Method, URL   string
	Agent, Origin string // left out if empty
	Status        int
	Took          time.Duration
}

// Attrs returns the attributes of a request, without the words for which isToken is true.
func (r *Request) Attrs(isToken func(word string) bool) []slog.Attr {
	// A client without a valid token may have put a wrong or an earlier one into the URL, where it looks like a hash.
	mayBeToken := func(word string) bool { return r.Status == http.StatusUnauthorized || isToken(word) }

	attrs := telemetry.HTTPRequest(clean(r.Method, isToken), clean(r.URL, mayBeToken), r.Status, r.Took,
		telemetry.Optional("useragent", clean(r.Agent, isToken)))
	return append(attrs, telemetry.Optional("origin", clean(r.Origin, isToken)))
}

// words matches a segment of a path, a name or value in a query, or a word of a user agent.
var words = regexp.MustCompile(`[^/?&= ();,]+`)

func clean(text string, isToken func(string) bool) string {
	if len(text) < tokenfile.MinChars {
		return text
	}
	return Shorten(words.ReplaceAllStringFunc(text, func(word string) string {
		if len(word) < tokenfile.MinChars {
			return word
		}
		// The padding of base64 is no part of a word.
		if plain, _ := url.PathUnescape(word); isToken(plain) || isToken(word+"=") || isToken(word+"==") {
			return Redacted
		}
		return word
	}))
}

// Shorten bounds a text that a client has chosen.
func Shorten(text string) string { return text[:min(len(text), maxTextBytes)] }
