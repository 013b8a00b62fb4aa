package store

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// A pack is a ZIP file with many records, because a small volume has too few inodes for a file each. It never changes.
// Of the versions of a record, its own file counts, and else that in the pack with the last name.

const (
	packsDir   = "packs"
	packSuffix = ".zip"
	// maxPackBytes is the size at which a pack takes no further record. It is made in memory.
	maxPackBytes = 16 << 20
)

// packs knows where the packed records are.
type packs struct {
	mu     sync.Mutex
	isRead map[string]bool // by the name of a pack
	places map[chain.Hash]place
}

// place is where the compressed bytes of a record are.
type place struct {
	pack         string
	offset, size int64
	checksum     uint32 // of the record
}

// Pack moves the records of retired requests into a pack, if at least minRecords have files of their own. The pack is
// durable before a file is removed, so a crash leaves a record in one place or in both.
func (s *Store) Pack(minRecords int) error {
	ids, err := s.unpackedIDs()
	if err != nil || len(ids) < minRecords {
		return err
	}
	active, err := s.IDs()
	ids = slices.DeleteFunc(ids, func(id chain.Hash) bool { return slices.Contains(active, id) })
	if err != nil || len(ids) < minRecords {
		return err
	}

	// The name is older than the content, so a pack with a later version of a record has a later name.
	name := time.Now().UTC().Format("20060102T150405.000000000Z-") + rand.Text()[:8] + packSuffix
	content, digests, err := s.compress(ids)
	if err != nil || len(digests) == 0 {
		return err
	}
	if err := s.makeDir(s.packPath("")); err != nil {
		return fmt.Errorf("pack the records: %w", err)
	}
	if err := s.replace(s.packPath(""), name, content); err != nil {
		return err
	}
	if err := errors.Join(s.syncDir(s.packPath("")), s.syncDir(s.recordsPath())); err != nil {
		return err
	}

	if err := s.readPacks(); err != nil {
		return err
	}
	return s.removePacked(digests)
}

// compress returns a pack with the first of some records, and the digests of those that it has.
func (s *Store) compress(ids []chain.Hash) ([]byte, map[chain.Hash]chain.Hash, error) {
	var content bytes.Buffer
	pack, digests := zip.NewWriter(&content), map[chain.Hash]chain.Hash{}
	for _, id := range ids {
		if content.Len() >= maxPackBytes {
			break
		}
		data, err := s.read(s.recordPath(id))
		if err != nil { // another desk has packed it, or its readers report the failure
			continue
		}

		header := &zip.FileHeader{Name: recordName(id), Method: zip.Deflate, Modified: s.changedAt(s.recordPath(id))}
		entry, err := pack.CreateHeader(header)
		if err == nil {
			_, err = entry.Write(data)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("pack the records: %w", err)
		}
		digests[id] = chain.Sum(data)
	}
	err := pack.Close()
	return content.Bytes(), digests, err
}

// removePacked removes the files that still have the content which was packed.
//
// BUG(pack): another desk may replace a file between its comparison and its removal. The packed version then counts,
// until a desk finds that it differs from the request's directory or from the chain, and writes the record again.
func (s *Store) removePacked(digests map[chain.Hash]chain.Hash) error {
	for id, digest := range digests {
		data, err := s.read(s.recordPath(id))
		if err == nil && chain.Sum(data) == digest {
			err = s.fs.Remove(s.recordPath(id))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("pack the records: %w", err)
		}
	}
	return nil
}

// readPacks learns the places of the records in new packs. A damaged pack hides no other.
func (s *Store) readPacks() (failures error) {
	names, err := s.fs.List(s.packPath(""))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list the records: %w", err)
	}

	s.packs.mu.Lock()
	defer s.packs.mu.Unlock()
	for _, name := range names {
		if s.packs.isRead[name] || !strings.HasSuffix(name, packSuffix) {
			continue
		}
		if err := s.readPlaces(name); err != nil {
			failures = errors.Join(failures, fmt.Errorf("read %s: %w; restore it from a backup", s.packPath(name), err))
			continue
		}
		s.packs.isRead[name] = true
	}
	return failures
}

func (s *Store) readPlaces(name string) error {
	file, err := s.fs.Open(s.packPath(name))
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	pack, err := zip.NewReader(file, info.Size())
	if err != nil {
		return err
	}

	for _, entry := range pack.File {
		offset, err := entry.DataOffset()
		if err != nil {
			return err
		}
		var id chain.Hash
		if err := id.UnmarshalText([]byte(strings.TrimSuffix(entry.Name, recordSuffix))); err != nil {
			return err
		}
		if s.packs.places[id].pack <= name {
			s.packs.places[id] = place{pack: name, offset: offset, size: int64(entry.CompressedSize64), checksum: entry.CRC32}
		}
	}
	return nil
}

// inflaters has readers of package flate, which take longer to make than a record takes to read.
var inflaters = sync.Pool{New: func() any { return flate.NewReader(nil) }}

// readPacked returns a record from the packs that are known, and its path for a message, or [ErrNotFound].
func (s *Store) readPacked(id chain.Hash) (data []byte, path string, _ error) {
	s.packs.mu.Lock()
	at, isPacked := s.packs.places[id]
	s.packs.mu.Unlock()
	if !isPacked {
		return nil, "", ErrNotFound
	}

	path = recordName(id) + " in " + s.packPath(at.pack)
	file, err := s.fs.Open(s.packPath(at.pack))
	if err != nil {
		return nil, path, err
	}
	defer file.Close()

	inflater := inflaters.Get().(io.Reader)
	defer inflaters.Put(inflater)
	_ = inflater.(flate.Resetter).Reset(io.NewSectionReader(file, at.offset, at.size), nil) // it never fails
	data, err = io.ReadAll(io.LimitReader(inflater, maxFileBytes))
	if err != nil || crc32.ChecksumIEEE(data) != at.checksum {
		return nil, path, errors.Join(damaged(path), err)
	}
	return data, path, nil
}

func (s *Store) packPath(name string) string { return s.fs.PathJoin(s.recordsPath(), packsDir, name) }
