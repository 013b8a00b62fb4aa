package telemetry_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/pkg/telemetry"
)

func TestAStateThatLastsIsOneLineAMinute(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := telemetry.NewLogging(telemetry.LogOptions{Output: &out, Format: telemetry.FormatText})
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	say := func(l *slog.Logger, level slog.Level, at time.Duration, text string, args ...any) {
		r := slog.NewRecord(now.Add(at), level, text, 0)
		r.Add(args...)
		if err := l.Handler().Handle(context.Background(), r); err != nil {
			t.Fatal(err)
		}
	}
	for second := range 150 {
		say(log.Logger, slog.LevelWarn, time.Duration(second)*time.Second, "not done", "error", errors.New("no room"))
	}
	say(log.Logger, slog.LevelWarn, 0, "not done", "error", errors.New("another"))
	say(log.Logger.With("peer", "a"), slog.LevelWarn, 0, "not done", "error", errors.New("no room"))
	say(log.Logger.With("peer", "b"), slog.LevelWarn, 0, "not done", "error", errors.New("no room"))
	for range 3 {
		say(log.Logger, slog.LevelInfo, 0, "done")
	}
	for text, want := range map[string]int{"no room": 5, "another": 1, "repeated=59": 2, "msg=done": 3} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%q is there %d times, want %d", text, got, want)
		}
	}
	for i := range 10_000 { // of which no more than a bounded number is remembered
		say(log.Logger, slog.LevelError, 0, fmt.Sprint("event ", i))
	}
	if got := strings.Count(out.String(), "event "); got != 10_000 {
		t.Errorf("%d of 10000 events are logged", got)
	}
	if t.Failed() {
		t.Logf("%.2000s", out.String())
	}
}

func TestAServerTellsWhatItsOwnerShouldKnow(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := telemetry.NewLogging(telemetry.LogOptions{Output: &out, Format: telemetry.FormatText, Level: slog.LevelDebug})
	server := telemetry.ServerLog(log.Logger)
	server.Print("http: Accept error: accept tcp [::]:8050: accept4: too many open files; retrying in 1s")
	server.Print("http: Accept error: accept tcp [::]:8050: accept4: too many open files; retrying in 1s")
	server.Print("http: superfluous response.WriteHeader call from x (y.go:1)")
	if s := out.String(); strings.Count(s, "level=WARN") != 1 || !strings.Contains(s, "too many open files") || strings.Count(s, "level=DEBUG") != 1 {
		t.Errorf("want one warning of the missing files, and the rest at debug:\n%s", s)
	}
}
