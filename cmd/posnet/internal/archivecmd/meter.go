package archivecmd

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/pkg/telemetry"
)

// How often the progress is shown at a terminal, and in a log.
const (
	lineInterval = 200 * time.Millisecond
	noteInterval = 10 * time.Second
)

// meter writes the progress of a replay. It is also the [slog.Handler] for the archive's warnings, which must not be mixed
// into the progress line.
type meter struct {
	cmd      *cobra.Command
	line     *cli.Progress
	terminal bool
	began    time.Time
	log      *slog.Logger // takes the warnings as JSON; nil: they are plain text

	mu      sync.Mutex
	shownAt time.Time
	pending *replay.Progress // the newest, unless it was shown
}

func newMeter(cmd *cobra.Command) *meter {
	out := cmd.ErrOrStderr()
	return &meter{cmd: cmd, line: cli.NewProgress(out, false), terminal: cli.IsTerminal(out), began: time.Now()}
}

// newReplayMeter keeps the progress out of a log's standard error, whose lines collectors take for errors. Only an answer in
// JSON needs standard output for itself. Where Datadog collects the log, warnings are JSON lines with their level.
func newReplayMeter(cmd *cobra.Command, output string) *meter {
	m := newMeter(cmd)
	if telemetry.IsTerminal(cmd.ErrOrStderr()) {
		return m
	}

	if output != "json" {
		m.line = cli.NewProgress(cmd.OutOrStdout(), false)
	}
	if os.Getenv("DD_SERVICE") != "" {
		m.log = telemetry.NewLogging(telemetry.LogOptions{Output: cmd.ErrOrStderr()}).Logger
	}
	return m
}

func (m *meter) show(p replay.Progress) {
	m.mu.Lock()
	defer m.mu.Unlock()

	interval, write := noteInterval, m.line.Note
	if m.terminal {
		interval, write = lineInterval, m.line.Show
	}
	m.pending = &p
	if time.Since(m.shownAt) >= interval {
		m.shownAt, m.pending = time.Now(), nil
		write(describeProgress(p))
	}
}

func describeProgress(p replay.Progress) string {
	if p.Chunks > 0 {
		return fmt.Sprintf("snapshot of block %s: chunk %d of %d", cli.Thousands(p.Height), p.Chunk, p.Chunks)
	}
	target := max(p.Target, p.Height) // a writer may still be adding blocks
	percent := 100 * (p.Height - p.First) / max(target-p.First, 1)
	return fmt.Sprintf("block %s of %s (%d%%)", cli.Thousands(p.Height), cli.Thousands(target), percent)
}

// stop removes the progress line, or ends a log with the last progress. It returns the time since the meter was made.
func (m *meter) stop() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.line.Clear()
	if !m.terminal && m.pending != nil {
		m.line.Note(describeProgress(*m.pending))
		m.pending = nil
	}
	return time.Since(m.began)
}

func (m *meter) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (m *meter) Handle(ctx context.Context, r slog.Record) error {
	if m.log != nil {
		m.log.WarnContext(ctx, "the archive has a warning", "detail", r.Message)
		return nil
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.line.Clear()
	cli.Warn(m.cmd, r.Message)
	return nil
}

func (m *meter) WithAttrs([]slog.Attr) slog.Handler { return m }
func (m *meter) WithGroup(string) slog.Handler      { return m }
