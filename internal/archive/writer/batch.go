package writer

import (
	"time"

	"github.com/posnet/posnet/internal/archive"
)

// How long a block waits for others to share its segment. Each segment costs requests now, and one more for every reader.
const (
	transactionDelay = 5 * time.Second
	emptyBlockDelay  = 5 * time.Minute
)

// batch is the verified blocks that are not stored yet.
type batch struct {
	blocks []archive.Block
	bytes  int
	due    time.Time
	// completeAt is a time at which no final block existed above these; zero: none is known.
	completeAt time.Time
}

func (b *batch) isEmpty() bool { return len(b.blocks) == 0 }

func (b *batch) hasRoomFor(block *archive.Block) bool {
	return b.bytes+len(block.Raw) <= archive.SegmentBytes
}

// add counts the delay from the block's own time, so that a restart of the writer does not prolong it.
func (b *batch) add(block *archive.Block) {
	since := block.Time()
	if now := time.Now(); now.Before(since) {
		since = now
	}
	due := since.Add(transactionDelay)
	if block.Empty {
		due = since.Add(emptyBlockDelay)
	}

	if b.isEmpty() || due.Before(b.due) {
		b.due = due
	}
	b.blocks = append(b.blocks, *block)
	b.bytes += len(block.Raw)
}

// isDue reports whether the batch has blocks, and its deadline has passed by at least delay.
func (b *batch) isDue(delay time.Duration) bool {
	return !b.isEmpty() && !time.Now().Before(b.due.Add(delay))
}
