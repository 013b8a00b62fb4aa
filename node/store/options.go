package store

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/posnet/posnet/node/chain"
)

// Options tune a store. The zero value of each field is a sound default.
type Options struct {
	// Genesis is the hash of the genesis that the directory must belong to: Open refuses another with ErrOtherGenesis. Zero accepts any.
	Genesis chain.Hash

	// MemTableBytes is how much Pebble gathers in memory before it writes a sorted file; 0 means 12 MiB. Up to three such tables exist at
	// once under load; an idle node uses a fraction of one. More means fewer and larger writes. A block whose batch exceeds half of it is
	// written at once.
	MemTableBytes uint64

	// CacheBytes bounds Pebble's cache of file blocks, without its memtables; 0 means 8 MiB. It fills only as reads happen.
	CacheBytes int64

	// TreeCacheBytes bounds the nodes of the state tree in memory, except that those which are not written yet stay; 0 means 32 MiB,
	// the whole tree of 175,000 accounts. It fills as blocks change the state, and evicts what has not changed since the last
	// written generation. A node that is not there costs a read of the database, ten times as much.
	TreeCacheBytes int64

	// TreeBufferBytes and TreeBufferHeights bound the nodes of the state tree that are in memory only: after so many bytes, or
	// heights, they begin to be written; meanwhile as many again gather. 0 means 32 MiB and 4096 heights, of which large blocks take no
	// more than 256 ([treeBuffer]). More means fewer bytes written, many fewer where the whole tree of the accounts in use fits, and a
	// longer start after a crash. Close writes all.
	TreeBufferBytes   int64
	TreeBufferHeights uint64

	// TreeBufferSeed, unless 0, seeds the random amounts by which generations end before those bounds. Give each node of a
	// network its own, so that they do not all close a generation in the same block.
	TreeBufferSeed uint64

	// TreeFileBytes is the size from which a generation of the tree is written as sorted files that the database ingests, past
	// its log; 0 means 1 MiB. Smaller ones go with the batches of commits, to avoid thousands of tiny files.
	TreeFileBytes int64

	// StateCacheBytes bounds the cache of state values at the tip; 0 means 24 MiB, some 300,000 accounts.
	// On a chain with assets, their holdings may take half as much again, and unused tickets up to 2 MiB.
	StateCacheBytes int64

	// TicketFilterBytes bounds the filter of used tickets and paid invoices, which grows with them by 2 to 8 bytes each; 0 means
	// 16 MiB. Of the unused ones, one in 10,000 is then still read from the database at five million, and one in 100 at 13 million.
	TicketFilterBytes int64

	// MaxOpenFiles is about how many files the database keeps open; 0 means 1000. With fewer, a large database opens
	// files again more often.
	MaxOpenFiles int

	// Logger takes Pebble's messages and the store's own; nil discards them.
	Logger *slog.Logger

	// OnFatal, when set, is called once, from any goroutine, with the first error that is ErrFatal. It must not call the store. A failure
	// in one of Pebble's own goroutines may end the process right after.
	OnFatal func(error)
	// AwaitRoom makes a write wait if it needs a new log or manifest, and the disk has no room for that file. Pebble cannot
	// continue without it, and would end the process. The reserve prevents that, unless it is taken during the write, the
	// write only deletes, or a quota hides the limit.
	AwaitRoom bool
}

// MinFree is the free space of the disk below which Commit refuses with ErrNoSpace, and below half of which Open does. Pebble needs room to
// flush and compact what is already acknowledged.
const MinFree = 64 << 20

// MinFreeInodes is the same reserve in files, on a file system that limits their number.
const MinFreeInodes = 64

// WithCaches bounds the caches by so many bytes together, in the shares that the defaults have of 64 MiB: half for the state tree,
// three eighths for state values, an eighth for blocks of files. Up to 256 MiB of the tree may also wait to be written: more would
// make a start after a crash too slow. The filter of tickets may take a quarter more.
func (o Options) WithCaches(bytes int64) Options {
	o.TreeCacheBytes = bytes / 2
	o.StateCacheBytes = bytes / 8 * 3
	o.CacheBytes = bytes / 8
	o.TicketFilterBytes = bytes / 4
	o.TreeBufferBytes = min(o.TreeCacheBytes, 256<<20)
	return o
}

