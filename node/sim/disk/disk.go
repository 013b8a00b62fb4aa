package disk

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Disk is a simulated file system. Make one with [New]; it is safe for concurrent use.
type Disk struct {
	watcher atomic.Pointer[Watcher]
	free    atomic.Uint64
	serial  sync.Mutex // held by an operation while the watcher is Serial

	mu    sync.Mutex
	root  *inode
	locks map[*inode]bool
}

var _ vfs.FS = (*Disk)(nil)

// Size is the capacity of a disk, in bytes.
const Size = 1 << 40

// New returns an empty disk.
func New() *Disk {
	d := &Disk{root: newDir(), locks: map[*inode]bool{}}
	d.SetFree(Size)
	return d
}

// SetFree sets the free bytes that GetDiskUsage reports. Writes succeed all the same: a [Watcher] can fail them.
func (d *Disk) SetFree(bytes uint64) { d.free.Store(bytes) }

// Watch replaces the watcher of all operations; nil: none. Once it returns, the previous one is not called any more if it is Serial.
func (d *Disk) Watch(w *Watcher) {
	defer d.begin()()
	d.watcher.Store(w)
}

// begin waits until an operation may run, and returns what ends it.
func (d *Disk) begin() (end func()) {
	if w := d.watcher.Load(); w == nil || !w.Serial {
		return func() {}
	}
	d.serial.Lock()
	return d.serial.Unlock
}

func (d *Disk) before(op Op) error {
	if w := d.watcher.Load(); w != nil && w.Before != nil {
		if err := w.Before(op); err != nil {
			return fmt.Errorf("%v %s: %w", op.Kind, op.Path, err)
		}
	}
	return nil
}

// after passes on the error of an operation, and calls the watcher if there is none.
func (d *Disk) after(op Op, err error) error {
	if w := d.watcher.Load(); err == nil && w != nil && w.After != nil {
		w.After(op)
	}
	return err
}

func clean(name string) string { return strings.TrimPrefix(path.Clean("/"+name), "/") }

func pathError(op, name string, err error) error { return &os.PathError{Op: op, Path: name, Err: err} }

func notExist(name string) error { return pathError("open", name, syscall.ENOENT) }

// find returns the inode of a clean name, or nil.
func (d *Disk) find(name string) *inode {
	n := d.root
	for part := range strings.SplitSeq(name, "/") {
		if part == "" {
			continue
		}
		if n == nil || n.dir == nil {
			return nil
		}
		n = n.dir.now[part]
	}
	return n
}

// parent returns the directory of a clean name, and its last element.
func (d *Disk) parent(name string) (*directory, string, error) {
	p := d.find(path.Dir("/" + name)[1:])
	if p == nil || p.dir == nil {
		return nil, "", notExist(path.Dir(name))
	}
	return p.dir, path.Base(name), nil
}

// changeNames runs an operation on names under the lock, and the watcher around it.
func (d *Disk) changeNames(op Op, do func(dir *directory, base string) error) error {
	defer d.begin()()
	if err := d.before(op); err != nil {
		return err
	}
	d.mu.Lock()
	dir, base, err := d.parent(op.Path)
	if err == nil {
		err = do(dir, base)
	}
	d.mu.Unlock()
	return d.after(op, err)
}

// setName makes a name refer to an inode; nil: removes it.
func (d *Disk) setName(op Op, n *inode) error {
	return d.changeNames(op, func(dir *directory, base string) error {
		dir.change(entries{base: n})
		return nil
	})
}

// Create implements [vfs.FS].
func (d *Disk) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	name = clean(name)
	n := &inode{}
	if err := d.setName(Op{Create, name, 0}, n); err != nil {
		return nil, err
	}
	return &handle{disk: d, path: name, node: n}, nil
}

// Link implements [vfs.FS].
func (d *Disk) Link(from, to string) error {
	from, to = clean(from), clean(to)
	return d.changeNames(Op{Link, to, 0}, func(dir *directory, base string) error {
		n := d.find(from)
		switch {
		case n == nil:
			return notExist(from)
		case dir.now[base] != nil:
			return pathError("link", to, syscall.EEXIST)
		}
		dir.change(entries{base: n})
		return nil
	})
}

