package explorer_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
)

const txState = `document.querySelector("#status strong")?.textContent`

// unlimited serves a world without the rate limit, which pages that follow every block would reach.
func unlimited(t *testing.T, w *world) http.Handler {
	t.Helper()
	return w.Serve(t, httpapi.Options{Limits: httpapi.Limits{Rate: -1}}).Handler()
}

// submit sends a transaction and returns the path of its page.
func submit(t *testing.T, w *world, raw []byte) string {
	t.Helper()
	id, err := w.Submit(t.Context(), raw)
	require.NoError(t, err)
	return "/transactions/" + id.String()
}

// becomes waits until the open page has a state, which it must still have after a reload.
func (s *site) becomes(state string) {
	s.t.Helper()
	s.until(fmt.Sprintf("%s === %q", txState, state))
	s.visit(s.path())
	if got := eval[string](s, txState); got != state {
		s.t.Errorf("after a reload the state is %q, want %q", got, state)
	}
}

func TestAPaymentThatExpiresSaysSo(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	late := chain.Tx{Kind: chain.TxTransfer, Nonce: 3, To: w.Spare, Amount: 5, Fee: 1000, ValidUntil: httpapitest.Time + 2500}
	s := openHandler(t, unlimited(t, w))
	s.visit(submit(t, w, w.Sign(w.Faucet, late)))

	w.Forge()
	s.until(`document.querySelector("main").dataset.live === "2"`)
	s.becomes("Waits")

	w.Forge()
	s.until(`document.querySelector(".live").hidden`)
	s.becomes("Expired")
	s.CheckAccessible("expired")
}

func TestAPaymentIsReplacedOnlyOnceItsRivalIsFinal(t *testing.T) {
	t.Parallel()
	for name, nonce := range map[string]uint64{"nonce": 1, "ticket": chain.FirstTicket} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 25)
			w.Version = chain.Version3
			w.Forge()
			sign := func(fee uint64) []byte {
				tx := chain.Tx{Kind: chain.TxTransfer, Nonce: nonce, To: w.Spare, Amount: 5, Fee: fee, ValidUntil: 1000}
				return w.Sign(w.Faucet, tx)
			}
			s := openHandler(t, unlimited(t, w))
			first := submit(t, w, sign(10_000))
			s.visit(first)

			rival := submit(t, w, sign(50_000))
			s.visit(first)
			s.becomes("Not waiting here")

			w.Forge()
			s.becomes("Replaced")
			s.Follow(chromedp.Click(chromedp.CSS("#status a")))
			if got := eval[string](s, txState); got != "Final" || s.path() != rival {
				t.Errorf("the link leads to %s, which is %s", s.path(), got)
			}
		})
	}
}

func TestAPaymentThatANodeHasDroppedOrPrunedIsNotCalledDead(t *testing.T) {
	t.Parallel()
	w := &world{Solo: httpapitest.New(t)}
	server, err := httpapi.New(w.Solo, httpapi.Options{Site: explorer.New(w.Solo, explorer.Options{})})
	require.NoError(t, err)
	h, raw := server.Handler(), w.Transfer(1, 5)
	path := submit(t, w, raw)
	shows(t, h, path, http.StatusOK, "<strong>Waits</strong>")

	submit(t, w, w.Sign(w.Faucet, chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: w.Spare, Amount: 6, Fee: 50_000}))
	shows(t, h, path, http.StatusOK, "<strong>Not waiting here</strong>", "data-live")

	w.ForgeWith([][]byte{raw}) // another forger still had it
	shows(t, h, path, http.StatusOK, "<strong>Final</strong>")

	w.ForgeWith(nil)
	w.ForgeWith(nil)
	w.Prune(3)
	shows(t, h, path, http.StatusOK, "<strong>Unknown</strong>")
}

