package explorer_test

import (
	"fmt"
	"html"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
)

// market is the explorer of a chain with assets, whose accounts have names.
type market struct {
	*httpapitest.Solo
	*httpapitest.Market
	http.Handler
}

func newMarket(t testing.TB) *market {
	t.Helper()
	m := &market{Solo: httpapitest.New(t)}
	m.Market = m.Trade()
	names, err := explorer.ParseNames(fmt.Sprintf("%s Bank\n%s Acme\n%s Mill\n%s Worker\n%s Alice\n",
		m.Bank.Address, m.Acme.Address, m.Mill.Address, m.Worker.Address, m.Alice.Address))
	if err != nil {
		t.Fatal(err)
	}

	pages := explorer.New(m.Solo, explorer.Options{Names: func() *explorer.Names { return names }})
	server, err := httpapi.New(m.Solo, httpapi.Options{Site: pages, Limits: httpapi.Limits{Rate: -1}})
	if err != nil {
		t.Fatal(err)
	}
	m.Handler = server.Handler()
	return m
}

func (m *market) txPath(height uint64, index int) string {
	return "/transactions/" + m.TxAt(height, index).Tx.ID().String()
}

// reads fails unless the text of a page, without its markup, has these phrases.
func (m *market) reads(t *testing.T, path string, phrases ...string) {
	t.Helper()
	shows(t, m, path, http.StatusOK)
	words := strings.Fields(anyTag.ReplaceAllString(view(m, path).Body.String(), " "))
	text := html.UnescapeString(strings.Join(words, " "))

	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("%s does not say %q:\n%s", path, phrase, text)
		}
	}
}

func TestTheKindsOfVersion3AreShownInWords(t *testing.T) {
	t.Parallel()
	m := newMarket(t)

	m.reads(t, m.txPath(3, 0), "Bank issues EURB.3.0", "can freeze any holding")
	m.reads(t, m.txPath(6, 0), "A deal of 2 parts", "Ticket 4503599627370496",
		"1 Acme Mill 100.50 EURB.3.0 trade 1", "2 Mill Acme 5 BOLT.4.0 =delivery", "Mill its own")
	m.reads(t, m.txPath(7, 0), "Acme changes its keys", "2 of 3 to pay")
	m.reads(t, m.txPath(8, 0), "70.00 EURB.3.0 from Acme to Worker", "Acme Alice")
	m.reads(t, m.txPath(9, 0), "Bank freezes the EURB.3.0 of Mill")
	m.reads(t, m.txPath(9, 1), "Bank takes 20.00 EURB.3.0 from Mill")
	m.reads(t, "/blocks/9", "freezes EURB.3.0 of Mill", "takes from Mill 20.00 EURB.3.0")
	m.reads(t, "/", "Bank Acme 1,000.00 EURB.3.0", "Bank Acme 10 POS")
	for height := range m.Tip() {
		m.reads(t, fmt.Sprint("/blocks/", height+1))
	}
}

func TestAnAssetsPageSaysWhatItsIssuerCanDo(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	terms := chain.IssuePayload(chain.Issue{Name: "CLUB", Decimals: 1, Limit: 500, Control: chain.ControlAllowlist})
	id, err := m.Submit(t.Context(), m.Approve(chain.Tx{Kind: chain.TxIssue, Payload: terms, Memo: []byte("<b>x")}, m.Bank.Own()))
	if err != nil {
		t.Fatal(err)
	}
	m.reads(t, "/transactions/"+id.String(), "Bank issues CLUB <b>x", "Waits")
	m.Forge()

	m.reads(t, "/assets/CLUB.12.0", "<b>x", "until 50.0 are outstanding", "only accounts that the issuer has unfrozen")
	m.reads(t, "/assets/EURB.3.0", "issued by Bank", "Outstanding 980.00", "without the holder's consent")
	m.reads(t, "/assets/BOLT.4.0", "can neither freeze")
}

func TestOnlyAnIDLeadsToAnAsset(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	account := accountPath(m.Acme.Address)

	m.reads(t, "/search?q=eurb", "EURB.3.0 Bank 980.00 EURB.10.0")
	m.reads(t, "/search?q=BOLT", "Anyone can issue an asset with this name")
	if got := view(m, "/search?q=EURB.3.0").Header().Get("Location"); !strings.HasSuffix(got, "/assets/EURB.3.0") {
		t.Errorf("the search leads to %q", got)
	}

	for _, path := range []string{"/assets/", account + "?asset=", account + "/statement.csv?asset="} {
		shows(t, m, path+"EURB", http.StatusBadRequest, "ID")
		shows(t, m, path+"EURO.3.0", http.StatusNotFound, httpapitest.Euro)
		shows(t, m, path+"EURB.3.1", http.StatusNotFound, "no such asset")
	}
	shows(t, m, account+"?holdings=x", http.StatusBadRequest)
}

func TestAssetsThatAnAccountHasOnlyReceivedAreFoldedAway(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	path := accountPath(m.Acme.Address)
	m.reads(t, path, "EURB.3.0 Bank 829.50", "BOLT.4.0 Mill 5", "2 of 3 to pay", m.Carol.Address.String(), "Keys changed")
	m.reads(t, accountPath(m.Mill.Address), "EURB.3.0 frozen Bank 80.50", "BOLT.4.0 this account −5")

	_, folded, _ := strings.Cut(view(m, path).Body.String(), `<details id="received">`)
	folded, _, _ = strings.Cut(folded, "</details>")
	for asset, want := range map[string]bool{httpapitest.Euro: false, httpapitest.Bolt: false, httpapitest.Lookalike: true} {
		if strings.Contains(folded, asset) != want {
			t.Errorf("%s is folded away: %t, want %t", asset, !want, want)
		}
	}
}

func TestTheStatementOfAnAssetHasOnlyItsEntries(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	path := accountPath(m.Mill.Address)

	wantRows(t, allEntriesFrom(t, m, path+"?asset=EURB.3.0"),
		"2026-01-01 00:00|Closing balance||80.50",
		"2026-01-01 00:00|Taken by Bank|−20.00|80.50",
		"2026-01-01 00:00|Frozen by Bank|0.00|100.50",
		"2026-01-01 00:00|From Acme trade 1|+100.50|100.50",
		"2026-01-01 00:00|Opening balance||0.00")

	file := view(m, path+"/statement.csv?asset=BOLT.4.0").Body.String()
	if want := fmt.Sprintf(",sent,-5,-5,BOLT.4.0,%s,'=delivery,", m.Acme.Address); !strings.Contains(file, want) {
		t.Errorf("the CSV lacks %s:\n%s", want, file)
	}
}

func TestSearchTakesAssetsInAnyCaseAndTheGenesisHash(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	for q, want := range map[string]string{"eurb.3.0": "./assets/EURB.3.0", "pos": "./assets/POS", m.GenesisHash().String(): "./"} {
		if got := view(m, "/search?q="+q).Header().Get("Location"); got != want {
			t.Errorf("%s leads to %q, want %q", q, got, want)
		}
	}
}
