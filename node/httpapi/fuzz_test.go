package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// untouched keeps a fuzz target from being touched while it runs: it does no more than clean up.
type untouched struct{ testing.TB }

func (untouched) Helper()                           {}
func (untouched) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

// requests is an API without the check of each answer against the specification, which costs more than the answer. contentType is that of
// the bodies.
func requests(t testing.TB, contentType string) (w *world, ask func(method, target, body string) *httptest.ResponseRecorder) {
	w = newWorld(untouched{t}, httpapi.Options{Limits: httpapi.Limits{Rate: -1}})
	w.Forge()
	h := w.server.Handler()
	return w, func(method, target, body string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(method, "/", strings.NewReader(body))
		path, query, _ := strings.Cut(target, "?")
		r.Header.Set("Content-Type", contentType)
		r.URL.Path, r.URL.RawQuery = httpapi.BasePath+path, query
		rec := httptest.NewRecorder()
		h.ServeHTTP(rec, r)
		return rec
	}
}

// sane fails on an answer that no request may get.
func sane(t *testing.T, what string, rec *httptest.ResponseRecorder) {
	t.Helper()
	if rec.Code >= 500 {
		t.Fatalf("%s: %d: %s", what, rec.Code, rec.Body)
	}
	if rec.Code < 400 {
		return
	}
	var e api.Error
	if err := json.Unmarshal(rec.Body.Bytes(), &e); err != nil || e.Error.Code == "" {
		t.Fatalf("%s: %d is not the error shape: %s", what, rec.Code, rec.Body)
	}
}

// bodyReader is the way of a request body through the whole API. What it costs
// in addition to the body is the answer, the log line and the router: they do not grow.
func bodyReader(t testing.TB) hostile.Reader {
	w, ask := requests(t, "")
	raw := w.Transfer(1, 5)
	return hostile.Reader{
		Name: "transaction in a body", Spoil: hostile.SpoilJSON,
		Samples: [][]byte{[]byte(fields(t, raw, nil)), fmt.Appendf(nil, `{"transaction":"%x"}`, raw)},
		// json.Decoder and io.ReadAll copy their buffers as they double: what is in memory
		// at once is less than half. Bodies are capped at 64 KiB.
		Factor: 32, Fixed: 64 << 10,
		Read: func(b []byte) (any, error) {
			rec := ask(http.MethodPost, "/transaction/create", string(b))
			if rec.Code >= 500 {
				panic(fmt.Sprintf("status %d: %s", rec.Code, rec.Body))
			}
			if rec.Code >= 400 {
				return nil, fmt.Errorf("status %d", rec.Code)
			}
			return nil, nil
		},
	}
}

func TestBodiesHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	r := bodyReader(t)
	// The pool takes an honest transaction once.
	r.Read = func(read func([]byte) (any, error), honest map[string]bool) func([]byte) (any, error) {
		return func(b []byte) (any, error) {
			v, err := read(b)
			if honest[string(b)] {
				return v, nil
			}
			return v, err
		}
	}(r.Read, map[string]bool{string(r.Samples[0]): true, string(r.Samples[1]): true})
	r.Check(t)
}

// targets are all that can be asked for without a body.
var targets = []string{
	"/ping", "/node", "/status", "/peers", "/genesis", "/openapi.json", "/docs",
	"/blockchain?cursor=1&limit=5", "/blocks/latest", "/blocks/1", "/blocks/1/raw", "/blocks/1/draw?round=2",
	"/transactions/", "/transactions/1/proof", "/transaction/transaction_pool?cursor=x&limit=2", "/accounts/%s?proof=true", "/accounts/%s/transactions?cursor=1&limit=2",
	"/validators?height=1", "/stake?cursor=pos1&limit=2",
	"/entries?accounts=%s&asset=POS,EURB.1.0&order=desc&limit=2", "/entries?cursor=now&since=2026-01-01T00:00:00Z", "/balances?cursor=%s",
	"/assets/EURB.3.0?proof=true", "/assets/196608", "/accounts/%s/tickets/4503599627370496?proof=true",
	"/accounts/%s/transactions?kinds=all", "/balances?asset=*&cursor=%s~196608", "/entries?asset=EURB.3.0,BOLT.4.0",
	"/accounts/%s/tickets?tickets=4503599627370496,4503599627370497",
	"/accounts/%s/tickets/4503599627370496?proof=true&name=9b8c7d6e5f4a3b2c1d0e9f8a7b6c5d3f",
}

