package explorer_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// ask sends a request as a browser does.
func ask(h http.Handler, r *http.Request) *httptest.ResponseRecorder {
	r.Header.Set("Accept", "text/html,application/xhtml+xml,*/*;q=0.8")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func view(h http.Handler, path string) *httptest.ResponseRecorder {
	return ask(h, httptest.NewRequest(http.MethodGet, path, nil))
}

func accountPath(of chain.Address) string { return "/accounts/" + of.String() }

var asJSON = regexp.MustCompile(`<a href="([^"]+)">This page as JSON`)

// shows fails unless a page has a status and contains texts.
func shows(t *testing.T, h http.Handler, path string, status int, texts ...string) {
	t.Helper()
	got := view(h, path)
	if got.Code != status {
		t.Errorf("%s: status %d, want %d", path, got.Code, status)
	}
	if p := got.Header().Get("Content-Security-Policy"); !strings.HasPrefix(p, "default-src 'none';") {
		t.Errorf("%s: its content policy is %q", path, p)
	}
	if link := asJSON.FindStringSubmatch(got.Body.String()); link != nil {
		data := httptest.NewRecorder()
		if h.ServeHTTP(data, httptest.NewRequest(http.MethodGet, resolve(t, path, link[1]), nil)); data.Code != http.StatusOK {
			t.Errorf("%s: the same as JSON is said to be at %s, which answers %d", path, link[1], data.Code)
		}
	}
	for _, text := range texts {
		if !strings.Contains(got.Body.String(), text) {
			t.Errorf("%s does not say %q:\n%s", path, text, got.Body)
		}
	}
}

// pay sends a transfer of the faucet, which waits for the next block.
func pay(t *testing.T, w *world, nonce uint64, memo string) chain.Hash {
	t.Helper()
	id, err := w.Submit(context.Background(), w.Sign(w.Faucet, chain.Tx{
		Kind: chain.TxTransfer, Nonce: nonce, To: w.Spare, Amount: 1_234_500_000 / 10, Fee: 1000, Memo: []byte(memo),
	}))
	if err != nil {
		t.Fatal(err)
	}
	return id
}

func TestProgramsAreLedToTheDocumentationAndBrowsersSeeTheChain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25)
	h := w.Serve(t, httpapi.Options{}).Handler()
	r := httptest.NewRecorder()
	h.ServeHTTP(r, httptest.NewRequest(http.MethodGet, "/", nil))
	if r.Code != http.StatusFound || r.Header().Get("Location") != httpapi.BasePath+"/docs/" || r.Header().Get("Vary") != "Accept" {
		t.Errorf("a program gets %d %v", r.Code, r.Header())
	}
	shows(t, h, "/", 200, "No block yet")
	w.Forge()
	shows(t, h, "/", 200, "Block <a href=\"./blocks/1\">1</a> was won by")
}

func TestPagesSayWhatIsThere(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	w.LateEvery = 3
	id := pay(t, w, 1, "order 4711")
	w.ForgeMany(40)
	waiting := pay(t, w, 2, "soon")
	h := w.Serve(t, httpapi.Options{}).Handler()
	faucet := chain.Address(w.Faucet.Public())
	shows(t, h, "/blocks/1", 200, "1 transaction<", "order 4711", "123.45", "posnet query draw 1")
	shows(t, h, "/blocks/2", 200, "No transactions")
	shows(t, h, "/blocks/3", 200, "Winners of earlier rounds", "The round before")
	shows(t, h, "/blocks/3?round=0", 200, "Round 0 of block 3 was won by")
	shows(t, h, "/blocks/3?round=2", 200, "Round 2 of block 3 would have been won by")
	shows(t, h, "/transactions/"+id.String(), 200, "123.45 POS from", "<strong>Final</strong>", "order 4711")
	shows(t, h, "/transactions/"+waiting.String(), 200, "<strong>Waits</strong>", "data-live")
	shows(t, h, "/accounts/"+faucet.String(), 200, "876.549 POS", "−123.45", "order 4711")
	shows(t, h, "/accounts/"+w.Spare.String(), 200, ">+123.45<")
	shows(t, h, "/accounts/"+w.Set.At(0).Address.String(), 200, " of the draws")
	shows(t, h, "/validators", 200, "4 validators, 100 POS at stake", "away", "Draws won in the last 40 blocks")
}

func TestStakeAndRulesAreShownInWords(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	ids := w.Stakes()
	h := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, h, accountPath(w.Faucet.Public()), 200, "<dt>Staked</dt><dd>370 POS", "to be collected", "<dt>Coming back</dt><dd>30 POS", "any moment", "Staked with")
	shows(t, h, accountPath(w.Spare), 200, "not in the set: ")
	shows(t, h, "/validators", 200, "It keeps 10.0 % of what its blocks earn", "Not in the set", "posnet tx decide --admit")
	shows(t, h, "/rules", 200, "unbonding</td><td class=\"memo\">7d", "minFee from 0.001 POS to 0.002 POS", "posnet tx decide --vote")
	for kind, says := range map[string]string{
		"adjust": "has 70 POS at stake", "enter": "joins the validator set", "decide": "decides on the rules", "bar": "bars ",
	} {
		shows(t, h, "/transactions/"+ids[kind].String(), 200, says, "2099-01-01 00:00:00 UTC")
	}
}

