package explorer_test

import (
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/node/httpapi"
)

func TestAStatementUnderThePointerShowsOneBlockOnASlowNetwork(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	pay(t, w, 1, "first")
	w.Forge()
	s := openHandler(t, browsertest.SlowDown(w.Serve(t, httpapi.Options{}).Handler()))
	s.visit(accountPath(w.Spare))
	s.until(`document.querySelector("[role=status]").textContent === "Live"`)
	s.do(chromedp.Evaluate[chromedp.Void](`document.querySelector(".entries td a").focus()`))

	pay(t, w, 2, "second")
	w.Forge()
	s.until(headline + `.startsWith("246.9 POS")`)
	s.reads("second", "Closing balance 246.9")
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	s.reads("Closing balance 246.9 POS on", "at block 2", "!Closing balance 123.45")
}

func TestAnOpenPageSaysAtItsTopThatItsNodeHangsOrHasFallenBehind(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.ForgeMany(2)
	var hangs, isBehind atomic.Bool
	behind := newWorld(t, 25)
	behind.ForgeMany(2)
	behind.catchingUp = true
	current, old := w.Serve(t, httpapi.Options{}).Handler(), behind.Serve(t, httpapi.Options{}).Handler()

	s := openHandler(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch {
		case hangs.Load():
			<-r.Context().Done()
		case isBehind.Load():
			old.ServeHTTP(rw, r)
		default:
			current.ServeHTTP(rw, r)
		}
	}))
	// The page's timers run faster, so that the test need not wait for them.
	call(s, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: `
		const { setInterval: repeat } = window, timeout = AbortSignal.timeout.bind(AbortSignal);
		window.setInterval = (timer) => repeat(timer, 50);
		AbortSignal.timeout = (milliseconds) => timeout(milliseconds / 10);`})
	const outdated = `document.querySelector("#outdated").textContent`

	s.visit("/blocks/1")
	hangs.Store(true)
	s.until(outdated + `.startsWith("The node does not answer")`)
	if !eval[bool](s, `scrollTo(0, 9999); document.querySelector("#outdated").getBoundingClientRect().top === 0`) {
		t.Error("the notice is not in view")
	}

	isBehind.Store(true)
	hangs.Store(false)
	s.until(outdated + ` === "" && document.querySelector("#notices").textContent.includes("catching up")`)

	s.visit("/blocks/1")
	isBehind.Store(false)
	s.until(outdated + `.includes("Reload it")`)
}

const (
	liveState = `document.querySelector(".live [role=status]").textContent`
	isLive    = liveState + ` === "Live"`
)

// holdTimers lets the repeating timers of the next pages run only with [site.tick]. Their clock shows window.hour.
func (s *site) holdTimers() {
	s.t.Helper()
	call(s, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: `
		const timers = [];
		window.setInterval = (timer) => timers.push(timer);
		window.tick = () => Promise.all(timers.map((timer) => timer())).then(() => true);
		window.hour = 8;
		window.Date = class extends Date { constructor() { super(Date.UTC(2026, 0, 1, hour)); } };`})
}

func (s *site) tick() {
	s.t.Helper()
	eval[bool](s, "tick()", chromedp.EvalAwaitPromise)
}

func TestAPausedPageKeepsItsOwnTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	var isStopped atomic.Bool
	h := unlimited(t, w)
	s := openHandler(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if isStopped.Load() {
			rw.WriteHeader(http.StatusBadGateway)
			return
		}
		h.ServeHTTP(rw, r)
	}))
	s.holdTimers()

	// The second round begins with a reload.
	for round, balance := range []string{"123.45 POS", "370.35 POS"} {
		isStopped.Store(false)
		s.visit(accountPath(w.Spare))
		s.until(isLive)
		eval[int](s, "hour = 9")
		pay(t, w, uint64(2*round+1), "")
		w.Forge()
		s.until(headline + `.startsWith("` + balance + `")`)
		// A page that was requested at 8 may have brought the payment, so the test waits for one more.
		const renewed = `new Promise((done) => { document.addEventListener("pagecurrent", () => done(true)); tick(); })`
		eval[bool](s, renewed, chromedp.EvalAwaitPromise)

		s.do(chromedp.Click(chromedp.CSS(".live button")))
		eval[int](s, "hour = 10")
		pay(t, w, uint64(2*round+2), "")
		w.Forge()
		s.tick()

		isStopped.Store(true)
		s.tick()
		s.reads("This page is from 2026-01-01 09:00:00 UTC", balance)
	}
}
