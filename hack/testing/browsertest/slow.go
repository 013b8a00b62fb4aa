package browsertest

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

// latency is how late the answers of a slow server begin.
const latency = 300 * time.Millisecond

// SlowDown delays the beginning of each answer of a handler, as a mobile network does. The handler gets the request at
// once, so it acts even if the browser does not wait for the answer.
//
// The browser has a command for this too, but that is experimental, and differs between its versions.
func SlowDown(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		late := &lateWriter{ResponseWriter: w, wait: waitOnce(r.Context())}
		h.ServeHTTP(late, r)
		late.wait() // the handler may have written nothing
	})
}

// waitOnce returns a function whose first call lasts for the latency, unless ctx ends.
func waitOnce(ctx context.Context) func() {
	return sync.OnceFunc(func() { pause.For(ctx, latency) })
}

// lateWriter waits before the first bytes leave. The status line leaves only with a write or a flush.
type lateWriter struct {
	http.ResponseWriter
	wait func()
}

func (w *lateWriter) Write(b []byte) (int, error) {
	w.wait()
	return w.ResponseWriter.Write(b)
}

// Flush implements [http.Flusher], which streams of events need.
func (w *lateWriter) Flush() {
	w.wait()
	_ = http.NewResponseController(w.ResponseWriter).Flush() // the next write reports a broken connection
}

// Unwrap lets an [http.ResponseController] set deadlines.
func (w *lateWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
