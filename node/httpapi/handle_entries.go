package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// smallPage is the highest limit of a page of entries that is no large answer, and of a page in a stream.
	smallPage = 500
	// rowsPerRequest is how many entries or balances count as one request to the rate limit. The default limit then
	// allows several times the entries of a chain at its peak.
	rowsPerRequest = 64
)

// ListEntries serves changes of balances: one page at a time, or as a stream of server-sent events.
func (s *Server) ListEntries(c echo.Context, p api.ListEntriesParams) error {
	err := onlyParameters(c, "accounts", "asset", "since", "until", "order", "cursor", "blockHash", "limit", "wait", "timeout")
	if err != nil {
		return err
	}
	q, err := entryQuery(&p)
	if err != nil {
		return err
	}
	if wantsStream(c.Request()) {
		return s.streamEntries(c, q)
	}

	wait, err := s.waitTime(p.Wait, p.Timeout)
	if err != nil {
		return err
	}
	if wait == 0 {
		_, err = s.answerEntries(c, q, false)
		return err
	}
	if q.Descending {
		return fail(api.CodeBadParameter, "wait: new entries come at the end of the list, so use order=asc")
	}
	return s.awaitEntries(c, q, wait)
}

// awaitEntries answers with the first page that has entries, or with an empty one when the time is over.
func (s *Server) awaitEntries(c echo.Context, q api.EntryQuery, wait time.Duration) error {
	release, err := s.acquireWaiter(c)
	if err != nil {
		return err
	}
	defer release()
	ctx, cancel := context.WithTimeout(c.Request().Context(), wait)
	defer cancel()

	for mayWait := true; ; {
		held, err := s.answerEntries(c, q, mayWait)
		if held == nil {
			return err
		}
		q, err = s.waitEntries(ctx, q, held)
		mayWait = err == nil
	}
}

// answerEntries reads a page and sends it. With mayWait, it returns an empty page instead if entries can still follow.
func (s *Server) answerEntries(c echo.Context, q api.EntryQuery, mayWait bool) (held *api.EntryPage, err error) {
	in := ordinary
	if q.Limit > smallPage {
		in = large
	}

	err = s.inLane(c, in, func() error {
		reader := s.backend.Chain()
		tip := reader.Tip()
		page, err := reader.Entries(c.Request().Context(), q)
		if err != nil {
			return err
		}

		reachedUntil := !page.More && page.Height < tip
		if mayWait && len(page.Entries) == 0 && !reachedUntil {
			page.Entries = nil // frees its capacity during the wait
			held = page
			return nil
		}
		s.charge(c, len(page.Entries)/rowsPerRequest+countBlocks(page.Entries)/historyRowsPerRequest)
		return c.JSONBlob(http.StatusOK, encodeEntryPage(page))
	})
	return held, err
}

// countBlocks returns how many blocks the entries of a page are from.
func countBlocks(entries []api.Entry) (n int) {
	for i := range entries {
		if i == 0 || entries[i].Height != entries[i-1].Height {
			n++
		}
	}
	return n
}

// waitEntries returns when there may be entries after a page, and fails when ctx ends or the node stops. In both cases
// it returns the query that continues, past the blocks without entries: the node may remove those meanwhile.
func (s *Server) waitEntries(ctx context.Context, q api.EntryQuery, page *api.EntryPage) (api.EntryQuery, error) {
	q.Cursor = page.Next
	q.BlockHash = chain.Hash{} // it was compared, and the blocks of a running node do not change

	err := s.pace(ctx, page.More, func(ctx context.Context) (err error) {
		q.Cursor, err = s.backend.Chain().WaitEntries(ctx, q, page)
		return err
	})
	return q, err
}

// streamEntries sends pages until the client disconnects, the node stops, or either stalls.
func (s *Server) streamEntries(c echo.Context, q api.EntryQuery) error {
	if q.Descending || !q.Until.IsZero() {
		return fail(api.CodeBadParameter, "a stream has no end: leave out until and order=desc, or ask for pages")
	}
	q.Limit = min(q.Limit, smallPage)
	if last := c.Request().Header.Get(lastEventID); last != "" {
		q.Cursor = last
		q.BlockHash = chain.Hash{} // it belongs to the cursor in the URL
	}
	if q.Cursor == "" && q.Since.IsZero() {
		q.Cursor = api.CursorNow
	}

	return s.stream(c, func(w *eventWriter) error { return s.followEntries(c, w, q) })
}

func (s *Server) followEntries(c echo.Context, w *eventWriter, q api.EntryQuery) error {
	ctx := c.Request().Context()
	var nextBeat time.Time
	for {
		var page *api.EntryPage
		isDue := false
		err := s.inLane(c, ordinary, func() (err error) {
			page, err = s.backend.Chain().Entries(c.Request().Context(), q)
			if err != nil {
				return err
			}
			isDue = len(page.Entries) > 0 || !time.Now().Before(nextBeat)
			if isDue {
				err = w.entries(page)
			}
			page.Entries = nil // frees them while the client reads, and during the wait
			return err
		})
		if err == nil && isDue {
			err = w.control.Flush()
			nextBeat = time.Now().Add(heartbeat)
		}
		if err != nil {
			return err
		}

		beat, cancel := context.WithDeadline(ctx, nextBeat)
		q, err = s.waitEntries(beat, q, page)
		cancel()
		if ctx.Err() != nil || s.closing.Err() != nil || errors.Is(err, errStalled) {
			return context.Canceled
		}
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
	}
}

// entries writes a page as one event, so that a client that resumes gets no part of a transaction twice.
func (w *eventWriter) entries(page *api.EntryPage) error {
	event := api.Event{Id: page.Next, Event: "entries", Data: encodeEntryPage(page)}
	if len(page.Entries) == 0 {
		event.Event = "position"
	}
	return w.event(event)
}

// ListBalances serves a page of the balances of some accounts, or of all.
func (s *Server) ListBalances(c echo.Context, p api.ListBalancesParams) error {
	if err := onlyParameters(c, "accounts", "asset", "notBefore", "cursor", "limit"); err != nil {
		return err
	}
	q, err := balanceQuery(&p)
	if err != nil {
		return err
	}

	page, err := s.backend.Chain().Balances(c.Request().Context(), q)
	if err != nil {
		return err
	}
	s.charge(c, len(page.Balances)/rowsPerRequest)
	return c.JSON(http.StatusOK, page)
}
