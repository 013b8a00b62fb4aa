package archive

import (
	"time"

	"github.com/posnet/posnet/node/archive/progress"
)

// maxRuns bounds the memory for a directory with many holes. Further runs count as missing, except the last.
const maxRuns = 256

// blockDir is the directory of one prefix of a branch.
type blockDir struct {
	branch branch
	prefix uint64

	listedAt time.Time // zero: never, and then it counts as complete
	runs     []run     // ascending
	newest   *Segment  // the one that reaches furthest, or nil
}

// run is consecutive stored blocks.
type run struct {
	first uint64
	head  progress.Mark // the last block of its first segment, which is the lowest whose hash a name tells
	last  progress.Mark
}

// first and last are the heights that may count in the directory.
func (d *blockDir) first() uint64 { return max(d.prefix*heightsPerPrefix, d.branch.first) }
func (d *blockDir) last() uint64  { return min((d.prefix+1)*heightsPerPrefix-1, d.branch.last) }

func (d *blockDir) noteEnd(s Segment) {
	if d.newest == nil || s.End > d.newest.End {
		d.newest = &s
	}
}

func runOf(s Segment) run {
	end := progress.Mark{Height: s.End, Hash: s.EndHash}
	return run{first: s.First, head: end, last: end}
}

// appendRun adds a run that begins no earlier than the others.
func appendRun(runs []run, next run) []run {
	n := len(runs)
	if n == 0 || next.first > runs[n-1].last.Height+1 {
		return append(runs[:min(n, maxRuns-1)], next)
	}
	if next.last.Height > runs[n-1].last.Height {
		runs[n-1].last = next.last
	}
	return runs
}
