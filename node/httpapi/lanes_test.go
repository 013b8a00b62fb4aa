package httpapi_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/server/listen"
)

// The addresses of clients. The first is that of [world.ask].
const (
	careless = "192.0.2.1"
	another  = "192.0.2.2"
)

// idleReader is a client that reads nothing until the test lets it.
type idleReader struct {
	*httptest.ResponseRecorder
	ctx     context.Context
	reading chan struct{}
}

func (r *idleReader) Write(b []byte) (int, error) {
	select {
	case <-r.reading:
		return r.ResponseRecorder.Write(b)
	case <-r.ctx.Done():
		return 0, r.ctx.Err()
	}
}

// read reads all that comes, and returns when every goroutine of the bubble is blocked.
func (r *idleReader) read() *httptest.ResponseRecorder {
	close(r.reading)
	synctest.Wait()
	return r.ResponseRecorder
}

// begin sends a request in a bubble, and returns when it is blocked or answered. The client leaves with the test.
func (w *world) begin(from, method, url, body string, header ...string) *idleReader {
	r := &idleReader{httptest.NewRecorder(), w.t.Context(), make(chan struct{})}
	request := httptest.NewRequestWithContext(r.ctx, method, url, strings.NewReader(body))
	request.RemoteAddr = from + ":1234"
	for i := 0; i < len(header); i += 2 {
		request.Header.Set(header[i], header[i+1])
	}
	go w.server.Handler().ServeHTTP(r, request)
	synctest.Wait()
	return r
}

func (w *world) beginGet(from, path string, header ...string) *idleReader {
	return w.begin(from, http.MethodGet, httpapi.BasePath+path, "", header...)
}

// rawFeed answers every request with the same bytes.
type rawFeed []byte

func (f rawFeed) Blocks(uint64) ([]byte, error)                 { return f, nil }
func (f rawFeed) State(context.Context, uint64) ([]byte, error) { return f, nil }
func (f rawFeed) Chunk(_, _ uint64) ([]byte, error)             { return f, nil }

// newCrampedWorld has a payment in block 2. One answer fills an address's share of any lane, and two addresses fill it.
func newCrampedWorld(t *testing.T) (w *world, payment []byte) {
	t.Helper()
	w = newVersion3World(t)
	w.serve(httpapi.Options{
		Site:   explorer.New(w.Solo, explorer.Options{}),
		Feed:   func() httpapi.Feed { return rawFeed("blocks") },
		Limits: httpapi.Limits{Rate: -1, Unsent: 4},
	})
	payment = w.withTicket(0)
	w.Commit(payment)
	return w, payment
}

// needsNoRoom has the routes whose small answers are sent whatever else is unread.
var needsNoRoom = []string{
	"/ping", "/node", "/status", "/params", "/assets/:asset", "/transactions/:id",
	"/accounts/:address", "/accounts/:address/tickets", "/accounts/:address/tickets/:ticket",
}

// sampleURLs returns a request for each route of the method GET that has an answer in a cramped world.
func (w *world) sampleURLs(payment []byte) (byRoute map[string]string) {
	values := strings.NewReplacer(
		"/transactions/:id", "/transactions/"+idOf(payment), ":id", "2", ":address", chain.Address(w.Faucet.Public()).String(),
		"/tickets/:ticket", fmt.Sprint("/tickets/", chain.FirstTicket),
		"/tickets", fmt.Sprint("/tickets?tickets=", chain.FirstTicket),
		"/raw/blocks", "/raw/blocks?from=1", "/docs/*", "/docs/openapi.json", "/search", "/search?q=",
	)

	byRoute = map[string]string{}
	for _, r := range w.server.Routes() {
		url := values.Replace(r.Path)
		if r.Method == http.MethodGet && w.plain(http.MethodGet, url, "Accept", "text/html").Code == http.StatusOK {
			byRoute[r.Path] = url
		}
	}
	return byRoute
}

func TestTheAnswerOfEveryRouteAndPageCountsUntilItIsWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, payment := newCrampedWorld(t)
		urls := w.sampleURLs(payment)
		if len(urls) < 40 {
			t.Fatalf("only %d routes answer their sample request: %v", len(urls), urls)
		}

		for route, url := range urls {
			status := func(from string) int {
				r := w.begin(from, http.MethodGet, url, "", "Accept", "text/html")
				r.read()
				time.Sleep(listen.StallTime + time.Second) // of the bubble's clock
				synctest.Wait()
				return r.Code
			}
			want := http.StatusServiceUnavailable
			path, isAPI := strings.CutPrefix(route, httpapi.BasePath)
			if route == "/ping" || (isAPI && slices.Contains(needsNoRoom, path)) {
				want = http.StatusOK
			}

			unread := w.begin(careless, http.MethodGet, url, "", "Accept", "text/html")
			if got := status(careless); got != want {
				t.Errorf("%s: status %d after an unread answer, want %d", route, got, want)
			}
			if got := status(another); got != http.StatusOK {
				t.Errorf("%s: another address gets status %d", route, got)
			}
			unread.read()
			if got := status(careless); got != http.StatusOK {
				t.Errorf("%s: status %d once the answer is read", route, got)
			}
		}
	})
}

