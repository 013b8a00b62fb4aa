package writer

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type frozenNode struct{ Node }

func (frozenNode) Address() string { return "http://frozen" }

func (frozenNode) RawBlocks(ctx context.Context, _ uint64) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

type answeringNode struct{ Node }

func (answeringNode) Address() string { return "http://healthy" }

func (answeringNode) RawBlocks(context.Context, uint64) ([]byte, error) { return []byte{}, nil }

func TestAFrozenNodeIsLeftWithinTenSecondsAndNamed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := asker{cfg: &Config{Nodes: []Node{frozenNode{}, answeringNode{}}, Log: slog.New(slog.NewTextHandler(&log, nil))}}
		began := time.Now()
		_, err := a.ask(t.Context(), frozenNode{}, 1)
		if !errors.Is(err, errSilent) || time.Since(began) >= 10*time.Second || !strings.Contains(log.String(), "http://frozen") {
			t.Errorf("got %v after %s, and the log %q", err, time.Since(began), &log)
		}
	})
}
