package explorer

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/labstack/echo/v4"
)

// How much the first page lists.
const (
	homeBlocks = 12
	homeRows   = 10 // validators
)

// homePage has the newest block, those before it, the latest payments, and how often each validator won.
type homePage struct {
	homeState
	Blocks   []*summary // newest first; none before the first
	Older    uint64     // the height of the last of Blocks, if the node has older ones; else 0
	First    uint64     // the height of the oldest block of the node
	Lottery  *lottery
	Fairness *fairness

	Payments   []payment // newest first
	Searching  bool      // older blocks have not been searched for payments yet
	Unreadable bool      // the search for payments has failed
}

// homeState is what decides whether the page has changed.
type homeState struct {
	NotPrivate int    // the peers that this private node admits, and that serve any peer
	Height     uint64 // of the newest block here
	Tolerance  tolerance
	Recovery   recoveryNote
	names      *Names
	today      string // in UTC; the page omits this date from its times
}

// homeCache is the first page as of one block. Every visitor requests it with every block, and it is rendered once.
type homeCache struct {
	mu       sync.Mutex
	of       homeState
	notices  []Notice
	html     []byte
	payments latestPayments
}

func (e *Explorer) showHome(c echo.Context) error {
	html, err := e.renderHome(c.Request().Context(), e.notices(c))
	if err != nil {
		return err
	}
	return answer(c, http.StatusOK, html)
}

func (e *Explorer) renderHome(ctx context.Context, notices []Notice) ([]byte, error) {
	e.home.mu.Lock() // before the status is read, so that the cached payments are not newer than it
	defer e.home.mu.Unlock()

	ch := e.backend.Chain()
	s := ch.Status()
	body := homePage{Height: s.Height, Tolerance: toleranceOf(&s), names: e.names()}
	body.today = e.now().UTC().Format(time.DateOnly)
	body.Recovery = recoveryNoteOf(&s)
	if s.Privacy != nil {
		body.NotPrivate = s.Privacy.NotPrivate
	}
	if e.home.html != nil && e.home.of == body.homeState && slices.Equal(e.home.notices, notices) {
		return e.home.html, nil
	}
	blocks, all, err := e.recent.list(ctx, ch)
	if err != nil {
		return nil, err
	}
	blocks = upToHeight(blocks, s.Height)
	body.First = e.backend.Node().FirstHeight
	body.Fairness = fairnessOf(blocks, homeRows)
	if len(blocks) > 0 {
		newest := blocks[0]
		d, err := ch.Draw(ctx, newest.Height, newest.Round)
		if err != nil {
			return nil, err
		}
		body.Height, body.Lottery = newest.Height, lotteryOf(d, true, homeRows)
		body.Blocks = blocks[:min(homeBlocks, len(blocks))]
		if len(blocks) > homeBlocks {
			body.Older = blocks[homeBlocks-1].Height
		}
	}

	payments := &e.home.payments
	body.Unreadable = payments.update(ctx, ch, &s) != nil // the rest of the page matters most when a node is in trouble
	body.Payments = payments.found
	body.Searching = !payments.isComplete()

	html, err := e.render("home.html", "layout", page{Live: true, Height: body.Height, JSON: "/blockchain", Notices: notices, Body: &body})
	if err != nil {
		return nil, err
	}
	if all && !body.Searching && !body.Unreadable {
		e.home.of, e.home.notices, e.home.html = body.homeState, notices, html
	}
	return html, nil
}
