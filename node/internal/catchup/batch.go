package catchup

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/internal/fetch"
)

// batch is a range of blocks that is wanted, asked for, or here.
type batch struct {
	from    uint64
	count   int
	hedgeAt time.Duration // when another peer is asked too
	blocks  []Block       // once they are here: as many as count
	by      string        // the peer that brought them
	came    time.Duration // when
	size    int           // how many bytes of that answer were seen to arrive
	used    int           // how many of them were applied already
}

func (b *batch) here() bool  { return len(b.blocks) > 0 }
func (b *batch) end() uint64 { return b.from + uint64(b.count) }

// batchOf is the batch that a request is for: the one in which it ends. So a request remains useful when another answer brings only its
// first blocks. One that cannot bring more is not cancelled either: what is here is not verified yet, and a liar must not stop an honest
// peer by being faster.
func (e *Engine) batchOf(q *Request) *batch {
	for _, b := range e.batches {
		if q.end() <= b.end() {
			return b
		}
	}
	return nil
}

// requestsFor lists the requests for b: also once blocks are here, which may turn out wrong.
func (e *Engine) requestsFor(b *batch) []*Request {
	return e.tracker.Wanted(func(q *Request) bool { return e.batchOf(q) == b })
}

// dropApplied drops what is decided by now, here or by consensus, which may be faster.
func (e *Engine) dropApplied() {
	next := e.ports.Height() + 1
	for len(e.batches) > 0 && e.batches[0].end() <= next {
		e.finish(e.batches[0])
		e.batches = slices.Delete(e.batches, 0, 1)
	}
	if len(e.batches) == 0 || e.batches[0].from >= next {
		return
	}
	b := e.batches[0]
	known := int(next - b.from)
	if b.here() {
		clear(b.blocks[:known])
		b.blocks = b.blocks[known:]
	}
	b.from, b.count = next, b.count-known
}

// finish ends a batch that is decided. If blocks of it came from a peer, others that had the time to bring them and did not cool down.
func (e *Engine) finish(b *batch) {
	others := e.abandon(b)
	if b.used == 0 {
		return
	}

	// A request for more than b remains useful, unless its answer is still in the midst of b: a new one is then shorter.
	e.tracker.Cancel(func(q *Request) bool { return q.From < b.end() && q.Received > 0 && q.Received < b.size })

	s := e.tracker.Score(b.by, e.now)
	s.Priority += int64(b.used)
	s.Failures = 0
	for _, q := range others {
		if b.came-q.Asked >= hedgeAfter {
			e.coolDown(q.Peer, errSlower)
		}
	}
}

// request asks for what is wanted and neither here nor asked for, the first blocks first. For what is needed next it asks one more
// peer, when that is late.
func (e *Engine) request() {
	next := e.ports.Height() + 1
	for i := range Window {
		added := i == len(e.batches)
		if added {
			e.batches = append(e.batches, &batch{from: next, count: BatchBlocks})
		}
		b := e.batches[i]
		wanted := !b.here() && (len(e.requestsFor(b)) == 0 || (i == 0 && e.needsHedge(b)))
		if wanted && !e.ask(b) && added {
			e.drop(i)
			return
		}
		next = b.end()
	}
}

// needsHedge reports whether b is late, and one more peer should be asked for it. It ends the requests that are in the way.
func (e *Engine) needsHedge(b *batch) bool {
	if e.now < b.hedgeAt {
		return false
	}
	slower, askAnother := e.tracker.Compare(e.requestsFor(b), e.now)
	for _, q := range slower {
		e.coolDown(q.Peer, errNoFaster)
	}
	if !askAnother {
		b.hedgeAt = e.now + checkInterval
	}
	return askAnother
}

// ask asks one more peer for b, if there is one that may be asked.
func (e *Engine) ask(b *batch) bool {
	b.hedgeAt = e.now + e.pace.hedgeAfter()
	if len(e.tracker.Requests) >= MaxRequests {
		return false
	}
	others := e.requestsFor(b)
	p, ok := fetch.Choose(e.listPeers(), e.now, func(p Peer) *fetch.Score {
		if p.Height < b.from || p.Base > b.from || slices.ContainsFunc(others, func(q *Request) bool { return q.Peer == p.ID }) {
			return nil
		}
		return e.tracker.Peek(p.ID)
	})
	if !ok {
		return false
	}
	count := int(min(p.Height-b.from+1, uint64(b.count), uint64(e.pace.blocks)))
	if len(others) == 0 {
		e.split(b, count)
		e.drop(Window)
	}
	q := &Request{From: b.from, Count: count}
	e.tracker.Open(q, p.ID, e.now, requestTimeout)
	e.ports.Ask(*q)
	return true
}