func TestAPaymentWhoseInvoiceAnotherNameHasPaidIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Version = chain.Version4
	w.Forge()
	named := func(name string) []byte {
		tx := chain.Tx{Kind: chain.TxTransfer, To: w.Spare, Amount: 5, Fee: 50_000, ValidUntil: 1000, Memo: []byte("invoice 7")}
		return w.Sign(w.Faucet, httpapitest.Name{Genesis: w.GenesisHash(), Text: name}.Single(tx))
	}
	h, path := unlimited(t, w), submit(t, w, named("first"))
	shows(t, h, path, http.StatusOK, "<strong>Waits</strong>")

	w.ForgeWith([][]byte{named("second")})
	shows(t, h, path, http.StatusOK, "<strong>Refused</strong>")
}

func TestAnOpenPageClaimsNothingAboutAPaymentThatItsNodeHasForgotten(t *testing.T) {
	t.Parallel()
	before, after := newWorld(t, 25), newWorld(t, 25)
	before.Forge()
	after.Forge()
	var node atomic.Pointer[http.Handler]
	node.Store(new(unlimited(t, before)))
	s := openHandler(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) { (*node.Load()).ServeHTTP(rw, r) }))
	s.holdTimers()
	raw := before.Transfer(1, 5)
	s.visit(submit(t, before, raw))
	s.until(isLive)

	node.Store(new(http.NotFoundHandler())) // the answer of a proxy
	s.tick()
	s.until(liveState + ` === "Not live" && ` + txState + ` === "Waits"`)

	node.Store(new(unlimited(t, after)))
	s.tick()
	s.until(`document.querySelector("#unknown") && !document.querySelector("#status")`)
	s.visit(s.path())
	s.until(`document.querySelector("#unknown") !== null`)

	submit(t, after, raw)
	after.Forge()
	s.becomes("Final")
	for _, problem := range s.TakeProblems() {
		if !strings.Contains(problem, "404") {
			t.Error(problem)
		}
	}
}

// payRun makes a deal of 70 parts. The worker receives part 37, and Acme parts 5 and 6.
func (m *market) payRun() (path string) {
	parts := make([]chain.Part, 70)
	for i := range parts {
		payee := httpapitest.Party{Address: httpapitest.Key(byte(100 + i)).Public()}
		switch i + 1 {
		case 37:
			payee = m.Worker
		case 5, 6:
			payee = m.Acme
		}
		parts[i] = m.Bank.Gives(payee, uint64(100*(i+1)), m.EuroID, fmt.Sprintf("bill %d.", i+1))
	}
	return m.txPath(m.Commit(m.Approve(httpapitest.Deal(parts...), m.Bank.Own())), 0)
}

func TestAPayeeSeesItsWholeAddressAndItsOwnPart(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	run := m.payRun()
	worker := m.Worker.Address.String()
	s := openHandler(t, m)
	s.do(chromedp.EmulateViewport(390, 660))

	s.visit(m.txPath(8, 0))
	s.reads("To Worker " + worker)

	s.visit(accountPath(m.Worker.Address) + "?asset=" + httpapitest.Euro)
	s.Follow(chromedp.Click(chromedp.CSS(".entries a[href*='" + run + "']")))
	for range 2 {
		s.reads("37.00 EURB.3.0 from Bank to Worker", "bill 37.", "To Worker "+worker, "37 of a deal of 70 parts", "!bill 36.")
		s.visit(run + eval[string](s, "location.search"))
	}
	s.do(chromedp.Click(chromedp.CSS("#parts")))
	s.reads("bill 36.", "bill 70.")
	if got := eval[string](s, `[...document.querySelectorAll(".own .part")].map(cell => cell.textContent).join()`); got != "37" {
		t.Errorf("the marked parts are %q", got)
	}
	s.CheckAccessible("a part")

	s.visit(run) // a payee that has only the id
	s.Follow(chromedp.Click(chromedp.CSS("tbody tr:nth-child(5) .part a")))
	s.reads(m.Acme.Address.String(), "bill 5.", "bill 6.", "!bill 7.")

	m.reads(t, run+"?account="+m.Alice.Address.String(), "A deal of 70 parts")
	shows(t, m, run+"?account=bob", http.StatusBadRequest)
}
