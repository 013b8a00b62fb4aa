package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const invoicesPath = "/invoices/read"

func (w *world) readInvoices(q api.InvoiceQuery) answer {
	w.t.Helper()
	body, err := json.Marshal(q)
	require.NoError(w.t, err)
	return w.ask(http.MethodPost, httpapi.BasePath+invoicesPath, string(body), true)
}

// invoice is what [world.bill] pays.
func (w *world) invoice(memo string) chain.Hash {
	return chain.InvoiceOf(w.Faucet.Public(), w.Spare, chain.POS, chain.Reference([]byte(memo)))
}

// bills is a deal of the faucet with a part for each memo.
func (w *world) bills(memos ...string) chain.Tx {
	var parts []chain.Part
	for _, memo := range memos {
		parts = append(parts, chain.Part{From: w.Faucet.Public(), To: w.Spare, Amount: 5, Memo: []byte(memo)})
	}
	return httpapitest.Deal(parts...)
}

func TestOneReadSaysWhenEachInvoiceWasPaidAndWhetherANameOwnsIt(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	first := w.include(w.name("ours").Single(w.bill("INV-1")))
	second := w.include(w.name("theirs").Single(w.bill("INV-2")), w.bill("INV-3"))
	w.Prune(second)

	invoices := []chain.Hash{w.invoice("INV-1"), w.invoice("INV-2"), w.invoice("INV-3"), w.invoice("INV-4")}
	for _, c := range []struct {
		from      chain.Address
		name      chain.Tag
		ownsFirst bool
	}{
		{w.Faucet.Public(), w.name("ours").Tag(), true},
		{w.Spare, w.name("ours").Tag(), false},
		{w.Faucet.Public(), chain.Tag{}, false},
	} {
		want := &api.InvoiceBatch{Height: second, Invoices: []api.Invoice{
			{Invoice: invoices[0], PaidAt: first, Owned: c.ownsFirst},
			{Invoice: invoices[1], PaidAt: second}, {Invoice: invoices[2], PaidAt: second}, {Invoice: invoices[3]},
		}}
		if got, err := w.client().Invoices(t.Context(), invoices, c.from, c.name); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("for %s of %s: got %+v, %v, want %+v", c.name, c.from, got, err, want)
		}
	}
}

func TestTheLargestReadOfInvoicesPassesAServerAndTheClient(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	var invoices []chain.Hash
	for i := range 256 {
		invoices = append(invoices, w.invoice(fmt.Sprint(i)))
	}

	got, err := w.client().Invoices(t.Context(), invoices, w.Faucet.Public(), w.name("run").Tag())
	if err != nil || len(got.Invoices) != len(invoices) {
		t.Fatalf("got %+v, %v", got, err)
	}
	_, err = w.client().Invoices(t.Context(), append(invoices, chain.Hash{}), w.Faucet.Public(), chain.Tag{})
	if client.Code(err) != api.CodeBadRequest {
		t.Errorf("one more: got %v, want %s", err, api.CodeBadRequest)
	}
}

func TestAWrongReadOfInvoicesIsRefused(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	one := fmt.Sprintf(`"invoices":["%s"]`, chain.Hash{1})
	for _, fields := range []string{
		``, `"invoices":[]`, `"invoices":["17"]`, one + `,"payer":1`,
		fmt.Sprintf(`%s,"from":"%s"`, one, w.Spare),
		fmt.Sprintf(`%s,"name":"%s"`, one, chain.Tag{1}),
		fmt.Sprintf(`%s,"from":"%s","name":"INV-7"`, one, w.Spare),
	} {
		w.post(invoicesPath, "{"+fields+"}").fails(api.CodeBadRequest)
	}
}

// eachRivalOfAnInvoice calls test with a transaction whose second payment is the invoice INV-7, and the code of its refusal.
func eachRivalOfAnInvoice(t *testing.T, test func(w *world, rival []byte, code chain.RefusalCode)) {
	for form, code := range map[string]chain.RefusalCode{
		"name": chain.RefusedInvoicePaid, "ticket": chain.RefusedNotEntitled, "nonce": chain.RefusedNotEntitled,
	} {
		t.Run("with a "+form, func(t *testing.T) {
			t.Parallel()
			w := newVersion4World(t)
			tx := w.bills("INV-6", "INV-7")
			switch form {
			case "name":
				tx = w.name("second").Single(tx)
			case "ticket":
				tx.Nonce = chain.FirstTicket
			}
			tx.ValidUntil = w.Tip() + 2
			test(w, w.approve(tx), code)
		})
	}
}

func (w *world) payInvoice7() uint64 { return w.include(w.name("first").Single(w.bill("inv-7"))) }

func (w *world) wantPaidAt(route string, got api.ErrorBody, code chain.RefusalCode, height uint64) {
	w.t.Helper()
	delete(got.Details, "id")
	want := map[string]any{api.DetailPart: 1.0, api.DetailPaidAt: float64(height)}
	if got.Code != string(code) || !reflect.DeepEqual(got.Details, want) {
		w.t.Errorf("%s: got %+v, want %s with %v", route, got, code, want)
	}
}