func TestTheValidatorsPageShowsEachOwnersShareAndWhoIsAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25, 25, 25)
	h := w.Serve(t, httpapi.Options{}).Handler()
	if page := view(h, "/validators").Body.String(); strings.Contains(page, "Owner") {
		t.Errorf("a chain without owners shows some:\n%s", page)
	}
	w.owners = []string{"acme", "acme", "globex"}
	shows(t, h, "/validators", 200, "does not check it", ">acme</td>", "50.0 %", "1 of 2 online", "(unnamed)", ">globex</span>")
	w.owners[0] = "globex"
	shows(t, h, "/validators", 200, `25.0 %</td><td class="number wide">1</td><td><strong>away`)
}

func TestWhatIsMissingIsExplainedOnAPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.ForgeMany(9)
	w.Prune(5)
	h := w.Serve(t, httpapi.Options{}).Handler()
	for path, want := range map[string]struct {
		status int
		says   string
	}{
		"/blocks/10":                                  {404, "there is no block 10 yet; the newest is 9"},
		"/blocks/0":                                   {400, "a block is named by its height"},
		"/blocks/" + strings.Repeat("a", 64):          {404, "no final block here has this hash"},
		"/blocks/4":                                   {410, "history begins at height 5"},
		"/blocks/9?from=x":                            {400, "from must be a number"},
		"/blocks/9?round=99999999999":                 {400, "round must be a number"},
		"/transactions/7":                             {400, "64 hexadecimal digits"},
		"/transactions/" + strings.Repeat("a", 64):    {404, "knows no transaction"},
		"/accounts/bob":                               {400, "address"},
		"/accounts/" + w.Spare.String() + "?cursor=x": {400, "cursor"},
		"/nothing":                                    {404, "no such path"},
		"/search":                                     {404, "Nothing was found"},
	} {
		shows(t, h, path, want.status, want.says)
	}
	ahead := "?cursor=900.0." + w.GenesisHash().String()[:8]
	shows(t, h, "/accounts/"+w.Spare.String()+ahead, 409, "restored from an older copy")
	shows(t, h, "/", 200, "Draws won in the last 5 blocks")
	w.State = api.StateAwaitingGenesis
	fresh := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, fresh, "/", 503, "no genesis yet")
	if r := view(fresh, "/"); r.Header().Get("Refresh") == "" {
		t.Error("the page of a node that is not ready does not come back by itself")
	}
}

func TestEachViewKnowsMoreOfALongChainUntilItIsAThousandBlocks(t *testing.T) {
	t.Parallel()
	require.Long(t, "needs a long chain")
	w := newWorld(t, 25, 10)
	w.LateEvery = 7
	w.ForgeMany(1010)
	h := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, h, "/", 200, "Draws won in the last 100 blocks")
	w.Forge()
	shows(t, h, "/", 200, "Draws won in the last 200 blocks")
	for range 9 {
		view(h, "/")
	}
	shows(t, h, "/", 200, "Draws won in the last 1,000 blocks", "<a href=\"./blocks/1011\">1,011</a>")
	w.ForgeMany(150)
	shows(t, h, "/", 200, "Draws won in the last 100 blocks", "<a href=\"./blocks/1161\">1,161</a>")
}

func TestSearchLeadsToWhatIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	id := pay(t, w, 1, "")
	w.ForgeMany(2)
	b, err := w.BlockAt(t.Context(), 2)
	if err != nil {
		t.Fatal(err)
	}
	h := w.Serve(t, httpapi.Options{}).Handler()
	for q, want := range map[string]string{
		"2": "/blocks/2", " #1 ": "/blocks/1", b.Hash.String(): "/blocks/" + b.Hash.String(), strings.ToUpper(b.Hash.String()): "/blocks/" + b.Hash.String(),
		id.String(): "/transactions/" + id.String(), w.Spare.String(): "/accounts/" + w.Spare.String(), strings.ToUpper(w.Spare.String()): "/accounts/" + w.Spare.String(),
	} {
		if got := view(h, "/search?q="+url.QueryEscape(q)); got.Code != http.StatusSeeOther || got.Header().Get("Location") != "."+want {
			t.Errorf("%q leads to %d %s, want %s", q, got.Code, got.Header().Get("Location"), want)
		}
	}
	shows(t, h, "/search?q=%3Cscript%3E", 404, `value="&lt;script&gt;"`)
	shows(t, h, "/search?q=pos1xyz", 404, "pos1xyz")
}

