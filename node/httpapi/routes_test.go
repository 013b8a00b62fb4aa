package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// The tests of this file name the places that "Adding a route" in docs/architecture.md lists, when a route lacks one.

// operations returns the sorted operations of openapi.yaml, such as "GET /blocks/{id}".
func operations(t *testing.T) []string {
	t.Helper()
	doc, err := spec()
	require.NoError(t, err)

	var all []string
	for path, item := range doc.Paths.Map() {
		for method := range item.Operations() {
			all = append(all, method+" "+path)
		}
	}
	slices.Sort(all)
	return all
}

// newMeteredWorld serves the API and every page of the explorer. Its rate limit refuses nothing and forgets nothing.
func newMeteredWorld(t *testing.T) *world {
	t.Helper()
	w := newVersion3World(t)
	w.serve(httpapi.Options{
		Site:   explorer.New(w.Solo, explorer.Options{FaucetKey: w.Faucet}),
		Limits: httpapi.Limits{Rate: 1e-9, Burst: 1e6},
	})
	return w
}

// costOf returns how many requests the rate limit counts during a call.
func (w *world) costOf(call func()) int {
	before := w.server.Counted()
	call()
	return w.server.Counted() - before
}

func TestEveryOperationOfTheSpecificationHasARoute(t *testing.T) {
	t.Parallel()
	routes := newWorld(t, httpapi.Options{}).server.DeclaredCosts()
	toEcho := strings.NewReplacer(" ", " "+httpapi.BasePath, "{", ":", "}", "")

	for _, operation := range operations(t) {
		if _, found := routes[toEcho.Replace(strings.TrimSuffix(operation, "/"))]; !found {
			t.Errorf("%s has no route: add it to endpoints in routes.go", operation)
		}
	}
}

func TestEveryRouteDeclaresItsCostAndChargesIt(t *testing.T) {
	t.Parallel()
	w := newMeteredWorld(t)
	declared := w.server.DeclaredCosts()

	for _, r := range w.server.Routes() {
		name := r.Method + " " + r.Path
		want := declared[name]
		if want == httpapi.BySize {
			want = 1 // this request is small
		}
		if want < 1 {
			t.Errorf("%s declares no cost: set cost in its row of endpoints in routes.go, or Costs of its page", name)
			continue
		}

		got := w.costOf(func() { w.plain(r.Method, routeParameter.ReplaceAllString(r.Path, "1")) })
		if got != want {
			t.Errorf("%s counts as %d requests, want %d", name, got, want)
		}
	}
}

func TestEveryRouteThatCostsBySizeChargesMoreForALargeRequest(t *testing.T) {
	t.Parallel()
	const count = 70
	w := newMeteredWorld(t)
	var payments [][]byte
	var tickets []uint64
	for n := range uint64(count) {
		payments = append(payments, w.withTicket(n, func(tx *chain.Tx) { tx.To = httpapitest.Key(byte(100 + n)).Public() }))
		tickets = append(tickets, n)
	}
	w.ForgeWith(payments)
	payer := chain.Address(w.Faucet.Public())

	large := map[string]func() answer{
		"GET /accounts/:address/transactions": func() answer { return w.get("/accounts/" + payer.String() + "/transactions") },
		"GET /accounts/:address/tickets":      func() answer { return w.get(ticketsPath(payer, tickets...)) },
		"GET /entries":                        func() answer { return w.get("/entries") },
		"GET /balances":                       func() answer { return w.get("/balances") },
		"POST /invoices/read":                 func() answer { return w.readInvoices(api.InvoiceQuery{Invoices: make([]chain.Hash, count)}) },
		"POST /transaction/batch":             func() answer { return w.batch("application/cbor-seq", sequence(payments...)) },
		"PUT /transactions":                   func() answer { return w.putBatch("", payments...) },
	}
	for name, cost := range w.server.DeclaredCosts() {
		send := large[strings.Replace(name, httpapi.BasePath, "", 1)]
		switch {
		case cost != httpapi.BySize && send != nil:
			t.Errorf("%s has a large request in this test, but its cost is not bySize", name)
		case cost != httpapi.BySize:
		case send == nil:
			t.Errorf("%s costs bySize, and has no large request: add one to this test", name)
		case w.costOf(func() { send().is(http.StatusOK, nil) }) <= 1:
			t.Errorf("%s costs bySize, but a large request counts as one: call Server.charge in its handler", name)
		}
	}
}

