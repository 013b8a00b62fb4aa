package payer_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// behind returns the address of a gateway, whose handler gets a proxy of the node.
func (s *survivor) behind(gateway func(*httputil.ReverseProxy) http.HandlerFunc) string {
	node, err := url.Parse(s.node)
	s.must(err)
	web := httptest.NewServer(gateway(httputil.NewSingleHostReverseProxy(node)))
	s.t.Cleanup(web.Close)
	return web.URL
}

// answeringStatusOnce refuses every request for the node's status but the first.
func answeringStatusOnce(node *httputil.ReverseProxy) http.HandlerFunc {
	var answered atomic.Bool
	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/status") && answered.Swap(true) {
			http.Error(w, "no status", http.StatusBadGateway)
			return
		}
		node.ServeHTTP(w, r)
	}
}

// changingBranches shows another recovery with each answer, and refuses requests that do not end.
func changingBranches(node *httputil.ReverseProxy) http.HandlerFunc {
	var requests atomic.Int32
	node.ModifyResponse = func(r *http.Response) error {
		r.Header.Set(api.HeaderLosses, api.LossMark{Count: 1, Newest: chain.Hash{byte(requests.Load())}}.String())
		return nil
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) > 100 {
			http.Error(w, "too many requests", http.StatusBadRequest)
			return
		}
		node.ServeHTTP(w, r)
	}
}

func TestALookupEndsAtAGatewayThatAlternatesBetweenBranches(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.lose()
		s.pay(s.named("rent", route), payer.Paid)

		s.node = s.behind(changingBranches)
		s.connect(s.box)
		s.nameIs("rent", payer.NamePaid)
	})
}

func TestAStaleNodeIsNotBelievedWhenTheListOfLossesCannotBeRead(t *testing.T) {
	eachRoute(t, func(s *survivor, route nonceKind) {
		s.pay(s.named("rent", route), payer.Paid)
		stale := s.node
		s.lose()

		nodes, err := client.NewFailover(nil, stale, s.behind(answeringStatusOnce))
		s.must(err)
		defer nodes.Close()
		ctx := patient(s.t.Context())
		engine, err := payer.Connect(ctx, payer.Config{Nodes: nodes.TryingOnce(), Outbox: s.box}, payer.Subject{})
		s.must(err)

		status, err := engine.Lookup(ctx, s.terms.Signer.Account, "rent")
		if mark, _ := nodes.LossMark(); mark.Count != 1 {
			s.t.Fatalf("the client knows of %d losses, want 1", mark.Count)
		}
		if err == nil && status.State() == payer.NamePaid {
			s.t.Error("a lost payment is reported as paid")
		}
	})
}
