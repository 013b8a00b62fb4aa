package desk_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

const day = 24 * time.Hour

// office is Acme of a market with its desk. Its node makes every transaction final before it answers.
type office struct {
	*httpapitest.Market
	*desk.Desk
	t      testing.TB
	ctx    context.Context // of the token clerk
	solo   *httpapitest.Solo
	engine *payer.Engine
	dir    string
	isDown atomic.Bool
	isOld  atomic.Bool // the node sends no X-Losses

	hidesInvoices atomic.Bool // reads of invoices fail

	url    string
	node   atomic.Pointer[http.HandlerFunc]
	losses api.Losses

	names     string       // the lines of the address book
	asked     atomic.Int64 // requests to the node
	bookReads atomic.Int64
	copied    uint64 // records that copyRecord has added

	invoiceReads, blockReads atomic.Int64 // among those that were asked
}

func newOffice(t testing.TB) *office {
	t.Helper()
	o := newOfficeOfVersion3(t)
	o.solo.UpgradeToVersion4()
	return o
}

// newOfficeOfVersion3 has the chain on which the releases up to 0.11.0 have written their fixtures.
func newOfficeOfVersion3(t testing.TB) *office {
	t.Helper()
	o := &office{t: t, ctx: as(t, "clerk"), solo: httpapitest.New(t), dir: t.TempDir()}
	o.Market = o.solo.Trade()
	o.names = fmt.Sprintf("The worker,%s\nTotal,%s\n", o.Worker.Address, o.Bank.Address)

	o.useNode(o.solo)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { o.serve(*o.node.Load(), w, r) }))
	t.Cleanup(web.Close)
	o.url = web.URL

	o.connect()
	o.restart()
	return o
}

// useNode puts another node behind the office's URL.
func (o *office) useNode(node httpapi.Backend) {
	server, err := httpapi.New(node, httpapi.Options{})
	o.must(err)
	routes := server.Handler()
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		routes.ServeHTTP(answer, r)
		maps.Copy(w.Header(), answer.Header())
		if o.isOld.Load() {
			w.Header().Del(api.HeaderLosses)
		}
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes())
	})
	o.node.Store(&handler)
}

// connect gives later desks a client that has seen nothing.
func (o *office) connect() {
	patient, err := client.NewFailover(nil, o.url)
	o.must(err)
	o.t.Cleanup(patient.Close)
	nodes := patient.TryingOnce() // so that no test waits for a node that is down
	o.engine, err = payer.Connect(o.t.Context(), payer.Config{Nodes: nodes, Outbox: payer.Outbox{None: true}}, payer.Subject{})
	o.must(err)
}

func as(t testing.TB, token string) context.Context {
	return desk.WithCaller(t.Context(), desk.Caller{ID: "id-of-" + token, Name: token})
}

