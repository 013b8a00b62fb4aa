package disk

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"
)

// sector is how many bytes a disk writes atomically. They lie within one page of the kernel, so that no process sees half of them either.
const sector = 512

// tornLength is how much of n bytes at off is written if a write ends within its first part bytes: it ends between two sectors.
func tornLength(off int64, part, n int) int {
	if part >= n {
		return n
	}
	return max(0, part-int(off+int64(part))%sector)
}

// sectors splits a write into its parts by sector.
func sectors(b []byte, off int64) (parts []write) {
	for len(b) > 0 {
		n := min(len(b), sector-int(off%sector))
		parts = append(parts, write{off: off, data: b[:n]})
		b, off = b[n:], off+int64(n)
	}
	return parts
}

// Loss decides which unsynced data and names a crash loses. The zero value loses all.
type Loss struct {
	// Process says that only the process died. The disk is as it was: what was not synced is there and still is not durable.
	// The other fields are then ignored.
	Process bool
	// Data returns the fate of each unsynced write to a file, in their order.
	Data func(path string, size int) Fate
	// Name reports whether an unsynced change of names in a directory survives.
	Name func(dir string) bool
	// Sector reports whether a sector of a [Shredded] write survives.
	Sector func() bool
}

// Fate is what a crash does to an unsynced write.
type Fate struct {
	Kept     bool
	Prefix   int // at most so many bytes of a kept write reached the disk, in whole sectors; 0: all
	Shredded bool
}

// All is a loss of everything that was not synced: a power failure before the disk has written any of it.
func All() Loss { return Loss{} }

// None is a loss of nothing: only the process died.
func None() Loss { return Loss{Process: true} }

// keepAll keeps everything, durably.
func keepAll() Loss {
	return Loss{Data: func(string, int) Fate { return Fate{Kept: true} }, Name: func(string) bool { return true }}
}

// Mixed loses some writes, cuts others short, shreds or keeps them, and loses some names. It draws from r in each crash, so that two
// crashes lose different things.
func Mixed(r *rand.Rand) Loss {
	return Loss{
		Data: func(_ string, size int) Fate {
			switch r.IntN(4) {
			case 0:
				return Fate{}
			case 1:
				return Fate{Kept: true, Prefix: 1 + r.IntN(max(1, size))}
			case 2:
				return Fate{Kept: true, Shredded: true}
			}
			return Fate{Kept: true}
		},
		Name:   func(string) bool { return r.IntN(2) == 0 },
		Sector: func() bool { return r.IntN(2) == 0 },
	}
}

// Crash returns the disk as a crash at this instant leaves it. The disk itself still works, for the dead process, whose code may still run.
func (d *Disk) Crash(l Loss) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := New()
	if l.Process {
		out.root = d.root.clone(map[*inode]*inode{})
	} else {
		out.root = d.root.crash("", l, map[*inode]*inode{})
	}
	out.free.Store(d.free.Load())
	return out
}

// Copy returns the disk as it is, as if everything had been synced: an image of the volume.
func (d *Disk) Copy() *Disk { return d.Crash(keepAll()) }

// Snapshot returns the durable state of a file or directory; nil if it does not exist.
func (d *Disk) Snapshot(name string) *Snapshot {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.find(clean(name))
	if n == nil {
		return nil
	}
	return &Snapshot{n.crash(clean(name), All(), map[*inode]*inode{})}
}

// Snapshot is a file or directory of a disk as it was at an instant.
type Snapshot struct{ node *inode }

// Restore durably replaces a file or directory by a snapshot. Open files keep their data.
func (d *Disk) Restore(name string, s *Snapshot) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	dir, base, err := d.parent(clean(name))
	if err != nil {
		return err
	}
	n := s.node.crash("", keepAll(), map[*inode]*inode{})
	dir.change(entries{base: n})
	dir.synced[base] = n
	return nil
}

// clone copies an inode with its unsynced data and names.
func (n *inode) clone(done map[*inode]*inode) *inode {
	if n == nil {
		return nil
	}
	if out := done[n]; out != nil {
		return out
	}
	// What lies in a write never changes, so that it can be shared.
	out := &inode{data: n.data.clone(), durable: n.durable.clone(), pending: slices.Clone(n.pending)}
	done[n] = out
	if n.dir == nil {
		return out
	}
	out.dir = &directory{now: n.dir.now.clone(done), synced: n.dir.synced.clone(done)}
	for _, c := range n.dir.journal {
		out.dir.journal = append(out.dir.journal, c.clone(done))
	}
	return out
}

func (e entries) clone(done map[*inode]*inode) entries {
	out := make(entries, len(e))
	for name, n := range e {
		out[name] = n.clone(done)
	}
	return out
}

// crash copies an inode as a crash leaves it. A file with two names is copied once.
func (n *inode) crash(name string, l Loss, done map[*inode]*inode) *inode {
	if out := done[n]; out != nil {
		return out
	}
	out := &inode{}
	done[n] = out
	if n.dir == nil {
		out.data = n.afterCrash(name, l)
		out.durable = out.data.clone()
		return out
	}
	left := maps.Clone(n.dir.synced)
	for _, c := range n.dir.journal {
		if l.Name != nil && l.Name(name) {
			left.apply(c)
		}
	}
	// In the order of the names, so that the same seed leaves the same disk.
	for _, base := range slices.Sorted(maps.Keys(left)) {
		left[base] = left[base].crash(path.Join(name, base), l, done)
	}
	out.dir = &directory{now: left, synced: maps.Clone(left)}
	return out
}

// afterCrash is a file's data after each unsynced write has met its fate.
func (n *inode) afterCrash(name string, l Loss) content {
	out := n.durable.clone()
	for _, w := range n.pending {
		f := Fate{Kept: w.landed}
		if !w.landed && l.Data != nil {
			f = l.Data(name, len(w.data))
		}
		switch {
		case !f.Kept:
		case f.Shredded:
			for _, part := range sectors(w.data, w.off) {
				if l.Sector() {
					out.writeAt(part.data, part.off)
				}
			}
		case f.Prefix > 0:
			out.writeAt(w.data[:tornLength(w.off, f.Prefix, len(w.data))], w.off)
		default:
			out.writeAt(w.data, w.off)
		}
	}
	return out
}