func TestUnreadAnswersLeaveRoomForPaymentsAndProbes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, payment := newCrampedWorld(t)
		records := ticketsPath(w.Faucet.Public(), 0) + "&records=true"
		urls := w.sampleURLs(payment)
		delete(urls, httpapi.BasePath+"/genesis") // payers share that room only with each other
		for _, url := range urls {
			w.begin(careless, http.MethodGet, url, "")
			w.begin(another, http.MethodGet, url, "")
		}
		w.get("/blocks/2").fails(api.CodeTooManyWaiters)
		w.get("/blockchain").fails(api.CodeTooManyWaiters)

		w.putBatch("", w.withTicket(1)).hasOutcomes("pending")
		w.batch("application/cbor-seq", sequence(w.withTicket(2))).is(http.StatusOK, nil)
		w.post("/transaction/create", fmt.Sprintf(`{"transaction":"%x"}`, w.withTicket(3))).is(http.StatusAccepted, nil)
		w.ask(http.MethodPut, putBatchPath+"/"+idOf(payment), fmt.Sprintf(`{"transaction":"%x"}`, payment), true).is(http.StatusOK, nil)
		for _, path := range []string{"/status", "/ping", "/genesis", "/transactions/" + idOf(payment), records} {
			w.get(path).is(http.StatusOK, nil)
		}
		if got := w.plain(http.MethodGet, "/", "User-Agent", "GoogleHC/1.0").Code; got != http.StatusOK {
			t.Errorf("a health check gets status %d", got)
		}
	})
}

func TestUnreadLargeAnswersLeaveRoomForOrdinaryOnes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		account := "/accounts/" + chain.Address(w.Faucet.Public()).String()
		w.beginGet(careless, "/blocks/2/raw")
		w.begin(careless, http.MethodGet, account+"/statement.csv", "")

		for _, path := range []string{"/entries?limit=501", account + "/transactions?kinds=all"} {
			w.get(path).fails(api.CodeTooManyWaiters)
		}
		w.read(w.plain(http.MethodGet, account+"?month=2026-01")).fails(api.CodeTooManyWaiters)

		for _, path := range []string{"/entries?limit=500", "/events", "/accounts/" + w.Spare.String() + "/transactions?direction=out"} {
			w.get(path).is(http.StatusOK, nil)
		}
		w.read(w.plain(http.MethodGet, account)).is(http.StatusOK, nil)
	})
}

func TestUnreadPublicAnswersLeaveRoomForCallersWithAToken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		for _, path := range []string{"/docs/swagger-ui-bundle.js", "/openapi.json", "/docs/", "/node", "/ping"} {
			w.beginGet(careless, path)
			w.beginGet(another, path)
		}
		for _, path := range []string{"/genesis", "/validators", "/entries", "/blocks/2"} {
			w.get(path).is(http.StatusOK, nil)
		}
	})
}

func TestASlowStreamLeavesRoomForLargeAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		w.beginGet(careless, "/entries", "Accept", "text/event-stream")
		w.get("/blocks/2").is(http.StatusOK, nil)
	})
}

func TestIdleStreamsAndLongPollsHoldNoRoom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		var followers []*idleReader
		for range 20 { // more than the turns of any lane
			for _, path := range []string{
				"/events?", "/entries?cursor=now&", "/entries?cursor=now&limit=5000&", "/blocks/3/raw?",
			} {
				followers = append(followers, w.beginGet(careless, path+"wait=final"))
			}
		}
		for range 4 {
			for _, path := range []string{"/events", "/entries"} {
				w.beginGet(careless, path, "Accept", "text/event-stream").read()
			}
		}

		w.get("/blocks/2").is(http.StatusOK, nil)
		w.get("/entries").is(http.StatusOK, nil)

		for _, f := range followers {
			f.read()
		}
		w.Commit(w.withTicket(1))
		time.Sleep(time.Second) // of the bubble's clock: followers pause between reads
		synctest.Wait()
		for i, f := range followers {
			if f.Code != http.StatusOK || f.Body.Len() == 0 {
				t.Errorf("long poll %d: status %d: %s", i, f.Code, f.Body)
			}
		}
	})
}

func TestAStreamCountsWhileItWrites(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/events", "/entries"} {
		synctest.Test(t, func(t *testing.T) {
			w, _ := newCrampedWorld(t)
			unread := w.beginGet(careless, path, "Accept", "text/event-stream")
			w.get(path).fails(api.CodeTooManyWaiters)
			time.Sleep(listen.StallTime) // of the bubble's clock

			// A browser would never reconnect after an error.
			second := w.beginGet(careless, path, "Accept", "text/event-stream").read()
			if second.Body.String() != "retry: 5000\n\n" || second.Header().Get("Content-Type") != "text/event-stream" {
				t.Errorf("%s: a second stream gets status %d: %s", path, second.Code, second.Body)
			}

			unread.read()
			w.get(path).is(http.StatusOK, nil)
		})
	}
}

