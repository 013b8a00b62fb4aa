package server_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/server"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	token         = "token-of-the-clerk"
	auditorsToken = "token-of-the-auditor"
	managersToken = "token-of-the-manager"
)

var (
	id    = chain.Hash{1}.String()
	paths = []string{
		"/", "/api/requests", "/api/requests/" + id, "/api/requests/" + id + "/reject", "/requests/" + id, "/requests/" + id + "/file",
		"/assets/sign.js", "/favicon.ico", "/api/unknown", "/metrics", "/healthz", "//", "/a/../api/requests",
	}
	changes = []string{http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch, http.MethodOptions}
)

// showCaller stands for the pages.
func showCaller(w http.ResponseWriter, r *http.Request) {
	caller := desk.CallerOf(r.Context())
	fmt.Fprintf(w, "%s, read-only: %t", caller.Name, caller.ReadOnly)
}

// newServer has a desk without nodes and a directory, which panics if a request reaches it.
func newServer(pages http.HandlerFunc) http.Handler { return serverOf(new(desk.Desk), pages) }

func serverOf(d *desk.Desk, pages http.HandlerFunc) http.Handler {
	tokens := server.NewTokens(
		tokenfile.Token{Secret: token, Name: "clerk"}, tokenfile.Token{Secret: auditorsToken, Name: "auditor", ReadOnly: true},
		tokenfile.Token{Secret: managersToken, Name: "manager"})
	return server.New(server.Config{
		Desk: d, Pages: pages, Tokens: func() server.Tokens { return tokens }, Log: slog.New(slog.DiscardHandler),
	})
}

// newRequest has the headers that follow as names and values.
func newRequest(method, path, secret string, headers ...string) *http.Request {
	r := httptest.NewRequest(method, "https://desk.example"+path, nil)
	r.SetBasicAuth("any", secret)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	return r
}

func expect(t *testing.T, h http.Handler, r *http.Request, status int, says string) http.Header {
	t.Helper()
	answer := httptest.NewRecorder()
	h.ServeHTTP(answer, r)
	if answer.Code != status || !strings.Contains(answer.Body.String(), says) {
		t.Errorf("%s %s: got %d %s, want %d with %q", r.Method, r.URL.Path, answer.Code, answer.Body, status, says)
	}

	policy := answer.Header().Get("Content-Security-Policy")
	isStrict := strings.Contains(policy, "default-src 'none'") && strings.Contains(policy, "frame-ancestors 'none'")
	if !isStrict || strings.Contains(policy, "unsafe") || answer.Header().Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("%s %s has the headers %v", r.Method, r.URL.Path, answer.Header())
	}
	return answer.Header()
}

func TestEveryPathOfADeskNeedsAToken(t *testing.T) {
	t.Parallel()
	h := newServer(showCaller)
	for _, path := range paths {
		for _, method := range append([]string{http.MethodGet, http.MethodHead}, changes...) {
			for _, header := range []string{"", "Bearer", "Bearer ", "Bearer " + token[1:], "Basic " + token, "Token " + token, token} {
				expect(t, h, newRequest(method, path, "", "Authorization", header), 401, `"unauthorized"`)
			}
			expect(t, h, newRequest(method, path+"?token="+token, ""), 401, `"unauthorized"`)
		}
	}

	header := expect(t, h, newRequest("GET", "/", "wrong", "Accept", "text/html"), 401, "enter any user name")
	if !strings.HasPrefix(header.Get("WWW-Authenticate"), "Basic ") {
		t.Errorf("a browser is not asked for the token: %v", header)
	}
	expect(t, h, newRequest("GET", "/", token), 200, "clerk, read-only: false")
	expect(t, h, newRequest("POST", "/", "", "Authorization", "bearer "+token), 200, "clerk")
}