func (o Options) withDefaults() Options {
	o.MemTableBytes = cmp.Or(o.MemTableBytes, 12<<20)
	o.CacheBytes = cmp.Or(o.CacheBytes, 8<<20)
	o.TreeCacheBytes = cmp.Or(o.TreeCacheBytes, 32<<20)
	o.TreeBufferBytes = cmp.Or(o.TreeBufferBytes, 32<<20)
	o.TreeBufferHeights = cmp.Or(o.TreeBufferHeights, 4096)
	o.TreeFileBytes = cmp.Or(o.TreeFileBytes, 1<<20)
	o.StateCacheBytes = cmp.Or(o.StateCacheBytes, 24<<20)
	o.TicketFilterBytes = cmp.Or(o.TicketFilterBytes, 16<<20)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// minSeparated is the size from which a value goes to a blob file that
// compactions do not rewrite. Only blocks are that large; a tree node is not.
const minSeparated = 4 << 10

// maxBlobDepth is how many blob files the values of neighbouring blocks may be spread over. Blocks are read one at a time, so it
// costs nothing, and a low limit would make compactions rewrite the values, which is what blob files avoid.
const maxBlobDepth = 1000

// Accounts and ids of transactions come in no order, so that a compaction rewrites the whole level below. L0 therefore waits for many
// tables: a look-up passes more of them, most by their filters only. The level below holds more than the blocks of one such compaction,
// which count towards its size and would otherwise push every index down another level each time.
const (
	l0Tables   = 48
	lBaseBytes = 128 << 20
)

// filterBitsPerKey lets a Bloom filter exclude 99 % of the keys that a table lacks.
const filterBitsPerKey = 10

// usualMemTables is how many memtables there are most of the time: one that is written to, and one that is being flushed. Pebble
// deducts their bytes from its cache, and a cache smaller than they are holds nothing: each read then loads the filters and
// indexes of all tables on its way.
const usualMemTables = 2

// splitTables ends a table where keys of another kind begin. Otherwise one table would span blocks, accounts, tree and indexes: each compaction
// would rewrite all of them, and an ingested generation of the tree could not go to the lowest level.
func splitTables(start []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
	for _, space := range []byte{stateSpace, treeSpace, staleSpace, sentSpace} {
		if len(start) == 0 || start[0] < space {
			return pebble.SpanPolicy{}, []byte{space}, nil
		}
	}
	return pebble.SpanPolicy{}, nil, nil
}

// pebble returns the database's options.
func (o Options) pebble(s *Store) *pebble.Options {
	p := &pebble.Options{
		FormatMajorVersion:          pebble.FormatValueSeparation,
		MemTableSize:                o.MemTableBytes,
		MaxOpenFiles:                o.MaxOpenFiles,
		MemTableStopWritesThreshold: 3,
		CacheSize:                   o.CacheBytes + usualMemTables*int64(o.MemTableBytes),
		L0CompactionThreshold:       l0Tables,
		L0StopWritesThreshold:       2 * l0Tables,
		LBaseMaxBytes:               lBaseBytes,
		CompactionConcurrencyRange:  func() (int, int) { return 1, 2 },
		Logger:                      pebbleLogger{s},
		EventListener:               s.listener(),
	}
	p.Experimental.ValueSeparationPolicy = func() pebble.ValueSeparationPolicy {
		return pebble.ValueSeparationPolicy{
			Enabled:               true,
			MinimumSize:           minSeparated,
			MaxBlobReferenceDepth: maxBlobDepth,
			RewriteMinimumAge:     15 * time.Minute,
			TargetGarbageRatio:    0.3,
		}
	}
	p.Experimental.SpanPolicyFunc = splitTables
	for i := range p.Levels {
		p.Levels[i].BlockSize = 8 << 10
		p.Levels[i].IndexBlockSize = 64 << 10
		p.Levels[i].FilterPolicy = bloom.FilterPolicy(filterBitsPerKey)
		// Hashes and signatures do not compress; the rest is worth the CPU only
		// in the lowest level, where it stays.
		p.Levels[i].Compression = func() *sstable.CompressionProfile { return sstable.NoCompression }
	}
	p.Levels[len(p.Levels)-1].Compression = func() *sstable.CompressionProfile { return sstable.SnappyCompression }
	return p
}
