package telemetry_test

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/pkg/telemetry"
)

func well(context.Context) []telemetry.Reason { return nil }

func privatePort(live, ready telemetry.Probe) (http.Handler, *telemetry.Logging) {
	log := ringOf(4096, 1<<20)
	registry := prometheus.NewRegistry()
	registry.MustRegister(log.Messages, collectors.NewGoCollector())
	return telemetry.PrivateHandler(registry, live, ready, log.Ring, log.Logger), log
}

func TestThePrivatePortServesMetricsAndLogs(t *testing.T) {
	t.Parallel()
	h, log := privatePort(well, well)
	log.Logger.Warn("seen")
	res := get(t, h, "/metrics")
	for _, want := range []string{`posnet_log_messages_total{level="warn"} 1`, "go_goroutines "} {
		if !strings.Contains(res.Body.String(), want) {
			t.Errorf("/metrics: want %s", want)
		}
	}
	if res := get(t, h, "/logs"); !strings.Contains(res.Body.String(), `"message":"seen"`) {
		t.Errorf("/logs: got %s", res.Body)
	}
	if res := get(t, h, "/debug/pprof/"); res.Code != http.StatusNotFound {
		t.Errorf("pprof is on the private port: %d", res.Code)
	}
}

// In OpenMetrics two metrics of the Go runtime have one name, and Prometheus asks for OpenMetrics first.
// unread is a client that reads nothing until its channel is closed.
type unread struct {
	*httptest.ResponseRecorder
	leaves <-chan struct{}
}

func (u unread) Write([]byte) (int, error) {
	<-u.leaves
	return 0, http.ErrAbortHandler
}

func TestUnreadScrapesAndLogsAreFewAndLeaveRoomForProbes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, log := privatePort(well, well)
		log.Logger.Warn("seen")
		for _, path := range []string{"/logs", "/metrics"} {
			for range 6 {
				go h.ServeHTTP(unread{httptest.NewRecorder(), t.Context().Done()}, httptest.NewRequest(http.MethodGet, path, nil))
			}
			synctest.Wait()
			if res := get(t, h, path); res.Code != http.StatusServiceUnavailable {
				t.Errorf("%s: status %d after six unread answers", path, res.Code)
			}

			res, other := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, path, nil)
			other.RemoteAddr = "192.0.2.2:1"
			if h.ServeHTTP(res, other); res.Code != http.StatusOK {
				t.Errorf("%s: another address gets status %d", path, res.Code)
			}
		}
		if res := get(t, h, "/readyz"); res.Code != http.StatusOK {
			t.Errorf("a probe gets status %d", res.Code)
		}
	})
}

func TestNoMetricIsThereTwice(t *testing.T) {
	t.Parallel()
	h, _ := privatePort(well, well)
	ask := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	ask.Header.Set("Accept", "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5")
	res := httptest.NewRecorder()
	h.ServeHTTP(res, ask)
	seen := map[string]bool{}
	for line := range strings.Lines(res.Body.String()) {
		if f := strings.Fields(line); len(f) > 2 && f[1] == "TYPE" {
			if seen[f[2]] {
				t.Errorf("%s is there twice", f[2])
			}
			seen[f[2]] = true
		}
	}
	if !seen["go_memstats_alloc_bytes"] || !seen["go_memstats_alloc_bytes_total"] {
		t.Error("a metric that was released is gone")
	}
}

func TestAScrapeThatIsCutOffIsNoWarning(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h, log := privatePort(well, well)
		gone, hangUp := context.WithCancel(t.Context())
		hangUp()
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/metrics", nil).WithContext(gone))
		synctest.Wait() // the answer is written on, to nobody
		said := func(level string) float64 { return testutil.ToFloat64(log.Messages.WithLabelValues(level)) }
		if said("debug") != 1 || said("warn") != 0 {
			t.Errorf("want one line at debug, got %v, and %v warnings", said("debug"), said("warn"))
		}
	})
}

