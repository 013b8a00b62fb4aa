package disk

import (
	"bytes"
	"slices"
)

// inode is a file or a directory, whatever its names.
type inode struct {
	dir     *directory // nil: a file
	data    content
	pending []write // since the last sync, in order
	// durable is the data on the disk after a failed sync that the kernel forgot. nil: it is data without pending.
	durable *content
}

// entries are the names in a directory.
type entries map[string]*inode

// directory has its names now, its durable names, and the changes in between.
type directory struct {
	now, synced entries
	journal     []change
}

// change is an atomic change of names: each refers to an inode from then on, or is removed if that is nil.
type change []struct {
	name string
	node *inode
}

func (c change) apply(to entries) {
	for _, e := range c {
		if e.node == nil {
			delete(to, e.name)
		} else {
			to[e.name] = e.node
		}
	}
}

func newDir() *inode { return &inode{dir: &directory{now: entries{}, synced: entries{}}} }

// change changes names, now and in the journal.
func (d *directory) change(c change) {
	c.apply(d.now)
	d.journal = append(d.journal, c)
}

// markSynced makes all changes durable.
func (d *directory) markSynced() {
	for _, c := range d.journal {
		c.apply(d.synced)
	}
	d.journal = nil
}

// page is the most that is copied when a file grows.
const page = 32 << 10

// content is the bytes of a file, in pages: growing one copies a page at most, however large the file.
// All pages but the last are whole. The zero value is empty.
type content struct {
	pages [][]byte
	size  int64
}

// readAt fills b from off on, and gives how much there was.
func (c *content) readAt(b []byte, off int64) int {
	n := 0
	for off < c.size && n < len(b) {
		part := copy(b[n:], c.pages[off/page][off%page:])
		n, off = n+part, off+int64(part)
	}
	return n
}

// writeAt puts b at off; what lies between the end and off becomes zero.
func (c *content) writeAt(b []byte, off int64) {
	c.grow(off)
	for len(b) > 0 {
		at, in := off/page, off%page
		part := min(int64(len(b)), page-in)
		if at == int64(len(c.pages)) {
			c.pages = append(c.pages, nil)
		}
		p := &c.pages[at]
		there := copy((*p)[in:], b[:part])
		*p = append(*p, b[there:part]...)
		b, off = b[part:], off+part
	}
	c.size = max(c.size, off)
}

var zeros [page]byte

// grow makes the content at least size bytes long.
func (c *content) grow(size int64) {
	for c.size < size {
		c.writeAt(zeros[:min(size-c.size, page)], c.size)
	}
}

// cut makes the content at most size bytes long.
func (c *content) cut(size int64) {
	if size >= c.size {
		return
	}
	c.pages = c.pages[:(size+page-1)/page]
	if in := size % page; in > 0 {
		last := &c.pages[len(c.pages)-1]
		*last = (*last)[:in]
	}
	c.size = size
}

func (c *content) clone() content {
	out := content{pages: make([][]byte, len(c.pages)), size: c.size}
	for i, p := range c.pages {
		out.pages[i] = bytes.Clone(p)
	}
	return out
}

func (c *content) equal(o *content) bool {
	return c.size == o.size && slices.EqualFunc(c.pages, o.pages, bytes.Equal)
}
