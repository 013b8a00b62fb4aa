package store

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/volume"
)

// Store is an open data directory. Its methods may be called from any goroutine.
type Store struct {
	opts  Options
	fs    vfs.FS
	dir   string
	log   *slog.Logger
	db    *pebble.DB
	state *stateCache

	dict    dictionary // of packed blocks
	records recordCount

	buffer *treeBuffer
	// What the next commit corrects, guarded by write: the directory has an older format; nodes of these versions, from the first to
	// below the second, may be left from before a crash, unreachable.
	needsMigration bool
	orphanVersions [2]uint64
	spilling       *tableWriter // of a generation of the tree that gets files of its own; guarded by write

	private   bool // see [Store.MarkPrivate]; guarded by write
	recovered bool // see [Store.SetRecoveries]; guarded by write

	write      sync.Mutex // held by Initialize, Commit and Close
	pruning    sync.Mutex // held by Prune, DropBlocks, Close and ingest
	prunedUpTo uint64     // there is no stale record of a version below this

	filtering sync.Mutex // held by FilterTickets, before the other locks

	reclaiming  sync.Mutex // held by ReclaimTree, before the other locks
	reclaimedTo uint64     // the bytes of a tree that ReclaimTree had to leave bloated; otherwise 0

	// Pebble's sequence numbers up to which index entries of transfers were written or deleted, and up to which memtables are flushed.
	indexedSeq, flushedSeq atomic.Uint64

	base        atomic.Uint64 // the first height whose block is stored
	payoutsFrom atomic.Uint64 // the first height with payouts; 0: there are none yet

	reads   sync.Mutex // guards the fields below
	current *sharedView
	open    sync.WaitGroup // views that are not closed yet

	full    fullDisk
	closing atomic.Bool
	fatal   atomic.Pointer[error]
}

// Tip names the last committed block; at height 0 it is the genesis.
type Tip struct {
	Height uint64
	Hash   chain.Hash
}

// Open opens the data directory dir of fs, and makes it if it is missing. A new directory has no genesis yet: [Store.Initialized] is false,
// and Initialize is the only write that it accepts.
//
// It fails with ErrOtherGenesis, ErrFormat, ErrLocked or ErrCorrupt, and with ErrNoSpace when less than half of
// [MinFree] or [MinFreeInodes] is free: Pebble writes while it opens, and a full disk would end the process in the middle
// of that. A start after a crash replays at most a few times Options.MemTableBytes, which takes well under a second each.
func Open(fs vfs.FS, dir string, opts Options) (*Store, error) {
	opts = opts.withDefaults()
	s := &Store{opts: opts, fs: fs, dir: dir, log: opts.Logger, state: newStateCache(opts.StateCacheBytes), buffer: newTreeBuffer(&opts)}
	if err := s.checkFreeSpace(MinFree / 2); err != nil {
		return nil, fmt.Errorf("open the data directory: %w", err)
	}
	if err := s.openPebble(); err != nil {
		return nil, err
	}
	if err := s.load(); err != nil {
		return nil, errors.Join(err, s.db.Close())
	}
	s.full.mayWait.Store(opts.AwaitRoom) // only now: the caller of Open can wait for ErrNoSpace to end, and be cancelled
	return s, nil
}

func (s *Store) openPebble() (err error) {
	doing := "open the data directory " + s.dir
	defer func() { err = recoverFatal(recover(), err) }()
	p := s.opts.pebble(s)
	p.FS = databaseFS{s.fs, &s.full, s.log}
	s.db, err = pebble.Open(s.dir, p)
	switch {
	case errors.Is(err, volume.ErrInUse):
		return fmt.Errorf("%s: %w", doing, ErrLocked)
	case errors.Is(err, pebble.ErrDBNotPristine), // files of a database, and none that names its format
		err != nil && strings.Contains(err.Error(), "object size mismatch"): // Pebble does not mark it as damage
		return fmt.Errorf("%s: %w (%w)", doing, ErrCorrupt, err)
	case errors.Is(err, os.ErrNotExist): // a directory that is missing as a whole would have been made
		return fmt.Errorf("%s: %w (a file is missing: %w)", doing, ErrCorrupt, err)
	}
	return wrap(doing, err)
}

