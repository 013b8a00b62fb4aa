package explorer_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/posnet/posnet/node/chain"
)

// views are the paths of all pages of a world with a payment.
func views(t *testing.T, w *world) map[string]string {
	t.Helper()
	id := pay(t, w, 1, "order 4711")
	w.ForgeMany(30)
	return map[string]string{
		"home": "/", "block": "/blocks/1", "transaction": "/transactions/" + id.String(), "validators": "/validators",
		"account": "/accounts/" + chain.Address(w.Faucet.Public()).String(), "missing": "/blocks/999", "proofs": "/proofs", "rules": "/rules",
		"peers": "/peers", "blocks": "/blocks",
	}
}

// Each page is loaded once: what it is held to takes no time beside that.
func TestEveryPageIsAccessible(t *testing.T) {
	t.Parallel()
	w := newWorld(t, unequal(30)...)
	w.gifts = w.Faucet
	w.MakePrivate()
	paths := views(t, w)
	s := open(t, w)
	for name, path := range paths {
		s.visit(path)
		s.CheckAccessible(name)
	}
	s.Expect("404")
}

func TestTheFirstScreenOfAPhoneShowsPayments(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	pay(t, w, 1, "")
	w.Forge()
	s := open(t, w)
	s.do(chromedp.EmulateViewport(390, 660))
	s.visit("/")

	if !eval[bool](s, `document.querySelector(".transactions tbody tr").getBoundingClientRect().bottom < innerHeight`) {
		t.Error("the latest payment is below the first screen")
	}
}

func TestTheRingIsTheDrawOfTheAPI(t *testing.T) {
	t.Parallel()
	w := newWorld(t, unequal(30)...)
	w.LateEvery = 2
	w.ForgeMany(8)
	s := open(t, w)
	for h := 1; h <= 8; h++ {
		s.visit(fmt.Sprintf("/blocks/%d", h))
		got := eval[struct {
			Reference, Total, Needle float64
			Winner, Named, Listed    string
			Hit                      bool
		}](s, fmt.Sprintf(`(async () => {
			const draw = await (await fetch("/api/v1/blocks/%d/draw")).json();
			const needle = +document.querySelector(".needle").getAttribute("transform").match(/[\d.]+/)[0];
			const arc = document.querySelector(".ring path.won"), at = degrees => new DOMPoint(166 * Math.sin(degrees * Math.PI / 180), -166 * Math.cos(degrees * Math.PI / 180));
			return {reference: +draw.reference, total: +draw.total, winner: draw.winner, needle,
				named: document.querySelector("h1 .won").title, listed: document.querySelector("tr.won a").title, hit: [-0.6, 0, 0.6].some(space => arc.isPointInStroke(at(needle + space)))};
		})()`, h), chromedp.EvalAwaitPromise)
		if math.Abs(got.Needle-360*got.Reference/got.Total) > 0.01 || got.Named != got.Winner || got.Listed != got.Winner || !got.Hit {
			t.Errorf("block %d: %+v", h, got)
		}
	}
}

func TestAHostileMemoIsText(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	const memo = `</bdi><script>alert(1)</script><img src=//x.example/ onerror=alert(2)><a href=javascript:alert(3)>x`
	id := pay(t, w, 1, memo)
	w.Forge()
	s := open(t, w)
	for _, path := range []string{"/transactions/" + id.String(), "/blocks/1", "/accounts/" + w.Spare.String()} {
		s.visit(path)
		if got := eval[string](s, `document.querySelector("main .memo").textContent`); got != memo {
			t.Errorf("%s shows %q", path, got)
		}
		if eval[int](s, `document.querySelectorAll("main script, main img, .memo *").length`) != 0 {
			t.Errorf("%s has markup of a memo", path)
		}
	}
}

func TestTheKeyboardIsEnough(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 40, 25, 25, 10)
	w.ForgeMany(20)
	s := open(t, w)
	s.visit("/")
	s.do(chromedp.KeyEvent(kb.Tab))
	if got := eval[string](s, "document.activeElement.textContent"); got != "Skip to the content" {
		t.Fatalf("first comes %q", got)
	}
	s.do(chromedp.KeyEvent(kb.Enter), chromedp.KeyEvent(kb.Tab))
	if got := eval[string](s, "document.activeElement.href"); got != s.url+"/blocks/20" {
		t.Errorf("after the skip comes %q", got)
	}
	if eval[string](s, "getComputedStyle(document.activeElement).outlineStyle") != "solid" {
		t.Error("the focus cannot be seen")
	}
	s.do(chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible(chromedp.CSS("#facts")))
	s.do(chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(w.Spare.String()), chromedp.KeyEvent(kb.Enter))
	s.do(chromedp.WaitVisible(chromedp.CSS("#account")))
	if got := s.path(); got != "/accounts/"+w.Spare.String() {
		t.Errorf("the search leads to %s", got)
	}
}

func TestTheFaucetsButtonSends(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.gifts = w.Faucet
	w.Forge()
	s := open(t, w)
	s.visit("/")
	s.do(chromedp.SendKeys(chromedp.CSS("input[name=to]"), w.Spare.String()), chromedp.Click(chromedp.CSS("form[action='./faucet'] button")))
	s.do(chromedp.WaitVisible(chromedp.CSS("#transaction")))
	w.Forge()
	s.until(`document.querySelector("dd strong").textContent === "Final"`)
}
