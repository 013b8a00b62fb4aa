// Package pruning keeps the data of a node within its disk: it removes old versions of the state tree, and the oldest blocks when the disk is
// nearly full.
package pruning

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// The oldest blocks go when the node's files take more than fullAbove percent of their space, until they take fullBelow.
	fullAbove = 70
	fullBelow = 65

	// unpinAbove is how full, in percent, a disk that waits for the backup may be while a state is kept for a joining node.
	unpinAbove = 95

	dropPause = 5 * time.Millisecond // between two pieces: commits and votes come first
)

// CheckInterval is the time between two measurements of the disk.
const CheckInterval = 2 * time.Second

// Pruner keeps the data of one node within its disk. Set its fields before Run.
type Pruner struct {
	Dir     string // the data directory
	Store   *store.Store
	Metrics *metrics.Metrics
	Log     *slog.Logger

	Keep   func() (blocks uint64, ok bool) // how many of the newest blocks stay; false: all do
	Size   func() uint64                   // bytes that the directory may take; 0: what its file system has
	Height func() uint64                   // the last final one
	Pinned func() uint64                   // the height of the oldest state that is kept for a joining node; 0: none
	Unpin  func()                          // releases such states; needed only with Backup
	Backup *Backup                         // may be nil

	usage        atomic.Pointer[Usage] // nil before it was measured
	growth       growth                // of the files
	written      growth                // of the files and droppedBytes together, which is their growth once pruning ends
	droppedBytes uint64                // of all blocks that this process has removed
	stateGrowth  growth
	pinned       pinnedBytes
	noMoreToDrop atomic.Bool // the blocks that may be removed do not free enough space
	waiting      atomic.Bool // more blocks would be removed if the backup had them
	stateBytes   uint64      // as last measured
	shortSince   time.Time   // when a shortage was logged whose end was not, or zero

	freeing       sync.Mutex // held while blocks are removed, or the space of the state is reclaimed
	reclaimFailed bool       // at the last attempt; only RunState uses it
	filterFailed  bool       // the same
}

// Run measures the disk until ctx ends, and removes the oldest blocks when it is nearly full and that is allowed.
func (p *Pruner) Run(ctx context.Context) error {
	for running := true; running; running = pause.For(ctx, CheckInterval) {
		if err := p.check(ctx); err != nil && ctx.Err() == nil {
			p.Log.Error("failed to prune old blocks", "error", err)
		}
	}
	return nil
}

// check measures the disk, and makes room unless the space of the state is being reclaimed. A part of the state is then
// on the disk twice, and no block may be lost for space that is about to be free.
func (p *Pruner) check(ctx context.Context) error {
	if !p.freeing.TryLock() {
		p.measure()
		return nil
	}
	defer p.freeing.Unlock()

	return p.makeRoom(ctx, p.measure())
}

// pinnedBytes is the space of dropped blocks that is freed only when the state of height to, which is kept for a joining node, is released.
// Without it each check would find the disk as full as before, and drop more.
type pinnedBytes struct{ to, bytes uint64 }

// makeRoom removes the oldest blocks if the disk is fuller than it should be.
func (p *Pruner) makeRoom(ctx context.Context, u Usage) error {
	if p.waiting.Load() && p.Pinned() > 0 && u.Used > u.Size/100*unpinAbove {
		p.Unpin() // the wait has used up the room that a pinned state needs
	}

	pinned := p.Pinned()
	if pinned != p.pinned.to && p.pinned.bytes > 0 {
		p.pinned = pinnedBytes{}
		return p.Store.FreeDropped(ctx) // the next check sees the free space
	}
	u.Used -= min(u.Used, p.pinned.bytes)
	keep, ok := p.Keep()
	if u.Used <= u.Size/100*fullBelow { // not fullAbove, around which a disk with few blocks to remove stays
		p.endShortage(u)
	}
	if !ok || u.Used <= u.Size/100*fullAbove {
		p.noMoreToDrop.Store(false)
		p.waiting.Store(false)
		return nil
	}

	was, began := p.Store.Base(), time.Now()
	below := p.firstToKeep(keep)
	if pinned > 0 {
		below = min(below, pinned) // the joining node needs the blocks after that state
	}
	// However full the disk is, no block goes that the backup lacks: a pause ends, and a lost block does not come back.
	dropped, err := p.dropBytes(ctx, u.Used-u.Size/100*fullBelow, min(below, p.Backup.reach()))
	p.droppedBytes += dropped
	if err != nil {
		return err
	}
	p.noteShortage(u, dropped, below, keep)
	if pinned > 0 {
		p.pinned = pinnedBytes{pinned, p.pinned.bytes + dropped}
	}

	first := p.Store.Base()
	if first == was {
		return nil
	}
	p.Metrics.Catchup.Base.Set(float64(first))
	if err := p.Store.FreeDropped(ctx); err != nil && !errors.Is(err, store.ErrNoSpace) {
		return err
	}
	p.Log.Info("old blocks removed to free disk space",
		"from", was, "to", first-1, "bytes", dropped, "first_height", first, "seconds", time.Since(began).Seconds())
	return nil
}

// firstToKeep is the height of the oldest of the newest keep blocks.
func (p *Pruner) firstToKeep(keep uint64) uint64 {
	next := p.Height() + 1
	return next - min(next, keep)
}

// dropBytes removes the oldest blocks below a height, until about the wanted bytes are gone.
func (p *Pruner) dropBytes(ctx context.Context, wanted, below uint64) (dropped uint64, err error) {
	for dropped < wanted && p.Store.Base() < below {
		n, err := p.Store.DropBlocks(below, replica.History())
		if err != nil {
			return dropped, err
		}
		dropped += n
		if !pause.For(ctx, dropPause) {
			return dropped, ctx.Err()
		}
	}
	return dropped, nil
}

// noteShortage records why the dropped bytes were too few, if they were, and logs that once.
func (p *Pruner) noteShortage(u Usage, dropped, below, keep uint64) {
	goal := u.Size / 100 * fullBelow
	short := dropped < u.Used-goal
	waiting := short && p.Store.Base() < below
	exhausted := short && (!waiting || p.stateBytes > goal)

	if !short {
		u.Used -= min(u.Used, dropped)
		p.endShortage(u)
	} else if p.shortSince.IsZero() {
		p.shortSince = time.Now()
	}
	wasWaiting, wasExhausted := p.waiting.Swap(waiting), p.noMoreToDrop.Swap(exhausted)
	if waiting && !wasWaiting {
		p.Log.Warn("pruning waits for the backup", "used_bytes", u.Used, "size_bytes", u.Size, "first_height", p.Store.Base())
	}
	if exhausted && !wasExhausted {
		p.Log.Warn("disk is nearly full, and no more blocks may be removed", "used_bytes", u.Used, "size_bytes", u.Size, "keep_blocks", keep)
	}
}

// endShortage logs the end of a shortage, if there was one.
func (p *Pruner) endShortage(u Usage) {
	if !p.shortSince.IsZero() {
		p.Log.Info("disk no longer nearly full", "used_bytes", u.Used, "size_bytes", u.Size,
			"duration", time.Since(p.shortSince))
		p.shortSince = time.Time{}
	}
}