// Open implements [vfs.FS].
func (d *Disk) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	name = clean(name)
	d.mu.Lock()
	n := d.find(name)
	d.mu.Unlock()
	if n == nil {
		return nil, notExist(name)
	}
	h := &handle{disk: d, path: name, node: n}
	for _, o := range opts {
		o.Apply(h)
	}
	return h, nil
}

// OpenReadWrite implements [vfs.FS].
func (d *Disk) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	if f, err := d.Open(name, opts...); err == nil {
		return f, nil
	}
	return d.Create(name, c)
}

// OpenDir implements [vfs.FS].
func (d *Disk) OpenDir(name string) (vfs.File, error) { return d.Open(name) }

// Remove implements [vfs.FS].
func (d *Disk) Remove(name string) error {
	name = clean(name)
	return d.changeNames(Op{Remove, name, 0}, func(dir *directory, base string) error {
		n := dir.now[base]
		switch {
		case n == nil:
			return notExist(name)
		case n.dir != nil && len(n.dir.now) > 0:
			return pathError("remove", name, syscall.ENOTEMPTY)
		}
		dir.change(entries{base: nil})
		return nil
	})
}

// RemoveAll implements [vfs.FS]. It is one atomic change here.
func (d *Disk) RemoveAll(name string) error { return d.setName(Op{Remove, clean(name), 0}, nil) }

// Rename implements [vfs.FS], within one directory.
func (d *Disk) Rename(from, to string) error {
	from, to = clean(from), clean(to)
	return d.changeNames(Op{Rename, to, 0}, func(dir *directory, base string) error {
		old := path.Base(from)
		switch n := dir.now[old]; {
		case path.Dir(from) != path.Dir(to):
			return pathError("rename", to, syscall.EXDEV)
		case n == nil:
			return notExist(from)
		case old != base:
			dir.change(entries{old: nil, base: n})
		}
		return nil
	})
}

// ReuseForWrite implements [vfs.FS]: the old content stays until it is overwritten.
func (d *Disk) ReuseForWrite(from, to string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	if err := d.Rename(from, to); err != nil {
		return nil, err
	}
	return d.Open(to)
}

// MkdirAll implements [vfs.FS].
func (d *Disk) MkdirAll(name string, _ os.FileMode) error {
	at := ""
	for base := range strings.SplitSeq(clean(name), "/") {
		at = path.Join(at, base)
		if _, err := d.Open(at); err == nil {
			continue
		}
		if err := d.setName(Op{MakeDir, at, 0}, newDir()); err != nil {
			return err
		}
	}
	return nil
}

// Lock implements [vfs.FS].
func (d *Disk) Lock(name string) (io.Closer, error) {
	name = clean(name)
	f, err := d.OpenReadWrite(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	h := f.(*handle)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.locks[h.node] {
		return nil, fmt.Errorf("lock %s: %w", name, syscall.EAGAIN)
	}
	d.locks[h.node] = true
	return lock{h}, nil
}

// lock is a file that is locked until it is closed.
type lock struct{ *handle }

func (l lock) Close() error {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	delete(l.disk.locks, l.node)
	return nil
}

// List implements [vfs.FS].
func (d *Disk) List(name string) ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.find(clean(name))
	if n == nil || n.dir == nil {
		return nil, notExist(name)
	}
	return slices.Sorted(maps.Keys(n.dir.now)), nil
}

// Stat implements [vfs.FS].
func (d *Disk) Stat(name string) (vfs.FileInfo, error) {
	f, err := d.Open(name)
	if err != nil {
		return nil, err
	}
	return f.Stat()
}

// PathBase implements [vfs.FS].
func (d *Disk) PathBase(p string) string { return path.Base(p) }

// PathJoin implements [vfs.FS].
func (d *Disk) PathJoin(parts ...string) string { return path.Join(parts...) }

// PathDir implements [vfs.FS].
func (d *Disk) PathDir(p string) string { return path.Dir(p) }

// GetDiskUsage implements [vfs.FS] with what [Disk.SetFree] said.
func (d *Disk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	free := min(Size, d.free.Load())
	return vfs.DiskUsage{AvailBytes: free, TotalBytes: Size, UsedBytes: Size - free}, nil
}

// Unwrap implements [vfs.FS]: there is nothing below.
func (d *Disk) Unwrap() vfs.FS { return nil }
