package httpapi

import (
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/telemetry"
	"github.com/posnet/posnet/node/tokenfile"
)

const (
	// errorCode is the key in [echo.Context] of the code of an error answer, and its attribute in the access log.
	errorCode = "error_code"
	// slowRead is the duration from which successful reads are logged at level info. There may be thousands of faster
	// ones a second.
	slowRead = time.Second
	// maxLoggedBytes bounds each text of a client in the log.
	maxLoggedBytes = 256

	redacted = "[redacted]"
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

	level, message := slog.LevelInfo, "request answered"
	isRead := method == http.MethodGet || method == http.MethodHead
	switch {
	case failed != nil:
		level, message = slog.LevelError, "request failed"
	case status >= http.StatusBadRequest:
		level, message = refusalLevel(r, status), "request refused"
	case polledRoutes[c.Path()] || (isRead && took < slowRead):
		level = slog.LevelDebug
	}

	var address, agent string
	if failed != nil || status >= http.StatusBadRequest {
		address, agent = c.RealIP(), r.UserAgent()
		level = s.refusals.levelOf(refusalKind{level: level, code: code, tokenName: name}, address)
	}
	if !s.opts.Logger.Enabled(r.Context(), level) {
		return
	}

	attrs := telemetry.HTTPRequest(s.loggable(r, method), s.loggable(r, loggedURL(r)), status, took,
		telemetry.Optional("useragent", s.loggable(r, agent)))
	attrs = append(attrs, telemetry.Optional(errorCode, code), clientIP(address),
		telemetry.Optional(tokenName, name), telemetry.Err(failed))
	s.opts.Logger.LogAttrs(r.Context(), level, message, attrs...)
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

	kind := refusalKind{level: slog.LevelWarn, code: "tls_handshake"}
	address, _, _ := net.SplitHostPort(client.String())
	s.opts.Logger.LogAttrs(s.closing, s.refusals.levelOf(kind, address), "TLS handshake failed",
		slog.String(errorCode, kind.code), clientIP(address), slog.String("detail", shortened(err.Error())))
}

// longParameters are those whose values are as long as tokens.
var longParameters = map[string]bool{
	"accounts": true, "asset": true, "blockHash": true, "cursor": true, "kinds": true, "notBefore": true,
	"since": true, "tickets": true, "until": true,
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
			pairs[i] = redacted
		case len(value) >= tokenfile.MinChars && !longParameters[name]:
			pairs[i] = name + "=" + redacted
		}
	}
	return path + "?" + strings.Join(pairs, "&")
}

// loggedWord matches a segment of a path, a name or value in a query, or a word of a user agent.
var loggedWord = regexp.MustCompile(`[^/?&= ();,]+`)

// loggable shortens a text of a request, and removes its own token and those that the node knows.
func (s *Server) loggable(r *http.Request, text string) string {
	if token, _ := tokenOf(r); len(token) >= tokenfile.MinChars {
		text = strings.ReplaceAll(text, token, redacted)
	}
	if s.opts.Tokens == nil {
		return shortened(text)
	}

	return shortened(loggedWord.ReplaceAllStringFunc(text, func(word string) string {
		if plain, _ := url.PathUnescape(word); len(plain) >= tokenfile.MinChars && s.opts.Tokens.Accepts(plain) {
			return redacted
		}
		return word
	}))
}

func shortened(text string) string { return text[:min(len(text), maxLoggedBytes)] }

// clientIP returns Datadog's standard attribute network.client.ip, or none without an address.
func clientIP(address string) slog.Attr {
	if address == "" {
		return slog.Attr{}
	}
	return slog.Group("network", slog.Group("client", slog.String("ip", address)))
}
