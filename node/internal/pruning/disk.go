package pruning

import (
	"io/fs"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/files/volume"
)

// Usage is what the data directory takes and may take, in bytes.
type Usage struct {
	Used uint64 // by the files below it
	Free uint64 // that its file system has left
	Size uint64 // that it may take: what it was given, or what its file system lets it have if that is less
	// State is the part of Used that no pruning frees, and Prunable about the part that it may free now.
	State, Prunable uint64
	// FullIn is when it will be full at the pace of the last hours; negative: never, or not yet known.
	FullIn time.Duration
	// WaitsForBackup means that it would be smaller if the backup had more of its blocks.
	WaitsForBackup bool
}

// Usage is what was measured last; nil before.
func (p *Pruner) Usage() *Usage { return p.usage.Load() }

// measure measures the data directory, sets the metrics and keeps the result for the API.
func (p *Pruner) measure() Usage {
	used, free, size := DiskSpace(p.Dir)
	p.Metrics.Storage.DiskUsed.Set(float64(used))
	p.Metrics.Storage.DiskFree.Set(float64(free))
	p.Metrics.Storage.DiskSize.Set(float64(size))
	u := Usage{Used: used, Free: free, Size: used + free - min(free, store.MinFree), FullIn: -1}
	if given := p.Size(); given > 0 {
		u.Size = min(u.Size, given)
	}
	p.Metrics.Storage.DiskLimit.Set(float64(u.Size))
	p.measureState()
	u.State = min(p.stateBytes, used)
	u.Prunable = p.prunable(used - u.State)

	p.growth.add(time.Now(), used)
	p.written.add(time.Now(), used+p.droppedBytes)
	lasts := p.stateGrowth.secondsLeft(Usage{Used: p.stateBytes, Size: u.Size})
	switch _, prunes := p.Keep(); {
	case !prunes || p.waiting.Load():
		u.FullIn, lasts = p.written.fullIn(u), p.written.secondsLeft(u)
	case p.noMoreToDrop.Load():
		u.FullIn, lasts = p.growth.fullIn(u), p.growth.secondsLeft(u)
	}
	if u.Free < store.MinFree {
		lasts = 0
	}
	p.Metrics.Storage.DiskFullIn.Set(lasts)

	u.WaitsForBackup = p.waiting.Load() && !p.noMoreToDrop.Load()
	p.usage.Store(&u)
	return u
}

// prunable estimates how many of the bytes of all blocks pruning may free now, as if the blocks had the same size. An
// error ends when pruning begins, which leaves no block that it may remove unless it has made room.
func (p *Pruner) prunable(blockBytes uint64) uint64 {
	keep, prunes := p.Keep()
	if !prunes {
		return 0
	}

	first, below := p.Store.Base(), min(p.firstToKeep(keep), p.Backup.reach())
	if below <= first {
		return 0
	}
	return chain.MulDiv(blockBytes, below-first, p.Height()+1-first)
}

// measureState sets the metrics of what pruning cannot free.
func (p *Pruner) measureState() {
	if records, known := p.Store.Records(); known {
		p.Metrics.Storage.StateRecords.Set(float64(records))
		p.stateGrowth.add(time.Now(), uint64(records)*recordBytes)
	}
	if size, err := p.Store.StateBytes(); err == nil { // it fails only when the store is closed
		p.stateBytes = size
		p.Metrics.Storage.StateBytes.Set(float64(size))
	}
}

// DiskSpace is what the files below dir take, what is left for more, and the size of the file system. It ignores files that come and go
// meanwhile.
func DiskSpace(dir string) (used, free, size uint64) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return nil //nolint:nilerr // it is gone already
		}
		if info, err := e.Info(); err == nil {
			used += volume.Allocated(info)
		}
		return nil
	})
	if disk, err := vfs.Default.GetDiskUsage(dir); err == nil { // as df counts, also where blocks and fragments differ in size
		free, size = disk.AvailBytes, disk.TotalBytes
	}
	return used, free, size
}

const (
	growthInterval = 5 * time.Minute  // between two samples
	growthWindow   = 6 * time.Hour    // of all samples
	growthMinimum  = 30 * time.Minute // of samples before there is a forecast
	maxForecast    = 10 * 365 * 24 * time.Hour
)

// recordBytes is the most that a record adds to the state; docs/performance.md has the measurement. The forecast counts
// records, because the bytes rise in steps and fall when space is reclaimed.
const recordBytes = 250

// growth is the recent sizes of the data directory, or of the state. One goroutine uses it.
type growth struct{ seen []sizeSample }

type sizeSample struct {
	at   time.Time
	used uint64
}

// add notes a size, if the last one is old enough.
func (g *growth) add(at time.Time, used uint64) {
	if n := len(g.seen); n > 0 && at.Sub(g.seen[n-1].at) < growthInterval {
		return
	}
	if len(g.seen) > int(growthWindow/growthInterval) {
		g.seen = g.seen[1:]
	}
	g.seen = append(g.seen, sizeSample{at, used})
}

// fullIn is when the directory will have grown to its size; negative: never, or not yet known.
func (g *growth) fullIn(u Usage) time.Duration {
	if u.Used >= u.Size {
		return 0
	}
	first, last := g.seen[0], g.seen[len(g.seen)-1]
	took := last.at.Sub(first.at)
	if took < growthMinimum || last.used <= first.used {
		return -1
	}
	left := float64(u.Size-u.Used) / float64(last.used-first.used)
	if left > float64(maxForecast/took) {
		return -1
	}
	return time.Duration(left * float64(took))
}

// secondsLeft is [growth.fullIn] as the metric has it: -1 until it is known, and maxForecast for never.
func (g *growth) secondsLeft(u Usage) float64 {
	if len(g.seen) == 0 {
		return -1
	}
	if left := g.fullIn(u); left >= 0 {
		return left.Seconds()
	}
	if g.seen[len(g.seen)-1].at.Sub(g.seen[0].at) < growthMinimum {
		return -1
	}
	return maxForecast.Seconds()
}