// split leaves the first count blocks to b; what remains of it becomes the batch after it.
func (e *Engine) split(b *batch, count int) {
	if count < b.count {
		rest := &batch{from: b.from + uint64(count), count: b.count - count, hedgeAt: b.hedgeAt}
		e.batches = slices.Insert(e.batches, slices.Index(e.batches, b)+1, rest)
		b.count = count
	}
}

// drop gives up what is wanted from the i-th batch on.
func (e *Engine) drop(i int) {
	if i >= len(e.batches) {
		return
	}
	for _, b := range e.batches[i:] {
		e.abandon(b)
	}
	e.batches = slices.Delete(e.batches, i, len(e.batches))
}

// abandon gives up the requests for b, and lists them.
func (e *Engine) abandon(b *batch) []*Request {
	return e.tracker.Cancel(func(q *Request) bool { return e.batchOf(q) == b })
}

var (
	errNothing   = errors.New("it brought nothing")
	errTimeout   = fmt.Errorf("nothing has arrived for %v", requestTimeout)
	errAllFailed = errors.New("all other peers have failed too")
	errNoFaster  = errors.New("another peer has brought more, and is about as fast")
	errSlower    = errors.New("another peer was faster by far")
)

// answered takes a request off the list, and its answer if that is still wanted.
func (e *Engine) answered(came time.Duration, id RequestID, blocks []Block, err error) {
	q, ok := e.tracker.Close(id, e.now)
	switch size := bytesOf(blocks); {
	case !ok || q.Cancelled:
	case len(blocks) > q.Count:
		e.blame(q.Peer, fmt.Errorf("it brought %d blocks, not the %d asked for", len(blocks), q.Count))
	case size > MaxAnswerBytes:
		e.blame(q.Peer, fmt.Errorf("it brought %d bytes, above the cap of %d", size, MaxAnswerBytes))
	default:
		e.pace.answered(len(blocks), came-q.Asked)
		e.accept(q, blocks, err)
	}
}

// accept puts an answer in its place.
func (e *Engine) accept(q *Request, blocks []Block, err error) {
	if err == nil && len(blocks) == 0 {
		err = errNothing
	}
	if err != nil {
		e.coolDown(q.Peer, err)
	}
	b := e.batchOf(q)
	if b == nil || b.here() {
		return
	}
	known := b.from - q.From // blocks that another peer brought, or consensus, meanwhile
	if uint64(len(blocks)) <= known {
		return
	}
	blocks = blocks[known:]
	e.split(b, len(blocks))
	b.blocks, b.by, b.came, b.size = slices.Clone(blocks), q.Peer, e.now, q.Received
	e.drop(Window)
}

// applyNext applies the next blocks, if they are here. It returns only local errors.
func (e *Engine) applyNext() error {
	if len(e.batches) == 0 || !e.batches[0].here() || e.now < e.retryAt {
		return nil
	}
	b := e.batches[0]
	err := e.ports.Apply(b.blocks)
	switch {
	case errors.Is(err, ErrLater):
		e.retryAt = e.now + retryInterval
	case err == nil && e.ports.Height() >= b.from:
		applied := min(int(e.ports.Height()-b.from)+1, b.count)
		e.applied += applied
		b.used += applied
		e.dropApplied()
	case err == nil:
		e.blame(b.by, fmt.Errorf("it brought another block than height %d", b.from))
	case e.ports.Hostile(err):
		e.blame(b.by, err)
	default:
		return err
	}
	return nil
}

// blame reports a peer, and drops everything else that it brought or is asked for: to verify that would be a waste.
func (e *Engine) blame(peer string, err error) {
	e.ports.Blame(peer, err)
	e.coolDown(peer, err)
	for _, b := range e.batches {
		if b.by == peer {
			b.blocks, b.by, b.used = nil, "", 0
		}
	}
	e.tracker.Cancel(func(q *Request) bool { return q.Peer == peer })
}

// coolDown skips a peer for a while.
func (e *Engine) coolDown(peer string, err error) {
	s := e.tracker.Score(peer, e.now)
	s.Priority /= 2
	e.ports.Skipped(peer, s.Fail(e.now, firstCoolDown, maxCoolDown), err)
}

func bytesOf(blocks []Block) int {
	n := 0
	for _, b := range blocks {
		n += len(b.Block) + len(b.Certificate)
	}
	return n
}
