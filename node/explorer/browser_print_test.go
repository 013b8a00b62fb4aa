package explorer_test

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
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
	payMany(t, w, 3, 103)
	w.Forge()
	s.visit(account + "?month=2026-03")
	s.reads("This is a part of the statement", "!Opening balance")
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
