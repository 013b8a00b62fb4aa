package wal

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/pkg/files/volume"
)

// Truncate drops every record. It is cheap: mostly it appends one record, and when three quarters of a chunk are used it calls Rotate.
// Consensus calls it when a height is decided.
//
// A crash before the next Sync returns leaves either the records from before or none, never a part of them; after it, none. Errors are
// those of Append and Rotate, with the same meaning.
func (l *Log) Truncate() error {
	if l.o.Slot != 0 || l.end+frameHeader > l.o.Chunk*3/4 {
		return l.Rotate()
	}
	return l.append(Record{Type: typeTruncate})
}

// Rotate replaces the file by a new one that holds only the records given, durably.
//
// A crash before the rename leaves the old file, and perhaps a new one under another name that the next open removes. A
// crash between the rename and the sync of the directory leaves one of the two. After Rotate returned nil it is the new
// one. After ErrNoSpace, ErrFull and ErrTooLarge the old one is in use as before; any other error poisons the log.
func (l *Log) Rotate(keep ...Record) error {
	if l.err != nil {
		return l.err
	}
	if err := checkTypes(keep); err != nil {
		return err
	}
	// The file is not visible before it is synced as a whole, so each of its records may call all of them durable.
	_, end, err := l.frames(nil, headerSize, 0, keep)
	if err != nil {
		return err
	}
	buf, _, err := l.frames(encodeHeader(&l.o), headerSize, end, keep)
	if err != nil {
		return err
	}
	return l.writeNew(buf)
}

// writeNew makes path a new log with the header and frames given, and continues with it.
func (l *Log) writeNew(buf []byte) error {
	end := int64(len(buf))
	size := l.chunks(end)
	temporary := l.path + ".new"
	f, err := l.fs.Create(temporary, vfs.WriteCategoryUnspecified)
	if err != nil {
		return l.fullOrFailed("create the successor of", err)
	}
	if err := fill(f, buf, size); err != nil {
		_ = f.Close()
		if volume.IsFull(err) {
			if err := l.fs.Remove(temporary); err != nil {
				return l.poison("remove the unfinished successor of", err)
			}
		}
		return l.fullOrFailed("write the successor of", err)
	}
	if err := f.Sync(); err != nil {
		return l.poison("sync the successor of", errors.Join(err, f.Close()))
	}
	if err := l.fs.Rename(temporary, l.path); err != nil {
		return l.poison("rename the successor to", errors.Join(err, f.Close()))
	}
	if err := SyncDir(l.fs, l.fs.PathDir(l.path)); err != nil {
		return l.poison("sync the directory of", errors.Join(err, f.Close()))
	}
	if l.file != nil {
		_ = l.file.Close() // nothing in it matters any more
	}
	l.file, l.end, l.durable, l.allocated = f, end, end, size
	return nil
}

// fill writes buf to an empty file, and zeros behind it up to size.
func fill(f vfs.File, buf []byte, size int64) error {
	if err := f.Preallocate(0, size); volume.IsFull(err) { // other errors are ignored, as in grow
		return err
	}
	if _, err := f.Write(buf); err != nil {
		return err
	}
	return writeZeros(f, int64(len(buf)), size)
}

// SyncDir makes the names in dir durable: files made, renamed or removed there stay so after a power loss.
func SyncDir(fsys vfs.FS, dir string) error {
	d, err := fsys.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
