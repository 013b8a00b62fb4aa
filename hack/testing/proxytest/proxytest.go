// Package proxytest puts a reverse proxy between a client and a server, so that a test can answer, drop, delay or alter
// requests.
package proxytest

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
)

// Hook handles a request that reaches the proxy. It may answer by itself, call [Drop], or wait and change the request
// before it calls forward, which sends the request to the target. Calls may be concurrent.
type Hook func(w http.ResponseWriter, r *http.Request, forward http.Handler)

// Option changes how a proxy forwards requests.
type Option func(*httputil.ReverseProxy)

// Start runs a proxy for the URL target until the test ends, and returns the proxy's URL. If hook is nil, the proxy
// forwards every request.
func Start(t testing.TB, target string, hook Hook, options ...Option) string {
	t.Helper()
	parsed, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(parsed)
	for _, option := range options {
		option(forward)
	}

	var handler http.Handler = forward
	if hook != nil {
		handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { hook(w, r, forward) })
	}
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// AlterResponses calls alter with each response of the target, before the client receives it.
func AlterResponses(alter func(*http.Response) error) Option {
	return func(p *httputil.ReverseProxy) { p.ModifyResponse = alter }
}

// DropOnError closes the client's connection if forwarding fails. The default is to answer 502 Bad Gateway.
func DropOnError() Option {
	return func(p *httputil.ReverseProxy) {
		p.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { Drop() }
	}
}

// Drop closes the client's connection without a response. It must be called from a [Hook], and does not return.
func Drop() {
	panic(http.ErrAbortHandler)
}

// DropResponse forwards the request, discards the target's response, and then calls [Drop].
func DropResponse(r *http.Request, forward http.Handler) {
	forward.ServeHTTP(httptest.NewRecorder(), r)
	Drop()
}
