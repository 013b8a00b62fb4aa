package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

func (w *world) put(raw []byte, query string) answer {
	w.t.Helper()
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		w.t.Fatal(err)
	}
	url := httpapi.BasePath + "/transactions/" + tx.Tx.ID().String() + query
	return w.ask(http.MethodPut, url, fmt.Sprintf(`{"transaction":"%x"}`, raw), true)
}

func (w *world) outcome(raw []byte, query string) (out api.Outcome) {
	w.t.Helper()
	w.put(raw, query).is(200, &out)
	return out
}

// A payment keeps its transaction until its fate is known: asked ten times, it happens once.
func TestAskingAgainNeverPaysTwice(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	raw := w.Transfer(1, 5_000_000)
	for range 5 {
		if o := w.outcome(raw, ""); o.Status != "pending" || o.PayAgain {
			t.Fatalf("before a block: %+v", o)
		}
	}
	w.Forge()
	for range 5 {
		o := w.outcome(raw, "?wait=final")
		if o.Status != "final" || o.PayAgain || o.Transaction == nil || o.Transaction.Proof == nil || o.Transaction.Height != 1 {
			t.Fatalf("after it: %+v", o)
		}
	}
	var b api.Block
	if w.get("/blocks/1").is(200, &b); b.TxCount != 1 {
		t.Errorf("the block has %d transactions", b.TxCount)
	}
}

func TestAnExpiredPaymentMayBePaidAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	raw := w.Sign(w.Faucet, chain.Tx{Kind: chain.TxTransfer, Nonce: 2, To: w.Spare, Amount: 5, Fee: 1000, ValidUntil: 1}) // nonce 1 never comes
	if o := w.outcome(raw, ""); o.Status != "pending" {
		t.Fatalf("%+v", o)
	}
	w.Forge()
	o := w.outcome(raw, "?proof=true")
	if o.Status != "expired" || !o.PayAgain || o.Height != 1 {
		t.Fatalf("%+v", o)
	}
	if o.Account == nil || o.Account.Proof == nil {
		t.Fatalf("nothing shows that the nonce is unused: %+v", o.Account)
	}
	if proven, err := client.VerifyAccount(w.GenesisHash(), w.set(o.Account.Proof.Height), o.Account); err != nil || proven.Nonce != 0 {
		t.Errorf("the proof shows %+v, %v", proven, err)
	}
}

// With a higher fee the payment has happened; with another receiver and the same nonce it has not.
func TestAReplacedPaymentIsPaidAgainOnlyIfItWasAnother(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		amount   uint64
		payAgain bool
	}{"the fee was raised": {5, false}, "it was cancelled": {1, true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, httpapi.Options{})
			first := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: w.Spare, Amount: 5, Fee: 1000}
			raw := w.Sign(w.Faucet, first)
			if o := w.outcome(raw, ""); o.Status != "pending" {
				t.Fatalf("%+v", o)
			}
			second := first
			second.Amount, second.Fee = c.amount, 2000
			if o := w.outcome(w.Sign(w.Faucet, second), ""); o.Status != "pending" {
				t.Fatalf("the second: %+v", o)
			}
			if o := w.outcome(raw, ""); o.Status != "pending" || o.PayAgain || o.By == nil || o.By.Status != api.Pending {
				t.Fatalf("while the second waits: %+v", o)
			}
			w.Forge()
			if o := w.outcome(raw, "?wait=final"); o.Status != "replaced" || o.PayAgain != c.payAgain || o.By == nil || uint64(o.By.Tx.Fee) != 2000 {
				t.Errorf("%+v", o)
			}
		})
	}
}

func TestWhatIsNotTakenIsAnErrorAndNoOutcome(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.put(w.Transfer(1, 5_000*chain.UnitsPerPOS), "").fails("insufficient_balance")
	raw := w.Transfer(1, 5)
	url := httpapi.BasePath + "/transactions/" + chain.Sum(nil).String()
	w.ask(http.MethodPut, url, fmt.Sprintf(`{"transaction":"%x"}`, raw), true).fails("bad_parameter")
	if w.outcome(raw, "?wait=final&timeout=10ms").Status != "pending" {
		t.Error("a wait that has timed out is not an error: the transaction still waits")
	}
}

func TestTheHistoryOfAnAccountComesInPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	for n := uint64(1); n <= 5; n++ {
		w.post("/transaction/create/", fmt.Sprintf(`{"transaction":"%x"}`, w.Transfer(n, n))).is(202, nil)
	}
	w.Forge()
	path := "/accounts/" + chain.Address(w.Faucet.Public()).String() + "/transactions"
	var page api.HistoryPage
	w.get(path+"?order=asc&limit=3&direction=out").is(200, &page)
	if len(page.Transactions) != 3 || page.Next == nil || page.Transactions[0].Tx.Nonce != 1 {
		t.Fatalf("%+v", page)
	}
	next := *page.Next
	page = api.HistoryPage{}
	w.get(path+"?order=asc&limit=3&cursor="+next).is(200, &page)
	if len(page.Transactions) != 2 || page.Next != nil || page.Transactions[1].Tx.Nonce != 5 || page.Height != 1 {
		t.Fatalf("%+v", page)
	}
	w.get(path+"?direction=in").is(200, &page)
	if len(page.Transactions) != 0 {
		t.Errorf("payments to the faucet: %+v", page)
	}
	for _, wrong := range []string{"?direction=sideways", "?order=up", "?since=yesterday", "?limit=1000", "?curser=1"} {
		w.ask(http.MethodGet, httpapi.BasePath+path+wrong, "", false).fails("bad_parameter")
	}
}

// overtaking is a chain in which a rival reaches the pool just before each submission.
type overtaking struct {
	*httpapitest.Solo
	rival []byte
}

func (o overtaking) Chain() httpapi.Chain { return o }

func (o overtaking) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	_, _ = o.Solo.Submit(ctx, o.rival)
	return o.Solo.Submit(ctx, raw)
}

func TestARivalThatArrivesDuringTheRequestIsNoRefusal(t *testing.T) {
	t.Parallel()
	solo := httpapitest.New(t)
	server, err := httpapi.New(overtaking{solo, solo.Transfer(1, 6)}, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)
	c, err := client.New(web.URL, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)

	if o, err := c.Put(t.Context(), solo.Transfer(1, 5), 0); err != nil || o.Status != "pending" || o.By == nil {
		t.Errorf("%+v, %v", o, err)
	}
}

func TestAWaitDuringTheCommitAnswersFinal(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	id := w.outcome(w.ticketTransfer(1, 1000), "").Id

	var tx api.Transaction
	w.Stored = func() { w.get("/transactions/"+id.String()+"?wait=final").is(200, &tx) }
	height := w.Forge()

	if tx.Status != api.Final || tx.Height != height {
		t.Errorf("%s at height %d, want final at %d", tx.Status, tx.Height, height)
	}
}
