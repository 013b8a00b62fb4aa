package catchup

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

const (
	mib       = 1 << 20
	kbit      = 125 // bytes a second
	anySpeed  = 1 << 40
	linkSteps = 10 // in a second
)

// sharedLink carries the answers of all peers at the same time, in equal shares.
type sharedLink struct {
	*world
	rate, blockBytes int
	flows            []*flow
}

// flow is an answer on a sharedLink.
type flow struct {
	id     RequestID
	blocks []Block
	sent   func(age time.Duration) int // how many bytes its peer has sent by then
	began  time.Duration
}

func newSharedLink(t *testing.T, rate, blockBytes int) *sharedLink {
	l := &sharedLink{world: newWorld(t, map[string]*fake{}), rate: rate, blockBytes: blockBytes}
	l.e.pace.blocks = firstBlocks
	l.carry()
	return l
}

func (l *sharedLink) addPeer(name string, tip uint64, sent func(age time.Duration) int) {
	l.peers[name] = &fake{claims: tip, answer: func(from uint64, count int) reply {
		count = min(count, max(4*mib/l.blockBytes, 1))
		l.flows = append(l.flows, &flow{id: l.last, blocks: blocks(from, from+uint64(count)-1), sent: sent, began: l.now})
		return reply{never: true}
	}}
}

func atRate(rate int) func(time.Duration) int {
	return func(age time.Duration) int { return int(float64(rate) * age.Seconds()) }
}

func (l *sharedLink) carry() {
	l.after(time.Second/linkSteps, l.carry)
	l.flows = slices.DeleteFunc(l.flows, func(f *flow) bool { return l.open[f.id] == nil })

	share := l.rate / linkSteps / max(len(l.flows), 1)
	for _, f := range slices.Clone(l.flows) {
		q := l.open[f.id]
		q.received = min(q.received+share, f.sent(l.now-f.began))
		if q.received >= len(f.blocks)*l.blockBytes {
			l.answer(f.id, f.blocks, nil)
		}
	}
}

func TestBlocksOfAnySizeCrossAnyLinkAtNearlyItsSpeed(t *testing.T) {
	t.Parallel()
	for _, rate := range []int{64 * kbit, 192 * kbit, 512 * kbit, 2000 * kbit} {
		for _, c := range []struct{ blocks, size, peers int }{{1, mib, 3}, {4, mib, 3}, {20, mib, 3}, {2, 8 * mib, 1}, {2, 8 * mib, 30}} {
			l := newSharedLink(t, rate, c.size)
			for i := range c.peers {
				l.addPeer(fmt.Sprint(i), uint64(c.blocks), atRate(anySpeed))
			}
			least := time.Duration(c.blocks*c.size) * time.Second / time.Duration(rate)
			if least > time.Hour/2 {
				continue
			}
			if took := l.play(l.reached(uint64(c.blocks))); took > least*3/2+hedgeAfter {
				t.Errorf("%+v at %d kbit/s: it took %v, and the bytes take %v", c, rate/kbit, took, least)
			}
		}
	}
}

func TestPeersThatTrickleDoNotHoldUpANodeWithAFasterOne(t *testing.T) {
	t.Parallel()
	const tip = 20
	for name, trickle := range map[string]func(time.Duration) int{
		"a byte a second":            atRate(1),
		"like a thin link":           atRate(100 * kbit),
		"nearly all, then very slow": func(age time.Duration) int { return 3*mib + atRate(1)(age) },
	} {
		for tricklers, limit := range map[int]time.Duration{1: 15 * time.Second, 3: time.Minute} {
			l := newSharedLink(t, 100_000*kbit, mib)
			l.addPeer("the fast one", tip, atRate(anySpeed)) // by its name, it is asked last
			for i := range tricklers {
				l.addPeer(fmt.Sprint(i), tip, trickle)
			}
			if took := l.play(l.reached(tip)); took > limit {
				t.Errorf("%d that send %s: it took %v", tricklers, name, took)
			}
		}
	}
}

func TestARequestEndsWhenItsBytesStop(t *testing.T) {
	t.Parallel()
	const sends = 5 * time.Minute
	l := newSharedLink(t, anySpeed, mib)
	l.addPeer("a", 1, func(age time.Duration) int { return atRate(kbit)(min(age, sends)) })

	took := l.play(func() bool { return l.coolingDown["a"] > 0 })
	if took < sends || took > sends+requestTimeout+hedgeAfter+checkInterval {
		t.Errorf("the request ended after %v, and its bytes after %v", took, sends)
	}
}
