package store

import (
	"math/rand/v2"
	"sync"

	"github.com/posnet/posnet/node/ledger/tree"
)

// treeBuffer holds the recently changed part of the tip's state tree in memory ([tree.Flat]). The rest is read from the disk.
//
// It also decides which nodes are written when. Each block replaces the nodes above the accounts it touches, which would be most of
// its writes, and the next block replaces many of them again. So only the nodes that are left after a whole generation of blocks are
// written, in parts, each within the commit of a later block. After a crash the store computes those that were lost when it opens,
// from the newest version that is complete on the disk and the keys that changed since ([Store.recoverTree]).
type treeBuffer struct {
	maxBytes     int64  // bytes of a generation after which the next begins
	maxHeights   uint64 // and heights
	minFileBytes int64  // bytes from which on one is written to files
	cacheBytes   int64  // of the tree in memory; nodes that are not on the disk yet stay beyond that

	// Commits only, of which there is one at a time.
	written tree.Version // the newest version that is complete on the disk
	open    *generation
	closed  *generation // is being written; nil: nothing is
	jitter  *rand.Rand  // shortens the generations; nil: they have their full length

	// collected delivers the nodes of the open generation once that is full; nil: it is not. A goroutine reads them from
	// flat, which must not change until they have been received.
	collected chan []*tree.Node

	applying sync.Mutex   // held with a read lock of mu while a delta is computed
	mu       sync.RWMutex // guards flat, which only commits change. While it is free, flat has the version of the published tip.
	flat     *tree.Flat
	ahead    bool // flat has later blocks. If mu is free, their commit has failed, and so has the store.
}

// generation is the nodes that some consecutive blocks made.
type generation struct {
	nodes     []*tree.Node // of a closed generation: those that its last version has, in the order of their keys
	made      int          // nodes, with those that its later blocks replaced, which are never written
	left      int          // the others
	heights   uint64
	length    float64 // the share of each limit at which it is full, at most 1
	last      tree.Version
	stale     []tree.NodeKey // of older generations, which it replaced
	next      int            // of a closed generation: the first of nodes that is not written
	perPart   int            // and how many a commit writes
	recovered bool           // it has nodes that a start computed after a crash
	files     bool           // it is written to files of its own, not within commits
	ingested  bool           // and the database has ingested them
}

func newTreeBuffer(opts *Options) *treeBuffer {
	t := &treeBuffer{
		maxBytes: opts.TreeBufferBytes, maxHeights: opts.TreeBufferHeights, minFileBytes: opts.TreeFileBytes,
		cacheBytes: opts.TreeCacheBytes, flat: tree.NewFlat(nil),
	}
	if opts.TreeBufferSeed != 0 {
		t.jitter = rand.New(rand.NewPCG(opts.TreeBufferSeed, 0))
	}
	t.open = t.newGeneration()
	return t
}

// maxJitter is the largest share by which a generation is shortened. Shorter generations write more bytes.
const maxJitter = 0.25

// newGeneration returns an empty generation with a random length.
//
// Closing a generation can delay the next commit. All nodes commit the same blocks, so with equal limits
// they would all stall at the same height, and consensus with them. Shortening only the first generation is not
// enough: when a burst of payments follows a quiet time, all nodes count from its first block again.
func (t *treeBuffer) newGeneration() *generation {
	if t.jitter == nil {
		return &generation{length: 1}
	}
	return &generation{length: 1 - maxJitter*t.jitter.Float64()}
}

// part is what of a closed generation one commit writes.
type part struct {
	nodes   []*tree.Node
	last    bool
	stale   []tree.NodeKey // of last: since version
	from    tree.Version   // of last: the version that was complete before
	version tree.Version
}

// A generation is written by a quarter as many commits as made it, so that none of them has much more to write than others and
// it is done long before the next one is closed.
const (
	blocksPerPart     = 4
	partsOfGeneration = 4 // at least
)

// Large blocks end a generation after fewer heights than small ones: until the tree is written, the records of the changed keys take
// space, and a start after a crash reads them all, even if the same accounts change in every block.
const (
	manyNodes        = 100_000 // nodes that were made
	maxHeightsOfMany = 256
)

// part returns what the next commit writes. It changes nothing: the commit may fail.
func (t *treeBuffer) part() part { return t.parts(1) }

// parts is part for a commit of so many blocks.
func (t *treeBuffer) parts(blocks int) (p part) {
	g := t.closed
	if g == nil || g.files && !g.ingested {
		return p
	}
	n := min(blocks*g.perPart, len(g.nodes)-g.next)
	p.nodes = g.nodes[g.next : g.next+n]
	p.last = g.next+n == len(g.nodes)
	if p.last {
		p.stale, p.from, p.version = g.stale, t.written, g.last
	}
	return p
}

