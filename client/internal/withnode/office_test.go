package withnode_test

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/settlement"
)

// wage is the payment of an office.
var wage = client.Payment{To: mill.Public(), Asset: "POS", Amount: 5}

// office pays from the faucet of a chain that makes a block for every transaction that the office sends.
type office struct {
	t    *testing.T
	solo *httpapitest.Solo
	net  *client.Network
	from chain.Address

	submissions  atomic.Int64
	forgeFirst   atomic.Bool // a block precedes each submission
	hideTickets  atomic.Bool
	onSubmission atomic.Pointer[answerer] // nil: the node answers
}

// answerer answers a request in place of a node.
type answerer func(w http.ResponseWriter, r *http.Request, node http.Handler)

// newChain has protocol version 4, and one empty block.
func newChain(t testing.TB) *httpapitest.Solo {
	solo := httpapitest.New(t)
	solo.UpgradeToVersion4()
	return solo
}

func newOffice(t *testing.T) *office { return officeOn(t, newChain(t)) }

func officeOn(t *testing.T, solo *httpapitest.Solo) *office {
	o := &office{t: t, solo: solo, from: solo.Faucet.Public()}
	node := must(httpapi.New(eager{solo}, httpapi.Options{})).Handler()
	o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPut:
			o.submissions.Add(1)
			if o.forgeFirst.Load() {
				solo.Forge()
			}
			if instead := o.onSubmission.Load(); instead != nil {
				(*instead)(w, r, node)
				return
			}
		case strings.Contains(r.URL.Path, "/tickets"):
			if o.hideTickets.Load() {
				w.WriteHeader(http.StatusBadRequest)
				_, _ = w.Write([]byte(`{"error":{"code":"bad_parameter","message":"not here"}}`))
				return
			}
		}
		node.ServeHTTP(w, r)
	}))
	return o
}

// answerSubmissions gives the next submissions to these answerers, one each, and later ones to the node.
func (o *office) answerSubmissions(answerers ...answerer) {
	var count atomic.Int64
	o.onSubmission.Store(new(answerer(func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		if i := int(count.Add(1)) - 1; i < len(answerers) {
			answerers[i](w, r, node)
			return
		}
		node.ServeHTTP(w, r)
	})))
}

// invent answers with a body, and with the headers of the node.
func invent(w http.ResponseWriter, r *http.Request, node http.Handler, status int, body string) {
	answer := httptest.NewRecorder()
	node.ServeHTTP(answer, httptest.NewRequestWithContext(r.Context(), http.MethodGet, "/api/v1/status", http.NoBody))
	maps.Copy(w.Header(), answer.Header())
	w.Header().Del("Content-Length")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body)
}

// withholding calls a transaction pending, as a node does that is cut off and then restarts.
func (o *office) withholding(w http.ResponseWriter, r *http.Request, node http.Handler) {
	invent(w, r, node, http.StatusOK, fmt.Sprintf(`{"id":%q,"status":"pending","height":%d}`, path.Base(r.URL.Path), o.solo.Tip()))
}

func refusing(code chain.RefusalCode) answerer {
	return func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		invent(w, r, node, http.StatusUnprocessableEntity, fmt.Sprintf(`{"error":{"code":%q,"message":"no"}}`, code))
	}
}

// overtakenBy lets another machine make a transaction final, and then the node answer.
func (o *office) overtakenBy(tx *chain.Tx) answerer {
	return func(w http.ResponseWriter, r *http.Request, node http.Handler) {
		o.commit(tx)
		node.ServeHTTP(w, r)
	}
}

func (o *office) ticket(name string) uint64 { return must(chain.TicketFor(o.net.Genesis(), name)) }

// payment is a nameless transfer to the mill with the ticket of a name, as release 0.11.0 signed it.
func (o *office) payment(name string, amount uint64) *chain.Tx {
	return &chain.Tx{
		Kind: chain.TxTransfer, From: o.from, To: wage.To, Amount: amount,
		Nonce: o.ticket(name), Fee: 1000, ValidUntil: o.solo.Tip() + 100,
	}
}

func (o *office) name(text string) settlement.Name { return settlement.NameOf(o.net.Genesis(), text) }

// named is [office.payment] with the field.
func (o *office) named(name string, amount uint64) *chain.Tx {
	tx := o.payment(name, amount)
	o.name(name).SetSingle(tx, nil)
	return tx
}

// run returns the deals of a run with the field, each of which pays the wage.
func (o *office) run(name string, count int) (deals []*chain.Tx) {
	for range count {
		deals = append(deals, o.payment(name, wage.Amount))
	}
	content := settlement.RunContent(deals)
	for i, deal := range deals {
		o.name(name).SetDeal(deal, i, count, content, nil)
	}
	return deals
}

