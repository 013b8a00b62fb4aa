package store

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/wal"
)

// Import makes a new data directory from the state of one height that other nodes computed, without executing the blocks before it.
//
// It never holds the state in memory. The values go, in their order, into sorted files. The leaves of the state tree are spread over
// 256 parts by the first byte of their keys, on disk when they are many; each part is then sorted and the tree built in one pass
// ([tree.Builder]). Everything is written to a directory next to the store's, which one rename puts in its place at the end: a crash
// before that leaves no store, only files that the next Import and [ClearImport] remove, and a crash after it a whole one.
//
// An Import is used by one goroutine. It ends with Commit or Abort.
type Import struct {
	fs     vfs.FS
	dir    string // of the store
	work   string // where everything is until Commit
	s      *Store // in work
	state  *tableWriter
	leaves *leafParts
	height uint64   // the version of the tree, once it is built
	files  []string // finished, to be ingested
	pairs  uint64
}

// Base is the block that a store begins with.
type Base struct {
	Genesis     chain.Hash
	GenesisFile []byte // as in [Genesis]
	Height      uint64 // from 1; the version of the tree
	BlockHash   chain.Hash
	Block       []byte       // its encoding
	Certificate []byte       // of it
	TxIDs       []chain.Hash // of its transactions
	Local       []KV         // node-local values, which are in no tree
}

func workDir(dir string) string { return dir + ".import" }

