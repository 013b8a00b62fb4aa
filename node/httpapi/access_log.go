package httpapi

import (
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/server/accesslog"
	"github.com/posnet/posnet/pkg/telemetry"
)

const (
	// errorCode is the key in [echo.Context] of the code of an error answer.
	errorCode = "error_code"
	// outcomeCounts is the key in [echo.Context] of the result of [outcomesOf].
	outcomeCounts = "outcomes"
	// slowRead is the duration from which successful reads are logged at level info. There may be thousands of faster
	// ones a second.
	slowRead = time.Second
)

// polledRoutes are those that probes and monitoring poll: success is logged at level debug.
var polledRoutes = map[string]bool{
	"/ping": true, BasePath + "/ping": true, BasePath + "/node": true, BasePath + "/status": true,
}

// logRequest writes the line of a request that has been answered.
func (s *Server) logRequest(c echo.Context, took time.Duration) {
	r, method, status := c.Request(), methodOf(c), c.Response().Status
	name, _ := c.Get(tokenName).(string)
	code, _ := c.Get(errorCode).(string)
	failed, _ := c.Get(failure).(error)

	level, message := describeRequest(c, took)
	// Clients repeat a batch that was refused item by item as often as one that was refused as a whole.
	outcomes, _ := c.Get(outcomeCounts).(map[string]int)
	hasRefusals := outcomes[api.OutcomeRefused] > 0 && outcomes[api.OutcomeFinal] == 0

	kind := accesslog.Kind{Level: level, Code: code, TokenName: name}
	var address, agent string
	isError := failed != nil || (status >= http.StatusBadRequest && code != api.CodeWaitTimeout)
	if level > slog.LevelDebug && (isError || hasRefusals) {
		address, agent = c.RealIP(), r.UserAgent()
		kind = s.accessLog.Count(kind, address)
	}
	if !s.opts.Logger.Enabled(r.Context(), kind.Level) {
		return
	}

	shown := accesslog.Request{
		Method: method, URL: withoutOwnToken(r, loggedURL(r)), Agent: withoutOwnToken(r, agent),
		Status: status, Took: took,
	}
	var counts []slog.Attr
	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		counts = append(counts, slog.Int(outcome, outcomes[outcome]))
	}
	attrs := append(shown.Attrs(s.isToken), slog.GroupAttrs("outcomes", counts...), telemetry.Err(failed))
	s.accessLog.Write(r.Context(), message, kind, address, attrs...)
}

// outcomesOf returns a new map in which a handler counts the transactions of its answer by status, for the log.
func outcomesOf(c echo.Context) map[string]int {
	outcomes := map[string]int{}
	c.Set(outcomeCounts, outcomes)
	return outcomes
}

// describeRequest returns the level and the message of a request's line.
func describeRequest(c echo.Context, took time.Duration) (slog.Level, string) {
	r, status := c.Request(), c.Response().Status
	code, _ := c.Get(errorCode).(string)
	switch {
	case status == statusClientLeft:
		return slog.LevelDebug, "client disconnected"
	case c.Get(failure) != nil:
		return slog.LevelError, "request failed"
	case code == api.CodeWaitTimeout && r.Method == http.MethodPost: // a repetition would be a duplicate
		return slog.LevelInfo, "transaction accepted, and still pending"
	case isStillWaiting(c, code):
		return slog.LevelDebug, "wait ended without a result"
	case code == api.CodeTimeout || code == api.CodeShuttingDown: // its transaction may become final
		return slog.LevelInfo, "request interrupted"
	case code == string(chain.RefusedDuplicate):
		return slog.LevelDebug, "transaction already accepted"
	case status >= http.StatusBadRequest:
		return refusalLevel(r, status), "request refused"
	}

	// A follower's request for the next block is slow by design.
	isFollowing := (c.QueryParam("wait") != "" || wantsStream(r)) && c.Get(outcomeCounts) == nil
	isRoutineRead := r.Method == http.MethodGet && (took < slowRead || isFollowing)
	if polledRoutes[c.Path()] || isRoutineRead {
		return slog.LevelDebug, "request answered"
	}
	return slog.LevelInfo, "request answered"
}

// isStillWaiting reports whether an answer says only "not yet". Clients repeat such a request for as long as a halt lasts.
func isStillWaiting(c echo.Context, code string) bool {
	outcomes, _ := c.Get(outcomeCounts).(map[string]int)
	allPending := len(outcomes) == 1 && outcomes[api.OutcomePending] > 0
	notFound := code == api.CodeBlockNotFound || code == api.CodeTxNotFound
	return code == api.CodeWaitTimeout || (c.QueryParam("wait") != "" && (allPending || notFound))
}

// isToken reports whether the node accepts a word as a token, or has revoked it.
func (s *Server) isToken(word string) bool {
	if s.opts.Tokens == nil {
		return false
	}
	_, isRevoked := s.opts.Tokens.revokedName(word)
	return isRevoked || s.opts.Tokens.Accepts(word)
}

func withoutOwnToken(r *http.Request, text string) string {
	if token, _ := tokenOf(r); len(token) >= tokenfile.MinChars {
		return strings.ReplaceAll(text, token, accesslog.Redacted)
	}
	return text
}

// refusalLevel is warn if a client is locked out. The mistake of one request, such as a payment without funds, is none
// of the node's problems.
func refusalLevel(r *http.Request, status int) slog.Level {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusUpgradeRequired, http.StatusTooManyRequests:
		if !isExpectedRefusal(r, status) {
			return slog.LevelWarn
		}
	}
	return slog.LevelInfo
}

// handshakeFailed counts and logs a failed TLS handshake.
func (s *Server) handshakeFailed(client net.Addr, err error) {
	if s.opts.TLSFailures != nil {
		s.opts.TLSFailures.Inc()
	}
	if s.closing.Err() != nil {
		return // the shutdown has interrupted it
	}

	address, _, _ := net.SplitHostPort(client.String())
	kind := s.accessLog.Count(accesslog.Kind{Level: slog.LevelWarn, Code: "tls_handshake"}, address)
	detail := slog.String("detail", accesslog.Shorten(err.Error()))
	s.accessLog.Write(s.closing, "TLS handshake failed", kind, address, detail)
}

// longParameters are those whose values are as long as tokens. A test compares them with openapi.yaml.
var longParameters = map[string]bool{
	"accounts": true, "asset": true, "blockHash": true, "cursor": true, "from": true, "kinds": true,
	"name": true, "notBefore": true, "since": true, "tickets": true, "until": true,
}

// loggedURL returns the path and the query of a request, without user info and without what may be a token in a
// parameter such as access_token.
func loggedURL(r *http.Request) string {
	path, query, hasQuery := strings.Cut(r.RequestURI, "?")
	if !strings.HasPrefix(path, "/") {
		path = r.URL.EscapedPath()
	}
	if !hasQuery {
		return path
	}

	pairs := strings.Split(query, "&")
	for i, pair := range pairs {
		switch name, value, _ := strings.Cut(pair, "="); {
		case len(name) >= tokenfile.MinChars:
			pairs[i] = accesslog.Redacted
		case len(value) >= tokenfile.MinChars && !longParameters[name]:
			pairs[i] = name + "=" + accesslog.Redacted
		}
	}
	return path + "?" + strings.Join(pairs, "&")
}
