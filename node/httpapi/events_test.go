package httpapi_test

import (
	"bufio"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// stream opens a stream of events and gives their lines, without empty ones.
func (w *world) stream(url, query string, header map[string]string) <-chan string {
	w.t.Helper()
	return w.streamOf(url, "/events"+query, header)
}

// streamOf is stream for any path.
func (w *world) streamOf(url, target string, header map[string]string) <-chan string {
	w.t.Helper()
	req, err := http.NewRequestWithContext(w.t.Context(), http.MethodGet, url+httpapi.BasePath+target, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	req.Header.Set("Accept", "text/event-stream")
	for k, v := range header {
		req.Header.Set(k, v)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = res.Body.Close() })
	if kind := res.Header.Get("Content-Type"); res.StatusCode != http.StatusOK || kind != "text/event-stream" {
		w.t.Fatalf("%s, %s", res.Status, kind)
	}
	lines := make(chan string)
	go func() {
		defer close(lines)
		for in := bufio.NewScanner(res.Body); in.Scan(); {
			if in.Text() == "" {
				continue
			}
			select {
			case lines <- in.Text():
			case <-w.t.Context().Done():
				return
			}
		}
	}()
	return lines
}

func next(t *testing.T, lines <-chan string, begins string) string {
	t.Helper()
	select {
	case line := <-lines:
		if !strings.HasPrefix(line, begins) {
			t.Fatalf("%q comes, and not %s", line, begins)
		}
		return line
	case <-time.After(30 * time.Second):
		t.Fatalf("nothing comes that begins with %q", begins)
	}
	return ""
}

func TestAStreamReportsWhatBecomesFinalAndResumesWhereItWas(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{ClientStreams: 2}})
	web := httptest.NewServer(w.server.Handler())
	t.Cleanup(web.Close)
	lines := w.stream(web.URL, "?blocks=true", nil)
	next(t, lines, "id: 1.0.")
	next(t, lines, "event: position")
	next(t, lines, `data: {"height":0}`)
	if _, err := w.Submit(t.Context(), w.Transfer(1, 5)); err != nil {
		t.Fatal(err)
	}
	w.Forge()
	last := strings.TrimPrefix(next(t, lines, "id: 2.0."), "id: ")
	next(t, lines, "event: block")
	next(t, lines, "data: {")
	w.Forge()
	again := w.stream(web.URL, "", map[string]string{"Last-Event-ID": last})
	next(t, again, "id: "+last)
	next(t, again, "event: position")
	next(t, again, "data: ")
	next(t, again, "id: 3.0.")
	next(t, again, "event: block")

	// A browser gives up permanently after an error, so the answer has the time after which to reconnect.
	next(t, w.stream(web.URL, "", nil), "retry: 5000")
}

func TestAPageOfEventsIsHeldUntilThereIsOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	var page api.EventPage
	w.get("/events?wait=final&timeout=10ms").is(200, &page)
	if len(page.Events) != 0 || !strings.HasPrefix(page.Next, "1.0.") {
		t.Fatalf("%+v", page)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for ctx.Err() == nil && w.Tip() == 0 {
			w.Forge()
		}
	}()
	w.get("/events?wait=final&timeout=30s&cursor="+page.Next).is(200, &page)
	if len(page.Events) != 1 || page.Events[0].Event != "block" || !strings.HasPrefix(page.Next, "2.0.") {
		t.Errorf("%+v", page)
	}
	w.ask(http.MethodGet, httpapi.BasePath+"/events?cursor=x", "", false).fails("bad_parameter")
}