// too_many_waiters would tell the client that nothing was submitted.
func TestALongAnswerToASubmissionThatFindsNoRoomLeavesTheOutcomeOpen(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		var many [][]byte
		for n := range uint64(200) {
			many = append(many, w.withTicket(1+n))
		}
		unread := w.begin(careless, http.MethodPut, putBatchPath, putBatchBody(many...))

		if refusal := w.putBatch("", many...).fails(api.CodeUnavailable); refusal.Details != nil {
			t.Errorf("the refusal has details, which may prove that nothing was submitted: %v", refusal.Details)
		}
		w.putBatch("", many[0]).hasOutcomes("pending")

		unread.read()
		w.putBatch("", many...).is(http.StatusOK, nil)
	})
}

func TestUnreadRefusalsOfABatchLeaveRoomForOutcomes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, payment := newCrampedWorld(t)
		refused := strings.Repeat(`{"transaction":"00"}`+"\n", 1000)
		w.begin(careless, http.MethodPost, httpapi.BasePath+"/transaction/batch", refused)

		w.batch("application/x-ndjson", refused).fails(api.CodeUnavailable)
		w.putBatch("", slices.Repeat([][]byte{payment}, 200)...).is(http.StatusOK, nil)
	})
}

func TestAnAnswerOfAnyLengthArrivesUnchanged(t *testing.T) {
	t.Parallel()
	const chunk = 64 << 10
	for _, size := range []int{0, 1, chunk - 1, chunk, chunk + 1, 3 * chunk, 3*chunk + 7} {
		want := make([]byte, size)
		rand.Read(want)
		w := newWorld(t, httpapi.Options{Feed: func() httpapi.Feed { return rawFeed(want) }})
		got := w.plain(http.MethodGet, httpapi.BasePath+"/raw/state")
		if got.Code != http.StatusOK || !bytes.Equal(got.Body.Bytes(), want) {
			t.Errorf("%d bytes arrive with status %d as %d others", size, got.Code, got.Body.Len())
		}
	}
}

func TestAShutdownEndsTheWaitForRoom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := newCrampedWorld(t)
		w.beginGet(careless, "/blocks/2")
		waiting := w.beginGet(careless, "/blocks/2")
		if err := w.server.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		w.read(waiting.read()).fails(api.CodeShuttingDown)
	})
}

// failingSite has a page that fails after it has begun to write.
type failingSite struct {
	httpapi.Site
	fail func() error
}

func (s failingSite) Pages() []httpapi.Page {
	return []httpapi.Page{{Method: http.MethodGet, Path: "/file", Costs: 1, Serve: func(c echo.Context) error {
		c.Response().Header().Set("Content-Disposition", "attachment")
		if err := c.Blob(http.StatusOK, "text/csv", []byte("the first half")); err != nil {
			return err
		}
		return s.fail()
	}}}
}

func TestAHandlerThatFailsHalfwaySendsOnlyItsErrorAndKeepsNoRoom(t *testing.T) {
	t.Parallel()
	for _, fail := range []func() error{func() error { return io.ErrUnexpectedEOF }, func() error { panic("a bug") }} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, httpapi.Options{Site: failingSite{fail: fail}, Limits: httpapi.Limits{Unsent: 4}})
			for range 20 { // more than the turns
				got := w.read(w.plain(http.MethodGet, "/file"))
				got.fails(api.CodeInternal)
				if got.header.Get("Content-Type") != "application/json" || got.header.Get("Content-Disposition") != "" {
					t.Fatalf("the error has the header of the file: %v", got.header)
				}
			}
		})
	}
}

func TestLongBodiesThatDoNotArriveAreFewAndKeepNoTransferWaiting(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const share, sent = 192, 200
		w, _ := newCrampedWorld(t)
		var taken atomic.Int32
		for range sent {
			body, sender := io.Pipe()
			defer body.Close()
			go w.server.Handler().ServeHTTP(httptest.NewRecorder(),
				httptest.NewRequestWithContext(t.Context(), http.MethodPost, httpapi.BasePath+"/transaction/create", body))
			go func() {
				if _, err := sender.Write(make([]byte, 60<<10)); err == nil {
					taken.Add(1)
				}
			}()
		}
		synctest.Wait()

		if got := taken.Load(); got != share {
			t.Errorf("the node holds %d unfinished bodies of one address, want %d", got, share)
		}
		w.post("/transaction/create", fmt.Sprintf(`{"transaction":"%x"}`, w.withTicket(1))).is(http.StatusAccepted, nil)
	})
}
