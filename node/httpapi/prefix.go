package httpapi

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// HeaderForwardedPrefix names the path that a reverse proxy has removed from a request.
const HeaderForwardedPrefix = "X-Forwarded-Prefix"

// plainPath matches a path that needs no escaping in a page or a header, and cannot name another host.
var plainPath = regexp.MustCompile(`^(/[\w.~:@+=%-]+)+$`)

// forwardedPrefix returns the path that a proxy has removed, without a trailing slash, or "" if it names none. The
// header affects only the response to its sender, so it needs no trusted proxy.
func forwardedPrefix(r *http.Request) string {
	const longest = 256
	prefix := trimSlash(r.Header.Get(HeaderForwardedPrefix))
	if len(prefix) > longest || !plainPath.MatchString(prefix) {
		return ""
	}
	return prefix
}

// Root returns what a page must put before a path of this server, so that its links also work below a path of a
// reverse proxy. That is the proxy's prefix if it names one, and else a relative path such as "." or "../..".
func Root(r *http.Request) string {
	if prefix := forwardedPrefix(r); prefix != "" {
		return prefix
	}

	requested, err := url.ParseRequestURI(r.RequestURI) // r.URL has lost its trailing slash
	if err != nil {
		requested = r.URL
	}
	depth := strings.Count(requested.EscapedPath(), "/") - 1
	if depth <= 0 {
		return "."
	}
	const deepest = 16 // no page is deeper, and each link of an error page repeats the path
	return trimSlash(strings.Repeat("../", min(depth, deepest)))
}
