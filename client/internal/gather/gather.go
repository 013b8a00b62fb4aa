// Package gather lets concurrent calls share one request, and does not delay calls that come one at a time.
//
// A call that finds no request in flight makes its own at once. Calls that arrive meanwhile form a group, which is sent
// as one request when a request in flight ends, when the group has waited long enough, or when it is full. A call joins
// only a request that has not begun, so its result is never older than the call.
//
// Callers whose payments became final in the same block return together, and make their next calls at almost the same
// time. Such a burst is called a wave. If its first call were sent at once, that call would take a block for
// itself, and the others would have to wait for the next. With [Queue.AwaitsWaves], it waits briefly for them: until as
// many calls have come as have just returned, or else until they pause.
package gather

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// waveGap is the pause between two calls that ends a wave.
	waveGap = time.Millisecond
	// longestWave is for how long a group takes further calls of a wave.
	longestWave = 10 * time.Millisecond
	// longestWakeUp is that time while callers that have their results still wait for a CPU.
	longestWakeUp = 30 * time.Millisecond
	// waveMemory is for how long a wave is expected after a group of several calls.
	waveMemory = time.Second
)

// Queue gathers the calls that have the same key. Set its fields before the first call. It keeps nothing for a key
// that has no calls.
type Queue[Key comparable, Item, Result any] struct {
	// Send makes one request for the items of a group, and returns a result for each. ctx ends when all callers have left.
	// It has the latest of their deadlines, if each has one.
	Send func(ctx context.Context, key Key, items []Item) []Result
	// SendsOne passes a group of only one item to Send too. Otherwise that caller makes its own request: see [Turn.Alone].
	SendsOne bool
	// Patience is for how long a group waits for a request to end.
	Patience time.Duration
	// AwaitsWaves lets a call that finds no request in flight wait for others, if calls have just shared a request.
	AwaitsWaves bool
	// MaxItems is the number of items with which a group is full. 0 is no limit.
	MaxItems int
	// MaxSize limits the sum of Size over the items of a group. Without Size, there is no limit.
	MaxSize int
	Size    func(Item) int

	mu       sync.Mutex
	inFlight map[Key]int                       // the number of requests
	waiting  map[Key]*group[Key, Item, Result] // for a request in flight, or for the rest of a wave
	sharedAt time.Time                         // when the last group of several calls left

	expected int       // the calls that have ended since a group last left, less those that have come since
	waking   int       // the callers whose shared request has ended, and that have not run since
	wokeAt   time.Time // when the last of those ran
}

// group is the calls of one request.
type group[Key comparable, Item, Result any] struct {
	key   Key
	calls []*call[Item, Result] // they do not change once the group is sent
	size  int
	began time.Time
	timer *time.Timer // nil: it has not waited

	sent    bool
	ended   bool          // its shared request has ended, so its callers count as waking
	alone   bool          // its only call makes its own request
	callers int           // that still wait for the sent group
	end     func()        // ends the request; called when all callers have left, or by Turn.End if alone
	ready   chan struct{} // closed when the calls have their results, or the only call may make its request
}

type call[Item, Result any] struct {
	item     Item
	size     int
	deadline time.Time // zero: none
	result   Result
}

// Turn is what [Queue.Join] returns: the result of a shared request, or the permission to make a request alone.
type Turn[Result any] struct {
	// Alone means that the call is the only one of its group. It makes its own request, which is in flight until End.
	Alone bool
	// Result is that of the shared request. It is zero if the call is alone.
	Result Result

	end func()
}

// End must be called once for each turn.
func (t Turn[Result]) End() {
	if t.end != nil {
		t.end()
	}
}

// Join waits until a shared request has a result for the item, or the call may make its own. If ctx ends first, it
// returns the cause. The item is then left out, unless its request has begun.
func (q *Queue[Key, Item, Result]) Join(ctx context.Context, key Key, item Item) (Turn[Result], error) {
	if ctx.Err() != nil {
		return Turn[Result]{}, context.Cause(ctx)
	}

	c := &call[Item, Result]{item: item}
	c.deadline, _ = ctx.Deadline()
	if q.Size != nil {
		c.size = q.Size(item)
	}
	g := q.add(key, c)

	select {
	case <-g.ready:
	case <-ctx.Done():
		q.leave(g, c)
		return Turn[Result]{}, context.Cause(ctx)
	}
	if g.alone {
		return Turn[Result]{Alone: true, end: g.end}, nil
	}
	q.leave(g, c)
	return Turn[Result]{Result: c.result}, nil
}

