package httpapi_test

import (
	"context"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// meanwhile is a chain on which something happens as soon as a request begins to wait.
type meanwhile struct {
	*httpapitest.Solo
	happen func()
}

func (m meanwhile) Chain() httpapi.Chain { return m }

func (m meanwhile) WaitBlock(ctx context.Context, height uint64) error {
	m.happen()
	if m.Tip() < height {
		return context.DeadlineExceeded
	}
	return m.Solo.WaitBlock(ctx, height)
}

func (m meanwhile) WaitFinal(ctx context.Context, id chain.Hash) error {
	m.happen()
	if tx, err := m.Tx(ctx, id); err != nil || !tx.Final {
		return context.DeadlineExceeded
	}
	return nil
}

// whileWaiting makes each wait for a block or a transaction call happen, and time out at once if that was not enough.
func (w *world) whileWaiting(opts httpapi.Options, happen func()) {
	w.t.Helper()
	w.serveBackend(meanwhile{w.Solo, happen}, opts)
}

func (a answer) hasHeader(name, want string) {
	a.t.Helper()
	if got := a.header.Get(name); got != want {
		a.t.Errorf("%s is %q, want %q", name, got, want)
	}
}

// isBehind checks the answer of a node that has not reached a height.
func (a answer) isBehind(minHeight, height float64) {
	a.t.Helper()
	e := a.fails(api.CodeUnavailable)
	if e.Details["minHeight"] != minHeight || e.Details["height"] != height {
		a.t.Errorf("details %v, want minHeight %v and height %v", e.Details, minHeight, height)
	}
	a.hasHeader("Retry-After", "1")
	a.hasHeader("Connection", "close")
}

func idOf(raw []byte) string { return chain.Sum(chain.BodyOf(raw)).String() }

func TestEveryResponseDescribesTheNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{
		Tokens: httpapitest.Tokens(), CORSOrigins: []string{"*"}, Limits: httpapi.Limits{Rate: 1e-9, Burst: 3},
	})
	w.Forge()

	for _, step := range []struct {
		path string
		code int
	}{{"/ping", 200}, {"/status?minHeight=x", 400}, {"/blocks/1", 401}, {"/status", 429}} {
		request := httptest.NewRequest(http.MethodGet, httpapi.BasePath+step.path, http.NoBody)
		request.Header.Set("Origin", "https://shop.example")
		recorder := httptest.NewRecorder()
		w.server.Handler().ServeHTTP(recorder, request)

		a := answer{t: t, code: recorder.Code, header: recorder.Header()}
		a.is(step.code, nil)
		for name, want := range map[string]string{
			api.HeaderGenesisHash: w.GenesisHash().String(), api.HeaderFinalHeight: "1", api.HeaderSynced: "true",
		} {
			a.hasHeader(name, want)
			if !strings.Contains(a.header.Get("Access-Control-Expose-Headers"), name) {
				t.Errorf("%s: pages cannot read %s", step.path, name)
			}
		}
	}
}

func TestANodeWithoutAChainDoesNotDescribeItself(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.State = api.StateAwaitingGenesis

	w.get("/node").hasHeader(api.HeaderGenesisHash, "")
	w.get("/status?minHeight=1").fails(api.CodeAwaitingGenesis)
}

func TestARequestWaitsForItsMinHeight(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.whileWaiting(httpapi.Options{}, func() { w.Forge() })

	var account api.Account
	a := w.get("/accounts/" + w.Spare.String() + "?minHeight=1")
	a.is(http.StatusOK, &account)
	a.hasHeader(api.HeaderFinalHeight, "1")
	if account.Height != 1 {
		t.Errorf("the account is of height %d, want 1", account.Height)
	}

	w.get("/events?minHeight=1").is(http.StatusOK, nil)
	w.get("/accounts/"+w.Spare.String()+"/transactions?minHeight=0").is(http.StatusOK, nil)
}

func TestEveryPathWithMinHeightRefusesBelowIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.whileWaiting(httpapi.Options{}, func() {})
	raw := w.Transfer(1, 5)
	body := `{"transaction":"` + hex.EncodeToString(raw) + `"}`
	doc, _ := spec()
	fill := strings.NewReplacer("{id}", idOf(raw), "{address}", w.Spare.String())

	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			documented := operation.Parameters.GetByInAndName("query", api.ParamMinHeight) != nil
			a := w.ask(method, httpapi.BasePath+fill.Replace(path)+"?minHeight=7", body, false)
			if documented {
				a.isBehind(7, 0)
			} else if a.code == http.StatusServiceUnavailable {
				t.Errorf("%s %s takes minHeight, and openapi.yaml does not say so", method, path)
			}
		}
	}
	if pool := w.Pool(0, 1); pool.Total != 0 {
		t.Error("a refused request submitted its transaction")
	}
}

func TestMinHeightMustBeOneHeight(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	for _, value := range []string{"", "-1", "1.5", "latest", "18446744073709551616", "0&minHeight=9"} {
		w.ask(http.MethodGet, httpapi.BasePath+"/status?minHeight="+value, "", false).fails(api.CodeBadParameter)
	}
}

func TestWaitingForMinHeightTakesASlot(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.whileWaiting(httpapi.Options{Limits: httpapi.Limits{Waiters: 1}}, func() {
		w.get("/status?minHeight=1").fails(api.CodeTooManyWaiters)
		w.get("/status?minHeight=0").is(http.StatusOK, nil)
	})

	w.get("/status?minHeight=1").isBehind(1, 0)
}

func TestANodeThatStopsBeingSyncedDuringAWaitSaysSo(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	w.whileWaiting(httpapi.Options{}, func() { w.CutOff = true })

	w.get("/transactions/"+chain.Sum(nil).String()+"?wait=final").hasHeader(api.HeaderSynced, "false")
}

func TestWaitingForATransactionThatTheNodeHasNotSeen(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		arrives, forged bool
		code            string
	}{
		"it becomes final":  {arrives: true, forged: true},
		"it only arrives":   {arrives: true, code: api.CodeWaitTimeout},
		"it does not exist": {code: api.CodeTxNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, httpapi.Options{})
			raw := w.Transfer(1, 5)
			w.whileWaiting(httpapi.Options{}, func() {
				if tc.arrives {
					_, _ = w.Submit(t.Context(), raw) // a refusal shows in the answer
				}
				if tc.forged {
					w.Forge()
				}
			})

			a := w.get("/transactions/" + idOf(raw) + "?wait=final")
			if tc.code == "" {
				a.is(http.StatusOK, nil)
			} else {
				a.fails(tc.code)
			}
		})
	}
}
