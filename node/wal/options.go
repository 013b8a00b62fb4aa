package wal

import "cmp"

// Sizes of the file's parts in bytes.
const (
	headerSize  = 512 // one disk sector
	frameHeader = 32
	alignment   = 8 // of frames without Slot; recovery looks for frames at multiples of it
)

// MaxRecord is the largest record of consensus's log in bytes: a proposal with the largest block a genesis may allow (8 MiB
// and 256 bytes) and 64 KiB for what the record has around it, which is also what recovery decodes.
const MaxRecord = 8<<20 + 256 + 64<<10

// Options are the layout of a log. Those of an existing file must be the ones it was created with (its header has Label and Slot, which are
// compared).
type Options struct {
	// Label is what the log is for, 1 to 64 bytes. A file with another label is refused with ErrVersion.
	Label string
	// MaxRecord is the largest record in bytes; 0 means the constant MaxRecord. With Slot it is Slot less the 32 bytes of the frame.
	MaxRecord int
	// MaxSize is the largest file in bytes that is written or read; 0 means 256 MiB. It bounds the memory of recovery.
	MaxSize int64
	// Chunk is how many bytes are filled with zeros at a time, ahead of use; 0 means 1 MiB. More makes growing rarer and
	// each growth slower (one write and sync of Chunk bytes). It is a multiple of 512 and at most MaxSize.
	Chunk int64
	// Slot, if not 0, gives each record exactly this many bytes: 64, 128, 256 or 512. See the package comment.
	Slot int
}

func (o Options) withDefaults() Options {
	o.MaxRecord = cmp.Or(o.MaxRecord, MaxRecord)
	o.MaxSize = cmp.Or(o.MaxSize, 256<<20)
	o.Chunk = cmp.Or(o.Chunk, 1<<20)
	if o.Slot != 0 {
		o.MaxRecord = o.Slot - frameHeader
	}
	return o
}

// step is the distance of places where a frame may begin.
func (o *Options) step() int64 { return int64(cmp.Or(o.Slot, alignment)) }

// frameSize is how many bytes the frame of a record of n bytes takes; n is at most MaxRecord.
func (o *Options) frameSize(n int) int64 { return roundUp(frameHeader+int64(n), o.step()) }

func roundUp(n, unit int64) int64 { return (n + unit - 1) / unit * unit }
