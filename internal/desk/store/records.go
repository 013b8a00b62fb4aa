package store

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

const (
	recordsDir   = "records"
	recordSuffix = ".json"
	// retiredSuffix ends the name of a request's directory while that is being removed.
	retiredSuffix = ".retired"
)

// ErrDamaged means that the file of a record was read, and has the wrong content.
var ErrDamaged = errors.New("is damaged: restore it from a backup")

// SaveRecord writes or replaces the file that outlasts a request's directory: a line with the JSON of head, and then the
// text of one copy. head must embed a [Record] with the digest of that copy. A crash leaves the old file or the new one.
func (s *Store) SaveRecord(id chain.Hash, head any, text []byte) error {
	file, err := EncodeRecord(head, text)
	if err != nil {
		return err
	}
	if err := s.makeDir(s.recordsPath()); err != nil {
		return fmt.Errorf("store a record: %w", err)
	}
	if err := s.replace(s.recordsPath(), recordName(id), file); err != nil {
		return err
	}
	return s.syncDir(s.recordsPath())
}

// EncodeRecord returns the file that [Store.SaveRecord] writes.
func EncodeRecord(head any, text []byte) ([]byte, error) {
	line, err := json.Marshal(head)
	return slices.Concat(line, []byte("\n"), text), err
}

// DecodeRecord reverses [EncodeRecord]. ok is false if the file is damaged.
func DecodeRecord(file []byte, head Head) (text []byte, ok bool) {
	line, text, _ := bytes.Cut(file, []byte("\n"))
	err := jsonv2.Unmarshal(line, head, recordRules)
	return text, err == nil && slices.Equal(head.record().Copies, []chain.Hash{chain.Sum(text)})
}

// Head is a pointer to a [Record], or to a struct that embeds one.
type Head interface{ record() *Record }

func (r *Record) record() *Record { return r }

// LoadRecord decodes the head of [Store.SaveRecord], and returns the text. Without a record it returns [ErrNotFound].
func (s *Store) LoadRecord(id chain.Hash, head Head) (text []byte, _ error) {
	path := s.recordPath(id)
	data, err := s.read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, err
	}

	text, ok := DecodeRecord(data, head)
	if !ok || head.record().ID != id {
		return nil, fmt.Errorf("%s %w", path, ErrDamaged)
	}
	return text, nil
}

// RecordIDs returns the requests that have a record.
func (s *Store) RecordIDs() ([]chain.Hash, error) {
	names, err := s.fs.List(s.recordsPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the records: %w", err)
	}
	return hashesIn(names, "", recordSuffix), nil
}

// Retire removes the directory of a request, whose record the caller has checked. Readers see all of the directory or
// nothing, also after a crash. [Open] removes what a crash has left.
func (s *Store) Retire(id chain.Hash) error {
	for _, dir := range []string{s.recordsPath(), s.dir} { // the record's writer may have crashed before its syncs
		if err := s.syncDir(dir); err != nil {
			return err
		}
	}

	retired := s.path(id) + retiredSuffix
	if err := s.fs.RemoveAll(retired); err != nil {
		return fmt.Errorf("retire a request: %w", err)
	}
	err := s.fs.Rename(s.path(id), retired)
	if errors.Is(err, fs.ErrNotExist) { // another desk was faster
		return nil
	}
	if err != nil {
		return fmt.Errorf("retire a request: %w", err)
	}
	if err := s.syncDir(s.dir); err != nil {
		return err
	}
	return s.fs.RemoveAll(retired)
}

func (s *Store) removeRetired() error {
	names, err := s.fs.List(s.dir)
	for _, name := range names {
		if strings.HasSuffix(name, retiredSuffix) {
			err = errors.Join(err, s.fs.RemoveAll(s.fs.PathJoin(s.dir, name)))
		}
	}
	return err
}

// revive gives a retired request its directory again. The copy comes last, so readers use the record until all is durable.
func (s *Store) revive(id chain.Hash) error {
	names, _ := s.fs.List(s.path(id)) // if it is not just missing, a write reports that
	if len(hashesIn(names, copyPrefix, copySuffix)) > 0 {
		return nil
	}
	var record Record
	text, err := s.LoadRecord(id, &record)
	if errors.Is(err, ErrNotFound) { // the request is new
		return nil
	}
	if err != nil {
		return err
	}

	if err := s.fs.MkdirAll(s.path(id), directoryMode); err != nil {
		return fmt.Errorf("store a request: %w", err)
	}
	marks := map[string]any{originFile: record.Origin}
	if record.Rejected != nil {
		marks[rejectedFile] = record.Rejected
	}
	if record.Ended != nil {
		marks[endedFile] = record.Ended
	}
	if record.Checked != nil {
		marks[checkedFile] = record.Checked
	}
	for name, mark := range marks {
		if err := s.replaceJSON(s.path(id), name, mark); err != nil {
			return err
		}
	}

	if err := s.Sync(id); err != nil {
		return err
	}
	return s.replace(s.path(id), copyName(record.Copies[0]), text)
}

func (s *Store) recordsPath() string { return s.fs.PathJoin(s.dir, recordsDir) }

func (s *Store) recordPath(id chain.Hash) string {
	return s.fs.PathJoin(s.recordsPath(), recordName(id))
}

func recordName(id chain.Hash) string { return id.String() + recordSuffix }