func TestEveryRouteNamesThePartAndTheHeightOfAPaidInvoice(t *testing.T) {
	t.Parallel()
	eachRivalOfAnInvoice(t, func(w *world, rival []byte, code chain.RefusalCode) {
		height := w.payInvoice7()
		w.wantPaidAt("PUT", w.put(rival, "").fails(string(code)), code, height)
		w.wantPaidAt("POST", w.post("/transaction/create/", fmt.Sprintf(`{"transaction":"%x"}`, rival)).fails(string(code)), code, height)

		var put struct{ Outcomes []api.ErrorBody }
		require.NoError(w.t, json.Unmarshal(w.putBatch("", rival).body, &put))
		w.wantPaidAt("PUT of a batch", put.Outcomes[0], code, height)

		var posted struct{ Refused []api.ErrorBody }
		require.NoError(w.t, json.Unmarshal(w.batch("application/cbor-seq", sequence(rival)).body, &posted))
		w.wantPaidAt("POST of a batch", posted.Refused[0], code, height)

		_, err := w.client().Put(w.t.Context(), rival, 0)
		if got, ok := client.PaidAt(err); !ok || got != height || !client.Refused(err) {
			w.t.Errorf("the client reads the height %d from %v, want a refusal with %d", got, err, height)
		}
	})
}

// overtaken pays the invoice INV-7 in a block once a request waits for its transaction.
type overtaken struct {
	*httpapitest.Solo
	w *world
}

func (o overtaken) Chain() httpapi.Chain { return o }

func (o overtaken) WaitFinal(ctx context.Context, id chain.Hash) error {
	return o.Solo.WaitFinal(&onWait{Context: ctx, do: func() { o.w.payInvoice7() }}, id)
}

// onWait calls a function when somebody begins to wait for the end of the context.
type onWait struct {
	context.Context
	once sync.Once
	do   func()
}

func (c *onWait) Done() <-chan struct{} {
	c.once.Do(c.do)
	return c.Context.Done()
}

func TestAWaitEndsWithTheRefusalWhenABlockPaysTheInvoice(t *testing.T) {
	t.Parallel()
	for route, wait := range map[string]func(*world, []byte) answer{
		"PUT": func(w *world, raw []byte) answer { return w.put(raw, "?wait=final") },
		"POST": func(w *world, raw []byte) answer {
			return w.post("/transaction/create/?wait=final", fmt.Sprintf(`{"transaction":"%x"}`, raw))
		},
	} {
		t.Run(route, func(t *testing.T) {
			t.Parallel()
			eachRivalOfAnInvoice(t, func(w *world, rival []byte, code chain.RefusalCode) {
				w.serveBackend(overtaken{w.Solo, w}, httpapi.Options{})
				refusal := wait(w, rival).fails(string(code))
				w.wantPaidAt(route, refusal, code, w.Tip())
			})
		})
	}
}

func TestTheRefusalForAPaidInvoiceOutlastsPruningUntilTheExpiry(t *testing.T) {
	t.Parallel()
	eachRivalOfAnInvoice(t, func(w *world, rival []byte, code chain.RefusalCode) {
		height := w.payInvoice7()
		w.Prune(height)
		w.wantPaidAt("PUT", w.put(rival, "").fails(string(code)), code, height)

		w.Forge()
		w.Prune(height + 1)
		w.wantOutcome(rival, api.OutcomeExpired, true)
	})
}

func TestAPaymentFromBeforeTheSwitchStaysFinalWhenANamePaysItsInvoice(t *testing.T) {
	t.Parallel()
	w := newVersion3World(t)
	early := w.approve(w.bill("INV-7"))
	w.Commit(early)
	w.UpgradeToVersion4()
	w.payInvoice7()

	w.wantOutcome(early, api.OutcomeFinal, false)
	w.wantFinalInBatch(early)
}

func TestAPaidInvoiceIsReportedWithItsEarlierPaymentWhileANodeHasTheBlock(t *testing.T) {
	t.Parallel()
	w := newVersion4World(t)
	height := w.include(w.bill("INV-0"), w.name("theirs").Single(w.bills("INV-1", "INV-2", "inv-1")))
	ours := w.name("ours").Single(w.bills("INV-2", "INV-3", "INV-1"), 0)
	ours.From = w.Faucet.Public()

	paid, err := w.client().PaidInvoices(t.Context(), &ours)
	require.NoError(t, err)
	if want := []client.PaidInvoice{{Part: 2, Invoice: w.invoice("INV-1"), PaidAt: height}}; !reflect.DeepEqual(paid, want) {
		t.Fatalf("got %+v, want %+v", paid, want)
	}

	w.client().FindEarlier(t.Context(), &paid[0])
	if got := paid[0].Earlier; got == nil || got.Id != w.TxAt(height, 1).Tx.ID() || got.Amount != 10 || got.Time.IsZero() {
		t.Errorf("the earlier payment is %+v, want both parts of the second transaction", got)
	}

	w.get("/invoices/" + w.invoice("INV-3").String() + "/payment").fails(api.CodeNotFound)
	w.get("/invoices/INV-1/payment").fails(api.CodeBadParameter)
	w.Prune(w.Forge())
	w.get("/invoices/" + w.invoice("INV-1").String() + "/payment").fails(api.CodePruned)
}
