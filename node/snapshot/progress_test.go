package snapshot

import (
	"testing"
	"time"
)

// takes makes a peer send its chunks and blocks evenly, within some time.
func (p *fake) takes(d time.Duration) {
	p.sendsEvenly = true
	p.late = func(r Request) time.Duration {
		if r.Kind == AskChunk || r.Kind == AskBlock {
			return d
		}
		return 0
	}
}

func TestChunksArriveHoweverLongTheirBytesTake(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	w := newWorld(t, c, c.trust(1))
	for _, p := range w.peers {
		p.takes(5 * time.Minute)
	}
	w.run(50 * time.Minute)
	w.joined()
	if w.e.failedAttempts > 0 {
		t.Errorf("the state was given up %d times", w.e.failedAttempts)
	}

	// A peer releases a state that it is not asked about.
	last := map[string]time.Duration{}
	for _, r := range w.asked {
		if r.Kind != AskManifest && r.Kind != AskChunk {
			continue
		}
		if before, isKnown := last[r.Peer]; isKnown && r.Asked-before >= pinIdle {
			t.Fatalf("%s had no request for %v", r.Peer, r.Asked-before)
		}
		last[r.Peer] = r.Asked
	}
}

func TestPeersThatTrickleDoNotHoldUpAJoin(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	w := newWorld(t, c, c.trust(1))
	for _, name := range []string{"v0", "v1", "v2"} {
		w.peers[name].takes(time.Hour)
	}
	began := w.now
	w.run(2 * time.Minute)
	t.Logf("it took %v", w.now-began)
	w.joined()
}
