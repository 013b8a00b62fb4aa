package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi"
)

// reader is a client of a stream that takes one event at a time, when the test lets it.
type reader struct {
	header  http.Header
	writes  chan string
	gone    context.Context
	partial string // the beginning of the next event
}

func (r *reader) Header() http.Header { return r.header }
func (r *reader) WriteHeader(int)     {}
func (r *reader) Flush()              {}
func (r *reader) Write(b []byte) (int, error) {
	r.partial += string(b)
	for {
		event, rest, isWhole := strings.Cut(r.partial, "\n\n")
		if !isWhole {
			return len(b), nil
		}
		r.partial = rest
		select {
		case r.writes <- event + "\n\n":
		case <-r.gone.Done():
			return 0, r.gone.Err()
		}
	}
}

// followed is a test chain, or one that wraps it.
type followed interface {
	httpapi.Backend
	Start() string
}

// follow opens a stream from the first block on. It ends with the test.
func follow(t *testing.T, backend followed, path string) *reader {
	t.Helper()
	server, err := httpapi.New(backend, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ctx, leave := context.WithCancel(t.Context())
	r, ended := &reader{header: http.Header{}, writes: make(chan string), gone: ctx}, make(chan struct{})
	request := httptest.NewRequestWithContext(ctx, http.MethodGet, httpapi.BasePath+path+"cursor="+backend.Start(), nil)
	request.Header.Set("Accept", "text/event-stream")
	go func() {
		defer close(ended)
		server.Handler().ServeHTTP(r, request)
	}()
	t.Cleanup(func() {
		leave()
		<-ended
	})
	return r
}

// counted counts the events that streams have read from a chain.
type counted struct {
	*httpapitest.Solo
	read *atomic.Int64
}

func (c counted) Chain() httpapi.Chain { return countedChain{c.Solo.Chain(), c.read} }

type countedChain struct {
	httpapi.Chain
	read *atomic.Int64
}

func (c countedChain) Events(ctx context.Context, cursor string) (*httpapi.EventPage, error) {
	page, err := c.Chain.Events(ctx, cursor)
	if err == nil {
		c.read.Add(int64(len(page.Events)))
	}
	return page, err
}

// A slow reader costs the memory of one page, however long the chain gets in the meantime, and misses nothing.
func TestASlowReaderHoldsOnePageOfEvents(t *testing.T) {
	t.Parallel()
	const blocks, page = 350, 100
	solo, read := httpapitest.New(t), new(atomic.Int64)
	r := follow(t, counted{solo, read}, "/events?")
	for range blocks {
		solo.Forge()
	}
	for taken := int64(0); taken < blocks; {
		if held := read.Load() - taken; held > page {
			t.Fatalf("%d events wait for a client that has taken %d", held, taken)
		}
		if event := <-r.writes; strings.Contains(event, "event: block") {
			if taken++; !strings.HasPrefix(event, fmt.Sprintf("id: %d.0.", taken+1)) {
				t.Fatalf("block %d comes as %s", taken, event)
			}
		}
	}
}

// Proxies cut a connection on which nothing comes for a minute: nginx by default.
func TestAQuietStreamIsHeardFromWithinAMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, began := follow(t, httpapitest.New(t), "/events?"), time.Now()
		for range 40 {
			last := time.Now()
			if event := <-r.writes; !strings.Contains(event, "event: position") || time.Since(last) > 30*time.Second {
				t.Fatalf("after %s comes %s", time.Since(last), event)
			}
		}
		if time.Since(began) < 5*time.Minute {
			t.Errorf("a quiet stream sends something 40 times in %s", time.Since(began))
		}
	})
}

// A client that resumes from the last position that a stream sent need not read again all blocks since the last payment.
func TestAStreamWithoutPaymentsReportsItsPosition(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		solo, began := httpapitest.New(t), time.Now()
		r := follow(t, solo, "/entries?accounts="+solo.Spare.String()+"&")
		var forger sync.WaitGroup
		defer forger.Wait()
		forger.Go(func() {
			for range 60 {
				time.Sleep(time.Second)
				solo.Forge()
			}
		})
		for range 4 {
			event, height := <-r.writes, 0
			if _, err := fmt.Sscanf(event, "id: %d.0.", &height); err != nil || !strings.Contains(event, "event: position") || height < int(time.Since(began).Seconds()) {
				t.Errorf("after %s, with a block each second, comes %s", time.Since(began), event)
			}
		}
	})
}

// A client that was away gets what it missed at once, and not a page with each new block.
func TestAStreamCatchesUpWithoutNewBlocks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		solo, began := httpapitest.New(t), time.Now()
		for range 250 {
			solo.Forge()
		}
		r := follow(t, solo, "/events?")
		for event := ""; !strings.HasPrefix(event, "id: 251.0."); event = <-r.writes {
		}
		if took := time.Since(began); took > time.Second { // of the bubble's clock, which stops while a goroutine runs
			t.Errorf("it has the last block after %s", took)
		}
	})
}