// cancellation is nameless.
func (o *office) cancellation(name string) *chain.Tx {
	return settlement.TicketCancellation(o.from, o.ticket(name), o.solo.Tip()+100, 1000)
}

func (o *office) sign(tx *chain.Tx) []byte { return o.solo.Sign(o.solo.Faucet, *tx) }

// submit leaves a transaction of another machine in the pool.
func (o *office) submit(tx *chain.Tx) chain.Hash {
	return must(o.solo.Submit(o.t.Context(), o.sign(tx)))
}

// commit makes a transaction of another machine final.
func (o *office) commit(tx *chain.Tx) chain.Hash {
	o.solo.Commit(o.sign(tx))
	return tx.ID()
}

// file is a complete file with the wage, as release 0.11.0 proposed it.
func (o *office) file(name string) *approval.File {
	return o.fileOf(name, o.payment(name, wage.Amount))
}

func (o *office) fileOf(name string, unsigned *chain.Tx) *approval.File {
	tx := new(*unsigned)
	tx.Fee *= tx.Weight(1)
	file := must(approval.New(o.net.Genesis(), tx))
	file.Name = name
	expectError(o.t, file.Sign(o.t.Context(), o.from, o.from, settlement.KeySigner(o.solo.Faucet)), nil)
	return must(approval.Parse(file.Marshal()))
}

func (o *office) deal() client.Deal {
	return client.Deal{For: o.from, Parts: []client.Part{{To: wage.To, Asset: "POS", Amount: wage.Amount}}}
}

func (o *office) pay(name string, box client.Outbox) (*client.Receipt, error) {
	return o.net.Pay(o.t.Context(), o.solo.Faucet, name, wage, box)
}

func (o *office) cancel(name string, box client.Outbox) error {
	return o.net.Cancel(o.t.Context(), client.KeySigner(o.solo.Faucet), name, chain.Address{}, box)
}

func (o *office) approve(file *approval.File) error {
	_, err := o.net.Approve(o.t.Context(), client.KeySigner(o.solo.Faucet), file, client.ApproveOptions{})
	return err
}

func (o *office) lookup(name string) *client.NameState {
	return must(o.net.Lookup(o.t.Context(), o.from, name))
}

// withNonce is the wage with an ordinary nonce, as an outbox of release 0.10.0 can hold it.
func (o *office) withNonce(nonce uint64) *chain.Tx {
	tx := o.payment("any", wage.Amount)
	tx.Nonce = nonce
	return tx
}

// holding is an outbox that has a transaction, which may have been sent.
func (o *office) holding(name string, tx *chain.Tx) *table {
	return &table{rows: map[string][]byte{name: o.sign(tx)}}
}

func (o *office) nonceOf(receipt *client.Receipt) uint64 {
	return must(o.net.Node().Transaction(o.t.Context(), receipt.ID)).Tx.Nonce
}

func (o *office) expectPaid(amount uint64) {
	o.t.Helper()
	if got := balance(o.t, o.solo, wage.To); got != amount {
		o.t.Errorf("the mill has %d, want %d", got, amount)
	}
}

func (o *office) expectNothingSent() {
	o.t.Helper()
	if got := o.submissions.Load(); got != 0 {
		o.t.Errorf("got %d submissions, want none", got)
	}
}

func expectReceipt(t *testing.T, receipt *client.Receipt, err error, id chain.Hash) {
	t.Helper()
	if err != nil || receipt.ID != id {
		t.Errorf("got %+v and %v, want transaction %s", receipt, err, id)
	}
}

// expectOnly fails unless an error is want, and no other kind of result.
func expectOnly(t *testing.T, got, want error) {
	t.Helper()
	expectError(t, got, want)
	for _, kind := range []error{client.ErrOutcomeUnknown, client.ErrCancelled, client.ErrOtherPayment, client.ErrPaid} {
		if kind != want && errors.Is(got, kind) {
			t.Errorf("the error %q is also %q", got, kind)
		}
	}
}

// expectText fails unless there is an error, and it has all of the texts.
func expectText(t *testing.T, got error, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got == nil || !strings.Contains(got.Error(), text) {
			t.Errorf("got the error %v, want one with %q", got, text)
		}
	}
}

// expectRefusal is expectText for an error that is no other kind of result.
func expectRefusal(t *testing.T, got error, texts ...string) {
	t.Helper()
	expectText(t, got, texts...)
	expectOnly(t, got, got)
}