func (o *office) serve(node http.Handler, w http.ResponseWriter, r *http.Request) {
	o.asked.Add(1)
	switch {
	case strings.HasSuffix(r.URL.Path, "/invoices/read"):
		o.invoiceReads.Add(1)
	case strings.Contains(r.URL.Path, "/blocks/"):
		o.blockReads.Add(1)
	}

	if o.isDown.Load() {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	if o.hidesInvoices.Load() && strings.Contains(r.URL.Path, "/invoices/") {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	if r.Method == http.MethodGet {
		node.ServeHTTP(w, r)
		return
	}

	r.URL.RawQuery = "" // the node must not wait for the block that is forged below
	answer := httptest.NewRecorder()
	node.ServeHTTP(answer, r)
	if strings.Contains(answer.Body.String(), `"pending"`) {
		o.solo.Forge()
	}
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	w.Write(answer.Body.Bytes())
}

// newDesk starts another desk, which knows nothing but its directory.
func (o *office) newDesk(files vfs.FS, dir string) *desk.Desk {
	o.t.Helper()
	directory, err := store.Open(files, dir, o.solo.GenesisHash())
	o.must(err)
	book := func() (*addressbook.Book, error) {
		o.bookReads.Add(1)
		return addressbook.Parse([]byte("name,address\n" + o.names))
	}

	return desk.New(desk.Config{
		Engine: o.engine, Store: directory, Accounts: []chain.Address{o.Acme.Address},
		Book: book, Timeout: time.Minute, Log: slog.New(slog.DiscardHandler),
	})
}

func (o *office) restart() { o.Desk = o.newDesk(vfs.Default, o.dir) }

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// entry returns the result of a call that must succeed.
func (o *office) entry(e *desk.Entry, err error) *desk.Entry {
	o.t.Helper()
	o.must(err)
	return e
}

// failure returns the error of a call.
func failure(_ *desk.Entry, err error) error { return err }

// refused fails the test unless a caller sees an error with a code and some words.
func (o *office) refused(err error, code string, says ...string) {
	o.t.Helper()
	if err == nil {
		o.t.Fatalf("the call has succeeded, want %s", code)
	}
	seen := desk.ErrorOf(err)
	if seen.Code != code || strings.Contains(seen.Message, o.dir) {
		o.t.Fatalf("got %s: %s (%v); want %s, without a path", seen.Code, seen.Message, err, code)
	}
	for _, words := range says {
		if !strings.Contains(seen.Message, words) {
			o.t.Errorf("%q is missing from: %s", words, seen.Message)
		}
	}
}

// invoice pays euros to the worker.
func (o *office) invoice(name, amount string) desk.Payment {
	return desk.Payment{From: o.Acme.Address, Name: name, To: "The worker", Amount: amount, Asset: httpapitest.Euro, Memo: name}
}

func (o *office) propose(name string) *desk.Entry {
	o.t.Helper()
	return o.entry(o.ProposePayment(o.ctx, o.invoice(name, "1")))
}

// payroll pays a cent to the worker in each row.
func (o *office) payroll(name string, rows int) desk.Payroll {
	csv := []byte("to,amount,memo\n")
	for row := range rows {
		csv = fmt.Appendf(csv, "The worker,0.01,row %d\n", row+1)
	}
	return desk.Payroll{From: o.Acme.Address, Name: name, CSV: csv, Asset: httpapitest.Euro, AllowNoMemo: true}
}

// made returns an unsigned request that no desk has.
func (o *office) made(name string, expiry payer.Expiry, parts ...chain.Part) *request.Request {
	o.t.Helper()
	tx := chain.Tx{From: parts[0].From}
	payer.SetPayments(&tx, parts)
	r, err := request.Propose(o.ctx, o.engine, payer.Order{Name: name, Tx: tx, Expiry: expiry})
	o.must(err)
	return r
}

// wage is an unsigned request for a euro to the worker.
func (o *office) wage(name string) *request.Request {
	o.t.Helper()
	return o.made(name, payer.Expiry{}, o.Acme.Gives(o.Worker, 100, o.EuroID, name))
}

// nameless returns a request as the releases up to 0.11.0 have written it, with a deal for each list of payments. A single
// one has the ticket of the name itself.
func (o *office) nameless(name string, deals ...[]chain.Part) *request.Request {
	o.t.Helper()
	var files []*approval.File
	for i, parts := range deals {
		file := &approval.File{Genesis: o.Genesis(), Name: settlement.DealName(name, i)}
		if len(deals) == 1 {
			file.Name = name
		}
		file.Tx = chain.Tx{From: o.Acme.Address, Fee: chain.UnitsPerPOS / 5, ValidUntil: uint64(time.Now().Add(day).UnixMilli())}
		file.Tx.Nonce = settlement.NameOf(file.Genesis, file.Name).Ticket()
		payer.SetPayments(&file.Tx, parts)
		files = append(files, file)
	}
	r, err := request.New(name, files...)
	o.must(err)
	return r
}

// firstDeal is a nameless [office.wage] with the ticket of the first deal of a run.
func (o *office) firstDeal(run string) *request.Request {
	o.t.Helper()
	return o.nameless(settlement.DealName(run, 0), []chain.Part{o.Acme.Gives(o.Worker, 100, o.EuroID, run)})
}

// cents pays the worker one for each memo.
func (o *office) cents(memos ...string) (parts []chain.Part) {
	for _, memo := range memos {
		parts = append(parts, o.Acme.Gives(o.Worker, 1, o.EuroID, memo))
	}
	return parts
}

func (o *office) approval(r *request.Request, by httpapitest.Party) desk.Approval {
	a := desk.Approval{Account: o.Acme.Address, Key: by.Address}
	for _, message := range r.Messages(o.Acme.Address) {
		signature := by.Key.Sign(message)
		a.Signatures = append(a.Signatures, signature[:])
	}
	return a
}

// signed returns a request with approvals for Acme, whether or not they count.
func (o *office) signed(r *request.Request, by ...httpapitest.Party) *request.Request {
	o.t.Helper()
	files := r.Files()
	for _, person := range by {
		for i, signature := range o.approval(r, person).Signatures {
			o.must(files[i].Sign(o.ctx, o.Acme.Address, person.Address, func([]byte) ([]byte, error) { return signature, nil }))
		}
	}
	signed, err := request.New(r.Name(), files...)
	o.must(err)
	return signed
}

func (o *office) tryApproval(e *desk.Entry, by httpapitest.Party) error {
	_, _, err := o.AddSignatures(o.ctx, e.ID, o.approval(e.Opened.Request(), by))
	return err
}

func (o *office) approve(e *desk.Entry, by ...httpapitest.Party) {
	o.t.Helper()
	for _, person := range by {
		o.must(o.tryApproval(e, person))
	}
}

// settle lets the desk send what is complete.
func (o *office) settle() desk.Round {
	o.t.Helper()
	round := o.Settle(o.ctx)
	o.must(round.Err)
	return round
}

// is returns the present entry of a request, which must have a status.
func (o *office) is(e *desk.Entry, status string) *desk.Entry {
	o.t.Helper()
	now := o.entry(o.Get(o.ctx, e.ID))
	if now.Status != status {
		o.t.Fatalf("%s is %s, want %s; the refusal is %q", e.Name, now.Status, status, now.Refusal)
	}
	return now
}

// lists fails the test unless the desk lists these names, with spaces between them.
func (o *office) lists(open, ended string) *desk.Listing {
	o.t.Helper()
	list, err := o.List(o.ctx, 10)
	o.must(err)
	if gotOpen, gotEnded := namesOf(list.Open), namesOf(list.Ended); gotOpen != open || gotEnded != ended {
		o.t.Fatalf("the desk lists %q as open and %q as ended, want %q and %q", gotOpen, gotEnded, open, ended)
	}
	return list
}

func namesOf(entries []*desk.Entry) string {
	var names []string
	for _, e := range entries {
		names = append(names, e.Name)
	}
	return strings.Join(names, " ")
}

// hasPaid checks how many cents the worker has received since the market's history.
func (o *office) hasPaid(cents int) {
	o.t.Helper()
	query := api.BalanceQuery{Accounts: []chain.Address{o.Worker.Address}, Assets: []string{httpapitest.Euro}}
	page, err := o.Nodes().Balances(o.ctx, query)
	o.must(err)
	if got := int(page.Balances[0].Amount) - 7000; got != cents {
		o.t.Fatalf("the worker has received %d cents, want %d", got, cents)
	}
}

// expire forges a block after the expiry of a request.
func (o *office) expire(e *desk.Entry) {
	usual := o.solo.Pace
	o.solo.Pace += e.ValidUntil - min(e.ValidUntil, o.solo.View().Time)
	o.solo.Forge()
	o.solo.Pace = usual
}

// files returns the paths in the directory of a request that match a pattern.
func (o *office) files(e *desk.Entry, pattern string) []string {
	paths, _ := filepath.Glob(filepath.Join(o.dir, o.solo.GenesisHash().String(), e.ID.String(), pattern))
	return paths
}
