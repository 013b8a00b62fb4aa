package follower

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/httpapi/client"
)

func TestAnAnswerOfAStaleNodeIsNoRecovery(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	monitor := health.NewMonitor(slog.New(slog.NewTextHandler(&log, nil)))
	f := &follower{node: new(client.Client), progress: newProgress(monitor), isWaiting: true}
	f.progress.failed(errStaleNode)

	_, err := retry(t.Context(), f, func() (bool, error) { return true, nil })
	if err != nil || log.Len() > 0 {
		t.Errorf("got %v and the log %q, want neither", err, &log)
	}
}