// add puts a call into the waiting group, and sends that if it need not wait.
func (q *Queue[Key, Item, Result]) add(key Key, c *call[Item, Result]) *group[Key, Item, Result] {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.waiting == nil {
		q.waiting = map[Key]*group[Key, Item, Result]{}
		q.inFlight = map[Key]int{}
	}
	if g := q.waiting[key]; g != nil && g.size+c.size > q.MaxSize {
		q.send(g)
	}
	if q.waiting[key] == nil {
		q.waiting[key] = &group[Key, Item, Result]{key: key, began: time.Now(), ready: make(chan struct{})}
	}

	g := q.waiting[key]
	g.calls = append(g.calls, c)
	g.size += c.size

	completesWave := q.expected == 1
	q.expected = max(q.expected-1, 0)

	isFull := len(g.calls) == q.MaxItems || q.Size != nil && g.size >= q.MaxSize
	switch {
	case isFull:
		q.send(g)
	case q.inFlight[key] == 0 && q.expectsWave() && !completesWave:
		q.awaitWave(g)
	case q.inFlight[key] == 0:
		q.send(g)
	case g.timer == nil:
		g.timer = time.AfterFunc(q.Patience, func() { q.expire(g) })
	}
	return g
}

// expectsWave needs the lock.
func (q *Queue[Key, Item, Result]) expectsWave() bool {
	return q.AwaitsWaves && time.Since(q.sharedAt) < waveMemory
}

// awaitWave sends a group once no further call arrives, or once the wave has lasted too long. It needs the lock.
func (q *Queue[Key, Item, Result]) awaitWave(g *group[Key, Item, Result]) {
	wait := min(waveGap, longestWave-time.Since(g.began))
	switch {
	case g.timer == nil:
		g.timer = time.AfterFunc(wait, func() { q.expire(g) })
	case wait > 0: // otherwise the timer is due, or expire has set it
		g.timer.Reset(wait)
	}
}

// expire sends a group that has waited long enough.
func (q *Queue[Key, Item, Result]) expire(g *group[Key, Item, Result]) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.waiting[g.key] != g {
		return
	}

	// On a busy machine, a pause may only mean that the rest of the wave has had no CPU to sign its next payments.
	isWakingUp := q.AwaitsWaves && (q.waking > 0 || time.Since(q.wokeAt) < waveGap)
	if isWakingUp && time.Since(g.began) < longestWakeUp {
		g.timer.Reset(waveGap)
		return
	}
	q.send(g)
}

// send begins the request of the waiting group. It needs the lock.
func (q *Queue[Key, Item, Result]) send(g *group[Key, Item, Result]) {
	q.stopWaiting(g)
	q.inFlight[g.key]++
	q.expected = 0
	g.sent = true
	g.callers = len(g.calls)
	g.alone = len(g.calls) == 1 && !q.SendsOne
	if len(g.calls) > 1 {
		q.sharedAt = time.Now()
	}

	if g.alone {
		g.end = func() { q.finish(g) }
		close(g.ready)
		return
	}

	ctx, cancel := g.context()
	g.end = cancel
	go func() {
		defer close(g.ready)
		defer q.finish(g)
		defer cancel()

		for i, result := range q.Send(ctx, g.key, g.items()) {
			g.calls[i].result = result
		}
	}()
}

// stopWaiting needs the lock.
func (q *Queue[Key, Item, Result]) stopWaiting(g *group[Key, Item, Result]) {
	delete(q.waiting, g.key)
	if g.timer != nil {
		g.timer.Stop()
	}
}

// finish records the end of a group's request, and sends the group that has waited for it.
func (q *Queue[Key, Item, Result]) finish(g *group[Key, Item, Result]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.inFlight[g.key]--
	if q.inFlight[g.key] == 0 {
		delete(q.inFlight, g.key)
	}
	q.expected += g.callers
	if !g.alone {
		g.ended = true
		q.waking += g.callers
	}

	switch next := q.waiting[g.key]; {
	case next == nil:
	case q.expectsWave(): // if it left now, it and the returning callers would take turns at the blocks for ever
		q.awaitWave(next)
	default:
		q.send(next)
	}
}

// leave takes a call out of its group. The last call to leave a sent group ends its request.
func (q *Queue[Key, Item, Result]) leave(g *group[Key, Item, Result], c *call[Item, Result]) {
	q.mu.Lock()
	if g.sent {
		g.callers--
	} else {
		q.remove(g, c)
	}
	if g.ended {
		q.waking--
		q.wokeAt = time.Now()
	}
	isAbandoned := g.sent && g.callers == 0
	q.mu.Unlock()

	if isAbandoned {
		g.end()
	}
}

// remove needs the lock.
func (q *Queue[Key, Item, Result]) remove(g *group[Key, Item, Result], c *call[Item, Result]) {
	g.calls = slices.DeleteFunc(g.calls, func(other *call[Item, Result]) bool { return other == c })
	g.size -= c.size
	if len(g.calls) == 0 {
		q.stopWaiting(g)
	}
}

func (g *group[Key, Item, Result]) items() []Item {
	items := make([]Item, len(g.calls))
	for i, c := range g.calls {
		items[i] = c.item
	}
	return items
}

// context returns the context of the group's request. It has the latest deadline of the calls, or none if one of them
// has none.
func (g *group[Key, Item, Result]) context() (context.Context, context.CancelFunc) {
	var latest time.Time
	for _, c := range g.calls {
		if c.deadline.IsZero() {
			return context.WithCancel(context.Background())
		}
		if c.deadline.After(latest) {
			latest = c.deadline
		}
	}
	return context.WithDeadline(context.Background(), latest)
}
