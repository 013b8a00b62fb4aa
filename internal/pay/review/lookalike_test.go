package review

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAssetsLookAlikeIfTheirSymbolsAreConfusable(t *testing.T) {
	t.Parallel()
	for pair, want := range map[string]bool{
		"EURB.2.0 EURB.120.0": true,
		"EURB.2.0 eur8.3.0":   true,
		"GOLD.2.0 G0ID.3.0":   true,
		"CORN.2.0 com.3.0":    true,
		"POS P0S.3.0":         true,
		"EURB.2.0 EURB.2.0":   false,
		"EURB.2.0 EURC.3.0":   false,
	} {
		a, b, _ := strings.Cut(pair, " ")
		if got := looksLike(a, b); got != want {
			t.Errorf("%s: got %t, want %t", pair, got, want)
		}
	}
}

func TestTheHoldingsOfTheLargestDealTakeThreeRequests(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		w.Write([]byte(`{"balances": [], "next": "more"}`))
	}))
	defer web.Close()
	nodes, err := client.New(web.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer nodes.Close()

	complete, err := NewReviewer(nodes, nil, audience.Terminal).read(t.Context(), make([]chain.Address, 2*chain.MaxParts+1))
	if complete || err != nil || requests.Load() != 3 {
		t.Errorf("got %d requests and complete=%t, want 3 and false", requests.Load(), complete)
	}
}

func TestATotalThatOverflowsIsLeftOut(t *testing.T) {
	t.Parallel()
	totals := assetTotals([]Part{
		{Asset: "A.1.0", Amount: 1 << 63}, {Asset: "POS", Amount: 1}, {Asset: "A.1.0", Amount: 1 << 63}, {Asset: "POS", Amount: 2},
	})
	if len(totals) != 1 || totals[0] != (AssetTotal{Asset: "POS", Amount: 3}) {
		t.Errorf("got %v, want only 3 base units of POS", totals)
	}
}
