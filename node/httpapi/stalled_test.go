package httpapi_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/pkg/pause"
)

// keepReporting reports the same progress until the test ends.
func (w *world) keepReporting(ctx context.Context, p httpapi.Progress) {
	go func() {
		_ = pause.Every(ctx, time.Millisecond, func() error {
			w.server.ReportProgress(p)
			return nil
		})
	}()
}

func TestAStalledNodeAnswersWaitsAsIfTheirTimeWereOver(t *testing.T) {
	t.Parallel()
	const wait = "?wait=final&timeout=1m"
	w := newWorld(t, httpapi.Options{})
	w.Forge()
	w.keepReporting(t.Context(), httpapi.Stalled)
	raw := w.Transfer(1, 5_000_000)
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		t.Fatal(err)
	}

	if out := w.outcome(raw, wait); out.Status != "pending" {
		t.Errorf("the outcome is %+v, want pending", out)
	}
	w.putBatch(wait, raw).hasOutcomes("pending")
	timeout := w.get("/transactions/" + tx.Tx.ID().String() + wait).fails("wait_timeout")
	if !strings.Contains(timeout.Message, "makes no progress") {
		t.Errorf("the wait ends with %q, want the stall as its reason", timeout.Message)
	}
	w.get("/blocks/2/raw"+wait).is(http.StatusNotFound, new(any))
	w.get("/events"+wait).is(http.StatusOK, new(any))
	w.get("/entries"+wait+"&cursor=now").is(http.StatusOK, new(any))
}

func TestAStalledNodeEndsStreamsAndTheirConnections(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/events", "/entries"} {
		w := newSecureWorld(t, httpapi.PlainHTTPNone, httpapi.Options{})
		config := w.certificate.Client()
		config.NextProtos = []string{"h2", "http/1.1"} // the node must not choose h2, whose connections outlast a stream
		conn := tls.Client(visit(t, here, w.listen(t)).Conn, config)
		fmt.Fprintf(conn, "GET /api/v1%s HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n", path)
		answers := bufio.NewReader(conn)
		if _, err := answers.Peek(1); err != nil {
			t.Fatal(err)
		}

		w.keepReporting(t.Context(), httpapi.Stalled)
		const lastChunk = "\r\n0\r\n\r\n"
		if all, err := io.ReadAll(answers); err != nil || !strings.HasSuffix(string(all), lastChunk) {
			t.Errorf("%s: got %q, %v; want a complete stream and a closed connection", path, all, err)
		}
	}
}

func TestConnectionsAreKeptOnlyWhileTheNodeProgresses(t *testing.T) {
	t.Parallel()
	w := newWorld(t, httpapi.Options{})
	addr := w.listen(t)
	for _, p := range []httpapi.Progress{httpapi.Stalled, httpapi.Stuck, httpapi.Progressing} {
		w.server.ReportProgress(p)
		v := visit(t, here, addr)
		if first, second := v.asks(), v.asks(); !first || second != (p == httpapi.Progressing) {
			t.Errorf("progress %d: the first request is answered: %v, and the second: %v", p, first, second)
		}
	}
}

func TestAStuckNodeDisconnectsARequestThatHangsInTheLog(t *testing.T) {
	t.Parallel()
	unread, log := io.Pipe()
	defer unread.Close()
	w := newWorld(t, httpapi.Options{Logger: slog.New(slog.NewTextHandler(log, nil))})
	v := visit(t, here, w.listen(t))
	fmt.Fprint(v, "GET /api/v1/unknown HTTP/1.1\r\nHost: x\r\n\r\n")
	if _, err := unread.Read(make([]byte, 1)); err != nil { // the rest of the line blocks
		t.Fatal(err)
	}

	w.keepReporting(t.Context(), httpapi.Stuck)
	if _, err := io.ReadAll(v); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the connection stays open")
	}
}
