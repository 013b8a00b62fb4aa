package explorer_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/node/chain"
)

func (w *world) wantGifts(t *testing.T, want int) {
	t.Helper()
	if got := w.Pool(0, 10).Total; got != want {
		t.Errorf("the faucet has paid %d times, want %d", got, want)
	}
}

func TestADoubleTapOnTheFaucetPaysOnceAndASecondRequestAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.gifts = w.Faucet
	w.Forge()

	// The node gets the first tap, and the browser no answer before the second.
	h, first, handled := unlimited(t, w), make(chan bool, 1), make(chan bool)
	first <- true
	shown := make(chan bool, 1)
	s := openHandler(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/shown":
			shown <- true
		case r.URL.Path == "/handled":
			<-handled
		case r.Method == http.MethodPost && len(first) > 0:
			<-first
			h.ServeHTTP(httptest.NewRecorder(), r)
			close(handled)
			<-r.Context().Done()
		default:
			h.ServeHTTP(rw, r)
		}
	}))

	// A page that Back restores is not loaded again, so each page tells the server when it is shown.
	call(s, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{
		Source: `addEventListener("pageshow", () => setTimeout(() => fetch("/shown")))`,
	})
	leave := func(script string) {
		s.do(chromedp.Evaluate[chromedp.Void](script))
		<-shown
	}
	const button = `document.querySelector("form[method=post] button")`
	tap := `document.querySelector("input[name=to]").value = "` + w.Spare.String() + `"; ` + button + `.click();`

	s.visit("/")
	<-shown
	leave(tap + `void fetch("/handled").then(() => ` + button + `.click())`)
	w.wantGifts(t, 1)
	leave(`location.reload()`)
	w.wantGifts(t, 1)
	if got := eval[string](s, txState); got != "Waits" {
		t.Errorf("the second tap leads to a payment that is %q", got)
	}

	leave(`history.back()`)
	leave(tap)
	w.wantGifts(t, 2)

	leave(`location.href = "/"`)
	leave(tap)
	w.wantGifts(t, 3)
}

func TestWithoutItsScriptTheFaucetTellsADoubleTapByItsTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	now := time.Now()
	w.gifts, w.now = w.Faucet, func() time.Time { return now }
	w.Forge()
	h := unlimited(t, w)
	tap := func(to chain.Address) int {
		r := httptest.NewRequest(http.MethodPost, "/faucet", strings.NewReader(url.Values{"to": {to.String()}, "form": {""}}.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		return ask(h, r).Code
	}

	tap(w.Spare)
	tap(w.Spare)
	w.wantGifts(t, 1)
	tap(w.Validator.Public())
	w.wantGifts(t, 2)

	now = now.Add(2 * time.Second)
	tap(w.Spare)
	w.wantGifts(t, 3)

	if code := tap(w.Faucet.Public()); code != http.StatusBadRequest {
		t.Errorf("a gift to the faucet itself gets %d", code)
	}
}
