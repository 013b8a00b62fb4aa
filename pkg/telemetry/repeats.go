package telemetry

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// repeatEvery is how often a warning or an error is written while it stays the same.
const repeatEvery = time.Minute

// repeatHandler drops a warning or an error that equals another of the last minute: a state that lasts is one event, however often this
// program and its libraries meet it. The next line that is written has the number of those dropped. It counts what it lets through.
type repeatHandler struct {
	slog.Handler
	messages *prometheus.CounterVec
	seen     *seenLines
	with     string // the attributes of this logger
}

// NewMessageCounter counts log lines. It starts at zero for each level, so that a rate sees the first error.
func NewMessageCounter() *prometheus.CounterVec {
	c := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "posnet_log_messages_total",
		Help: "Log lines written, by level (debug, info, warn, error).",
	}, []string{"level"})
	for _, level := range []string{"debug", "info", "warn", "error"} {
		c.WithLabelValues(level)
	}
	return c
}

func (h repeatHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		line := h.with + r.Message
		r.Attrs(func(a slog.Attr) bool {
			line += " " + a.String()
			return true
		})
		dropped, write := h.seen.add(line, r.Time)
		if !write {
			return nil
		}
		if dropped > 0 {
			r = r.Clone()
			r.AddAttrs(slog.Int("repeated", dropped))
		}
	}
	h.messages.WithLabelValues(statusOf(r.Level)).Inc()
	return h.Handler.Handle(ctx, r)
}

func (h repeatHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.Handler = h.Handler.WithAttrs(attrs)
	h.with += slog.GroupValue(attrs...).String()
	return h
}

func (h repeatHandler) WithGroup(name string) slog.Handler {
	h.Handler = h.Handler.WithGroup(name)
	h.with += name + "."
	return h
}

// maxSeenLines bounds how many lines are remembered.
const maxSeenLines = 256

// seenLines are the lines of the last minute.
type seenLines struct {
	mu    sync.Mutex
	lines map[string]seenLine
}

type seenLine struct {
	written time.Time
	dropped int // since then
}

// add reports whether a line is to be written now, and how many like it were dropped since the last one.
func (s *seenLines) add(line string, now time.Time) (dropped int, write bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	was, there := s.lines[line]
	if there && now.Sub(was.written) < repeatEvery {
		was.dropped++
		s.lines[line] = was
		return 0, false
	}
	if len(s.lines) >= maxSeenLines {
		clear(s.lines)
	}
	s.lines[line] = seenLine{written: now}
	return was.dropped, true
}
