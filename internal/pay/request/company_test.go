package request_test

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// company is Acme of a market, whose node makes every transaction final before it answers.
type company struct {
	*httpapitest.Market
	t       *testing.T
	solo    *httpapitest.Solo
	url     string
	engine  *payer.Engine
	tracker *request.Tracker

	terms       payer.Terms // of proposals
	gets, puts  atomic.Int64
	beforeGet   func(count int64) // may be nil
	afterPut    func(count int64) // may be nil
	lacksBatch  bool
	holdsBlocks bool
}

func newCompany(t *testing.T) *company {
	t.Helper()
	c := &company{t: t, solo: httpapitest.New(t)}
	c.Market = c.solo.Trade()
	c.solo.UpgradeToVersion4()
	c.terms.Signer = &payer.Signer{Account: c.Acme.Address}

	server, err := httpapi.New(c.solo, httpapi.Options{})
	c.must(err)
	handler := server.Handler()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.serve(handler, w, r) }))
	t.Cleanup(web.Close)

	c.url = web.URL
	c.connect(c.url)
	return c
}

func (c *company) connect(urls ...string) {
	nodes, err := client.NewFailover(nil, urls...)
	c.must(err)
	c.t.Cleanup(nodes.Close)
	c.engine, err = payer.Connect(c.t.Context(), payer.Config{Nodes: nodes, Outbox: payer.Outbox{None: true}}, payer.Subject{})
	c.must(err)
	c.restart()
}

func (c *company) serve(node http.Handler, w http.ResponseWriter, r *http.Request) {
	if c.lacksBatch && strings.HasSuffix(r.URL.Path, "/tickets") {
		http.NotFound(w, r)
		return
	}
	if r.Method != http.MethodPut {
		if count := c.gets.Add(1); c.beforeGet != nil {
			c.beforeGet(count)
		}
		node.ServeHTTP(w, r)
		return
	}

	r.URL.RawQuery = "" // the node must not wait for the block that is forged below
	answer := httptest.NewRecorder()
	node.ServeHTTP(answer, r)
	if !c.holdsBlocks && strings.Contains(answer.Body.String(), `"pending"`) {
		c.solo.Forge()
		if count := c.puts.Add(1); c.afterPut != nil {
			c.afterPut(count)
		}
	}
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	w.Write(answer.Body.Bytes())
}

// restart forgets all that the process knows.
func (c *company) restart() { c.tracker = request.NewTracker(c.engine, time.Minute) }

func (c *company) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// rows are payments of one cent to the worker, with the memos from first to last.
func (c *company) rows(first, last int) (rows []payroll.Row) {
	for n := first; n <= last; n++ {
		rows = append(rows, payroll.Row{
			Line: len(rows) + 1, To: c.Worker.Address.String(), Amount: "0.01", Asset: httpapitest.Euro, Memo: strconv.Itoa(n),
		})
	}
	return rows
}

func (c *company) tryRun(name string, rows []payroll.Row) (*request.Request, error) {
	run, err := payroll.Plan(c.t.Context(), payroll.Job{
		Name: name, Terms: c.terms, Engine: c.engine, Assets: amounts.NewCatalog(c.engine.Nodes()),
		ReadAddress: chain.ParseAddress, Timeout: time.Minute,
	}, rows)
	if err != nil {
		return nil, err
	}
	return request.ProposeRun(c.t.Context(), run)
}

func (c *company) run(name string, rows []payroll.Row) *request.Request {
	c.t.Helper()
	r, err := c.tryRun(name, rows)
	c.must(err)
	return r
}

// nameless returns an unsigned run under a name, without the field, as releases up to 0.11.0 wrote it.
func (c *company) nameless(name string, rows []payroll.Row) *request.Request {
	c.t.Helper()
	files := c.run("model", rows).Files()
	for i, file := range files {
		file.Tx.Nonce, file.Tx.Name = settlement.NameOf(file.Genesis, name).DealTicket(i), nil
	}
	r, err := request.New(name, files...)
	c.must(err)
	return r
}

func (c *company) single(name string, tx chain.Tx) *request.Request {
	c.t.Helper()
	tx.From = c.Acme.Address
	r, err := request.Propose(c.t.Context(), c.engine, payer.Order{Name: name, Tx: tx, Expiry: c.terms.Expiry})
	c.must(err)
	return r
}

func (c *company) cancellation(r *request.Request) *request.Request {
	c.t.Helper()
	cancellation, err := c.tracker.ProposeCancellation(c.t.Context(), r, payer.Terms{})
	c.must(err)
	return c.approved(cancellation, c.Alice, c.Bob)
}

// open reads a request from its text, as another process would.
func (c *company) open(r *request.Request, copies ...*request.Request) *request.Opened {
	c.t.Helper()
	read, err := request.Parse(r.Marshal())
	c.must(err)
	o, err := c.tracker.Open(c.t.Context(), read, copies...)
	c.must(err)
	return o
}

func (c *company) approved(r *request.Request, by ...httpapitest.Party) *request.Request {
	c.t.Helper()
	o := c.open(r)
	for _, person := range by {
		signing, err := o.Prepare(c.t.Context(), "run.json", "", payer.Terms{Signer: payer.KeySigner(person.Key, c.Acme.Address)})
		c.must(err)
		c.must(signing.Approve(c.t.Context()))
	}
	return o.Request()
}

func (c *company) send(ctx context.Context, r *request.Request, want payer.Outcome) {
	c.t.Helper()
	got := payer.Paid
	err := c.open(r).Send(ctx, payer.Terms{}, nil)
	if err != nil {
		got = c.engine.Classify(err, payer.Subject{}).Outcome
	}
	if got != want {
		c.t.Fatalf("sending %s: got %s (%v), want %s", r.Name(), got, err, want)
	}
}

// sendUntil sends a request, and ends the process when some of its submissions are final. The deals after the first
// share one, unless they are nameless.
func (c *company) sendUntil(r *request.Request, puts int64) {
	c.t.Helper()
	ctx, crash := context.WithCancel(c.t.Context())
	defer crash()
	last := c.puts.Load() + puts
	c.afterPut = func(count int64) {
		if count == last {
			crash()
		}
	}
	c.send(ctx, r, payer.Unknown)
	c.restart()
}

func (c *company) is(r *request.Request, status string, paidRows int) {
	c.t.Helper()
	if o := c.open(r); o.Status != status || o.PaidRows != paidRows {
		c.t.Fatalf("%s is %s with %d paid rows, want %s with %d", r.Name(), o.Status, o.PaidRows, status, paidRows)
	}
}

// hasPaid checks how many cents the worker has received since the market's history.
func (c *company) hasPaid(cents int) {
	c.t.Helper()
	c.solo.Forge()
	query := api.BalanceQuery{Accounts: []chain.Address{c.Worker.Address}, Assets: []string{httpapitest.Euro}}
	page, err := c.engine.Nodes().Balances(c.t.Context(), query)
	c.must(err)
	if got := int(page.Balances[0].Amount) - 7000; got != cents {
		c.t.Fatalf("the worker has received %d cents, want %d", got, cents)
	}
}

// dropAlice is the signed change of Acme's keys to two of Bob and Carol.
func (c *company) dropAlice() []byte {
	board, err := chain.NewKeys(2, 2, c.Bob.Address, c.Carol.Address)
	c.must(err)
	change := chain.Tx{Kind: chain.TxKeys, Nonce: chain.FirstTicket + 1, To: c.Acme.Address, Payload: chain.KeysPayload(2, board)}
	return c.solo.Approve(change, c.Bob.For(c.Acme), c.Carol.For(c.Acme))
}
