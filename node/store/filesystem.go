package store

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/wal"
	"github.com/posnet/posnet/pkg/files/volume"
)

// databaseFS is the file system as Pebble needs it: with names that become durable in their order, with pauses on a full disk, and with
// errors that Pebble understands.
type databaseFS struct {
	vfs.FS
	full *fullDisk
	log  *slog.Logger
}

// Create implements [vfs.FS]. It makes the names of a new manifest and of a new marker durable at once. Pebble makes the manifest, makes the
// marker that names it, removes the previous marker, and only then syncs the directory. On a file system that may lose the earlier of two
// such changes and keep the later, a crash in between leaves a marker that names nothing, and a database that does not open; or no marker at
// all, and then Pebble assumes a new database and deletes what is there. A process makes only a few manifests.
func (f databaseFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	base := f.PathBase(name)
	isTable := strings.HasSuffix(base, ".sst") || strings.HasSuffix(base, ".blob")
	if isTable {
		f.full.pause()
	}

	file, err := f.FS.Create(name, category)
	if volume.IsFull(err) && !isTable && f.full.mayWait.Load() { // Pebble tries tables again by itself
		file, err = f.createWhenRoom(name, category, err)
	}
	if err != nil || !strings.HasPrefix(base, "MANIFEST-") && !strings.HasPrefix(base, "marker.") {
		return file, err
	}
	if err := wal.SyncDir(f.FS, f.PathDir(name)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// createWhenRoom repeats a Create that has failed with the error of a full disk, until it no longer does.
func (f databaseFS) createWhenRoom(name string, category vfs.DiskWriteCategory, full error) (vfs.File, error) {
	f.full.waiting.Add(1)
	defer f.full.waiting.Add(-1)
	f.log.Error("disk full: the database waits for room for a new file", "error", full)

	for {
		file, err := f.FS.Create(name, category)
		if !volume.IsFull(err) {
			return file, err
		}
		time.Sleep(fullPause)
	}
}

// Link implements [vfs.FS]. Pebble copies a file that it cannot link, except after EPERM, which Linux returns where there are no hard links.
func (f databaseFS) Link(from, to string) error {
	err := f.FS.Link(from, to)
	if volume.IsUnsupported(err) {
		return fmt.Errorf("no hard links here: %v", err) // %v hides EPERM
	}
	return err
}

// Lock implements [vfs.FS].
func (f databaseFS) Lock(name string) (io.Closer, error) { return volume.Lock(f.FS, name) }

// Unwrap returns the file system below, as Pebble looks for it.
func (f databaseFS) Unwrap() vfs.FS { return f.FS }

// fullPause is the time between two flushes or compactions that find the disk full. Pebble would repeat them thousands of times a second.
const fullPause = time.Second

// fullDisk is what Pebble's background jobs and the last commit found.
type fullDisk struct {
	last       atomic.Pointer[time.Time] // when a job failed; nil: never
	flush      atomic.Bool               // the last flush did: commits would gather in memory, and then hang
	compaction atomic.Bool
	commit     atomic.Uint64 // how many bytes the last commit needed, whether or not it found them

	mayWait atomic.Bool  // the store is open, and has [Options.AwaitRoom]
	waiting atomic.Int32 // files that wait for room
}

// pause delays a job that begins soon after another found the disk full.
func (d *fullDisk) pause() {
	if last := d.last.Load(); last != nil {
		time.Sleep(fullPause - time.Since(*last))
	}
}
