package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/ledger/tree"
)

// leaf is a leaf of the state tree.
type leaf struct{ key, value tree.Hash }

const (
	leafSize  = 64
	leafChunk = 1024 * leafSize // what a part has in memory; a full one goes to the disk

	// maxSortedChunks is 16 MiB, which a part reaches in a state of 67 million records.
	maxSortedChunks = 256
)

// leafParts holds leaves in 256 parts, by one byte of their keys. Of each part at most one chunk is in memory, so 16 MiB of
// all; the full ones lie in one file, in the order in which they were filled.
type leafParts struct {
	fs        vfs.FS
	name      string
	depth     int // the index of that byte; all keys agree in those before it
	maxChunks int // of a part that is sorted in memory; a larger one is divided by the next byte

	file   vfs.File // nil until the first chunk is full
	chunks int
	full   [256][]int // numbers of the chunks of a part
	open   [256][]byte
}

func (p *leafParts) add(l leaf) error {
	part := l.key[p.depth]
	b := append(append(p.open[part], l.key[:]...), l.value[:]...)
	p.open[part] = b
	if len(b) < leafChunk {
		return nil
	}
	if p.file == nil {
		f, err := p.fs.Create(p.name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		p.file = f
	}
	if _, err := p.file.Write(b); err != nil {
		return err
	}
	p.full[part] = append(p.full[part], p.chunks)
	p.chunks++
	p.open[part] = b[:0]
	return nil
}

// each calls fn with each part, sorted; all of them together ascend. The next part is sorted while fn is busy with one.
func (p *leafParts) each(fn func([]leaf) error) error {
	sorted, failed := make(chan []leaf), make(chan struct{})
	var sortErr error
	go func() {
		defer close(sorted)
		sortErr = p.sortAll(func(part []leaf) error {
			select {
			case sorted <- part:
				return nil
			case <-failed:
				return errors.New("the leaves are no longer wanted")
			}
		})
	}()

	var err error
	for part := range sorted {
		if err != nil {
			continue
		}
		if err = fn(part); err != nil {
			close(failed)
		}
	}
	return cmp.Or(err, sortErr)
}

// sortAll calls fn with each part, sorted.
func (p *leafParts) sortAll(fn func([]leaf) error) error {
	if err := p.reopen(); err != nil {
		return err
	}
	defer p.close()

	for n := range p.full {
		sort := p.sortInMemory
		if len(p.full[n]) > p.maxChunks {
			sort = p.sortDivided
		}
		if err := sort(n, fn); err != nil {
			return err
		}
	}
	return nil
}

func (p *leafParts) sortInMemory(n int, fn func([]leaf) error) error {
	part := make([]leaf, 0, (len(p.full[n])*leafChunk+len(p.open[n]))/leafSize)
	err := p.read(n, func(l leaf) error {
		part = append(part, l)
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(part, func(a, b leaf) int { return bytes.Compare(a.key[:], b.key[:]) })
	return fn(part)
}

// sortDivided sorts a part that is too large for the memory. All parts use the same file for that, one after the other.
func (p *leafParts) sortDivided(n int, fn func([]leaf) error) error {
	smaller := &leafParts{fs: p.fs, name: p.name + "-part", depth: p.depth + 1, maxChunks: p.maxChunks}
	defer smaller.close()
	if err := p.read(n, smaller.add); err != nil {
		return err
	}
	return smaller.sortAll(fn)
}

// reopen makes the file readable.
func (p *leafParts) reopen() error {
	if p.file == nil {
		return nil
	}
	err := p.file.Close()
	p.file = nil
	if err != nil {
		return err
	}
	p.file, err = p.fs.Open(p.name)
	return err
}

// read calls fn with the leaves of one part, and releases its memory.
func (p *leafParts) read(n int, fn func(leaf) error) error {
	each := func(b []byte) error {
		for l := range slices.Chunk(b, leafSize) {
			if err := fn(leaf{tree.Hash(l), tree.Hash(l[32:])}); err != nil {
				return err
			}
		}
		return nil
	}

	chunk := make([]byte, leafChunk)
	for _, at := range p.full[n] {
		if _, err := p.file.ReadAt(chunk, int64(at)*leafChunk); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read leaves: %w", err)
		}
		if err := each(chunk); err != nil {
			return err
		}
	}
	last := p.open[n]
	p.open[n] = nil
	return each(last)
}

func (p *leafParts) close() {
	if p.file != nil {
		_ = p.file.Close() // it was only read, or is to be removed
		p.file = nil
	}
}
