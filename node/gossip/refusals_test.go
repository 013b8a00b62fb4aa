package gossip

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestRefusedStrangersAreLoggedButCannotFillTheLog(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	now := time.Now()
	refusals := newRefusalLog(slog.New(slog.NewTextHandler(&out, nil)))
	refusals.now = func() time.Time { return now }
	expect := func(when string, lines int) {
		t.Helper()
		if got := strings.Count(out.String(), "peer refused"); got != lines {
			t.Errorf("%s the log has %d lines, want %d", when, got, lines)
		}
	}

	refusals.add("follower")
	refusals.add("follower")
	expect("after two attempts of one peer", 1)

	for i := range 100 {
		refusals.add(PeerID(fmt.Sprint(i)))
	}
	expect("after many peers", maxRefusals)

	now = now.Add(refusalInterval)
	refusals.add("follower")
	expect("in the next interval", maxRefusals+1)
}