func TestWhatUsersWroteIsText(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	const hostile = `<script>alert(1)</script>"'><img src=//x onerror=a>` + "\u202e"
	id := pay(t, w, 1, hostile)
	binary := pay(t, w, 2, "\xff\x00")
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()
	for _, path := range []string{"/blocks/1", "/transactions/" + id.String(), "/accounts/" + w.Spare.String()} {
		shows(t, h, path, 200, `<bdi class="memo">&lt;script&gt;alert(1)&lt;/script&gt;`)
		if body := view(h, path).Body.String(); strings.Contains(body, "<script>") || strings.Contains(body, "<img") {
			t.Errorf("%s has markup of a memo", path)
		}
	}
	shows(t, h, "/transactions/"+binary.String(), 200, "0xff00")
}

func TestTheLimitsOfTheAPIHoldForPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	h := w.Serve(t, httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 5}}).Handler()
	if first, second := view(h, "/validators").Code, view(h, "/").Code; first != http.StatusOK || second != http.StatusOK { // four, and one
		t.Errorf("within the limit: %d, %d", first, second)
	}
	shows(t, h, "/", 429, "slow down")
}

func TestTheFaucetGivesALittleToWhoAsksFromItsPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	post := func(h http.Handler, to, site string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodPost, "/faucet", strings.NewReader(url.Values{"to": {to}}.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Sec-Fetch-Site", site)
		return ask(h, r)
	}
	none := w.Serve(t, httpapi.Options{}).Handler()
	if got := post(none, w.Spare.String(), "same-origin"); got.Code != http.StatusNotFound && got.Code != http.StatusMethodNotAllowed || strings.Contains(view(none, "/").Body.String(), "/faucet") {
		t.Errorf("a node without a faucet's key answers %d", got.Code)
	}
	w.gifts = w.Faucet
	h := w.Serve(t, httpapi.Options{}).Handler()
	shows(t, h, "/", 200, `action="./faucet"`, "Send 10 POS")
	if got := post(h, w.Spare.String(), "cross-site"); got.Code != http.StatusBadRequest {
		t.Errorf("another site's page gets %d", got.Code)
	}
	if got := post(h, "bob", "same-origin"); got.Code != http.StatusBadRequest || !strings.Contains(got.Body.String(), `name="to" value="bob"`) {
		t.Errorf("a wrong address gets %d, and must keep its form:\n%s", got.Code, got.Body)
	}
	given := 0
	w.Name(t, map[chain.Address]string{w.Spare: "Acme"})
	for i := range 30 {
		got := post(h, []string{w.Spare.String(), "acme"}[i%2], "same-origin")
		if got.Code == http.StatusSeeOther {
			shows(t, h, resolve(t, "/faucet", got.Header().Get("Location")), 200, "10 POS from")
			given++
		} else if got.Code != http.StatusTooManyRequests {
			t.Fatalf("%d %s", got.Code, got.Body)
		}
	}
	if given < 20 || given > 21 { // one more comes every five seconds
		t.Errorf("it gave %d times", given)
	}
	w.Forge()
	a, err := w.Account(t.Context(), w.Spare, false)
	if err != nil || uint64(a.Balance) != uint64(given)*10*chain.UnitsPerPOS {
		t.Errorf("after %d gifts the account has %v, %v", given, a, err)
	}
}

func TestTheFirstViewIsSmallHoweverManyValidatorsThereAre(t *testing.T) {
	t.Parallel()
	stakes := make([]uint64, 1000)
	for i := range stakes {
		stakes[i] = uint64(1 + 100_000/(i+1)) // few large ones among many small ones
	}
	w := newWorld(t, stakes...)
	w.ForgeMany(50)
	h := w.Serve(t, httpapi.Options{}).Handler()
	home := view(h, "/").Body.String()
	total, files := len(home), regexp.MustCompile(`(?:href|src)="\.(/explorer/[^"]+)"`).FindAllStringSubmatch(home, -1)
	for _, file := range files {
		got := view(h, file[1])
		if got.Code != http.StatusOK || !strings.Contains(got.Header().Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %d %v", file[1], got.Code, got.Header())
		}
		total += got.Body.Len()
	}
	if total > 100_000 || len(files) != 5 {
		t.Errorf("%d files and the page have %d bytes", len(files), total)
	}
	t.Logf("%d bytes", total)
}

// BenchmarkHome is the first view of each block; those after it get the same bytes.
func BenchmarkHome(b *testing.B) {
	w := newWorld(b, 50, 25, 25, 10)
	w.ForgeMany(1000)
	h := w.Serve(b, httpapi.Options{Limits: httpapi.Limits{Rate: -1}}).Handler()
	for b.Loop() {
		b.StopTimer()
		w.Forge()
		b.StartTimer()
		if got := view(h, "/"); got.Code != http.StatusOK {
			b.Fatal(got)
		}
	}
}

func TestAFormThatDeclaresTooGreatALengthIsNotRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	w.gifts = w.Faucet
	h := w.Serve(t, httpapi.Options{}).Handler()

	for _, path := range []string{"/faucet", "/proofs"} {
		r := httptest.NewRequest(http.MethodPost, path, http.NoBody)
		r.ContentLength = 1 << 30
		if got := ask(h, r); got.Code != http.StatusRequestEntityTooLarge {
			t.Errorf("%s answers %d, want 413", path, got.Code)
		}
	}
}
