package withnode_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

// A load balancer cut the first request, which had no position yet, and the next one began after the payment.
func TestAPaymentIsSeenThatComesWhileTheFirstRequestIsCut(t *testing.T) {
	t.Parallel()
	solo := httpapitest.New(t)
	s, err := httpapi.New(solo, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	node := httptest.NewServer(s.Handler())
	t.Cleanup(node.Close)
	cut := false
	balancer := proxytest.Start(t, node.URL, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.URL.Query().Has("wait") && !cut {
			cut = true
			if _, err := solo.Submit(t.Context(), solo.Transfer(1, 5)); err != nil {
				t.Error(err)
			}
			solo.Forge()
			w.WriteHeader(http.StatusGatewayTimeout)
			return
		}
		forward.ServeHTTP(w, r)
	})
	net, err := client.Connect(t.Context(), balancer)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(net.Close)
	if err := net.Follow(t.Context(), nil, "", nil); err == nil {
		t.Error("a list without accounts was followed")
	}
	seen := errors.New("seen")
	err = net.Follow(t.Context(), []chain.Address{solo.Faucet.Public()}, "", func(e client.Event) error {
		if e.Tx.Amount != 5 {
			t.Errorf("got %+v", e.Tx)
		}
		return seen
	})
	if !errors.Is(err, seen) {
		t.Error(err)
	}
}