// What cannot be gathered costs the other metrics nothing, and is said once a scrape.
func TestAMetricThatFailsLeavesTheOthers(t *testing.T) {
	t.Parallel()
	log := ringOf(4096, 1<<20)
	registry := prometheus.NewRegistry()
	bad := prometheus.NewDesc("posnet_bad", "Never there.", nil, nil)
	registry.MustRegister(log.Messages, collectors.NewGoCollector(), prometheus.CollectorFunc(func(c chan<- prometheus.Metric) {
		c <- prometheus.NewInvalidMetric(bad, errors.New("no such file"))
	}))
	h := telemetry.PrivateHandler(registry, well, well, log.Ring, log.Logger)
	if res := get(t, h, "/metrics"); res.Code != http.StatusOK || !strings.Contains(res.Body.String(), "go_goroutines ") {
		t.Errorf("got %d", res.Code)
	}
	if text := get(t, h, "/logs").Body.String(); strings.Count(text, "no such file") != 1 {
		t.Errorf("want the failure told once, got\n%s", text)
	}
}

func TestAProbeSaysWhy(t *testing.T) {
	t.Parallel()
	behind := func(context.Context) []telemetry.Reason {
		return []telemetry.Reason{{Code: "CatchingUp", Message: "12 blocks behind"}}
	}
	h, _ := privatePort(well, behind)
	for path, want := range map[string]struct {
		code int
		body string
	}{
		"/healthz": {http.StatusOK, `{"status":"ok","reasons":[]}`},
		"/readyz":  {http.StatusServiceUnavailable, `{"status":"unavailable","reasons":[{"code":"CatchingUp","message":"12 blocks behind"}]}`},
	} {
		res := get(t, h, path)
		if got := strings.TrimSpace(res.Body.String()); res.Code != want.code || got != want.body {
			t.Errorf("%s: want %d %s, got %d %s", path, want.code, want.body, res.Code, got)
		}
	}
}

func TestAProbeIsGivenADeadline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		stuck := func(ctx context.Context) []telemetry.Reason {
			<-ctx.Done()
			return []telemetry.Reason{{Code: "LoopStuck", Message: ctx.Err().Error()}}
		}
		h, _ := privatePort(stuck, well)
		asked := time.Now()
		res := get(t, h, "/healthz")
		if took := time.Since(asked); res.Code != http.StatusServiceUnavailable || took >= time.Second {
			t.Errorf("want 503 within the kubelet's second from a loop that does not answer, got %d after %s", res.Code, took)
		}
	})
}

func TestDebugListensOnLoopbackOnly(t *testing.T) {
	t.Parallel()
	for _, addr := range []string{"0.0.0.0:0", ":0", "[::]:0", "192.0.2.1:0", "example.org:0"} {
		if l, err := telemetry.ListenLoopback(t.Context(), addr); err == nil || !strings.Contains(err.Error(), "not a loopback address") {
			if err == nil {
				_ = l.Close()
			}
			t.Errorf("%s: want a refusal, got %v", addr, err)
		}
	}
	l, err := telemetry.ListenLoopback(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = l.Close()
}

func TestTheDebugPortShowsProfilesAndSetsTheLevel(t *testing.T) {
	t.Parallel()
	var level slog.LevelVar
	h := telemetry.DebugHandler(&level)
	if res := get(t, h, "/debug/pprof/"); res.Code != http.StatusOK || !strings.Contains(res.Body.String(), "goroutine") {
		t.Errorf("pprof index: got %d", res.Code)
	}
	put := func(query string) *httptest.ResponseRecorder {
		res := httptest.NewRecorder()
		h.ServeHTTP(res, httptest.NewRequest(http.MethodPut, "/debug/log-level"+query, nil))
		return res
	}
	if res := put("?level=debug"); res.Code != http.StatusOK || level.Level() != slog.LevelDebug {
		t.Errorf("want debug, got %d and %s", res.Code, level.Level())
	}
	if res := put("?level=loud"); res.Code != http.StatusBadRequest || level.Level() != slog.LevelDebug {
		t.Errorf("want a refusal and no change, got %d and %s", res.Code, level.Level())
	}
	var answer struct{ Level string }
	if err := json.Unmarshal(get(t, h, "/debug/log-level").Body.Bytes(), &answer); err != nil || answer.Level != "debug" {
		t.Errorf("want the level told, got %q, %v", answer.Level, err)
	}
}

func TestAnIdleScraperKeepsItsConnection(t *testing.T) {
	t.Parallel()
	if got := telemetry.NewServer(nil, slog.Default()).IdleTimeout; got < time.Hour {
		t.Errorf("it is closed after %s, before that of a proxy in between", got)
	}
}
