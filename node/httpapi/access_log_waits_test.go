package httpapi_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/measure"
)

// lastLine is a log that a test reads after each request.
type lastLine struct{ bytes.Buffer }

func (l *lastLine) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (l *lastLine) has(t *testing.T, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(l.String(), part) {
			t.Errorf("the log lacks %s: %s", part, l)
		}
	}
	l.Reset()
}

func TestTheLogSaysWhetherAPaymentIsPendingOrFinalAtEachRoute(t *testing.T) {
	t.Parallel()
	const wait = "?wait=final&timeout=1ms"
	const waiting, answered = `DEBUG msg="wait ended without a result"`, `INFO msg="request answered"`
	var log lastLine
	w := newWorld(t, httpapi.Options{Logger: log.logger()})
	raw := w.Transfer(1, 5)
	body := fmt.Sprintf(`{"transaction":"%x"}`, raw)

	w.post("/transaction/create/"+wait, body)
	log.has(t, `INFO msg="transaction accepted, and still pending"`)
	w.post("/transaction/create/", body)
	log.has(t, `DEBUG msg="transaction already accepted"`)
	id := w.outcome(raw, "").Id
	log.has(t, answered, "outcomes.pending=1")
	w.put(raw, wait)
	log.has(t, waiting)
	w.putBatch(wait, raw)
	log.has(t, waiting)
	w.get("/transactions/" + id.String() + wait)
	log.has(t, waiting)
	w.get("/blocks/1/raw" + wait)
	log.has(t, waiting)

	w.Forge()
	w.put(raw, wait)
	log.has(t, answered, "outcomes.final=1")
	w.ask(http.MethodPost, httpapi.BasePath+"/transaction/batch/", body, false)
	log.has(t, answered, "outcomes.final=1")
	w.putBatch(wait, raw, w.Transfer(2, 1<<55))
	log.has(t, answered, "outcomes.final=1", "outcomes.refused=1")
	w.put(w.Transfer(2, 1<<55), wait)
	log.has(t, `INFO msg="request refused"`, "error_code=insufficient_balance")
}

func TestARepeatedBatchOfRefusalsCannotFloodTheLog(t *testing.T) {
	t.Parallel()
	var log lastLine
	w := newWorld(t, httpapi.Options{Logger: log.logger()})
	for range 20 {
		w.putBatch("", w.Transfer(1, 1<<55))
	}
	if lines := strings.Count(log.String(), "level=INFO"); lines != 5 {
		t.Errorf("the log has %d lines, want 5", lines)
	}
}

// closedConnection fails like a connection that the client has closed.
type closedConnection struct{ http.ResponseWriter }

func (closedConnection) Write([]byte) (int, error) {
	return 0, &net.OpError{Op: "write", Err: syscall.EPIPE}
}

func TestAClientThatDisconnectsIsNoErrorAndHidesNoRefusal(t *testing.T) {
	t.Parallel()
	var log lastLine
	w := newWorld(t, httpapi.Options{Logger: log.logger()})
	gone, cancel := context.WithCancel(t.Context())
	cancel()

	for path, want := range map[string]string{
		"/openapi.json":            `DEBUG msg="client disconnected"`,
		"/status":                  "status_code=499",
		"/blocks/1/raw?wait=final": `DEBUG msg="client disconnected"`,
		"/no-such-path":            `INFO msg="request refused"`,
	} {
		request := httptest.NewRequestWithContext(gone, http.MethodGet, httpapi.BasePath+path, http.NoBody)
		w.server.Handler().ServeHTTP(closedConnection{httptest.NewRecorder()}, request)
		log.has(t, want)
	}
}

func TestNoParameterOfTheAPIIsTakenForAToken(t *testing.T) {
	t.Parallel()
	var log lastLine
	w := newWorld(t, httpapi.Options{Logger: log.logger()})
	doc, err := spec()
	require.NoError(t, err)

	short := []string{"timeout"}
	for _, path := range doc.Paths.Map() {
		for _, operation := range path.Operations() {
			for _, p := range operation.Parameters {
				schema := p.Value.Schema.Value
				isText := schema.Type.Is("array") || (schema.Type.Is("string") && len(schema.Enum) == 0)
				if p.Value.In != "query" || !isText || slices.Contains(short, p.Value.Name) {
					continue
				}
				pair := p.Value.Name + "=" + w.Spare.String()
				w.plain(http.MethodGet, httpapi.BasePath+"/ping?"+pair)
				if !strings.Contains(log.String(), pair) {
					t.Errorf("the log hides the value of %s: add it to longParameters in access_log.go: %s", p.Value.Name, &log)
				}
				log.Reset()
			}
		}
	}
}

func TestATransactionThatDoesNotReachThePoolIsCountedAtEachRoute(t *testing.T) {
	t.Parallel()
	metrics := &measure.NewMetrics().Mempool
	w := newWorld(t, httpapi.Options{Refused: measure.Admissions{Metrics: metrics}.Refused})

	malformed := string(chain.RefusedMalformed)
	for i, r := range []struct{ method, path, body string }{
		{http.MethodPost, "/transaction/create", `{}`},
		{http.MethodPost, "/transaction/batch", `{}`},
		{http.MethodPut, "/transactions/" + chain.Hash{1}.String(), `{"transaction":"00"}`},
	} {
		w.ask(r.method, httpapi.BasePath+r.path, r.body, false).fails(malformed)
		if got := testutil.ToFloat64(metrics.Rejects.WithLabelValues(malformed)); got != float64(i+1) {
			t.Errorf("after %s %s, %v are counted, want %d", r.method, r.path, got, i+1)
		}
	}
}
