package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/pkg/files/volume"
)

// tableFileBytes is the size at which a file ends and the next begins. A file is synced every tableSyncBytes: to sync all of it at its
// end would delay all other syncs.
const (
	tableFileBytes = 64 << 20
	tableSyncBytes = 512 << 10
)

// tableWriter writes ascending keys into sorted files for the database to ingest.
type tableWriter struct {
	fs    vfs.FS
	name  string // of the files, before their numbers
	opts  sstable.WriterOptions
	files []string // the last one is being written while w is not nil; the others are durable

	key   []byte // scratch
	value []byte // scratch
	w     *sstable.Writer
	size  int // of the file so far, about
}

func (s *Store) newTableWriter(name string) *tableWriter {
	p := s.opts.pebble(s)
	p.EnsureDefaults()
	return &tableWriter{fs: s.fs, name: name, opts: p.MakeWriterOptions(len(p.Levels)-1, s.db.TableFormat())}
}

func (t *tableWriter) set(key, value []byte) error {
	if t.w == nil {
		file := fmt.Sprintf("%s-%04d.sst", t.name, len(t.files))
		f, err := t.fs.Create(file, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		f = vfs.NewSyncingFile(f, vfs.SyncingFileOptions{BytesPerSync: tableSyncBytes})
		t.w, t.size, t.files = sstable.NewWriter(objstorageprovider.NewFileWritable(f), t.opts), 0, append(t.files, file)
	}
	if err := t.w.Set(key, value); err != nil {
		return err
	}
	t.size += len(key) + len(value)
	if t.size >= tableFileBytes {
		return t.close()
	}
	return nil
}

func (t *tableWriter) setNode(n *tree.Node) error {
	t.key, t.value = appendTreeKey(t.key[:0], n.Key()), n.AppendTo(t.value[:0])
	return t.set(t.key, t.value)
}

// close ends the last file. After an error the files are of no use.
func (t *tableWriter) close() error {
	if t.w == nil {
		return nil
	}
	err := t.w.Close()
	t.w = nil
	return err
}

// These begin the names of files that wait to be ingested.
const (
	spillName     = "generation" // of the tree
	accountsSpill = "accounts"   // entries of their index
)

func (s *Store) newSpillWriter(name string) *tableWriter {
	w := s.newTableWriter(s.fs.PathJoin(s.dir, name))
	w.opts.Compression = sstable.NoCompression // hashes
	w.opts.FilterPolicy = nil                  // no reader looks for a single key that is missing
	return w
}

// spillFailed handles an error of writing or ingesting files. After a full disk it removes them; any other error is fatal.
func (s *Store) spillFailed(name, doing string, err error) error {
	switch {
	case err == nil:
		return nil
	case volume.IsFull(err) && s.fatal.Load() == nil:
		return errors.Join(wrap(doing, err), s.clearSpill(name))
	}
	return s.fail(doing, err)
}

// spill writes the next part of a generation of the tree that is large enough for files of its own, and after the last part has the
// database ingest them. Such nodes never pass through the log, a memtable and the upper levels: no other key lies between those of a
// generation, so that its files go to the lowest level at once.
//
// A crash leaves files that were not ingested, which the next Open removes, or nodes that no commit declares complete, which the next
// commit deletes (orphanVersions). It fails with ErrNoSpace, and then begins with the first part again.
func (s *Store) spill() error {
	g := s.buffer.closed
	if g == nil || !g.files || g.ingested {
		return nil
	}
	nodes := g.nodes[g.next:min(g.next+g.perPart, len(g.nodes))]
	last := g.next+len(nodes) == len(g.nodes)
	if err := s.checkFreeSpace(MinFree + sizeOf(nodes)); err != nil {
		return err
	}
	if err := s.writeSpill(nodes, last); err != nil {
		s.abortSpill()
		g.next = 0
		return s.spillFailed(spillName, "write nodes of the state tree", err)
	}
	g.next, g.ingested = g.next+len(nodes), last
	return nil
}

// writeSpill writes nodes to the files, and with the last ones has the database ingest them.
func (s *Store) writeSpill(nodes []*tree.Node, last bool) error {
	if s.spilling == nil {
		s.spilling = s.newSpillWriter(spillName)
	}
	for _, n := range nodes {
		if err := s.spilling.setNode(n); err != nil {
			return err
		}
	}
	if !last {
		return nil
	}
	w := s.spilling
	s.spilling = nil
	if err := w.close(); err != nil {
		return err
	}
	s.pruning.Lock()
	defer s.pruning.Unlock()
	return s.ingest(w.files)
}

// ingest has the database ingest files, all or none. If Pebble cannot log that in its manifest it calls pebbleLogger.Fatalf in the
// middle, and a concurrent write would wait forever. So the caller excludes other writers, with s.write and s.pruning.
func (s *Store) ingest(files []string) (err error) {
	defer func() { err = recoverFatal(recover(), err) }()
	return s.db.Ingest(context.Background(), files)
}

// abortSpill abandons the files that are being written.
func (s *Store) abortSpill() {
	if s.spilling != nil {
		_ = s.spilling.close() // whatever is in it
		s.spilling = nil
	}
}

func (s *Store) clearSpills() error {
	return errors.Join(s.clearSpill(spillName), s.clearSpill(accountsSpill))
}

// clearSpill removes files of one kind that were not ingested.
func (s *Store) clearSpill(kind string) error {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return fmt.Errorf("list the data directory: %w", err)
	}
	for _, name := range names {
		if strings.HasPrefix(name, kind+"-") {
			if err := s.fs.Remove(s.fs.PathJoin(s.dir, name)); err != nil {
				return fmt.Errorf("remove a file that was not ingested: %w", err)
			}
		}
	}
	return nil
}
