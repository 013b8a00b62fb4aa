package exporter

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
)

// gaugeOf returns the value of a gauge without a field in [metrics].
func gaugeOf(t *testing.T, m *metrics, name string) float64 {
	t.Helper()
	families, err := m.registry.Gather()
	must(t, err)
	for _, family := range families {
		if family.GetName() == name {
			return family.GetMetric()[0].GetGauge().GetValue()
		}
	}
	t.Fatalf("there is no metric %s", name)
	return 0
}

func TestALongOutageIsReportedWithoutFloodingTheLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		e := &exporter{interval: pollInterval, log: slog.New(slog.NewTextHandler(&log, nil)), metrics: newMetrics(database.Target{})}
		e.metrics.watch(health.NewMonitor(e.log))

		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		for ctx.Err() == nil {
			e.backOff(ctx, errors.New("connection refused"))
		}

		if attempts, lines := testutil.ToFloat64(e.metrics.failures), strings.Count(log.String(), "\n"); attempts != 363 || lines > 80 {
			t.Errorf("an hour has %v attempts and %d log lines, want 363 and at most 80", attempts, lines)
		}
		if status := e.metrics.status(); !status.Stuck || status.Problem != "connection refused" {
			t.Errorf("the status is %+v, want stuck with the error", status)
		}
		stuck, lag := gaugeOf(t, e.metrics, "posnet_export_stuck"), gaugeOf(t, e.metrics, "posnet_export_lag_seconds")
		if stuck != 1 || lag != 3600 {
			t.Errorf("got stuck %v and lag %v, want 1 and 3600", stuck, lag)
		}

		e.succeeded()
		e.metrics.setSynced(time.Now())
		stuck, lag = gaugeOf(t, e.metrics, "posnet_export_stuck"), gaugeOf(t, e.metrics, "posnet_export_lag_seconds")
		if delay := e.retries.nextDelay(e.interval); stuck != 0 || lag != 0 || delay != time.Second {
			t.Errorf("after a success: got stuck %v, lag %v and delay %s, want 0, 0 and 1s", stuck, lag, delay)
		}
	})
}

func TestTheLagIsThatOfTheBooksInTheDatabase(t *testing.T) {
	t.Parallel()
	m := newMetrics(database.Target{})
	now := time.Now()
	hasLag := func(when string, height uint64, lag time.Duration) {
		t.Helper()
		if status := m.status(); status.Height != height || status.Lag(now) != lag {
			t.Errorf("%s: got height %d and lag %s, want %d and %s", when, status.Height, status.Lag(now), height, lag)
		}
	}

	idle := database.State{Height: 9, ExportedUntil: now.Add(-time.Minute)}
	m.setSynced(now)
	m.setState(idle, now)
	hasLag("on an idle chain", 9, 0)

	restored := database.State{Height: 3, ExportedUntil: now.Add(-time.Hour)}
	m.setBooks(restored)
	m.setState(restored, now)
	hasLag("after a restore", 3, time.Hour)

	m.setWaiting(database.Activity{Height: 10, ExportedUntil: now.Add(-time.Second)})
	hasLag("beside another exporter", 10, time.Second)
}

func TestTheStatusHasTheCodeOfItsProblem(t *testing.T) {
	t.Parallel()
	target, err := database.NewTarget("host="+t.TempDir()+" user=books dbname=books", "posnet") // it has no socket
	must(t, err)
	_, unreachable := database.Connect(t.Context(), target)

	m := newMetrics(target)
	m.watch(health.NewMonitor(slog.New(slog.DiscardHandler)))
	for want, err := range map[string]error{delivery.ProblemNoDatabase: unreachable, delivery.ProblemOther: database.ErrTooSlow} {
		m.monitor.Failed(err)
		if got := m.status().ProblemCode; got != want {
			t.Errorf("%q has the code %q, want %q", err, got, want)
		}
	}

	m.monitor.Succeeded()
	if got := m.status().ProblemCode; got != "" {
		t.Errorf("after a success, the code is %q", got)
	}
}
