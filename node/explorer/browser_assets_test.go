package explorer_test

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// views adds the widest name and amount that an asset can have, and returns the paths of the pages with assets.
func (m *market) views() map[string]string {
	number, widest := m.Issue(m.Bank.Key, "WWWWWWWWWWWW", 0, chain.ControlNone)
	height := m.Commit(m.Approve(httpapitest.Deal(m.Bank.Gives(m.Mill, chain.MaxSupply, number, "all")), m.Bank.Own()))

	return map[string]string{
		"home": "/", "block": "/blocks/9", "deal": m.txPath(6, 0), "keys": m.txPath(7, 0),
		"asset": "/assets/" + httpapitest.Euro, "namesakes": "/search?q=EURB",
		"account": accountPath(m.Acme.Address) + "?asset=" + httpapitest.Euro,
		"search":  accountPath(m.Worker.Address) + "?memo=wage", "wide-search": accountPath(m.Mill.Address) + "?memo=a",
		"wide-holder": accountPath(m.Mill.Address) + "?time-zone=America/Argentina/Buenos_Aires",
		"wide-deal":   m.txPath(height, 0), "wide-asset": "/assets/" + widest,
		"wide-account": accountPath(m.Bank.Address) + "?asset=" + widest,
	}
}

func TestEveryPageWithAssetsIsAccessible(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("loads many pages in a browser")
	}
	m := newMarket(t)

	for name, path := range m.views() {
		t.Run(name, func(t *testing.T) {
			s := openHandler(t, m)
			s.visit(path)
			s.hasNoOverlaps(name)
			s.CheckAccessible(name)
		})
	}
}

// hasNoOverlaps fails if a table is wider than its section, or a text is wider than its cell.
func (s *site) hasNoOverlaps(page string) {
	s.t.Helper()
	for _, width := range []int64{320, 768, 1024, 1280} {
		s.do(chromedp.EmulateViewport(width, 800))
		overflowing := eval[[]string](s, `[...document.querySelectorAll("section, td")]
			.filter(e => e.scrollWidth > e.clientWidth + 1).map(e => e.outerHTML.slice(0, 80))`)
		if len(overflowing) > 0 {
			s.t.Errorf("%s at %d pixels: the content overflows %q", page, width, overflowing)
		}
	}
}

func TestReceivedAssetsStayUnfoldedWhenABlockComes(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("needs a browser")
	}
	m := newMarket(t)
	s := openHandler(t, m)
	s.visit(accountPath(m.Worker.Address))
	eval[bool](s, `document.getElementById("received").open = true`)

	m.Commit(m.Approve(httpapitest.Deal(m.Stranger.Gives(m.Worker, 1, m.LookalikeID, "")), m.Stranger.Own()))
	s.until(`document.querySelector("#received[open]")?.textContent.includes("0.000000007001")`)
}

func TestScreenshotsOfAssets(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	m := newMarket(t)
	openHandler(t, m).pictures(t, "assets", m.views())
}
