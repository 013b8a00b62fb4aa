package telemetry

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log" //nolint:depguard // the type that http.Server wants
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	"github.com/posnet/posnet/pkg/server/listen"
)

// Reason is why a probe fails.
type Reason struct {
	Code    string `json:"code"`    // stable, CamelCase, such as "CatchingUp"
	Message string `json:"message"` // for a person, such as "12 blocks behind height 340"
}

// Probe returns why a process is not live or not ready; no reasons: it is. It must return when ctx ends; the private port gives it
// probeTimeout.
type Probe func(ctx context.Context) []Reason

// probeTimeout is below the kubelet's default of one second, so that the kubelet gets our reason and not its own timeout.
const probeTimeout = 900 * time.Millisecond

// PrivateHandler serves /metrics, /healthz (live: the event loop answers; never the chain's progress), /readyz (ready: caught up, and has
// heard the others since its start) and /logs. log is for errors while gathering metrics.
func PrivateHandler(metrics prometheus.Gatherer, live, ready Probe, logs *Ring, log *slog.Logger) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", fewAtOnce(metricsHandler(metrics, log)))
	mux.Handle("GET /healthz", probeHandler(live))
	mux.Handle("GET /readyz", probeHandler(ready))
	mux.Handle("GET /logs", fewAtOnce(logs))
	return mux
}

// maxAnswers is how many scrapes are answered at once, and how many requests for logs.
const maxAnswers = 8

// fewAtOnce refuses requests while too many answers of a handler are not written yet. Probes have no such limit.
func fewAtOnce(next http.Handler) http.Handler {
	slots := listen.NewSlots(maxAnswers, listen.MaxPerClient(maxAnswers))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client := listen.ClientOf(r.RemoteAddr)
		if !slots.TryAcquire(client) {
			w.Header().Set("Retry-After", "1")
			writeProblem(w, http.StatusServiceUnavailable, "too_many_waiters", "too many answers are not read yet: ask again")
			return
		}
		defer slots.Release(client)
		next.ServeHTTP(w, r)
	})
}

func probeHandler(probe Probe) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), probeTimeout)
		defer cancel()
		answer := struct {
			Status  string   `json:"status"` // "ok" or "unavailable"
			Reasons []Reason `json:"reasons"`
		}{"ok", []Reason{}}
		code := http.StatusOK
		if reasons := probe(ctx); len(reasons) > 0 {
			answer.Status, answer.Reasons, code = "unavailable", reasons, http.StatusServiceUnavailable
		}
		writeJSON(w, code, answer)
	})
}

// metricsHandler answers scrapes with all that could be gathered. It does not speak OpenMetrics, where the Go runtime's gauge
// go_memstats_alloc_bytes and counter go_memstats_alloc_bytes_total would have one name, which strict readers refuse.
func metricsHandler(g prometheus.Gatherer, log *slog.Logger) http.Handler {
	gather := prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		families, err := g.Gather()
		if err != nil {
			log.Warn("some metrics could not be gathered", "error", err)
		}
		return families, nil
	})
	return promhttp.HandlerFor(gather, promhttp.HandlerOpts{
		ErrorLog:      cutOff{log},
		ErrorHandling: promhttp.HTTPErrorOnError, // ends the answer at the first metric that cannot be written
		Timeout:       10 * time.Second,
	})
}

// cutOff logs that an answer could not be written to its end, because the scraper disconnected or took too long.
type cutOff struct{ *slog.Logger }

func (l cutOff) Println(v ...any) { l.Debug("a scrape was cut off", "detail", fmt.Sprint(v...)) }

// ServerLog is the log of an http.Server. A panic, and connections that it cannot accept, are warnings; all else is about clients that
// disconnected or broke the rules of HTTP, and has level debug.
func ServerLog(l *slog.Logger) *log.Logger { return log.New(serverLines{l}, "", 0) }

type serverLines struct{ *slog.Logger }

func (l serverLines) Write(line []byte) (int, error) {
	level := slog.LevelDebug
	if bytes.HasPrefix(line, []byte("http: panic")) || bytes.HasPrefix(line, []byte("http: Accept error")) {
		level = slog.LevelWarn
	}
	l.Log(context.Background(), level, "HTTP server error", "detail", string(bytes.TrimSpace(line)))
	return len(line), nil
}

// NewServer is an http.Server for the private or the debug port, with time-outs against slow clients.
func NewServer(handler http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       10 * time.Second,
		WriteTimeout:      2 * time.Minute, // a CPU profile takes 30 s, a trace as long as requested
		IdleTimeout:       listen.IdleTimeout,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          ServerLog(log),
	}
}

// ListenLoopback listens on a TCP address whose host must be loopback; an empty host, which would mean every interface,
// is refused. Profiles show memory, and memory holds keys.
func ListenLoopback(ctx context.Context, addr string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, fmt.Errorf("debug address %q: %w", addr, err)
	}
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return nil, fmt.Errorf("debug address %q: not a loopback address", addr)
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("listen on debug address: %w", err)
	}
	return l, nil
}

// DebugHandler serves /debug/pprof/ and /debug/log-level (GET shows it, PUT ?level=debug sets it). Only for loopback.
func DebugHandler(level *slog.LevelVar) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /debug/log-level", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, map[string]string{"level": statusOf(level.Level())})
	})
	mux.HandleFunc("PUT /debug/log-level", func(w http.ResponseWriter, r *http.Request) {
		l, err := ParseLevel(r.URL.Query().Get("level"))
		if err != nil {
			writeProblem(w, http.StatusBadRequest, "bad_level", err.Error())
			return
		}
		level.Set(l)
		writeJSON(w, http.StatusOK, map[string]string{"level": statusOf(l)})
	})
	return mux
}

// writeProblem answers an error in the API's shape: a stable code and a message for a person.
func writeProblem(w http.ResponseWriter, status int, code, message string) {
	writeJSON(w, status, map[string]any{"error": map[string]string{"code": code, "message": message}})
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // the only error left is a reader that has gone
}