// commit applies a delta to the tree, and adds its nodes to the open generation. The caller holds mu.
func (t *treeBuffer) commit(d *tree.Delta) error {
	change, err := t.flat.Commit(d)
	if err != nil {
		return err
	}

	g, first := t.open, t.written+1 // first is the first version of the open generation
	if t.closed != nil {
		first = t.closed.last + 1
	}
	g.made += change.Made
	g.left += change.Made
	g.last = t.flat.Version()
	for _, key := range change.Stale {
		if key.Version >= first {
			g.left--
		} else {
			g.stale = append(g.stale, key) // it is on the disk, or will be
		}
	}
	return nil
}

// endBlocks counts some committed blocks, and evicts what does not fit. If the open generation is full, it begins to
// collect its nodes, and the caller must call [treeBuffer.closeFull] before the tree changes again.
func (t *treeBuffer) endBlocks(blocks uint64) {
	t.open.heights += blocks
	full := t.closed == nil && t.isFull(t.open)

	t.mu.Lock()
	t.flat.Evict(t.written, t.cacheBytes)
	t.mu.Unlock()

	if !full {
		return
	}
	t.collect()

	// The next commit of a node that catches up follows at once, and a few nodes take no time. Waiting for them now
	// lets this commit begin to write them.
	if blocks > 1 || t.open.left < partsOfGeneration {
		t.closeFull()
	}
}

// collect begins to copy the nodes of the open generation. That takes longer than a usual block, so it runs in the
// background while the node answers payers and votes on the next block.
func (t *treeBuffer) collect() {
	collected, first := make(chan []*tree.Node, 1), t.written+1
	go func() { collected <- t.flat.Since(first) }()
	t.collected = collected
}

func (t *treeBuffer) isFull(g *generation) bool {
	reached := func(count, limit float64) bool { return count >= g.length*limit }
	heights, bytes := float64(g.heights), float64(int64(g.left)*t.flat.BytesPerNode())

	hasLargeBlocks := reached(heights, maxHeightsOfMany) && reached(float64(g.made), manyNodes)
	return reached(bytes, float64(t.maxBytes)) || reached(heights, float64(t.maxHeights)) || hasLargeBlocks
}

// wrote records that p is durable.
func (t *treeBuffer) wrote(p part) {
	switch {
	case p.last:
		t.closed, t.written = nil, p.version
	case t.closed != nil:
		t.closed.next += len(p.nodes)
	}
}

// nextUnwritten returns the rest of the oldest generation that is not written, full or not; false if there is none.
func (t *treeBuffer) nextUnwritten() (p part, more bool) {
	if t.closed == nil {
		if t.open.heights == 0 {
			return p, false
		}
		if t.collected == nil {
			t.collect()
		}
		t.closeFull()
	}
	t.closed.perPart = len(t.closed.nodes)
	return t.part(), true
}

// recovered ends the blocks above the written version, whose changes a start has committed again. They count as that many
// heights: a node that restarts before a generation is full must still write one at some time, or each start would have more to
// compute. If it did not even live to write all parts, the next commit writes them together.
func (t *treeBuffer) recovered(blocks uint64) {
	t.open.recovered = true
	t.endBlocks(blocks)
	t.closeFull()
	if t.closed != nil && blocks > generationsInMemory*t.maxHeights+partsOfGeneration {
		t.closed.perPart = len(t.closed.nodes)
	}
}

// generationsInMemory is how many generations are in memory at most: the open one, and one that is being written.
const generationsInMemory = 2

// closeFull ends the open generation if its nodes are being collected, and waits for them. What is written when therefore
// depends only on the blocks, and never on how fast they were collected. It reports whether it has closed a generation.
func (t *treeBuffer) closeFull() bool {
	if t.collected == nil {
		return false
	}
	g := t.open
	g.nodes, t.collected = <-t.collected, nil

	parts := max(partsOfGeneration, int(g.heights/blocksPerPart))
	g.perPart = len(g.nodes)/parts + 1
	// Recovered nodes have the versions that the next commit deletes first. A file of them would overlap with that deletion, and to
	// ingest it above the deletion Pebble would have to begin a new log, which it cannot undo when the disk fails.
	g.files = len(g.nodes) > 0 && sizeOf(g.nodes) >= uint64(t.minFileBytes) && !g.recovered
	t.closed, t.open = g, t.newGeneration()
	return true
}
