package httpapi_test

import (
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func newMarket(t *testing.T) (*world, *httpapitest.Market) {
	t.Helper()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Rate: -1}})
	return w, w.Trade()
}

func TestAnAssetIsFoundByItsIDOrItsNumber(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	want := api.Asset{
		Asset: httpapitest.Euro, Number: uint64(m.EuroID), Name: "EURB", Issuer: m.Bank.Address, Decimals: 2,
		Limit: api.Units(chain.MaxSupply), Control: api.ControlFreeze, Outstanding: 98_000, Height: w.Tip(),
	}

	for _, name := range []string{httpapitest.Euro, fmt.Sprint(want.Number)} {
		var got api.Asset
		w.get("/assets/"+name).is(http.StatusOK, &got)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %+v, want %+v", name, got, want)
		}
	}
}

func TestWrongNamesOfAssetsAreRefused(t *testing.T) {
	t.Parallel()
	w, _ := newMarket(t)
	get := func(path string) answer { return w.ask(http.MethodGet, httpapi.BasePath+path, "", false) }

	impossible := []string{"EURB", "pos", "POS.3.0", "EURB.03.0", "EURB.0.0", "EURB.2.65536", "%20EURB.3.0", "THIRTEENCHARS.3.0"}
	for _, name := range impossible {
		for _, path := range []string{"/assets/", "/entries?asset=", "/balances?asset=POS,"} {
			get(path + name).fails(api.CodeBadParameter)
		}
	}

	for _, name := range []string{"eurb.3.0", "BOLT.3.0"} {
		get("/entries?asset=" + name).fails(api.CodeBadParameter)
		get("/balances?asset=" + name).fails(api.CodeBadParameter)
		refusal := get("/assets/" + name).fails(api.CodeAssetNotFound)
		if !strings.Contains(refusal.Message, httpapitest.Euro) {
			t.Errorf("%q lacks the right name", refusal.Message)
		}
	}

	get("/assets/POS").fails(api.CodeBadParameter)
	get("/assets/EURB.3.1").fails(api.CodeAssetNotFound)
	get("/assets/18446744073709551615").fails(api.CodeAssetNotFound)
}

func TestAssetsAndTicketsNeedAToken(t *testing.T) {
	t.Parallel()
	w, _ := newPrivateWorld(t, httpapi.Options{})
	m := w.Trade()

	for _, path := range []string{
		httpapi.BasePath + "/assets/" + httpapitest.Euro, httpapi.BasePath + ticketPath(m.Acme.Address, chain.FirstTicket),
		"/assets/" + httpapitest.Euro, "/search?q=EURB",
	} {
		for authorization, want := range map[string]int{"": http.StatusUnauthorized, bearer(auditorToken): http.StatusOK} {
			got := w.plain(http.MethodGet, path, "Accept", "text/html", "Authorization", authorization)
			if got.Code != want {
				t.Errorf("%s with %q: status %d, want %d", path, authorization, got.Code, want)
			}
		}
	}
}

// allBalances returns the balances of all pages.
func (w *world) allBalances(query string) (all []api.Balance) {
	w.t.Helper()
	cursor := ""
	for {
		var page api.BalancePage
		w.get("/balances?"+query+cursor).is(http.StatusOK, &page)
		all = append(all, page.Balances...)
		if page.Next == "" {
			return all
		}
		cursor = "&cursor=" + url.QueryEscape(page.Next)
	}
}

func TestBalancesAreInTheOrderOfIssueAndAnIssuersIsNegative(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	_, listed := w.Issue(m.Bank.Key, "CLUB", 1, chain.ControlAllowlist)
	mill := m.Mill.Address

	want := []api.Balance{
		{Account: mill, Asset: httpapitest.Euro, Amount: 8050, Decimals: 2, Frozen: true},
		{Account: mill, Asset: httpapitest.Bolt, Amount: -5},
		{Account: mill, Asset: listed, Decimals: 1, Frozen: true},
	}
	got := w.allBalances(fmt.Sprintf("accounts=%s&asset=%s,%s,%s", mill, httpapitest.Bolt, listed, httpapitest.Euro))
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestEveryWayToPageGivesTheSameBalances(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	some := fmt.Sprintf("&accounts=%s,%s,%s", m.Worker.Address, m.Acme.Address, m.Mill.Address)

	for query, count := range map[string]int{
		"asset=POS": 5, "asset=*": 14, "asset=EURB.10.0,BOLT.4.0": 5, "asset=POS,EURB.3.0": 9,
		"asset=*" + some: 10, "asset=EURB.10.0,BOLT.4.0" + some: 6,
	} {
		want := w.allBalances(query)
		if len(want) != count {
			t.Errorf("%s has %d balances, want %d: %+v", query, len(want), count, want)
		}
		for limit := 1; limit <= 3; limit++ {
			if got := w.allBalances(fmt.Sprint(query, "&limit=", limit)); !slices.Equal(got, want) {
				t.Errorf("%s in pages of %d: got %+v, want %+v", query, limit, got, want)
			}
		}
	}
}

func TestTheEntriesOfEachAssetSumToItsBalances(t *testing.T) {
	t.Parallel()
	w, _ := newMarket(t)
	c := w.client()
	all := w.entries("asset=*").Entries

	totals := map[string]api.SignedUnits{}
	for _, b := range w.allBalances("asset=EURB.3.0,BOLT.4.0,EURB.10.0") {
		var sum api.SignedUnits
		for _, e := range w.readPages(c, api.EntryQuery{Accounts: []chain.Address{b.Account}, Assets: []string{b.Asset}, Limit: 1}) {
			sum += e.Amount
		}
		if sum != b.Amount {
			t.Errorf("the entries of %+v sum to %d", b, sum)
		}
		totals[b.Asset] += sum
	}

	for _, asset := range []string{api.AssetPOS, httpapitest.Euro, httpapitest.Bolt, httpapitest.Lookalike} {
		want := ids(where(all, func(e api.Entry) bool { return e.Asset == asset }))
		got := ids(w.readPages(c, api.EntryQuery{Assets: []string{asset}, Limit: 2, Descending: true}))
		slices.Reverse(got)
		if len(got) == 0 || !slices.Equal(got, want) || totals[asset] != 0 {
			t.Errorf("%s has the entries %v and the total %d, want %v and 0", asset, got, totals[asset], want)
		}
	}
}

func TestAPartOfADealEndsAWaitForEntries(t *testing.T) {
	t.Parallel()
	w, m := newMarket(t)
	w.whileAwaitingEntries(func() {
		w.Commit(w.Approve(httpapitest.Deal(m.Bank.Gives(m.Worker, 1, m.EuroID, "")), m.Bank.Own()))
	})

	page := w.entries("cursor=now&wait=final&timeout=60s&asset=EURB.3.0&accounts=" + m.Worker.Address.String())
	if len(page.Entries) == 0 || page.Entries[0].Amount != 1 {
		t.Errorf("got %+v, want the payment", page)
	}
}
