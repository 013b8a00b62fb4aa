package explorer_test

import (
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/node/chain"
)

// The checks share a tab, because opening one takes longer than all of them.
func TestABookkeeperWorksOnAPhone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	sender := chain.Address(w.Faucet.Public())
	w.Name(t, map[chain.Address]string{w.Spare: "Donaudampfschifffahrtsgesellschaftskapitänskasse"})
	id := pay(t, w, 1, "order 4711")
	w.Forge()
	s := open(t, w)
	s.do(chromedp.EmulateViewport(390, 800))

	for _, path := range []string{"/blocks/1", accountPath(w.Spare)} {
		s.visit(path)
		s.keepsSenderAndMemo(path, sender)
	}

	s.do(chromedp.SendKeys(chromedp.CSS("input[name=memo]"), "4711\r"))
	s.do(chromedp.WaitVisible(chromedp.CSS("input[name=memo][value='4711']")))
	s.keepsSenderAndMemo("the search", sender)
	if at := eval[string](s, "location.hash"); at != "#statement" {
		t.Errorf("the search opens at %q, want its results", at)
	}

	s.visit("/transactions/" + id.String())
	s.copiesWithAndWithoutHTTPS(id.String())

	s.rechecksWhoIsOnlineWithoutABlock()
}

// rechecksWhoIsOnlineWithoutABlock makes the first page stale, and runs its timer instead of waiting for it.
func (s *site) rechecksWhoIsOnlineWithoutABlock() {
	s.t.Helper()
	call(s, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: `
		const timers = [];
		window.setInterval = (timer) => timers.push(timer);
		window.tick = () => timers.forEach((timer) => timer());
		window.EventSource = class { addEventListener() {} close() {} };`})
	s.visit("/")
	s.do(chromedp.Evaluate[chromedp.Void](`document.querySelector("#tolerance strong").textContent = "Stale"; tick()`))
	s.until(`document.querySelector("#tolerance").textContent.startsWith("One more failure can halt the chain")`)
}

func (s *site) keepsSenderAndMemo(page string, sender chain.Address) {
	s.t.Helper()
	for _, selector := range []string{`td a[title="` + sender.String() + `"]`, "td .memo"} {
		if !eval[bool](s, "document.querySelector('"+selector+"').checkVisibility()") {
			s.t.Errorf("%s hides %s", page, selector)
		}
	}
	if width := eval[int](s, "document.documentElement.scrollWidth"); width > 390 {
		s.t.Errorf("%s is %d pixels wide", page, width)
	}
}

// copiesWithAndWithoutHTTPS presses the first copy button. Browsers have no navigator.clipboard on plain HTTP.
func (s *site) copiesWithAndWithoutHTTPS(want string) {
	s.t.Helper()
	for _, browser := range []string{
		`navigator.clipboard.writeText = async (text) => { window.copied = text; }`,
		`Object.defineProperty(navigator, "clipboard", {value: undefined});
		addEventListener("copy", (event) => { window.copied = event.clipboardData.getData("text/plain"); })`,
	} {
		s.do(chromedp.Evaluate[chromedp.Void]("window.copied = '';"+browser), chromedp.Click(chromedp.CSS(".copy")))
		s.until("window.copied !== ''")
		if got := eval[string](s, "window.copied"); got != want {
			s.t.Errorf("the button copied %q, want %q", got, want)
		}
	}
}