// load reads what a store has in memory, and brings an older directory up to date.
func (s *Store) load() error {
	for _, step := range []func() error{s.clearSpills, s.checkMeta, s.readNames} {
		if err := step(); err != nil {
			return err
		}
	}
	base, err := readBase(s.db)
	if err != nil {
		return err
	}
	s.base.Store(base)
	raw, err := find(s.db, tipKey)
	if err != nil {
		return wrap("read the tip", err)
	}
	if raw == nil { // it is a new directory
		s.current = s.newView(nil)
		return nil
	}
	tip, err := decodeTip(raw)
	if err != nil {
		return err
	}
	s.state.height = tip.Height
	if err := s.loadPayouts(tip); err != nil {
		return err
	}
	if err := s.loadRecordCount(tip); err != nil {
		return err
	}
	if err := s.recoverTree(tip); err != nil {
		return err
	}
	if s.needsMigration {
		if err := s.indexStakers(); err != nil {
			return err
		}
	}
	s.current = s.newView(&tip)
	return nil
}

// checkMeta refuses the directory of another network or format. A new one passes.
func (s *Store) checkMeta() error {
	stored, err := find(s.db, genesisHashKey)
	if err != nil || stored == nil {
		return wrap("read the genesis hash", err)
	}
	version, err := get(s.db, formatKey)
	if err != nil {
		return wrap("read the format", err)
	}
	s.private, s.recovered = hasMark(version, privateMark), hasMark(version, recoveredMark)
	knownMarks := len(version) > 0 && bytes.Equal(version, encodeFormat(version[0], s.private, s.recovered))
	if !knownMarks || version[0] < oldestFormat || version[0] > format {
		return fmt.Errorf("%s has format %x, this program knows %d to %d: %w", s.dir, version, oldestFormat, format, ErrFormat)
	}
	if len(stored) != 32 {
		return fmt.Errorf("genesis hash of %d bytes: %w", len(stored), ErrCorrupt)
	}
	s.needsMigration = version[0] < format
	s.dict.genesis = chain.Hash(stored)
	if want := s.opts.Genesis; !want.IsZero() && chain.Hash(stored) != want {
		return fmt.Errorf("%w: %s holds the chain of genesis %x, this node was started for %s; give the node an empty directory, or start it with its own genesis",
			ErrOtherGenesis, s.dir, stored, want)
	}
	return nil
}

// readNames reads the dictionary of packed blocks.
func (s *Store) readNames() error {
	for n := uint64(1); n <= maxNames; n++ {
		value, err := find(s.db, heightKey(nameSpace, n))
		if err != nil || value == nil {
			return wrap("read the dictionary of blocks", err)
		}
		if len(value) != 32 {
			return fmt.Errorf("name of %d bytes in the dictionary of blocks: %w", len(value), ErrCorrupt)
		}
		s.dict.add([]chain.Hash{chain.Hash(value)})
	}
	return nil
}

// readBase returns the first height whose block is stored.
func readBase(r pebble.Reader) (uint64, error) {
	base, err := readHeight(r, baseKey, 1)
	return base, wrap("read where the history begins", err)
}

// readHeight reads a height that is a value; the default if there is none.
func readHeight(r pebble.Reader, key []byte, byDefault uint64) (uint64, error) {
	b, err := find(r, key)
	if err != nil || b == nil {
		return byDefault, err
	}
	return decodeHeight(b)
}

// Base is the first height whose block is stored: 1, or the height of the state that was imported, or more after DropBlocks.
func (s *Store) Base() uint64 { return s.base.Load() }

// Close waits for open views to be closed and closes the directory, which it leaves as it is after an ErrFatal.
func (s *Store) Close() error {
	s.write.Lock()
	defer s.write.Unlock()
	if s.closing.Load() {
		return ErrClosed
	}
	s.buffer.closeFull()     // also after a failure, so that no goroutine is left
	failure := s.flushTree() // before pruning is locked, which ingest does
	s.abortSpill()
	s.pruning.Lock()
	defer s.pruning.Unlock()
	s.closing.Store(true)
	s.release(s.swapView(nil))
	s.open.Wait()
	if err := s.fatal.Load(); err != nil {
		if errors.Is(*err, ErrCorrupt) { // else Pebble would try to compact the damaged files again and again
			_ = s.db.Close()
		}
		return *err
	}
	return errors.Join(failure, wrap("close the data directory "+s.dir, s.db.Close()))
}

// usable is nil unless the store has failed or was closed.
func (s *Store) usable() error {
	if err := s.fatal.Load(); err != nil {
		return *err
	}
	if s.closing.Load() {
		return ErrClosed
	}
	return nil
}
