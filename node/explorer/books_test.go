package explorer_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/settlement"
)

// pays commits a deal in which one party pays all parts.
func (m *market) pays(from httpapitest.Party, parts ...chain.Part) uint64 {
	return m.Commit(m.Approve(httpapitest.Deal(parts...), from.Own()))
}

func (m *market) follow(t *testing.T, path, label string) string {
	t.Helper()
	return linkTo(t, path, view(m, path).Body.String(), label)
}

func TestAStatementAndItsCSVFollowTheTimeZone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Name(t, map[chain.Address]string{w.Faucet.Public(): "Ann"})
	w.Pace = uint64((90*24*time.Hour - 90*time.Minute).Milliseconds()) // 31 March, 22:30 in UTC
	pay(t, w, 1, "late")
	w.ForgeMany(2)
	h := w.Serve(t, httpapi.Options{}).Handler()
	berlin := accountPath(w.Spare) + "?time-zone=Europe/Berlin"

	wantRows(t, allEntriesFrom(t, h, berlin+"&month=2026-03"),
		"2026-03-31 23:59|Closing balance||0", "2026-03-01 00:00|Opening balance||0")
	april := linkTo(t, berlin, view(h, berlin).Body.String(), "April 2026")
	wantRows(t, allEntriesFrom(t, h, april),
		"2026-04-30 23:59|Closing balance||123.45",
		"2026-04-01 00:30|From Ann late|+123.45|123.45",
		"2026-04-01 00:00|Opening balance||0")
	wantRows(t, allEntriesFrom(t, h, berlin+"&month=2026-04&memo=late"), "2026-04-01 00:30|From Ann late|+123.45")

	file := view(h, linkTo(t, april, view(h, april).Body.String(), "CSV"))
	if name := file.Header().Get("Content-Disposition"); !strings.HasSuffix(name, `-2026-04-Europe-Berlin.csv"`) {
		t.Errorf("the file is offered as %q", name)
	}
	if !strings.Contains(file.Body.String(), "2026-04-01 00:30:00,received") {
		t.Errorf("the CSV is\n%s", file.Body)
	}
	for _, below := range []string{"", "/statement.csv"} {
		shows(t, h, accountPath(w.Spare)+below+"?time-zone=Berlin", http.StatusBadRequest, "is not a time zone")
	}
}

func TestAnAccountThatWasPaidInEurosShowsThemFirst(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	path := accountPath(m.Worker.Address)

	m.reads(t, path, "Worker : 70.00 EURB.3.0", "Issued by Bank", "Statement of EURB.3.0", "From Acme wage +70.00")
	m.reads(t, path+"?asset=POS", "Statement of POS", "No entries")
	m.reads(t, path+"?asset="+httpapitest.Lookalike, "Statement of EURB.10.0 Anyone can send")
	m.reads(t, path+"?memo=wage", "From Acme wage +70.00 EURB.3.0 In assets that the account has only received")
	m.reads(t, m.follow(t, path+"?memo=wage&asset=POS", "Search all assets"), "+70.00 EURB.3.0")

	for link, asset := range map[string]string{m.follow(t, path, "CSV"): httpapitest.Euro, path + "/statement.csv": "POS"} {
		if file := view(m, link).Body.String(); !strings.Contains(file, ","+asset+",") {
			t.Errorf("%s is not of %s:\n%s", link, asset, file)
		}
	}
}

func TestAnAssetOfAnUnnamedIssuerLeadsOnlyIfItIsTheOnlyOne(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	m.pays(m.Stranger, m.Stranger.Gives(m.Alice, 5e12, m.LookalikeID, "invoice 17"))
	path := accountPath(m.Alice.Address)

	shows(t, m, path, http.StatusOK, `<details id="received" open>`, "data-live")
	m.reads(t, path, "Alice : 5.000000000000 EURB.10.0 and 0 POS This node has not named the issuer", "Statement of EURB.10.0")
	m.reads(t, path+"?memo=17", "invoice 17")

	second, _ := m.Issue(m.Stranger.Key, "EURB", 2, chain.ControlNone)
	m.pays(m.Stranger, m.Stranger.Gives(m.Alice, 1, second, ""))
	shows(t, m, path, http.StatusOK, `name="asset" value="all"`)
	m.reads(t, path, "Alice : 0 POS and other assets", "invoice 17 +5.000000000000 EURB.10.0")
	m.reads(t, path+"?asset=all&month=2026-01", "Entries of all assets", "invoice 17")
	shows(t, m, path+"/statement.csv?asset=all", http.StatusBadRequest, "one asset")
}

