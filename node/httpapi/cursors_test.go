package httpapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/store"
)

// withPayments makes a chain whose blocks each have one transfer of the faucet. Its waits time out at once.
func withPayments(t *testing.T, blocks uint64) *world {
	t.Helper()
	w := newWorld(t, httpapi.Options{})
	for range blocks {
		w.forgePayment()
	}
	w.whileWaiting(httpapi.Options{}, func() {})
	return w
}

func (w *world) forgePayment() {
	w.t.Helper()
	if _, err := w.Submit(w.t.Context(), w.Transfer(w.Tip()+1, 5)); err != nil {
		w.t.Fatal(err)
	}
	w.Forge()
}

func (w *world) position(height, index int) string {
	return fmt.Sprintf("%d.%d.%.8s", height, index, w.GenesisHash())
}

// askForStream requests a stream of events that ends by itself.
func (w *world) askForStream(query, lastEventID string) answer {
	request := httptest.NewRequest(http.MethodGet, httpapi.BasePath+"/events"+query, http.NoBody)
	request.Header.Set("Accept", "text/event-stream")
	request.Header.Set("Last-Event-ID", lastEventID)
	recorder := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(recorder, request)
	return answer{t: w.t, code: recorder.Code, header: recorder.Header(), body: recorder.Body.Bytes()}
}

// readAt passes a cursor to every list that takes positions, except for streams.
func (w *world) readAt(cursor string) (answers []answer) {
	w.t.Helper()
	account := chain.Address(w.Faucet.Public()).String()
	for _, path := range []string{
		"/events?blocks=true",
		"/entries?accounts=*",
		"/entries?wait=final&timeout=1ms&accounts=" + account,
		"/accounts/" + account + "/transactions?order=asc",
		"/accounts/" + account + "/transactions?order=desc",
	} {
		answers = append(answers, w.get(path+"&cursor="+cursor))
	}
	return answers
}

func TestACursorThatTheChainDoesNotHaveIsRefused(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	for _, cursor := range []string{w.position(5, 0), w.position(4, 1), w.position(900, 2), w.position(2, 2)} {
		for _, a := range w.readAt(cursor) {
			a.fails(api.CodeCursorAhead)
		}
	}

	w.askForStream("?cursor="+w.position(5, 0), "").fails(api.CodeCursorAhead)
	w.askForStream("", w.position(5, 0)).fails(api.CodeCursorAhead)
	secondPage := w.position(2, 0) + "~" + w.position(5, 0) // its resume would be ahead
	w.get("/accounts/" + w.Spare.String() + "/transactions?cursor=" + secondPage).fails(api.CodeCursorAhead)
}

func TestACursorAtTheEndOfTheChainIsAccepted(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 3)
	for _, cursor := range []string{w.position(3, 1), w.position(4, 0)} {
		for _, a := range w.readAt(cursor) {
			a.is(http.StatusOK, nil)
		}
	}
}

func TestANodeWaitsUntilItReachesACursor(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.whileWaiting(httpapi.Options{}, func() {
		w.forgePayment()
		w.forgePayment()
	})

	page := w.entries("accounts=" + w.Spare.String() + "&cursor=" + w.position(2, 1))
	if len(page.Entries) != 1 || page.Entries[0].Height != 3 {
		t.Errorf("got %+v, want the payment of block 3", page)
	}
}

// Clients stop at cursor_ahead, and try another node after unavailable.
func TestANodeThatMayBeLaggingAsksToRetryACursor(t *testing.T) {
	t.Parallel()
	for name, lag := range map[string]func(*world){
		"it is not synced":              func(w *world) { w.CutOff = true },
		"its peers have one block more": func(w *world) { w.PeersHeight = 4 },
		"it was cut off a moment ago": func(w *world) {
			view := *w.View()
			view.JustOnline = 0
			w.Publish(&view)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := withPayments(t, 3)
			lag(w)
			cursor := w.position(5, 0)

			for _, a := range append(w.readAt(cursor), w.askForStream("?cursor="+cursor, "")) {
				a.isBehind(4, 3)
			}
			if browser := w.askForStream("", cursor); browser.code != http.StatusOK || string(browser.body) != "retry: 1000\n\n" {
				t.Errorf("a browser gets %d %q, and would not reconnect", browser.code, browser.body)
			}
		})
	}
}

func TestACursorInRemovedBlocksIsRefused(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 5)
	w.Prune(4)
	for _, a := range w.readAt(w.position(2, 1)) {
		a.fails(api.CodePruned)
	}
}

func TestAnIndexEntryBeyondItsBlockIsReportedAsDamage(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.DamageIndex(w.Spare, store.TxLocation{Height: 1, Index: 2})

	query := httpapi.HistoryQuery{Account: w.Spare, Sent: true, Received: true, Limit: 100}
	if page, err := w.History(t.Context(), query); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("got %+v, %v", page, err)
	}
}

// prunedWhileWaiting is a chain that grows and removes blocks while a request waits for events.
type prunedWhileWaiting struct{ *world }

func (p prunedWhileWaiting) Chain() httpapi.Chain { return p }

func (p prunedWhileWaiting) WaitEvents(ctx context.Context, page *httpapi.EventPage) error {
	p.forgePayment()
	p.Prune(p.Forge())
	return p.Solo.WaitEvents(ctx, page)
}

func TestPruningDuringAWaitForEventsSkipsNoBlock(t *testing.T) {
	t.Parallel()
	w := withPayments(t, 1)
	w.serveBackend(prunedWhileWaiting{w}, httpapi.Options{})

	w.get("/events?wait=final&timeout=60s").fails(api.CodePruned)
}
