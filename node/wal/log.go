package wal

import (
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/pkg/files/volume"
)

var (
	// ErrCorrupt: bytes that were durable are damaged. What to do depends on the purpose of the log; its owner explains it.
	ErrCorrupt = errors.New("log is damaged")
	// ErrVersion: the file was written by a newer or another program, or for another purpose. Use the program that wrote it.
	ErrVersion = errors.New("log has an unknown version or purpose")
	// ErrFailed: a write or sync failed earlier and the log cannot be trusted any more. End the process and start again.
	ErrFailed = errors.New("log failed permanently, restart the process")
	// ErrNoSpace: the disk is full. Nothing was appended; free some space and repeat the call.
	ErrNoSpace = errors.New("no space left for the log")
	// ErrFull: the log has reached Options.MaxSize. Nothing was appended; Truncate or Rotate (see Records), then repeat the call.
	ErrFull = errors.New("log has reached its largest size")
	// ErrTooLarge: a record has more than Options.MaxRecord bytes. Nothing was appended.
	ErrTooLarge = errors.New("record is too large for the log")
	// ErrClosed: the log was closed.
	ErrClosed = errors.New("log is closed")
)

// Log is an open log. It is for one goroutine at a time, and for one process: the caller holds a lock on the directory (the node's
// data lock, the signer's lock).
type Log struct {
	// TornBytes is how many bytes of unsynced records a crash had left and opening dropped. None of those was ever promised.
	TornBytes int64

	fs   vfs.FS
	path string
	o    Options
	file vfs.File

	end       int64 // where the next frame goes
	allocated int64 // zeros are durable up to here
	durable   int64 // records are durable up to here
	buf       []byte
	err       error // poisoned, or closed
}

// Room is how many more bytes of frames fit before the file has to grow.
func (l *Log) Room() int64 { return l.allocated - l.end }

// Append adds records in order, without waiting for the disk.
//
// A crash of the process during Append leaves none, some of the first or all of the records; a crash of the machine
// before the next Sync returns does too, and recovery drops what is not whole. After ErrTooLarge, ErrFull and ErrNoSpace
// none was added and the log is as before; after ErrFailed it is poisoned.
func (l *Log) Append(recs ...Record) error {
	if err := checkTypes(recs); err != nil {
		return err
	}
	return l.append(recs...)
}

func checkTypes(recs []Record) error {
	if slices.ContainsFunc(recs, func(r Record) bool { return r.Type == typeTruncate }) {
		return errors.New("wal: record type 0 is the log's own")
	}
	return nil
}

func (l *Log) append(recs ...Record) error {
	if l.err != nil {
		return l.err
	}
	buf, at, err := l.frames(l.buf[:0], l.end, l.durable, recs)
	if err != nil {
		return err
	}
	l.buf = buf[:0]
	if cap(buf) > 1<<20 {
		l.buf = nil // do not hold on to the largest batch there ever was
	}
	if at > l.allocated {
		if err := l.grow(at); err != nil {
			return err
		}
	}
	// A copy-on-write file system needs space even to overwrite. With nothing written the bytes are still zero, and the caller
	// may repeat the call; after a partial write they are not.
	if n, err := l.file.WriteAt(buf, l.end); err != nil && n == 0 {
		return l.fullOrFailed("append to", err)
	} else if err != nil {
		return l.poison("append to", err)
	}
	l.end = at
	return nil
}

// frames encodes recs for offset at and returns the buffer and the offset behind them.
func (l *Log) frames(buf []byte, at, durable int64, recs []Record) ([]byte, int64, error) {
	total := int64(0)
	for _, r := range recs {
		if len(r.Data) > l.o.MaxRecord {
			return nil, 0, fmt.Errorf("%w: type %d, %d bytes, at most %d", ErrTooLarge, r.Type, len(r.Data), l.o.MaxRecord)
		}
		total += l.o.frameSize(len(r.Data))
	}
	if at+total > l.o.MaxSize {
		return nil, 0, fmt.Errorf("%w: %d bytes in use, %d more asked, at most %d: %s", ErrFull, at, total, l.o.MaxSize, l.path)
	}
	for _, r := range recs {
		buf = appendFrame(buf, &l.o, r.Type, r.Data, at, durable)
		at += l.o.frameSize(len(r.Data))
	}
	return buf, at, nil
}

// Sync makes every appended record durable. Its first failure is final.
//
// A crash before or in Sync leaves what a crash in Append leaves; after it returned nil every record is recovered.
func (l *Log) Sync() error {
	if l.err != nil {
		return l.err
	}
	if l.durable == l.end {
		return nil
	}
	if err := l.file.SyncData(); err != nil {
		return l.poison("sync", err)
	}
	l.durable = l.end
	return nil
}

// grow makes zeros durable up to at least the offset need.
//
// A crash in grow leaves a file with more or fewer zeros at its end, which recovery takes as they are.
func (l *Log) grow(need int64) error {
	size := l.chunks(need)
	// Only a full disk counts: file systems that cannot reserve blocks still take the zeros that follow.
	if err := l.file.Preallocate(l.allocated, size-l.allocated); volume.IsFull(err) {
		return l.fullOrFailed("grow", err)
	}
	if err := writeZeros(l.file, l.allocated, size); err != nil {
		return l.fullOrFailed("grow", err) // zeros behind the end are harmless
	}
	if err := l.file.Sync(); err != nil {
		return l.poison("sync growth of", err)
	}
	l.allocated, l.durable = size, l.end
	return nil
}

// zeros is never written, so it takes no memory.
var zeros [1 << 20]byte

func writeZeros(f vfs.File, from, to int64) (err error) {
	for ; from < to && err == nil; from += int64(len(zeros)) {
		_, err = f.WriteAt(zeros[:min(int64(len(zeros)), to-from)], from)
	}
	return err
}

// chunks is the size of a file for so many bytes.
func (l *Log) chunks(need int64) int64 { return min(roundUp(need, l.o.Chunk), l.o.MaxSize) }

// Close syncs and closes. It returns the poison if there is one.
func (l *Log) Close() error {
	if errors.Is(l.err, ErrClosed) {
		return nil
	}
	err := l.Sync()
	if l.file != nil {
		err = errors.Join(err, l.file.Close())
	}
	l.file, l.err = nil, fmt.Errorf("%w: %s", ErrClosed, l.path)
	return err
}

// poison marks the log as failed: from now on every call returns this error.
func (l *Log) poison(doing string, cause error) error {
	if l.err == nil {
		l.err = fmt.Errorf("%w: %s %s: %w", ErrFailed, doing, l.path, cause)
	}
	return l.err
}

// fullOrFailed is the retryable error if cause is a full disk. Any other cause poisons the log.
func (l *Log) fullOrFailed(doing string, cause error) error {
	if !volume.IsFull(cause) {
		return l.poison(doing, cause)
	}
	return fmt.Errorf("%w: %s %s: %w", ErrNoSpace, doing, l.path, cause)
}
