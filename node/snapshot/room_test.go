package snapshot

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// claiming makes a peer give the chain's manifest with a change.
func claiming(c *testChain, change func(*Manifest)) func(Request, Answer) (Answer, bool) {
	m, _ := c.state()
	change(m)
	raw := chain.Encode(&answer{Manifest: chain.Encode(m)})
	return func(r Request, a Answer) (Answer, bool) {
		if r.Kind == AskManifest {
			a.Part = raw
		}
		return a, true
	}
}

// ofSize adds chunks to a manifest until it describes so many bytes. Only the first ones can be fetched.
func ofSize(bytes uint64) func(*Manifest) {
	return func(m *Manifest) {
		m.Bytes = bytes
		m.Sums = append(m.Sums, make([]byte, 32*(int(bytes/ChunkBytes)-m.Chunks()))...)
	}
}

// runUntil plays in short steps until something is true, for at most a minute.
func (w *world) runUntil(reached func(Stats) bool) Stats {
	for end := w.now + time.Minute; w.now < end && w.e.phase != Done && !reached(w.e.Stats()); {
		w.run(time.Millisecond)
	}
	return w.e.Stats()
}

func TestTheRoomOfANodeIsTheOnlyLimitOfASnapshot(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	c := sharedChain(t)
	for name, test := range map[string]struct {
		state, disk, memory uint64
		wayOn               string // empty: the download begins
	}{
		"200 GiB with room":                  {state: 200 * gib, disk: 400 * gib},
		"10 GiB without room":                {state: 10 * gib, disk: 19 * gib, wayOn: "volume"},
		"200 GiB without room":               {state: 200 * gib, disk: 10 * gib, wayOn: "volume"},
		"a manifest that exceeds the memory": {state: 200 * gib, disk: 1 << 63, memory: 8 << 20, wayOn: "memory"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, c, c.trust(3))
			w.room, w.e.cfg.Memory = test.disk, test.memory
			lie := claiming(c, ofSize(test.state))
			for _, p := range w.peers {
				p.lie = lie
			}

			s := w.runUntil(func(s Stats) bool { return s.Imported > 0 || w.e.failedAttempts > 0 })
			if begun := s.Imported > 0 && s.Bytes == test.state; begun != (test.wayOn == "") || !strings.Contains(s.Problem, test.wayOn) {
				t.Errorf("the join is at %+v", s)
			}
			w.onlyBlamed()
		})
	}
}

func TestANodeJoinsOnceItsVolumeIsEnlarged(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	m, _ := c.state()
	w := newWorld(t, c, c.trust(3))
	w.room = diskPerByte*m.Bytes - 1
	w.run(time.Minute)
	if w.e.phase == Done || len(w.sink.values) > 0 {
		t.Fatal("a state that does not fit was imported")
	}

	w.room++
	w.run(2 * time.Minute)
	w.joined()
	w.onlyBlamed()
}

func TestPeersThatAnnounceAnEndlessStateDoNotPreventAJoin(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	w := newWorld(t, c, c.trust(3))
	w.peers["v0"].lie, w.peers["v1"].lie = claiming(c, ofSize(50<<30)), claiming(c, ofSize(100<<30))
	w.run(20 * time.Second)
	w.joined()
}

func TestChunksBeyondTheAnnouncedSizeAreNotImported(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	w := newWorld(t, c, c.trust(3))
	for _, p := range w.peers {
		p.lie = claiming(c, func(m *Manifest) { m.Bytes = 1 })
	}
	s := w.runUntil(func(s Stats) bool { return s.Imported > 0 || len(w.blamed) > 0 })
	if s.Imported > 0 {
		t.Errorf("%d chunks were imported", s.Imported)
	}
	w.onlyBlamed("v0", "v1", "v2", "v3")
}

func TestTheManifestsOfStrangersStayWithinTheMemory(t *testing.T) {
	t.Parallel()
	c := sharedChain(t)
	w := newWorld(t, c, c.trust(3))
	w.room, w.e.cfg.Memory = 1<<40, 8<<20
	for _, p := range w.peers { // the join waits for the validators
		p.lie = spoil(AskManifest, func(_ Request, a *Answer) { a.Part = chain.Encode(&answer{Wait: 500, Manifest: []byte{}}) })
	}
	for i := range 10 {
		lie := claiming(c, ofSize(100<<30+uint64(i)))
		w.peers[fmt.Sprint("a stranger ", i)] = &fake{key: keyOf("stranger", i).Public(), base: 1, offers: []uint64{20}, lie: lie}
	}
	w.run(15 * time.Second)

	held := 0
	for _, m := range w.e.manifests {
		held += len(m.manifest.Sums)
	}
	if held == 0 || uint64(held) > w.e.cfg.Memory {
		t.Errorf("manifests take %d bytes, want some, and at most %d", held, w.e.cfg.Memory)
	}
}

// The peers start again whenever the node has given up, as they do when they release a state.
func TestAManifestMayTakeAsLongAsTheLargestStateThatFits(t *testing.T) {
	t.Parallel()
	const takes = 5 * time.Minute
	c := sharedChain(t)
	for room, joins := range map[uint64]bool{200 << 30: true, 100 << 20: false} {
		w := newWorld(t, c, c.trust(3))
		w.room = room
		waiting := Answer{Part: chain.Encode(&answer{Wait: 10_000, Manifest: []byte{}})}
		for _, p := range w.peers {
			p.lie = spoil(AskManifest, func(_ Request, a *Answer) {
				if w.now-w.e.entered < takes {
					*a = waiting
				}
			})
		}

		w.run(3 * takes)
		if joined := w.e.phase == Done; joined != joins {
			t.Errorf("with room for %d bytes, the join is at %+v", room, w.e.Stats())
		}
	}
}
