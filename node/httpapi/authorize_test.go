package httpapi_test

import (
	"bytes"
	"encoding/base64"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

var (
	shopToken    = tokenfile.Token{Secret: "secret-of-the-shop", Name: "shop"}
	auditorToken = tokenfile.Token{Secret: "secret-of-the-auditor", Name: "auditor", ReadOnly: true}
)

// newPrivateWorld serves a private chain, with every page of the explorer, to the shop and the auditor.
func newPrivateWorld(t *testing.T, opts httpapi.Options) (*world, *httpapi.Tokens) {
	t.Helper()
	w := &world{Solo: httpapitest.New(t), t: t}

	opts.PrivateChain = true
	opts.Tokens = &httpapi.Tokens{}
	opts.Tokens.Set(shopToken, auditorToken)
	opts.Site = explorer.New(w.Solo, explorer.Options{FaucetKey: w.Faucet})
	opts.Limits = httpapi.Limits{Rate: 1e6, Burst: 1e6}
	w.serve(opts)
	return w, opts.Tokens
}

func bearer(token tokenfile.Token) string { return "Bearer " + token.Secret }

func basic(user, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

func isDenied(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

var routeParameter = regexp.MustCompile(`:\w+|\*`)

// routesWhere returns the sorted routes whose status, for a request with this authorization, matches.
func (w *world) routesWhere(authorization string, matches func(status int) bool) []string {
	var routes []string
	for _, r := range w.server.Routes() {
		path := routeParameter.ReplaceAllString(r.Path, "1")
		if matches(w.plain(r.Method, path, "Authorization", authorization).Code) {
			routes = append(routes, r.Method+" "+r.Path)
		}
	}
	slices.Sort(routes)
	return routes
}

// A route that is added to this list must show nothing of the chain.
func TestOnAPrivateChainEveryRouteNeedsATokenExceptThese(t *testing.T) {
	t.Parallel()
	public := []string{
		"GET /api/v1/docs", "GET /api/v1/docs/*", "GET /api/v1/node", "GET /api/v1/openapi.json", "GET /api/v1/ping",
		"GET /ping", "POST /api/v1/node/attest",
	}
	w, _ := newPrivateWorld(t, httpapi.Options{})
	w.Forge()

	for _, authorization := range []string{"", "Bearer wrong", "Bearer shop", basic("shop", ""), basic(shopToken.Secret, "x")} {
		got := w.routesWhere(authorization, func(status int) bool { return status != http.StatusUnauthorized })
		if !slices.Equal(got, public) {
			t.Errorf("with %q these routes answer: %q, want %q", authorization, got, public)
		}
	}

	if got := w.routesWhere(bearer(shopToken), isDenied); len(got) > 0 {
		t.Errorf("a valid token is refused by %q", got)
	}
	w.answersAgent(googleAgent, http.MethodGet, "/", http.StatusOK)
}

func TestAPrivateChainIsNotServedWithoutTokens(t *testing.T) {
	t.Parallel()
	if _, err := httpapi.New(httpapitest.New(t), httpapi.Options{PrivateChain: true}); err == nil {
		t.Error("the server was made")
	}
}

func TestReadOnlyTokensAndBasicAuthenticationReadEverythingAndSubmitNothing(t *testing.T) {
	t.Parallel()
	w, _ := newPrivateWorld(t, httpapi.Options{})

	var submitting []string
	for _, r := range w.server.Routes() {
		onlyReads := r.Method == http.MethodGet || r.Path == "/proofs" || r.Path == "/api/v1/node/attest" ||
			r.Path == httpapi.BasePath+invoicesPath
		if !onlyReads {
			submitting = append(submitting, r.Method+" "+r.Path)
		}
	}
	slices.Sort(submitting)

	for _, authorization := range []string{bearer(auditorToken), basic("", auditorToken.Secret), basic("ann", shopToken.Secret)} {
		if got := w.routesWhere(authorization, isDenied); !slices.Equal(got, submitting) {
			t.Errorf("%q is refused by %q, want %q", authorization, got, submitting)
		}
		rec := w.plain(http.MethodPost, "/api/v1/transaction/create/", "Authorization", authorization)
		w.read(rec).fails(api.CodeReadOnly)
	}
}

func TestOnlyAPersonIsAskedForAPassword(t *testing.T) {
	t.Parallel()
	w, _ := newPrivateWorld(t, httpapi.Options{})
	for _, c := range []struct {
		path, accept, authorization string
		asks                        bool
	}{
		{"/", "text/html", "", true},
		{"/blocks/1", "text/html", basic("ann", "wrong"), true},
		{"/api/v1/status", "text/html", "", true},
		{"/api/v1/events", "text/event-stream", "", true},
		{"/api/v1/events", "text/event-stream", "Bearer wrong", false},
		{"/api/v1/status", "*/*", "", false},
	} {
		rec := w.plain(http.MethodGet, c.path, "Accept", c.accept, "Authorization", c.authorization)
		challenges := rec.Header().Values("WWW-Authenticate")
		asks := slices.ContainsFunc(challenges, func(text string) bool { return strings.HasPrefix(text, "Basic ") })
		if rec.Code != http.StatusUnauthorized || asks != c.asks {
			t.Errorf("%+v: got %d with %q", c, rec.Code, challenges)
		}
	}
}

func TestTheLogShowsTheNameOfATokenAndNotItsSecret(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	w, _ := newPrivateWorld(t, httpapi.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})

	w.plain(http.MethodPost, "/api/v1/transaction/create/", "Authorization", bearer(auditorToken))
	if !strings.Contains(log.String(), "token_name=auditor") || strings.Contains(log.String(), auditorToken.Secret) {
		t.Errorf("the log is %s", &log)
	}
}

func TestRemovingATokenEndsOnlyItsStreams(t *testing.T) {
	t.Parallel()
	w, tokens := newPrivateWorld(t, httpapi.Options{})
	web := httptest.NewServer(w.server.Handler())
	t.Cleanup(web.Close)
	open := func(token tokenfile.Token) <-chan string {
		lines := w.stream(web.URL, "", map[string]string{"Authorization": bearer(token)})
		next(t, lines, "id: ")
		next(t, lines, "event: position")
		next(t, lines, "data: ")
		return lines
	}
	removed, kept := open(auditorToken), open(shopToken)

	renamed := shopToken
	renamed.Name = "store"
	tokens.Set(renamed)
	patience := time.After(time.Minute)
	for flowing := true; flowing; {
		select {
		case _, flowing = <-removed: // a heartbeat, or the end
		case <-patience:
			t.Fatal("the stream of the removed token stays open")
		}
	}

	w.Forge()
	for line := range kept {
		if line == "event: block" {
			return
		}
	}
	t.Error("the stream of the token that stays has ended")
}
