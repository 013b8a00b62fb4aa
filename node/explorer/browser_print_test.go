package explorer_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

func TestAPrintedStatementHasItsOwnBalancesAndItsChain(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	s := open(t, w)
	account, today := accountPath(w.Faucet.Public()), "753.098"

	s.visit(account + "?month=2026-01")
	s.reads(today, "!Genesis hash")

	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	s.reads("!"+today, "!part of the statement", strings.TrimPrefix(account, "/accounts/"), "Genesis hash "+w.GenesisHash().String(),
		"Opening balance 1,000 POS on 2026-01-01 00:00", "Closing balance 876.549 POS on 2026-01-31 23:59", "Order 4711")
	if eval[bool](s, `[...document.querySelectorAll("input, select, button")].some(e => e.checkVisibility())`) {
		t.Error("a field or a button is printed")
	}

	s.visit(account + "?month=2026-02&time-zone=Europe/Berlin")
	s.reads("!"+today, "Time zone Europe/Berlin",
		"Opening balance 876.549 POS on 2026-02-01 00:00", "Closing balance 876.549 POS on 2026-02-28 23:59")

	w.Pace = 1000
	payMany(t, w, 3, 230)
	w.ForgeMany(3) // a block has 100
	s.visit(account + "?from=2026-01-01&to=2026-03-31")
	s.reads("!part of the statement", "Opening balance 1,000 POS on 2026-01-01 00:00", "Order 4711", "order 230.")
	s.isLegibleOnA4("POS, 2026-01-01 to 2026-03-31")

	s.visit(account)
	s.reads("This is a part of the statement", "!Opening balance")
}

// isLegibleOnA4 lays a page out as a printer does for A4 with margins of 2.5 cm, and for a reader who prefers dark pages.
func (s *site) isLegibleOnA4(runningHead string) {
	s.t.Helper()
	const width = 605
	s.do(chromedp.EmulateViewport(width, 930))
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Media: "print", Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
	})

	for _, head := range eval[[]string](s, `[...document.querySelectorAll(".entries thead")].map(head => head.innerText)`) {
		if !strings.Contains(head, "pos1") || !strings.Contains(head, runningHead) || !strings.Contains(head, "Balance") {
			s.t.Errorf("each sheet begins with %q", head)
		}
	}
	got := eval[string](s, `getComputedStyle(document.querySelector(".entries thead")).display + " " +
		getComputedStyle(document.querySelector("td.amount")).color`)
	if got != "table-header-group rgb(27, 27, 25)" || eval[int](s, "document.documentElement.scrollWidth") > width {
		s.t.Errorf("the head is not repeated, the amounts are pale, or the page is too wide: %s", got)
	}
}

// reads fails the test unless the visible text has some words. Those that begin with ! must be missing.
func (s *site) reads(all ...string) {
	s.t.Helper()
	text := strings.Join(strings.Fields(eval[string](s, "document.body.innerText")), " ")
	for _, words := range all {
		if words, isUnwanted := strings.CutPrefix(words, "!"); strings.Contains(text, words) == isUnwanted {
			s.t.Errorf("want %q to be shown: %t; the page says: %.1000s", words, !isUnwanted, text)
		}
	}
}

func TestWhatPaperShowsOfAPaymentFindsIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	pay(t, w, 1, "other")
	id := pay(t, w, 2, "wanted")
	w.Forge()
	h := unlimited(t, w)
	s := openHandler(t, h)

	s.visit(accountPath(w.Spare) + "?month=2026-01")
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	printed := strings.Trim(eval[string](s, `getComputedStyle(document.querySelector("tr[id^=e] .time"), "::after").content`), `"`)
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "screen"})
	s.Follow(chromedp.SendKeys(chromedp.CSS("input[name=q]"), printed+"\r"))
	if got := s.path(); got != "/transactions/"+id.String() {
		t.Errorf("%q leads to %s", printed, got)
	}

	if got := view(h, "/search?q=2+"+strings.ToUpper(id.Short())).Header().Get("Location"); got != "./transactions/"+id.String() {
		t.Errorf("without its signs, the reference leads to %q", got)
	}
	shows(t, h, "/search?q=1/"+id.Short(), http.StatusNotFound, "has no transaction")
	shows(t, h, "/search?q=9/"+id.Short(), http.StatusNotFound, "no block 9")
	shows(t, h, "/search?q=0a1b2c3d", http.StatusNotFound, "needs the height")
}

func TestTheHeadingOfATableFitsItsPeriod(t *testing.T) {
	t.Parallel()
	w := newQuarter(t)
	s := openHandler(t, unlimited(t, w))
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})

	for query, want := range map[string]string{
		"month=2026-01":                                      "January 2026",
		"from=2026-01-01&to=2026-02-28":                      "2026-01-01 to 2026-02-28",
		"from=2026-01-10&to=2026-01-25":                      "2026-01-10 to 2026-01-25",
		"from=2026-02-01&to=2026-03-31":                      "2026-02-01 to 2026-03-02",
		"from=2026-01-01&to=2026-03-31":                      "March 2026|January 2026",
		"from=2026-01-01&to=2026-02-28&time-zone=Asia/Tokyo": "2026-01-01 to 2026-02-28",
	} {
		s.visit(accountPath(w.Spare) + "?" + query)
		if got := eval[string](s, `[...document.querySelectorAll(".entries caption")].map(c => c.innerText.trim()).join("|")`); got != want {
			t.Errorf("%s is headed %q, want %q", query, got, want)
		}
	}
}
