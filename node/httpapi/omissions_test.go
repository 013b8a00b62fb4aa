package httpapi_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/store"
)

// namesEntries checks a refusal that clients neither retry nor swallow.
func (a answer) namesEntries() api.ErrorBody {
	a.t.Helper()
	refusal := a.fails(api.CodeBadParameter)
	if !strings.Contains(refusal.Message, httpapi.BasePath+"/entries") || strings.Contains(refusal.Message, "unknown parameter") {
		a.t.Errorf("the refusal is %q, want one that names the entries and no unknown parameter", refusal.Message)
	}
	return refusal
}

func historyOf(account chain.Address) string {
	return "/accounts/" + account.String() + "/transactions?"
}

func TestARequestForEventsOfAccountsIsRefused(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	spare := w.Spare.String()

	for _, query := range []string{
		"accounts=" + spare, "accounts=*", "accounts=", "accounts=*&blocks=true", "blocks=false",
		"accounts=" + spare + "&wait=final&cursor=" + w.Start(), "accounts=" + spare + "&other=1",
	} {
		w.ask(http.MethodGet, httpapi.BasePath+"/events?"+query, "", false).namesEntries()
		w.askForStream("?"+query, w.Start()).namesEntries()
	}
}

func TestAPageThatWouldOmitATransactionIsRefused(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	from := func(height int) string { return "order=asc&cursor=" + w.position(height, 0) }
	paid := w.Commit(w.Approve(chain.Tx{Kind: chain.TxTransfer, Nonce: chain.FirstTicket, To: w.Spare, Amount: 1}, m.Mill.Own()))
	w.Commit(w.Approve(chain.Tx{Kind: chain.TxTake, To: m.Worker.Address, Payload: chain.TakePayload(m.EuroID, 1)}, m.Bank.Own()))

	for name, c := range map[string]struct {
		path   string
		height float64
	}{
		"a deal that pays POS":      {historyOf(m.Mill.Address) + "order=asc", 2},
		"a deal that pays an asset": {historyOf(m.Worker.Address) + "order=asc&direction=in", 8},
		"a deal, with payouts":      {historyOf(m.Worker.Address) + "payouts=all&order=asc", 8},
		"a deal of another sender":  {historyOf(m.Mill.Address) + "direction=out&limit=1&" + from(5), 6},
		"the fee of an issue":       {historyOf(m.Mill.Address) + "direction=out&limit=1&order=asc", 4},
		"a take, for the holder":    {historyOf(m.Mill.Address) + "order=asc&cursor=" + w.position(9, 1), 9},
		"a take, as a payment out":  {historyOf(m.Worker.Address) + "direction=out", 13},
		"a take, for the issuer":    {historyOf(m.Bank.Address) + "direction=in&" + from(9), 9},
	} {
		t.Log(name)
		if refusal := w.get(c.path).namesEntries(); refusal.Details["height"] != c.height {
			t.Errorf("%s: %+v, want a refusal at height %v", name, refusal, c.height)
		}
		w.get(c.path+"&kinds=all").is(http.StatusOK, nil)
	}

	// A page without such a transaction is complete.
	var page api.HistoryPage
	w.get(historyOf(m.Mill.Address)+"limit=1").is(http.StatusOK, &page)
	if len(page.Transactions) != 1 || page.Transactions[0].Height != paid || page.Next == nil {
		t.Fatalf("got %+v, want the transfer and a next page", page)
	}
	w.get(historyOf(m.Mill.Address) + "limit=1&cursor=" + *page.Next).namesEntries()
	w.get(historyOf(m.Worker.Address)+"direction=out&cursor="+w.position(13, 0)).is(http.StatusOK, nil)
}

func TestAPageIsRefusedIfATakeMayHideAmongManyDeals(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	pay := func(deals int) {
		for range deals {
			w.Commit(w.Approve(httpapitest.Deal(m.Bank.Gives(m.Alice, 1, chain.POS, "")), m.Bank.Own()))
		}
	}

	pay(100)
	w.get(historyOf(m.Alice.Address)+"direction=out").is(http.StatusOK, nil)
	pay(1)
	w.get(historyOf(m.Alice.Address) + "direction=out").namesEntries()
}

func TestAPageThatWouldOmitAPayoutIsRefused(t *testing.T) {
	t.Parallel()
	w := newBooks(t)

	kinds := map[string]bool{}
	for _, e := range w.readPages(w.client(), api.EntryQuery{}) {
		if e.Kind != api.EntryEarned && e.Kind != api.EntryReturned && e.Kind != api.EntryForged {
			continue
		}
		kinds[e.Kind] = true

		path := historyOf(e.Account) + "order=asc&limit=1&direction=in&cursor=" + e.Position
		if refusal := w.get(path).namesEntries(); refusal.Details["height"] != float64(e.Height) {
			t.Errorf("the entry %+v leads to %+v", e, refusal)
		}
		var page api.HistoryPage
		w.get(path+"&payouts=all").is(http.StatusOK, &page)
		if len(page.Payouts) == 0 || page.Payouts[0].Height != e.Height {
			t.Errorf("the entry %+v is not among the payouts %+v", e, page.Payouts)
		}
		w.get(path+"&kinds=all").is(http.StatusOK, nil)
	}
	if got := fmt.Sprint(kinds); got != "map[earned:true forged:true returned:true]" {
		t.Errorf("the history has only the payouts %s", got)
	}
}

func TestADamagedBlockIsNoGapInTheTransactionsOfAnAccount(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 2)
	w.Damage = true
	w.forgePayment()
	w.Damage = false
	w.forgePayment()
	w.forgePayment()

	for _, query := range []string{"order=asc", "order=desc", "order=asc&kinds=all", "order=desc&kinds=all&payouts=all"} {
		// The pages before the damaged block are whole.
		var page api.HistoryPage
		path := historyOf(w.Spare) + query
		w.get(path+"&limit=2").is(http.StatusOK, &page)
		if len(page.Transactions) != 2 || page.Next == nil {
			t.Fatalf("%s: got %+v, want two payments and a next page", query, page)
		}

		w.get(path + "&limit=1&cursor=" + *page.Next).fails(api.CodeInternal)
		w.get(path).fails(api.CodeInternal)
	}

	_, err := w.History(t.Context(), httpapi.HistoryQuery{Account: w.Spare, Received: true, AllKinds: true, Limit: 100})
	if !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %v, want %v", err, store.ErrCorrupt)
	}
}