func TestTheGoClientCallsEveryOperation(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	raw := w.Transfer(1, 5)

	requests := make(chan *http.Request, 1000)
	web := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		requests <- httptest.NewRequest(r.Method, r.URL.String(), http.NoBody)
		w.server.Handler().ServeHTTP(rw, r)
	}))
	defer web.Close()
	c, err := client.New(web.URL, web.Client())
	require.NoError(t, err)

	// Only the requests matter here. Other tests check the results.
	ctx := t.Context()
	c.Ping(ctx)
	c.Node(ctx)
	c.Attest(ctx, make([]byte, chain.NonceBytes))
	c.Genesis(ctx)
	c.Status(ctx)
	c.Peers(ctx)
	c.Recovery(ctx, false)
	c.Blocks(ctx, "", 0)
	c.Block(ctx, "1")
	c.RawBlock(ctx, 1, 0)
	c.Draw(ctx, "1", nil)
	c.BlockProof(ctx, "1")
	c.RawBlocks(ctx, 1)
	c.RawState(ctx, 1)
	c.Events(ctx, nil, "", 0)
	c.Account(ctx, w.Spare, false)
	c.StakeOf(ctx, w.Spare)
	c.History(ctx, w.Spare, nil)
	c.Tickets(ctx, w.Spare, []uint64{chain.FirstTicket})
	c.Ticket(ctx, w.Spare, chain.FirstTicket, false)
	c.Invoices(ctx, []chain.Hash{{1}}, w.Spare, chain.Tag{})
	c.InvoicePayment(ctx, chain.Hash{1})
	c.AssetByNumber(ctx, 1, false)
	c.Entries(ctx, api.EntryQuery{})
	c.Balances(ctx, api.BalanceQuery{})
	c.Validators(ctx, 0)
	c.Stake(ctx, "", 0)
	c.Rules(ctx)
	c.Submit(ctx, raw)
	c.SubmitBatch(ctx, [][]byte{raw})
	c.Pool(ctx, "", 0)
	c.PutBatch(ctx, [][]byte{raw}, 0)
	c.Transaction(ctx, chain.Hash{1})
	c.Put(ctx, raw, 0)
	c.Proof(ctx, chain.Hash{1})

	called := map[string]bool{"GET /openapi.json": true} // it is for browsers and code generators
	for len(requests) > 0 {
		if route, _, err := w.find(<-requests); err == nil {
			called[route.Method+" "+route.Path] = true
		}
	}
	for _, operation := range operations(t) {
		if !called[operation] {
			t.Errorf("%s is not called by the Go client: add a method to node/httpapi/client, and call it in this test", operation)
		}
	}
}

func TestTheManualNamesEveryPath(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/api.md")
	require.NoError(t, err)

	// The page leaves these to openapi.yaml.
	omitted := []string{
		"/openapi.json", "/recovery", "/raw/blocks", "/raw/state", "/blocks/{id}/raw", "/blocks/{id}/proof",
		"/accounts/{address}/stake", "/accounts/{address}/transactions",
	}
	for _, operation := range operations(t) {
		_, path, _ := strings.Cut(operation, " ")
		mention := regexp.MustCompile("[` ]" + regexp.QuoteMeta(strings.TrimSuffix(path, "/")) + "/?[`?]")
		if !mention.Match(page) && !slices.Contains(omitted, path) {
			t.Errorf("%s is not in docs/api.md: add it to the table of requests", operation)
		}
	}
}
