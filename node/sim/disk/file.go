package disk

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// write is what a crash may undo.
type write struct {
	off    int64
	data   []byte
	landed bool // it has reached the disk without a sync
}

func (n *inode) writeAt(b []byte, off int64) {
	n.pending = append(n.pending, write{off: off, data: bytes.Clone(b)})
	n.data.writeAt(b, off)
}

// markSynced makes the writes or changes of names since the last sync durable.
func (n *inode) markSynced() {
	if d := n.dir; d != nil {
		d.synced, d.journal = maps.Clone(d.now), nil
	}
	for _, w := range n.pending {
		n.durable.writeAt(w.data, w.off)
	}
	n.pending = nil
}

// handle is an open file or directory.
type handle struct {
	disk *Disk
	path string
	node *inode
	pos  int64
}

var _ vfs.File = (*handle)(nil)

func (h *handle) Close() error { return nil }

func (h *handle) Read(b []byte) (int, error) {
	n, err := h.ReadAt(b, h.pos)
	h.pos += int64(n)
	if n > 0 && errors.Is(err, io.EOF) {
		err = nil
	}
	return n, err
}

func (h *handle) ReadAt(b []byte, off int64) (int, error) {
	op := Op{Read, h.path, len(b)}
	if err := h.disk.before(op); err != nil {
		return 0, err
	}
	h.disk.mu.Lock()
	n := copy(b, h.node.data.bytes[min(int(off), len(h.node.data.bytes)):])
	h.disk.mu.Unlock()
	if w := h.disk.watcher.Load(); w != nil && w.Damage != nil && n > 0 {
		n = min(n, w.Damage(op, b[:n]))
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

func (h *handle) Write(b []byte) (int, error) {
	n, err := h.WriteAt(b, h.pos)
	h.pos += int64(n)
	return n, err
}

func (h *handle) WriteAt(b []byte, off int64) (int, error) {
	defer h.disk.begin()()
	op := Op{Write, h.path, len(b)}
	err := h.disk.before(op)
	torn, isTorn := errors.AsType[*Torn](err)
	if isTorn {
		b = b[:tornLength(off, torn.Bytes, len(b))]
	} else if err != nil {
		return 0, err
	} else if w := h.disk.watcher.Load(); w != nil && w.Half != nil {
		h.half(b, off, func() { w.Half(op) })
	}
	h.disk.mu.Lock()
	h.node.writeAt(b, off)
	h.disk.mu.Unlock()
	if isTorn && torn.Then != nil {
		torn.Then()
	}
	return len(b), h.disk.after(op, err)
}

// half calls see with the file as it is while some sectors of a write are done.
func (h *handle) half(b []byte, off int64, see func()) {
	all, other := sectors(b, off), []write(nil)
	if len(all) < 2 {
		return
	}
	for i := 1; i < len(all); i += 2 {
		other = append(other, all[i])
	}
	n := h.node
	for _, done := range [][]write{all[:(len(all)+1)/2], other} {
		h.disk.mu.Lock()
		data, pending := n.data.clone(), len(n.pending)
		for _, w := range done {
			n.writeAt(w.data, w.off)
			n.pending[len(n.pending)-1].landed = true
		}
		h.disk.mu.Unlock()
		see()
		h.disk.mu.Lock()
		n.data, n.pending = data, n.pending[:pending]
		h.disk.mu.Unlock()
	}
}

func (h *handle) Sync() error {
	defer h.disk.begin()()
	op := Op{Sync, h.path, 0}
	if h.node.dir != nil {
		op.Kind = SyncDir
	}
	err := h.disk.before(op)
	_, forgotten := errors.AsType[*Forgotten](err)
	h.disk.mu.Lock()
	if forgotten {
		h.node.pending = nil // as the kernel does: they never reach the disk
	} else if err == nil {
		h.node.markSynced()
	}
	h.disk.mu.Unlock()
	return h.disk.after(op, err)
}

// Preallocate implements [vfs.File]. It only calls the watcher: files here use no space.
func (h *handle) Preallocate(_, size int64) error {
	defer h.disk.begin()()
	op := Op{Preallocate, h.path, int(size)}
	return h.disk.after(op, h.disk.before(op))
}

func (h *handle) SyncData() error             { return h.Sync() }
func (h *handle) SyncTo(int64) (bool, error)  { return true, h.Sync() }
func (h *handle) Prefetch(int64, int64) error { return nil }
func (h *handle) Fd() uintptr                 { return vfs.InvalidFd }

// Stat implements [vfs.File].
func (h *handle) Stat() (vfs.FileInfo, error) {
	h.disk.mu.Lock()
	defer h.disk.mu.Unlock()
	return &fileInfo{h.disk.PathBase(h.path), int64(len(h.node.data.bytes)), h.node.dir != nil}, nil
}

// fileInfo describes a file. Simulated files have no times.
type fileInfo struct {
	name string
	size int64
	dir  bool
}

func (i *fileInfo) Name() string           { return i.name }
func (i *fileInfo) Size() int64            { return i.size }
func (i *fileInfo) ModTime() time.Time     { return time.Time{} }
func (i *fileInfo) IsDir() bool            { return i.dir }
func (i *fileInfo) Sys() any               { return nil }
func (i *fileInfo) DeviceID() vfs.DeviceID { return vfs.DeviceID{} }
func (i *fileInfo) Mode() os.FileMode {
	if i.dir {
		return os.ModeDir | 0o755
	}
	return 0o644
}
