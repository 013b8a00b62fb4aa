package gossip

import (
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/semaphore"
)

const (
	maxDials   = 16              // with one set of slots at the same time, and in one round
	maxBackoff = 5 * time.Second // between two dials of an address, so that new addresses are found soon
)

// attempts are the dials of one address.
type attempts struct {
	next     time.Time // no dial before
	failures int       // in a row
	dialing  bool
	err      error // of the last dial
}

func (a *attempts) due(now time.Time) bool { return !a.dialing && !a.next.After(now) }

// backoff is the time between two dials of an address: it doubles with each failure, up to maxBackoff.
func backoff(failures int) time.Duration {
	return jittered(min(discoveryInterval<<min(failures, 4), maxBackoff))
}

// start dials an address in the background, once it has one of the slots. The caller holds mu.
func (d *discovery) start(slots *semaphore.Weighted, a *attempts, dial func(context.Context) error) {
	a.next = time.Now().Add(backoff(a.failures))
	a.dialing = true
	d.background(discoveryTimeout, func(ctx context.Context) {
		if err := slots.Acquire(ctx, 1); err == nil {
			defer slots.Release(1)
		}
		err := dial(ctx) // also after a timeout, so that the failure is recorded

		d.mu.Lock()
		defer d.mu.Unlock()
		if d.ctx.Err() == nil { // otherwise the error is of the shutdown
			a.finish(err)
		}
	})
}

// finish records the result of a dial.
func (a *attempts) finish(err error) {
	a.dialing = false
	a.err = err
	if err == nil {
		a.failures = 0
	} else {
		a.failures++
	}
}

// dialSlots limit the dials of one source. Other peers cannot take the slots of preferred ones.
type dialSlots struct{ preferred, others *semaphore.Weighted }

// pendingDial is a peer whose next dial is due.
type pendingDial struct {
	*attempts
	info peer.AddrInfo
}

// startRound starts up to maxDials dials of preferred peers and as many of others, beginning with those that have waited
// longest. The caller holds mu.
func (d *discovery) startRound(source dialSlots, ready []pendingDial) {
	slices.SortStableFunc(ready, func(a, b pendingDial) int { return a.next.Compare(b.next) })
	begun := map[*semaphore.Weighted]int{}
	for _, p := range ready {
		slots := source.others
		if d.gate.Prefers(p.info.ID) {
			slots = source.preferred
		}
		if begun[slots] < maxDials {
			begun[slots]++
			d.start(slots, p.attempts, func(ctx context.Context) error { return d.reach(ctx, p.info) })
		}
	}
}

// reach connects to a peer that has the same recovery as this node.
func (d *discovery) reach(ctx context.Context, info peer.AddrInfo) error {
	if err := d.dialer.reach(ctx, info); err != nil {
		return err
	}
	return d.checkDialled(info.ID)
}