func TestAReadOnlyTokenChangesNothingAtADesk(t *testing.T) {
	t.Parallel()
	h := newServer(showCaller)
	for _, secret := range []string{auditorsToken, tokenfile.Derived(token)} {
		expect(t, h, newRequest("GET", "/", secret), 200, "read-only: true")
		for _, path := range paths {
			for _, method := range changes {
				expect(t, h, newRequest(method, path, secret), 403, `"read_only"`)
			}
		}
	}
}

func TestAnotherSiteCannotPostToADesk(t *testing.T) {
	t.Parallel()
	h := newServer(showCaller)
	for _, path := range paths {
		for _, from := range [][]string{
			{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Site", "same-site"}, {"Origin", "https://other.example"}, {"Origin", "null"},
		} {
			expect(t, h, newRequest("POST", path, token, from...), 403, `"cross_origin"`)
		}
	}

	expect(t, h, newRequest("POST", "/", token, "Sec-Fetch-Site", "same-origin"), 200, "clerk")
	expect(t, h, newRequest("POST", "/", token, "Origin", "https://desk.example"), 200, "clerk")
	expect(t, h, newRequest("GET", "/requests/"+id, token, "Sec-Fetch-Site", "cross-site"), 200, "clerk") // a link in a mail
}

func TestAnUploadHasALimitWhetherOrNotItsLengthIsAnnounced(t *testing.T) {
	t.Parallel()
	h := newServer(func(w http.ResponseWriter, r *http.Request) {
		_, err := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, err)
	})
	upload := func(size int, announced int64) *http.Request {
		r := newRequest("POST", "/", token)
		r.Body = io.NopCloser(strings.NewReader(strings.Repeat("a", size)))
		r.ContentLength = announced
		return r
	}

	expect(t, h, upload(4<<20, 4<<20), 200, "<nil>")
	expect(t, h, upload(5<<20, 5<<20), 413, "4.0 MiB")
	expect(t, h, upload(5<<20, -1), 200, "too large")
}

func TestRequestsWaitForASlotAndNoTokenHoldsThemAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		h := newServer(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/slow" {
				<-release
			}
		})
		hold := func(method, secret string, slots int) {
			for range slots {
				go expect(t, h, newRequest(method, "/slow", secret), 200, "")
			}
			synctest.Wait()
		}

		hold("GET", auditorsToken, 4)
		expect(t, h, newRequest("GET", "/", auditorsToken), 429, `"busy"`)
		expect(t, h, newRequest("GET", "/", token), 200, "")
		hold("GET", token, 4)
		expect(t, h, newRequest("GET", "/", managersToken), 429, `"busy"`)

		hold("POST", token, 2)
		expect(t, h, newRequest("POST", "/", token), 429, `"busy"`)
		expect(t, h, newRequest("POST", "/", managersToken), 200, "")

		hold("POST", token, 1) // it gets the next slot
		close(release)
		synctest.Wait()
	})
}

func TestADeskThatIsStartingSaysSo(t *testing.T) {
	t.Parallel()
	h := serverOf(nil, showCaller)
	expect(t, h, newRequest("GET", "/api/requests", token), 503, "no node has answered")
	expect(t, h, newRequest("GET", "/api/requests", ""), 401, `"unauthorized"`)
}

func TestALoadBalancerLearnsOnlyWhetherTheDeskHasStarted(t *testing.T) {
	t.Parallel()
	check := func(method, path string) *http.Request {
		return newRequest(method, path, "", "User-Agent", "GoogleHC/1.0")
	}
	started := newServer(showCaller)

	for status, h := range map[int]http.Handler{http.StatusOK: started, http.StatusServiceUnavailable: serverOf(nil, showCaller)} {
		answer := httptest.NewRecorder()
		h.ServeHTTP(answer, check(http.MethodGet, "/"))
		if answer.Code != status || answer.Body.Len() > 0 {
			t.Errorf("got %d %q, want %d without a body", answer.Code, answer.Body, status)
		}
	}
	expect(t, started, check(http.MethodGet, "/requests"), http.StatusUnauthorized, "")
	expect(t, started, check(http.MethodPost, "/"), http.StatusUnauthorized, "")
}
