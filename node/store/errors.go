package store

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/pkg/files/volume"
)

var (
	// ErrNotFound means that there is no such record.
	ErrNotFound = errors.New("not found in the store")
	// ErrNoGenesis means that the store is new: call Initialize first.
	ErrNoGenesis = errors.New("the store has no genesis yet")
	// ErrOtherGenesis means that the directory belongs to another network.
	ErrOtherGenesis = errors.New("the data directory belongs to another genesis")
	// ErrFormat means that another version of the program wrote the directory.
	ErrFormat = errors.New("the data directory was written by another version of posnet, mostly a newer one: run that version")
	// ErrHeight means that a commit does not follow the tip. Nothing was written.
	ErrHeight = errors.New("the block does not follow the tip")
	// ErrLocked means that another process has the directory open.
	ErrLocked = errors.New("the data directory is in use by another process: stop that process first")
	// ErrNoSpace means that the disk is nearly full. Nothing was written; free some space and repeat the call.
	ErrNoSpace = errors.New("no space left on the disk of the data directory")
	// ErrCorrupt means that stored bytes are damaged.
	ErrCorrupt = errors.New("the database is damaged: move its directory away, or in a pod run 'posnet doctor --repair', and the node fetches the chain again from its peers")
	// ErrFatal means that the disk failed, so that nothing written can be trusted. End the process; the next start recovers what is durable.
	ErrFatal = errors.New("the disk failed: the process must end and start again")
	// ErrClosed means that the store was closed.
	ErrClosed = errors.New("the store is closed")
)

// wrap adds what was being done, and one of the errors above where it applies.
func wrap(doing string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, pebble.ErrNotFound):
		return fmt.Errorf("%s: %w", doing, ErrNotFound)
	case pebble.IsCorruptionError(err):
		detail, _, _ := strings.Cut(err.Error(), "\n") // Pebble adds lines meant for its own tools
		return fmt.Errorf("%s: %w (%s)", doing, ErrCorrupt, detail)
	case volume.IsFull(err):
		return fmt.Errorf("%s: %w (%w)", doing, ErrNoSpace, err)
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// corruptIfMissing is wrap for a record that every intact directory has: without it the directory is damaged. A disk that cannot be
// read at the moment proves no damage.
func corruptIfMissing(doing string, err error) error {
	if errors.Is(err, pebble.ErrNotFound) || errors.Is(err, tree.ErrMissing) || errors.Is(err, tree.ErrCorrupt) {
		return fmt.Errorf("%s: %w (%w)", doing, ErrCorrupt, err)
	}
	return wrap(doing, err)
}

// pebbleLogger writes Pebble's messages to the log of the store.
type pebbleLogger struct{ s *Store }

// Infof is for routine events: replayed logs, started jobs.
func (l pebbleLogger) Infof(format string, args ...any) {
	l.s.log.Debug("pebble", "detail", fmt.Sprintf(format, args...))
}

// Errorf is for failures that Pebble retries.
func (l pebbleLogger) Errorf(format string, args ...any) {
	l.s.log.Warn("database error", "detail", fmt.Sprintf(format, args...))
}

// Fatalf is called where Pebble cannot continue, and must not return. [recoverFatal] turns the panic into an error; in one of Pebble's own
// goroutines it ends the process, as a failed disk must.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	err := fmt.Errorf(format, args...)
	for _, arg := range args {
		if cause, ok := arg.(error); ok {
			err = cause
		}
	}
	panic(fatalPanic{l.s.fail("write to the database", err)})
}

// fatalPanic carries an error that is ErrFatal.
type fatalPanic struct{ err error }

func (f fatalPanic) Error() string { return f.err.Error() }

// recoverFatal turns a panic of pebbleLogger.Fatalf into its error, and repeats any other.
func recoverFatal(recovered any, err error) error {
	if recovered == nil {
		return err
	}
	f, ok := recovered.(fatalPanic)
	if !ok {
		panic(recovered)
	}
	return f.err
}

// fail makes the store refuse everything from now on, and returns the error that it refuses with: the first one, ErrFatal or ErrCorrupt.
func (s *Store) fail(doing string, cause error) error {
	err := fmt.Errorf("%s: %w (%w)", doing, ErrFatal, cause)
	if pebble.IsCorruptionError(cause) { // the disk works, and no restart helps
		err = wrap(doing, cause)
	}
	if !s.fatal.CompareAndSwap(nil, &err) {
		return *s.fatal.Load()
	}
	if s.opts.OnFatal != nil { // it reports the error
		s.opts.OnFatal(err)
	} else {
		s.log.Error("database failed", "error", err)
	}
	return err
}

// listener handles failures and delays in Pebble's background jobs.
func (s *Store) listener() *pebble.EventListener {
	return &pebble.EventListener{
		// A flush or compaction failed. Pebble writes the files again when the disk was full; after any other failure the disk cannot be
		// trusted.
		BackgroundError: func(err error) {
			if volume.IsFull(err) {
				now := time.Now()
				s.full.last.Store(&now)
				return
			}
			if !s.closing.Load() {
				_ = s.fail("flush or compact the database", err) // kept: every later call returns it
			}
		},
		FlushEnd: func(info pebble.FlushInfo) {
			s.full.flush.Store(volume.IsFull(info.Err)) // the next commit reports it
			if info.Err == nil {
				for i := range info.Output {
					s.flushedSeq.Store(max(s.flushedSeq.Load(), uint64(info.Output[i].LargestSeqNum)))
				}
			}
		},
		CompactionEnd: func(info pebble.CompactionInfo) {
			full := volume.IsFull(info.Err)
			wasFull := s.full.compaction.Swap(full)
			if full && !wasFull {
				s.log.Warn("no space to compact the database, retrying", "error", info.Err)
			}
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			s.log.Error("damaged file in the database", "path", info.Path, "error", info.Details, "action", ErrCorrupt.Error())
		},
		WriteStallBegin: func(info pebble.WriteStallBeginInfo) {
			s.log.Warn("database write stall: commits wait for the disk", "reason", info.Reason)
		},
		WriteStallEnd: func() { s.log.Info("database write stall ended") },
	}
}
