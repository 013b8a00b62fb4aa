package httpapi_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

const googleAgent = "GoogleHC/1.0"

// answersAgent checks the status with which a request without a token is answered.
func (w *world) answersAgent(agent, method, path string, want int) {
	w.t.Helper()
	if got := w.plain(method, path, "User-Agent", agent).Code; got != want {
		w.t.Errorf("%s %s by %q: status %d, want %d", method, path, agent, got, want)
	}
}

func TestHealthChecksOfLoadBalancersNeedNoTokenAndHaveNoRateLimit(t *testing.T) {
	t.Parallel()
	for _, opts := range []httpapi.Options{{}, {Tokens: httpapitest.Tokens()}, {Limits: httpapi.Limits{Rate: 1e-9, Burst: 1}}} {
		w := newWorld(t, opts)
		for _, agent := range []string{
			googleAgent, "ELB-HealthChecker/2.0", "Microsoft-Azure-Application-LB/AGC", "Edge Health Probe", "Load Balancer Agent",
		} {
			w.answersAgent(agent, http.MethodGet, "/", http.StatusOK)
			w.answersAgent(agent, http.MethodHead, "/", http.StatusOK)
		}
	}
}

func TestAHealthCheckLearnsOnlyWhetherTheNodeIsReady(t *testing.T) {
	t.Parallel()
	ready := true
	w := newWorld(t, httpapi.Options{Tokens: httpapitest.Tokens(), Ready: func(context.Context) bool { return ready }})
	check := func(when string, want int) {
		t.Helper()
		rec := w.plain(http.MethodGet, "/", "User-Agent", googleAgent, "Accept", "text/html")
		if rec.Code != want || rec.Body.Len() > 0 || rec.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s: got %d %v %q, want %d, no body and no caching", when, rec.Code, rec.Header(), rec.Body, want)
		}
	}

	running := w.State
	w.State = api.StateAwaitingGenesis
	check("without a chain", http.StatusServiceUnavailable)
	w.State = running
	check("ready", http.StatusOK)
	ready = false
	check("no longer ready", http.StatusServiceUnavailable)

	w.answersAgent(googleAgent, http.MethodGet, "/api/v1/blocks/latest", http.StatusUnauthorized)
}

func TestOtherProgramsAreRedirectedOrRefusedAtTheRoot(t *testing.T) {
	t.Parallel()
	open, closed := newWorld(t, httpapi.Options{}), newWorld(t, httpapi.Options{Tokens: httpapitest.Tokens()})
	for _, agent := range []string{"", "curl/8.5.0", "Go-http-client/1.1", "Googlebot/2.1"} {
		open.answersAgent(agent, http.MethodGet, "/", http.StatusFound)
		closed.answersAgent(agent, http.MethodGet, "/", http.StatusUnauthorized)
	}
}
