package listen

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// StallTime is how long the answers that use up a [Budget] may stand still before it refuses requests instead of
// letting them wait.
const StallTime = 10 * time.Second

// ErrNoRoom means that a request cannot wait for a [Budget]: too many wait already, or the answers ahead of it are not
// being read.
var ErrNoRoom = errors.New("no room for another answer")

// Budget bounds the memory of answers, for all clients together and for each. It is safe for concurrent use.
//
// The size of an answer is unknown until it is built. So a request first takes one of a few turns, and then exchanges
// it for the bytes of its answer, which count until they are written. No turn begins while the bytes are used up.
// The memory is therefore at most the bytes, plus one answer for each turn of each client that has filled its share.
type Budget struct {
	all, one usage // the limits for all clients, and for one

	mu      sync.Mutex
	total   usage // its bytes count each client only up to its share, so that one client never stops the others
	clients map[netip.Prefix]*usage
	queue   []*waiter // in order of arrival
}

// usage is what one client has of a [Budget], or what all have.
type usage struct {
	turns, bytes, waiting int
	moved                 time.Time // when bytes last changed
}

// waiter is a request in the queue. admitted is closed when it has its turn.
type waiter struct {
	of       *usage
	admitted chan struct{}
}

// NewBudget returns a budget with so many turns, bytes, and places in the queue. One client gets [MaxPerClient] of
// each, and never all of more than one.
func NewBudget(turns, bytes, waiting int) *Budget {
	share := func(all int) int { return max(1, min(MaxPerClient(all), all-1)) }
	return &Budget{
		all:     usage{turns: turns, bytes: bytes, waiting: waiting},
		one:     usage{turns: share(turns), bytes: share(bytes), waiting: share(waiting)},
		clients: map[netip.Prefix]*usage{},
	}
}

// TryBegin takes a turn, if the client can have one at once. [Budget.End] ends it.
func (b *Budget) TryBegin(client netip.Prefix) (begun bool) {
	b.update(client, func(u *usage) { begun = b.tryBegin(u) })
	return begun
}

// Begin waits for a turn, which [Budget.End] ends. It fails with [ErrNoRoom] or the error of ctx.
func (b *Budget) Begin(ctx context.Context, client netip.Prefix) (err error) {
	w := &waiter{admitted: make(chan struct{})}
	b.update(client, func(u *usage) {
		if b.total.waiting >= b.all.waiting || u.waiting >= b.one.waiting || b.isStalled(u) {
			err = ErrNoRoom
			return
		}
		w.of = u
		u.waiting++
		b.total.waiting++
		b.queue = append(b.queue, w)
	})
	if err != nil {
		return err
	}

	recheck := time.NewTicker(time.Second)
	defer recheck.Stop()
	for {
		select {
		case <-w.admitted:
			return nil
		case <-ctx.Done():
		case <-recheck.C:
		}
		if err := b.giveUp(ctx, client, w); err != nil {
			return err
		}
	}
}

// giveUp removes a waiter from the queue if it has a reason not to wait any longer, and returns that reason.
func (b *Budget) giveUp(ctx context.Context, client netip.Prefix, w *waiter) (err error) {
	b.update(client, func(u *usage) {
		at := slices.Index(b.queue, w)
		switch {
		case at < 0: // it has just got its turn
			return
		case ctx.Err() != nil:
			err = ctx.Err()
		case b.isStalled(u):
			err = ErrNoRoom
		default:
			return
		}
		b.queue = slices.Delete(b.queue, at, at+1)
		u.waiting--
		b.total.waiting--
	})
	return err
}

// End ends a turn, and counts the bytes of its answer until [Budget.Release].
func (b *Budget) End(client netip.Prefix, bytes int) {
	b.update(client, func(u *usage) {
		u.turns--
		b.total.turns--
		b.addBytes(u, bytes)
	})
}

// TryHold counts the bytes of an answer that was built without a turn until [Budget.Release], unless they are used up.
func (b *Budget) TryHold(client netip.Prefix, bytes int) (held bool) {
	b.update(client, func(u *usage) {
		held = b.hasBytes(u)
		if held {
			b.addBytes(u, bytes)
		}
	})
	return held
}

// Release gives back bytes that are written, or never will be.
func (b *Budget) Release(client netip.Prefix, bytes int) {
	b.update(client, func(u *usage) { b.addBytes(u, -bytes) })
}

// update changes the usage of a client, and then admits every waiter that can have a turn. So a new request that finds
// a free turn overtakes only those who wait for their own share.
func (b *Budget) update(client netip.Prefix, change func(*usage)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	u := b.clients[client]
	if u == nil {
		u = new(usage)
		b.clients[client] = u
	}
	change(u)

	if b.total.turns < b.all.turns {
		b.queue = slices.DeleteFunc(b.queue, b.admit)
	}
	if u.turns == 0 && u.bytes == 0 && u.waiting == 0 {
		delete(b.clients, client)
	}
}

func (b *Budget) admit(w *waiter) bool {
	if !b.tryBegin(w.of) {
		return false
	}
	w.of.waiting--
	b.total.waiting--
	close(w.admitted)
	return true
}

func (b *Budget) tryBegin(u *usage) bool {
	if b.total.turns >= b.all.turns || u.turns >= b.one.turns || !b.hasBytes(u) {
		return false
	}
	u.turns++
	b.total.turns++
	return true
}

func (b *Budget) hasBytes(u *usage) bool { return b.total.bytes < b.all.bytes && u.bytes < b.one.bytes }

func (b *Budget) addBytes(u *usage, bytes int) {
	if bytes == 0 {
		return
	}
	b.total.bytes += min(u.bytes+bytes, b.one.bytes) - min(u.bytes, b.one.bytes)
	u.bytes += bytes
	u.moved = time.Now()
	b.total.moved = u.moved
}

// isStalled reports whether a client would wait for answers that nobody reads.
func (b *Budget) isStalled(u *usage) bool {
	standsStill := func(used, limit *usage) bool { return used.bytes >= limit.bytes && time.Since(used.moved) >= StallTime }
	return standsStill(u, &b.one) || standsStill(&b.total, &b.all)
}
