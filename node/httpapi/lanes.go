package httpapi

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/server/listen"
)

// lane is a class of answers with its own [listen.Budget], so that unread answers of one class do not stop another.
type lane int

const (
	// ordinary answers have about a megabyte at most.
	ordinary lane = iota
	// large answers have up to 16 MiB: see [MaxPageBytes].
	large
	// records may be large too, but payers need them: the genesis when they connect, and their outcomes.
	records
	// documentation has files of megabytes, and needs no token. A stranger must not take the room of those who have one.
	documentation
	// longReads are the pages with [Page.IsLongRead]. They also take seconds to build.
	longReads
	// essential answers are those that payers and probes need. They are small, and never wait for a turn.
	essential
	// batchResults never wait for a turn either. They may explain 10,000 refusals, and so must not crowd the essential ones.
	batchResults

	laneCount

	// byHandler marks a route that waits for the chain between its reads. Its handler calls [Server.inLane] for each
	// read, so that it holds nothing while it waits.
	byHandler = laneCount
)

// smallBytes is the size up to which a request's body, or an answer without a turn, needs no room. The limit on
// connections bounds those, and each connection has as many bytes of buffers anyway.
const smallBytes = 8 << 10

// untimedContext is the key in [echo.Context] of the request's context without its deadline.
const untimedContext = "untimed_context"

// newLanes returns the budget of each lane.
func newLanes(l Limits) [laneCount]*listen.Budget {
	// The queue of large answers has room for the long polls that one block wakes, and leaves most
	// connections to others.
	return [laneCount]*listen.Budget{
		ordinary:      listen.NewBudget(16, max(1, l.Unsent/2), l.Connections),
		large:         listen.NewBudget(4, l.Unsent, l.Waiters+l.Streams),
		documentation: listen.NewBudget(2, max(1, l.Unsent/2), 256),
		records:       listen.NewBudget(4, max(1, l.Unsent/2), l.Waiters),
		longReads:     listen.NewBudget(2, l.Unsent, 64),
		essential:     listen.NewBudget(0, l.Unsent, 0),
		batchResults:  listen.NewBudget(0, max(1, l.Unsent/4), 0),
	}
}

// always puts every request of a route into one lane.
func always(l lane) func(echo.Context) lane { return func(echo.Context) lane { return l } }

// ifGiven puts the requests with a parameter into one lane, and the rest into another.
func ifGiven(parameter string, with, without lane) func(echo.Context) lane {
	return func(c echo.Context) lane {
		if c.QueryParams().Has(parameter) {
			return with
		}
		return without
	}
}

// withLane makes the answers of a route count. Without laneOf, those to GET are ordinary, and others essential.
func (s *Server) withLane(method string, laneOf func(echo.Context) lane, serve echo.HandlerFunc) echo.HandlerFunc {
	switch {
	case laneOf != nil:
	case method != http.MethodGet: // it must not have a turn while its body arrives, which is up to the client
		laneOf = always(essential)
	default:
		laneOf = always(ordinary)
	}
	return func(c echo.Context) error {
		if l := laneOf(c); l != byHandler {
			return s.inLane(c, l, func() error { return serve(c) })
		}
		return serve(c)
	}
}

// inLane calls build, which writes to the response, and sends that after build has returned. So a slow client holds
// only the bytes that it has not received, and those count. If build fails, nothing is sent.
//
// build must take its context from c, and must not wait for the client or the chain if the lane has turns.
func (s *Server) inLane(c echo.Context, l lane, build func() error) error {
	budget := s.lanes[l]
	if l == essential || l == batchResults {
		return sendWithoutTurn(c, budget, build)
	}

	client := clientOf(c)
	if !budget.TryBegin(client) {
		restore, err := s.awaitTurn(c, budget, client)
		if err != nil {
			return err
		}
		defer restore()
	}

	answer := holdAnswer(c.Response())
	err := func() error {
		defer func() { budget.End(client, answer.size) }() // also after a panic
		return answer.capture(build)
	}()
	if err != nil {
		return err
	}
	return answer.send(wantsStream(c.Request()), func(written int) { budget.Release(client, written) })
}

// sendWithoutTurn is [Server.inLane] for the lanes that have no turns. A small answer is always sent.
func sendWithoutTurn(c echo.Context, budget *listen.Budget, build func() error) error {
	answer := holdAnswer(c.Response())
	if err := answer.capture(build); err != nil {
		return err
	}
	if answer.size <= smallBytes {
		return answer.send(false, func(int) {})
	}

	client := clientOf(c)
	if !budget.TryHold(client, answer.size) {
		// Not too_many_waiters, which would prove to a client that nothing was submitted.
		answer.discard()
		c.Response().Header().Set(echo.HeaderRetryAfter, "1")
		return fail(api.CodeUnavailable, "this node has handled the request, but has too many answers that are not read yet: "+
			"read or close yours, and repeat the same request")
	}
	return answer.send(false, func(written int) { budget.Release(client, written) })
}

// awaitTurn waits for a turn, and postpones the request's deadlines by that time until restore is called. Otherwise
// a download that has waited for another would have no time left for itself.
func (s *Server) awaitTurn(c echo.Context, budget *listen.Budget, client netip.Prefix) (restore func(), err error) {
	request, began := c.Request(), time.Now()
	untimed, _ := c.Get(untimedContext).(context.Context) // [Server.access] has set it

	wait, stop := context.WithTimeout(untimed, s.opts.Limits.Wait)
	defer stop()
	defer context.AfterFunc(s.closing, stop)()
	switch err := budget.Begin(wait, client); {
	case err == nil:
	case s.closing.Err() != nil:
		return nil, shuttingDown()
	case untimed.Err() != nil:
		return nil, untimed.Err()
	default:
		return nil, listen.ErrNoRoom
	}

	_ = http.NewResponseController(c.Response()).SetWriteDeadline(time.Now().Add(s.http.WriteTimeout)) // fails in tests
	deadline, _ := request.Context().Deadline()
	ctx, cancel := context.WithDeadline(untimed, deadline.Add(time.Since(began)))
	c.SetRequest(request.WithContext(ctx))
	return func() {
		cancel()
		c.SetRequest(request)
	}, nil
}
