package withnode_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/proxytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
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

	query := api.EntryQuery{Accounts: []chain.Address{solo.Spare}, Assets: []string{api.AssetPOS}}
	for page, err := range net.FollowEntries(t.Context(), query) {
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Entries) > 0 {
			if len(page.Entries) != 1 || page.Entries[0].Amount != 5 {
				t.Errorf("got %+v, want the payment", page.Entries)
			}
			break
		}
	}
}