func TestALinkWithAPeriodAndNoAssetIsOfPOS(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	path := accountPath(m.Worker.Address)

	m.reads(t, path+"?month=2026-01", "Statement of POS")
	m.reads(t, m.follow(t, path, "January 2026"), "Statement of EURB.3.0")
	shows(t, m, path, http.StatusOK, `name="asset" value="EURB.3.0"`, `name="search" value="all"`)
	m.reads(t, path+"?asset=POS&search=all&memo=wage", "+70.00 EURB.3.0")
	m.reads(t, path+"?asset=EURB.3.0&search=all&memo=&month=2026-01", "Statement of EURB.3.0")
}

func TestAFloodOfLookalikesDisplacesNeitherABalanceNorAnInvoice(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	var flood []chain.Part
	for range chain.MaxParts {
		lookalike, _ := m.Issue(m.Stranger.Key, "USDB", 2, chain.ControlNone)
		flood = append(flood, m.Stranger.Gives(m.Alice, 1, lookalike, "invoice 17"))
	}
	genuine, name := m.Issue(m.Bank.Key, "USDB", 2, chain.ControlNone)
	m.pays(m.Bank, m.Bank.Gives(m.Alice, 42050, genuine, "invoice 17"))
	for range 4 {
		m.pays(m.Stranger, flood...)
	}
	path := accountPath(m.Alice.Address)
	m.reads(t, path, "Alice : 420.50 "+name)

	search := path + "?memo=17"
	rows := allEntriesFrom(t, m, search)
	rows = append(rows, allEntriesFrom(t, m, m.follow(t, search, "More in these assets →"))...)
	if len(rows) != 1+4*len(flood) || !strings.HasSuffix(rows[0], "+420.50 "+name) {
		t.Errorf("the search has %d rows, and begins with %q", len(rows), rows[0])
	}
}

func TestADealShowsItsTotalForEachAsset(t *testing.T) {
	t.Parallel()
	m := newMarket(t)

	m.reads(t, m.txPath(2, 0), "Total 30 POS")
	m.reads(t, m.txPath(6, 0), "Total 100.50 EURB.3.0 5 BOLT.4.0")
	m.reads(t, "/blocks/2", "deal of 3 parts 30 POS")
}

func TestACancellationReadsAsOne(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	cancellation := settlement.TicketCancellation(m.Bank.Address, chain.FirstTicket, 0, 0)
	height := m.Commit(m.Approve(*cancellation, m.Bank.Own()))

	for _, path := range []string{m.txPath(height, 0), fmt.Sprint("/blocks/", height)} {
		m.reads(t, path, "Bank cancels a payment")
		if strings.Contains(view(m, path).Body.String(), "0.000001 POS") {
			t.Errorf("%s shows an amount", path)
		}
	}
}

func TestAnAssetsPageListsEachHolderOnce(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	path := "/assets/" + httpapitest.Euro
	m.reads(t, path, "3 holders Account Balance Acme 829.50 Mill frozen 80.50 Worker 70.00")
	shows(t, m, path+"?holders=x", http.StatusBadRequest)

	var wages []chain.Part
	for i := range byte(chain.MaxParts) {
		wages = append(wages, m.Bank.Gives(httpapitest.Party{Address: httpapitest.Key(100 + i).Public()}, 123, m.EuroID, ""))
	}
	m.pays(m.Bank, wages...)
	pages := view(m, path).Body.String() + view(m, m.follow(t, path, "More →")).Body.String()
	if got := strings.Count(pages, ">1.23<"); got != len(wages) {
		t.Errorf("two pages have %d of %d new holders", got, len(wages))
	}
}
