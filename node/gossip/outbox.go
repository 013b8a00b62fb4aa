package gossip

import (
	"slices"
	"sync"
)

// Limits of the unsent frames of one peer. The outboxes share the bytes of a broadcast.
const (
	maxOutboxItems = 4096
	outboxOverhead = 2 << 20 // bytes in addition to two of the largest proposals; a draft and its seal count as two
)

type frame struct {
	kind    FrameKind
	payload []byte
	whole   []byte // the proposal of a seal, for a peer that was not sent its draft
}

func (f *frame) size() int { return len(f.payload) + len(f.whole) }

// outbox is the bounded queue of frames for one peer, and its newest vote state. That goes first: it makes the peer
// send again what was lost.
type outbox struct {
	maxItems, maxBytes int
	ready              chan struct{} // has a value when frames may be queued

	mu        sync.Mutex
	voteState []frame // one at most
	items     []frame
	bytes     int // of items
}

func newOutbox(maxItems, maxBytes int) *outbox {
	return &outbox{maxItems: maxItems, maxBytes: maxBytes, ready: make(chan struct{}, 1)}
}

// put queues a frame, and reports whether there was room.
func (o *outbox) put(f frame) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	hasRoom := len(o.items) < o.maxItems && o.bytes+f.size() <= o.maxBytes
	switch {
	case f.kind == FrameVoteState:
		o.voteState = []frame{f}
	case hasRoom:
		o.items = append(o.items, f)
		o.bytes += f.size()
	default:
		return false
	}
	notify(o.ready)
	return true
}

func (o *outbox) drain() []frame {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := slices.Concat(o.voteState, o.items)
	o.voteState, o.items, o.bytes = nil, nil, 0
	return all
}
