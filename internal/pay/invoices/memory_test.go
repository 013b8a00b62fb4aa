package invoices

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/client"
)

// newCountingFinder also returns the number of its requests for entries.
func newCountingFinder(t *testing.T, solo *httpapitest.Solo) (_ *Finder, reads *atomic.Int64) {
	t.Helper()
	reads = new(atomic.Int64)
	server, err := httpapi.New(solo, httpapi.Options{})
	require.NoError(t, err)
	handler := server.Handler()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/entries") {
			reads.Add(1)
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(node.Close)

	nodes, err := client.NewFailover(nil, node.URL)
	require.NoError(t, err)
	t.Cleanup(nodes.Close)
	engine, err := payer.Connect(t.Context(), payer.Config{Nodes: nodes, Outbox: payer.Outbox{None: true}}, payer.Subject{})
	require.NoError(t, err)
	return NewFinder(engine, time.Minute), reads
}

func TestAFinderKeepsFewInvoicesOfALongHistoryAndStillFindsEach(t *testing.T) {
	t.Parallel()
	solo := httpapitest.New(t)
	market := solo.Trade()
	bill := func(number int) chain.Part {
		return market.Bank.Gives(market.Worker, 1, market.EuroID, fmt.Sprint("R-", number))
	}
	var paid []chain.Part
	for number := range 20 {
		paid = append(paid, bill(number))
	}
	solo.Commit(solo.Approve(httpapitest.Deal(paid...), httpapitest.Signer{Key: market.Bank.Key}))
	solo.UpgradeToVersion4()

	finder, reads := newCountingFinder(t, solo)
	finder.maxKept = 5

	search := func(number int) {
		t.Helper()
		tx := chain.Tx{From: market.Bank.Address}
		payer.SetPayments(&tx, []chain.Part{bill(number)})
		found, err := finder.find(t.Context(), []Deal{{Tx: &tx, Rows: []int{1}}})
		require.NoError(t, err)
		if found.HasPaidInvoice(1) != (number < len(paid)) || found.Gap() != "" {
			t.Errorf("R-%d: got %+v, but the first %d are paid", number, found, len(paid))
		}
		if room := finder.roomFor(market.Mill.Address); room < 0 || room == finder.maxKept {
			t.Errorf("R-%d: another account has room for %d of %d invoices", number, room, finder.maxKept)
		}
	}

	search(0)
	search(19)
	search(20)
	before := reads.Load()
	search(0)
	search(20)
	if reads.Load() != before {
		t.Error("the entries were read again for invoices that had been searched for")
	}

	for number := range paid {
		search(number)
	}
}
