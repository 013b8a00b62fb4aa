package httpapi_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// sender is a connection on which a batch was announced.
type sender struct {
	net.Conn
	answers *bufio.Reader
}

// announce sends the head of a batch and waits for the first answer of the server: 100 when it has begun to read the body.
func announce(t *testing.T, from, addr string, size int) (sender, int) {
	t.Helper()
	return announceRequest(t, from, addr, "POST "+httpapi.BasePath+"/transaction/batch/",
		fmt.Sprintf("Content-Type: application/cbor-seq\r\nContent-Length: %d", size))
}

// announceRequest is announce for any method, path and headers.
func announceRequest(t *testing.T, from, addr, request, headers string) (sender, int) {
	t.Helper()
	c, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).DialContext(t.Context(), "tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	fmt.Fprintf(c, "%s HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n%s\r\n\r\n", request, headers)
	s := sender{c, bufio.NewReader(c)}
	line, err := s.answers.ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	var code int
	if _, err := fmt.Sscanf(line, "HTTP/1.1 %d", &code); err != nil {
		t.Fatalf("%q: %v", line, err)
	}
	for code == 100 {
		if line, err := s.answers.ReadString('\n'); err != nil || strings.TrimSpace(line) == "" {
			break
		}
	}
	return s, code
}

// answer reads the final answer to an announced batch.
func (s sender) answer(t *testing.T) answer {
	t.Helper()
	res, err := http.ReadResponse(s.answers, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = res.Body.Close() }()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer{t: t, code: res.StatusCode, header: res.Header, body: b}
}

// listen serves on the loopback interface until the test ends.
func (w *world) listen(t *testing.T) (addr string) {
	t.Helper()
	return w.listenBy(t, func(l net.Listener) net.Listener { return l })
}

func (w *world) listenBy(t *testing.T, wrap func(net.Listener) net.Listener) (addr string) {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- w.server.Serve(wrap(l)) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithCancel(context.Background())
		cancel() // closes connections whose body does not arrive
		_ = w.server.Shutdown(ctx)
		<-served
	})
	return l.Addr().String()
}

func TestBatchesThatAreHeldBackAreFew(t *testing.T) {
	t.Parallel()
	neighbour := secondClient(t)
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{BatchTime: time.Hour}})
	addr := w.listen(t)
	raw := sequence(w.Transfer(1, 5))
	held := make([]sender, 6)
	for i := range held {
		s, code := announce(t, here, addr, len(raw))
		if code != 100 {
			t.Fatalf("batch %d is answered with %d before its body was sent", i, code)
		}
		held[i] = s
	}
	if _, code := announce(t, here, addr, 4<<20); code != 503 {
		t.Fatalf("a seventh batch of one client is answered with %d, want 503 before its body is read", code)
	}
	for range 2 {
		if _, code := announce(t, neighbour, addr, len(raw)); code != 100 {
			t.Fatalf("another client is answered with %d", code)
		}
	}
	a := w.batch("application/cbor-seq", raw)
	a.fails(api.CodeTooManyWaiters)
	if wait := a.header.Get("Retry-After"); wait != "1" {
		t.Errorf("Retry-After is %q, want 1", wait)
	}
	if _, err := io.WriteString(held[0], raw); err != nil {
		t.Fatal(err)
	}
	held[0].answer(t).is(200, nil)
	w.batch("application/cbor-seq", raw).is(200, nil)
}

const putRequest = "PUT " + httpapi.BasePath + "/transactions"

func TestAPutTakesSlotsByTheSizeOfItsBody(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]struct{ first, second int }{
		"Content-Length: 1000":       {48, 16},
		"Content-Length: 32768":      {48, 16},
		"Content-Length: 32769":      {24, 8},
		"Content-Length: 262144":     {6, 2},
		"Content-Length: 4194304":    {6, 2},
		"Transfer-Encoding: chunked": {6, 2},
	} {
		t.Run(header, func(t *testing.T) {
			t.Parallel()
			neighbour := secondClient(t)
			w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{BatchTime: time.Hour, Rate: -1}})
			addr := w.listen(t)

			hold := func(client string, count int) {
				for i := range count {
					if _, code := announceRequest(t, client, addr, putRequest, header); code != 100 {
						t.Fatalf("batch %d of %s is answered with %d, want room for %d", i+1, client, code, count)
					}
				}
				if _, code := announceRequest(t, client, addr, putRequest, header); code != 503 {
					t.Fatalf("batch %d of %s is answered with %d, want 503", count+1, client, code)
				}
			}
			hold(here, want.first)
			hold(neighbour, want.second)
		})
	}
}

