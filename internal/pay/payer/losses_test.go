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
	"github.com/posnet/posnet/node/httpapi/client"
)

// answeringStatusOnce returns the address of a proxy that refuses every request for the node's status but the first.
func (s *survivor) answeringStatusOnce() string {
	node, err := url.Parse(s.node)
	s.must(err)
	proxy := httputil.NewSingleHostReverseProxy(node)

	var answered atomic.Bool
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/status") && answered.Swap(true) {
			http.Error(w, "no status", http.StatusBadGateway)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	s.t.Cleanup(web.Close)
	return web.URL
}

func TestAStaleNodeIsNotBelievedWhenTheListOfLossesCannotBeRead(t *testing.T) {
	eachRoute(t, func(s *survivor, route payer.Route) {
		s.pay(s.named("rent", route), payer.Paid)
		stale := s.node
		s.lose()

		nodes, err := client.NewFailover(nil, stale, s.answeringStatusOnce())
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