// FuzzTargets asks for any path and query: never a fault of the server, and what
// is refused is refused in the shape of the API.
func FuzzTargets(f *testing.F) {
	w, ask := requests(f, "")
	w.Upgrade()
	euro, _ := w.Issue(w.Faucet, "EURB", 2, chain.ControlNone)
	mint := httpapitest.Deal(chain.Part{From: w.Faucet.Public(), To: w.Spare, Asset: euro, Amount: 1})
	mint.Nonce = chain.FirstTicket
	w.Commit(w.Approve(mint, httpapitest.Signer{Key: w.Faucet}))

	for _, target := range targets {
		f.Add(strings.Replace(target, "%s", chain.Address(w.Faucet.Public()).String(), 1))
	}
	for _, target := range []string{
		"/blocks/18446744073709551616", "/blocks/-1", "/blocks/" + strings.Repeat("0", 64), "/blocks/%2e%2e/draw", "/blocks/1/draw?round=-1",
		"/blockchain?limit=0", "/blockchain?limit=99999999999", "/blockchain?cursor=\x00", "/accounts/pos1", "/validators?height=18446744073709551615",
		"/transactions/" + strings.Repeat("f", 64), "/blockchain?limit=1&limit=2", "/blockchain?;", "/%zz", "//", "/accounts/x?proof=maybe",
	} {
		f.Add(target)
	}
	f.Fuzz(func(t *testing.T, target string) {
		if strings.Contains(target, "wait=") || strings.HasPrefix(strings.Trim(target, "/"), "events") {
			return // waits for a block
		}
		sane(t, fmt.Sprintf("%q", target), ask(http.MethodGet, "/"+strings.TrimPrefix(target, "/"), ""))
	})
}

func TestEveryTargetOfFuzzTargetsIsServed(t *testing.T) {
	t.Parallel()
	w, ask := requests(t, "")
	served := 0
	for _, target := range targets {
		rec := ask(http.MethodGet, strings.Replace(target, "%s", chain.Address(w.Faucet.Public()).String(), 1), "")
		sane(t, target, rec)
		if rec.Code < 400 {
			served++
		}
	}
	if served < 12 {
		t.Errorf("only %d of %d targets are served: the seeds of FuzzTargets are out of date", served, len(targets))
	}
}

// FuzzPutBatch sends any body, and any bytes as a transaction, to PUT /transactions: never a fault of the server.
func FuzzPutBatch(f *testing.F) {
	w, ask := requests(f, "application/json")
	w.Upgrade()
	w.Commit(w.withTicket(0), w.Transfer(1, 5))
	for _, raw := range [][]byte{w.withTicket(0), w.withTicket(1), w.Transfer(1, 5), w.Transfer(2, 5)} {
		f.Add(raw)
		f.Add([]byte(putBatchBody(raw, raw[1:], raw)))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		sane(t, string(b), ask(http.MethodPut, "/transactions", string(b)))
		sane(t, string(b), ask(http.MethodPut, "/transactions", putBatchBody(b)))
	})
}

// FuzzReadInvoices sends any body to the read of invoices: never a fault of the server.
func FuzzReadInvoices(f *testing.F) {
	w, ask := requests(f, "")
	f.Add(fmt.Sprintf(`{"invoices":["%s"],"from":"%s","name":"%s"}`, chain.Hash{1}, w.Spare, chain.Tag{2}))
	f.Add(`{"invoices":[null],"from":null,"name":""}`)
	f.Add(`[]`)
	f.Fuzz(func(t *testing.T, body string) { sane(t, body, ask(http.MethodPost, invoicesPath, body)) })
}

// FuzzAttest is the challenge of the ceremony: the only other body.
func FuzzAttest(f *testing.F) {
	w, ask := requests(f, "")
	w.Ceremony = []byte("secret")
	f.Add(`{"nonce":"` + strings.Repeat("ab", 32) + `"}`)
	f.Add(`{"nonce":"abc"}`)
	f.Add(`{"nonce":null}`)
	f.Add(`[]`)
	f.Fuzz(func(t *testing.T, body string) { sane(t, body, ask(http.MethodPost, "/node/attest", body)) })
}
