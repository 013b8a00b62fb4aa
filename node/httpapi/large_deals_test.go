package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// largeDeals is enough to exceed both the bytes of a page and the holdings that one request searches.
const largeDeals = 210

// forgeLargeDeals gives each of 100 accounts a unit of many new assets, and returns the height of that block.
func (w *world) forgeLargeDeals() uint64 {
	issuer := httpapitest.Signer{Key: w.Faucet}
	parts := make([]chain.Part, chain.MaxParts)
	for i := range parts {
		to := httpapitest.Key(byte(100 + i)).Public()
		parts[i] = chain.Part{From: w.Faucet.Public(), To: to, Amount: 1, Memo: make([]byte, 40)}
	}

	var issues, deals [][]byte
	for i := range largeDeals {
		terms := chain.IssuePayload(chain.Issue{Name: "A", Limit: chain.MaxParts})
		issues = append(issues, w.Approve(chain.Tx{Kind: chain.TxIssue, Nonce: uint64(i + 1), Payload: terms}, issuer))

		for j := range parts {
			parts[j].Asset = chain.AssetAt(w.Tip()+1, i)
		}
		deal := httpapitest.Deal(parts...)
		deal.Nonce = chain.FirstTicket + uint64(i)
		deals = append(deals, w.Approve(deal, issuer))
	}

	w.ForgeWith(issues)
	return w.ForgeWith(deals)
}

func TestPagesThatEndEarlyLoseNothing(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("makes 21,000 holdings")
	}
	w := &world{Solo: httpapitest.NewVersion3(t, func(g *chain.Genesis) { g.Params.MaxBytes = 4 << 20 }), t: t}
	w.serve(httpapi.Options{Limits: httpapi.Limits{Rate: -1, Request: time.Hour}})
	height := w.forgeLargeDeals()
	get := func(path string, into any) {
		w.read(w.plain(http.MethodGet, httpapi.BasePath+path)).is(http.StatusOK, into)
	}

	var start, rest api.Block
	get(fmt.Sprintf("/blocks/%d?limit=1000", height), &start)
	if start.NextTxs == nil {
		t.Fatalf("one page has %d deals", len(start.Txs))
	}
	get(fmt.Sprintf("/blocks/%d?limit=1000&cursor=%s", height, *start.NextTxs), &rest)
	if len(start.Txs)+len(rest.Txs) != largeDeals {
		t.Errorf("the block has %d and %d deals, want %d in all", len(start.Txs), len(rest.Txs), largeDeals)
	}

	entries := w.readPages(w.client(), api.EntryQuery{Assets: []string{"*"}, Cursor: api.CursorAt(w.GenesisHash(), height)})
	received := where(entries, func(e api.Entry) bool { return e.Asset != "POS" && e.Account != w.Faucet.Public() })
	if len(received) != largeDeals*chain.MaxParts {
		t.Errorf("the pages have %d payments, want %d", len(received), largeDeals*chain.MaxParts)
	}

	const holders, withPOS = chain.MaxParts + 1, 2
	if got := w.allBalances("asset=POS,A.2.7&limit=1000"); len(got) != holders+withPOS {
		t.Errorf("got %d balances, want %d", len(got), holders+withPOS)
	}
}
