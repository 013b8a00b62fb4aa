package gossip

import (
	"fmt"
	"testing"
	"time"
)

func TestRefusedStrangersAreLoggedButCannotFillTheLog(t *testing.T) {
	t.Parallel()
	got := 0
	now := time.Now()
	refusals := newRefusalLog(func(PeerID) { got++ })
	refusals.now = func() time.Time { return now }
	expect := func(when string, lines int) {
		t.Helper()
		if got != lines {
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