// What one client can queue delays the others, and a shutdown.
func TestSmallPutsQueueNoMoreTransactionsThanFullOnes(t *testing.T) {
	t.Parallel()
	const inFullPuts = 6 * 1000
	for _, count := range []int{1, 100, 126, 251, 500, 1000} {
		w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{BatchTime: time.Hour, Rate: -1}})
		addr := w.listen(t)
		body := putBatchBody(slices.Repeat([][]byte{w.Transfer(1, 1)}, count)...)

		queued := 0
		for queued <= inFullPuts {
			if _, code := announceRequest(t, here, addr, putRequest, fmt.Sprint("Content-Length: ", len(body))); code != 100 {
				break
			}
			queued += count
		}
		if queued == 0 || queued > inFullPuts {
			t.Errorf("a client can queue %d transactions in PUTs of %d, want up to %d", queued, count, inFullPuts)
		}
	}
}

func TestAPutReturnsAllItsSlots(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Batches: 1}})
	w.putBatch("", w.Transfer(1, 5)).hasOutcomes("pending")
	w.ask(http.MethodPut, putBatchPath, strings.Repeat("x", 100<<10), false).fails(api.CodeBadRequest)

	w.batch("application/cbor-seq", sequence(w.Transfer(2, 5))).is(200, nil) // it needs every slot
}

func TestABatchThatDoesNotArriveGivesItsPlaceUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Batches: 1, BatchTime: 20 * time.Millisecond}})
	addr := w.listen(t)
	s, code := announce(t, here, addr, 4<<20)
	if code == 100 {
		s.answer(t).fails(api.CodeTimeout)
	} else if code != api.StatusOf(api.CodeTimeout) {
		t.Fatalf("status %d", code)
	}
	w.batch("application/cbor-seq", sequence(w.Transfer(1, 5))).is(200, nil)
}

// unread is a body that must not be read.
type unread struct{ t *testing.T }

func (u unread) Read([]byte) (int, error) {
	u.t.Error("the body of a batch is read that the client may not send")
	return 0, io.EOF
}

func TestABatchIsCountedBeforeItsBodyIsRead(t *testing.T) {
	t.Parallel()
	for name, size := range map[string]int64{"with a Content-Length": 64 << 10, "without a Content-Length": -1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 8}})
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, httpapi.BasePath+"/transaction/batch", unread{t})
			r.ContentLength = size // 1 for the request and 8 for the body
			rec := httptest.NewRecorder()
			w.server.Handler().ServeHTTP(rec, r)
			answer{t: t, code: rec.Code, body: rec.Body.Bytes()}.fails(api.CodeRateLimited)
		})
	}
}

func TestWrongSignaturesInABatchAreCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Rate: 0.001, Burst: 12}})
	var forged [][]byte
	for n := range uint64(10) {
		raw := w.Transfer(n+1, 5)
		raw[len(raw)-1] ^= 1
		forged = append(forged, raw)
	}
	var got api.BatchResult
	w.batch("application/cbor-seq", sequence(forged...)).is(200, &got) // 1 for the request, 10 for what is in it
	if len(got.Refused) != 10 || got.Refused[9].Code != "wrong_signature" {
		t.Fatalf("%+v", got)
	}
	w.get("/status/").is(200, nil)
	w.get("/status/").fails(api.CodeRateLimited)
}

func TestOfAFloodOneBatchAtATimeIsLookedThrough(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{BatchTime: time.Hour}})
	w.Full = true
	addr := w.listen(t)
	raw := sequence(w.Transfer(1, 5))
	first, code := announce(t, here, addr, len(raw))
	if code != 100 {
		t.Fatalf("the first batch is answered with %d before its body was sent", code)
	}
	if _, code := announce(t, here, addr, 4<<20); code != 503 {
		t.Fatalf("a second one is answered with %d, want 503 before its body is read", code)
	}
	a := w.batch("application/cbor-seq", raw)
	a.fails("pool_full")
	if wait := a.header.Get("Retry-After"); wait != "1" {
		t.Errorf("Retry-After is %q, want 1", wait)
	}
	if _, err := io.WriteString(first, raw); err != nil {
		t.Fatal(err)
	}
	first.answer(t).is(200, nil)
	w.batch("application/cbor-seq", raw).is(200, nil)
}
