package explorer_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
)

const headline = `document.querySelector("h1").textContent`

func TestABlockAppearsWhenItIsFinal(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	w.ForgeMany(20)
	s := open(t, w)
	s.visit("/")
	s.until(`document.querySelector("[role=status]").textContent === "Live"`)
	s.do(chromedp.Evaluate[chromedp.Void](`window.needle = document.querySelector(".needle")`))
	for h := uint64(21); h < 26; h++ {
		began := time.Now()
		w.Forge()
		s.until(fmt.Sprintf(`%s.startsWith("Block %d was won by")`, headline, h))
		t.Logf("block %d was drawn %s after it was final", h, time.Since(began))
	}
	if !eval[bool](s, `window.needle === document.querySelector(".needle")`) {
		t.Error("the needle is another element: it cannot turn")
	}

	s.do(chromedp.Evaluate[chromedp.Void](`document.querySelector("#b20 a").focus()`))
	w.Forge()
	s.until(`document.querySelector("#held").textContent.includes("stays at block 25")`)
	if !eval[bool](s, headline+`.startsWith("Block 25 ") && document.querySelector("#b26") === null`) {
		t.Error("a part of the page has changed while a list has the focus")
	}
	s.do(chromedp.Evaluate[chromedp.Void](`document.activeElement.blur()`))
	s.until(`document.querySelector("tr[id^=b]").id === "b26"`)
	if got := eval[[]string](s, `[...document.querySelectorAll("tr[id^=b]")].map(r => r.id)`); len(got) != 12 || got[11] != "b15" {
		t.Errorf("the list is %v", got)
	}
}

func TestABrowserIsAskedForATokenOnceAndThenFollowsTheChain(t *testing.T) {
	t.Parallel()
	const token = "secret-of-a-colleague"
	w := newWorld(t, 25)
	w.Forge()
	s := openHandler(t, w.Serve(t, httpapi.Options{PrivateChain: true, Tokens: httpapitest.Tokens(token)}).Handler())

	// The browser answers a challenge with the password of the URL, and remembers it as one from its dialog.
	s.do(chromedp.Navigate(strings.Replace(s.url, "//", "//ann:"+token+"@", 1) + "/proofs"))

	s.visit("/")
	s.until(`document.querySelector("[role=status]").textContent === "Live"`)
	w.Forge()
	s.until(headline + `.startsWith("Block 2 was won by")`)
}

func TestAPausedPageStaysAsItIs(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	s := open(t, w)
	s.visit("/")
	s.until(`document.querySelector("[role=status]").textContent === "Live"`)
	s.do(chromedp.Click(chromedp.CSS(".live button")))
	w.Forge()
	if got := eval[string](s, headline); !strings.HasPrefix(got, "Block 1 ") {
		t.Errorf("the paused page says %q", got)
	}
	s.do(chromedp.Click(chromedp.CSS(".live button")))
	s.until(headline + `.startsWith("Block 2 ")`)
}

func TestAWaitingTransactionBecomesFinalOnItsPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	id := pay(t, w, 1, "soon")
	s := open(t, w)
	s.visit("/transactions/" + id.String())
	s.until(`document.querySelector("dd strong").textContent === "Waits"`)
	w.Forge()
	s.until(`document.querySelector("dd strong").textContent === "Final"`)
}

func TestPagesAreCompleteWithoutAScript(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	w.ForgeMany(20)
	s := open(t, w)
	call(s, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	s.visit("/")
	s.do(chromedp.WaitVisible(chromedp.CSS(".ring path.won")), chromedp.WaitVisible(chromedp.CSS("#b20")), chromedp.WaitNotVisible(chromedp.CSS(".live")))
	s.do(chromedp.SendKeys(chromedp.CSS("input[name=q]"), "7\r"), chromedp.WaitVisible(chromedp.CSS("#facts")))
	if got := s.path(); got != "/blocks/7" {
		t.Errorf("the search leads to %s", got)
	}
	s.do(chromedp.WaitNotVisible(chromedp.CSS(".copy")))
}