// ClearImport removes what an interrupted Import into the directory dir left. It moves a store back that the import had moved aside.
func ClearImport(fs vfs.FS, dir string) error {
	if _, err := fs.Stat(workDir(dir)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if _, err := fs.Stat(dir); errors.Is(err, os.ErrNotExist) {
		err := fs.Rename(beforeDir(fs, dir), dir)
		if err == nil {
			err = wal.SyncDir(fs, fs.PathDir(dir))
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("restore the store from before an interrupted import: %w", err)
		}
	}
	if err := fs.RemoveAll(workDir(dir)); err != nil {
		return fmt.Errorf("clear an interrupted import: %w", err)
	}
	return nil
}

// beforeDir is where an import moves the store that it replaces.
func beforeDir(fs vfs.FS, dir string) string { return fs.PathJoin(workDir(dir), "before") }

// ImportRoom is how many bytes an import into dir may take. Where the file system does not tell, there is no limit.
func ImportRoom(fs vfs.FS, dir string) uint64 {
	usage, err := fs.GetDiskUsage(fs.PathDir(dir))
	if err != nil {
		return math.MaxUint64
	}
	return usage.AvailBytes - min(usage.AvailBytes, MinFree)
}

// NewImport begins an import that will become the store in dir, whose parent directory must exist. The options are those
// that the store will be opened with.
func NewImport(fs vfs.FS, dir string, opts Options) (*Import, error) {
	if err := ClearImport(fs, dir); err != nil {
		return nil, err
	}
	i := &Import{fs: fs, dir: dir, work: workDir(dir)}
	if err := fs.MkdirAll(i.work, 0o700); err != nil {
		return nil, fmt.Errorf("begin an import: %w", err)
	}
	var err error
	if i.s, err = Open(fs, fs.PathJoin(i.work, "db"), opts); err != nil {
		return nil, errors.Join(fmt.Errorf("begin an import: %w", err), ClearImport(fs, dir))
	}
	i.state = i.s.newTableWriter(fs.PathJoin(i.work, "state"))
	i.leaves = &leafParts{fs: fs, name: fs.PathJoin(i.work, "leaves"), maxChunks: maxSortedChunks}
	return i, nil
}

// Add adds a value of the state. Keys ascend. It fails with ErrNoSpace when the disk is nearly full.
func (i *Import) Add(key, value []byte) error {
	i.pairs++
	if i.pairs&0xffff == 0 {
		if err := i.s.checkFreeSpace(MinFree); err != nil {
			return err
		}
	}
	i.state.key = appendStateKey(i.state.key[:0], key)
	if err := i.state.set(i.state.key, value); err != nil {
		return wrap("import the state", err)
	}
	return wrap("import the state", i.leaves.add(leaf{key: sha256.Sum256(key), value: sha256.Sum256(value)}))
}

// Build makes the state tree of all values added, as the version of a height from 1, and returns its root. It calls stop, which may be nil,
// now and then, and fails with its error.
func (i *Import) Build(height uint64, stop func() error) (root chain.Hash, err error) {
	if err := i.state.close(); err != nil {
		return root, wrap("import the state", err)
	}
	// The nodes of one depth come in the order of their keys, so that each depth gets files of its own. A tree of SHA-256 keys is about
	// as deep as the number of its leaves has hexadecimal digits, and four more.
	byDepth := map[uint8]*tableWriter{}
	b := tree.NewBuilder(height, func(n *tree.Node) error {
		depth := n.Key().Depth
		if byDepth[depth] == nil {
			byDepth[depth] = i.s.newTableWriter(i.fs.PathJoin(i.work, fmt.Sprintf("tree-%02d", depth)))
		}
		return byDepth[depth].setNode(n)
	})
	err = i.leaves.each(func(part []leaf) error {
		if stop != nil {
			if err := stop(); err != nil {
				return err
			}
		}
		if err := i.s.checkFreeSpace(MinFree); err != nil {
			return err
		}
		for j := range part {
			if err := b.Add(part[j].key, part[j].value); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		root, err = b.Finish()
	}
	i.files = i.state.files
	for _, depth := range slices.Sorted(maps.Keys(byDepth)) {
		err = errors.Join(err, byDepth[depth].close())
		i.files = append(i.files, byDepth[depth].files...)
	}
	if err != nil {
		return chain.Hash{}, wrap("build the state tree", err)
	}
	i.height = height
	return root, nil
}

// Commit puts the imported store in the directory, in place of one that may be there. Open it with [Open] afterwards.
func (i *Import) Commit(b Base) error {
	if b.Height != i.height || b.Height == 0 {
		return fmt.Errorf("import height %d: the tree of that height was not built", b.Height)
	}
	if err := i.s.checkFreeSpace(MinFree); err != nil {
		return err
	}
	if len(i.files) > 0 {
		if err := i.s.ingest(i.files); err != nil {
			return wrap("ingest the imported files", err)
		}
	}
	if err := i.s.indexStakers(); err != nil {
		return err
	}
	if err := i.s.writeBase(b, int64(i.pairs)); err != nil {
		return err
	}
	err := i.s.Close()
	i.s = nil
	if err != nil {
		return err
	}
	// Until here nothing has changed where the store will be.
	if err := i.moveOldStoreAside(); err != nil {
		return fmt.Errorf("move the store aside that the import replaces: %w", err)
	}
	if err := i.fs.Rename(i.fs.PathJoin(i.work, "db"), i.dir); err != nil {
		return fmt.Errorf("put the imported store in its place: %w", err)
	}
	if err := wal.SyncDir(i.fs, i.fs.PathDir(i.dir)); err != nil {
		return fmt.Errorf("put the imported store in its place: %w", err)
	}
	return ClearImport(i.fs, i.dir)
}

// moveOldStoreAside moves the store that is there to the work directory, in one rename: a crash while its files were removed one by one
// would leave a store that does not open.
func (i *Import) moveOldStoreAside() error {
	err := i.fs.Rename(i.dir, beforeDir(i.fs, i.dir))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	// Its new directory first: a crash must not leave it in neither.
	return errors.Join(err, wal.SyncDir(i.fs, i.work), wal.SyncDir(i.fs, i.fs.PathDir(i.dir)))
}

// writeBase writes the records with which a store of imported values begins at a height, in one synced batch.
func (s *Store) writeBase(base Base, records int64) error {
	b := newBatch(s.db, 4096+len(base.GenesisFile)+len(base.Block)+len(base.Certificate))
	b.genesis(base.Genesis, base.GenesisFile, base.Height)
	b.set(baseKey, encodeHeight(base.Height))
	b.set(heightKey(blockSpace, base.Height), base.Block)
	b.set(heightKey(certificateSpace, base.Height), base.Certificate)
	b.index(&base.BlockHash, base.Height, base.TxIDs)
	b.state(base.Local)
	b.recordCount(base.Height, records)
	b.set(tipKey, encodeTip(Tip{Height: base.Height, Hash: base.BlockHash}))
	return s.finish(b, "make the imported state durable", pebble.Sync)
}

// Abort ends the import and removes its files. After Commit, and a second time, it does nothing.
func (i *Import) Abort() error {
	var err error
	_ = i.state.close() // whatever is in it
	if i.s != nil {
		err = i.s.Close()
		i.s = nil
	}
	i.leaves.close()
	return errors.Join(err, ClearImport(i.fs, i.dir))
}
