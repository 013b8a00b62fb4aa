// Package store is the data directory of a desk. Any number of processes may share it, without a lock.
//
//	GENESIS/ID/origin.json       when and with which token the request was stored
//	GENESIS/ID/copy-SHA256.json  the request with a set of signatures, named after its content
//	GENESIS/ID/note-SHA256.json  when that copy was stored, and the names of its parties then
//	GENESIS/ID/unused-*.txt      what the unused columns of its payment file say, until it is rejected
//	GENESIS/ID/rejected.json     a mark: the desk has closed the request
//	GENESIS/ID/ended.json        a mark: a desk has found that the chain has ended it
//	GENESIS/ID/checked.json      after a loss: whether the chain still has the request
//	GENESIS/losses.json          after a loss: the losses that a desk has seen
//	GENESIS/records/ID.json      the marks, one copy and the result of a closed request
//
// A record is never deleted. After [Store.Retire] it stands for the directory, which a write then makes again.
//
// # Crashes
//
// Every file is written under a temporary name, synced and renamed, and then its directory and the one above are synced.
// A copy is never changed, so two writers lose nothing of each other: readers merge the copies. A crash leaves
//
//   - a temporary file, which readers ignore, and which goes with its request's directory;
//   - a directory without a copy, which counts as missing, and which the next [Store.Create] completes;
//   - a whole file that is visible but not durable, so a caller that relies on another one's file calls [Store.Sync];
//   - a directory that was being retired, under another name, which [Open] removes.
//
// After a directory could not be synced, it is unknown which names are durable. All later writes then fail.
package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/pay/payroll"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	originFile   = "origin.json"
	rejectedFile = "rejected.json"
	endedFile    = "ended.json"
	copyPrefix   = "copy-"
	copySuffix   = ".json"
	notePrefix   = "note-"
)

// ErrNotFound means that the store has no copy of a request.
var ErrNotFound = errors.New("the request is not stored")

// Mark says when something has happened to a request.
type Mark struct {
	Time time.Time `json:"time"`
	By   string    `json:"by,omitempty"` // the name of the token, if it has one
	// Reason is what the person who rejected the request has written, if anything.
	Reason string `json:"reason,omitempty"`
}

// End says when and how the chain has ended a request.
type End struct {
	Mark
	Status   string `json:"status,omitempty"` // of package request; release 0.5.0 has written none
	PaidRows int    `json:"paidRows,omitempty"`
}

// Origin says how a request has come to the desk.
type Origin struct {
	Mark
	Token string `json:"token"` // identifies the token whose limits the request counts for
	Bytes int    `json:"bytes"` // of its first copy
	// Report says how the file of a payroll was read.
	payroll.Report
	// Losses are those that the chain had then. Release 0.5.0 has written none.
	Losses api.Losses `json:"losses,omitempty"`
}

// Record is what the store has of a request. An origin or a mark whose file is damaged has only that file's time.
type Record struct {
	ID       chain.Hash   `json:"id"`
	Origin   Origin       `json:"origin"`
	Copies   []chain.Hash `json:"copies"`             // their digests, in order; at least one
	Rejected *Mark        `json:"rejected,omitempty"` // nil if it is not
	Ended    *End         `json:"ended,omitempty"`    // nil if that is not known
	Checked  *Check       `json:"checked,omitempty"`  // nil until it is checked after a loss
}

// Store has the requests of one chain. It is safe for concurrent use.
type Store struct {
	fs     vfs.FS
	dir    string
	failed atomic.Pointer[error]

	// refusedBytes is the size of the last file that could not be written, until [Store.Probe] has written as much.
	refusedBytes atomic.Int64
}

// Open returns the store of a chain below a directory. It creates what is missing, and fails unless it can write there.
func Open(files vfs.FS, dir string, genesis chain.Hash) (*Store, error) {
	s := &Store{fs: files, dir: files.PathJoin(dir, genesis.String())}
	if err := s.prepare(); err != nil {
		return nil, fmt.Errorf("open the data directory: %w", err)
	}
	return s, nil
}

// Err returns the error after which all writes fail, or nil.
func (s *Store) Err() error {
	if failed := s.failed.Load(); failed != nil {
		return *failed
	}
	return nil
}

// IDs returns the requests that have a directory, in order.
func (s *Store) IDs() ([]chain.Hash, error) {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return nil, fmt.Errorf("list the requests: %w", err)
	}
	return hashesIn(names, "", ""), nil
}

// hashesIn returns the hashes of the names that consist of one between a prefix and a suffix, in order.
func hashesIn(names []string, prefix, suffix string) (hashes []chain.Hash) {
	for _, name := range slices.Sorted(slices.Values(names)) {
		var hash chain.Hash
		err := hash.UnmarshalText([]byte(strings.TrimSuffix(strings.TrimPrefix(name, prefix), suffix)))
		if err == nil && name == prefix+hash.String()+suffix {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}

// Load returns the record of a request, or [ErrNotFound].
func (s *Store) Load(id chain.Hash) (Record, error) {
	names, err := s.fs.List(s.path(id))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Record{}, fmt.Errorf("list a request: %w", err)
	}
	record := Record{ID: id, Copies: hashesIn(names, copyPrefix, copySuffix)}
	if len(record.Copies) == 0 {
		var retired Record
		_, err := s.LoadRecord(id, &retired)
		return retired, err
	}

	s.readNote(s.path(id, originFile), &record.Origin, &record.Origin.Time)
	if slices.Contains(names, rejectedFile) {
		record.Rejected = new(Mark)
		s.readNote(s.path(id, rejectedFile), record.Rejected, &record.Rejected.Time)
	}
	if slices.Contains(names, endedFile) {
		record.Ended = new(End)
		s.readNote(s.path(id, endedFile), record.Ended, &record.Ended.Time)
	}
	if slices.Contains(names, checkedFile) {
		record.Checked = s.readCheck(id)
	}

	if record.Rejected == nil { // a directory from a backup can be older than its record
		var saved Record
		_, err := s.LoadRecord(id, &saved)
		switch {
		case err == nil:
			record.Rejected = saved.Rejected
		case !errors.Is(err, ErrNotFound) && !errors.Is(err, ErrDamaged):
			return Record{}, fmt.Errorf("read a record: %w", err)
		}
	}
	return record, nil
}

// readNote decodes an origin or a mark. A damaged one only loses its details.
func (s *Store) readNote(path string, note any, at *time.Time) {
	if err := s.readJSON(path, note); err != nil || at.IsZero() {
		*at = s.changedAt(path)
	}
}

func (s *Store) readJSON(path string, value any) error {
	text, err := s.read(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
}

// ReadCopy returns the text of a copy, after it has checked the digest.
func (s *Store) ReadCopy(id, digest chain.Hash) ([]byte, error) {
	path := s.path(id, copyName(digest))
	text, err := s.read(path)
	if errors.Is(err, fs.ErrNotExist) {
		text, err = s.LoadRecord(id, new(Record))
	}
	if err != nil {
		return nil, err
	}
	if chain.Sum(text) != digest {
		return nil, fmt.Errorf("%s is damaged: delete it, and let its approvers approve again", path)
	}
	return text, nil
}

// ChangedAt is when a file of a request was last added or removed. It is the present if that cannot be read.
func (s *Store) ChangedAt(id chain.Hash) time.Time { return s.changedAt(s.path(id)) }

// Create stores the first copy of a request.
func (s *Store) Create(id chain.Hash, origin Origin, text []byte) error {
	if err := s.fs.MkdirAll(s.path(id), directoryMode); err != nil {
		return fmt.Errorf("store a request: %w", err)
	}
	if err := s.writeNote(id, originFile, origin); err != nil {
		return err
	}
	return s.AddCopy(id, text)
}

// AddCopy stores another copy of a request.
func (s *Store) AddCopy(id chain.Hash, text []byte) error {
	return s.write(id, copyName(chain.Sum(text)), text)
}

// Reject marks a request as rejected, and then calls [Store.DeleteUnused]. Nothing removes that mark. It comes first, so
// that a crash cannot leave a request that waits without the values which its approvers should see.
func (s *Store) Reject(id chain.Hash, mark Mark) error {
	if err := s.writeNote(id, rejectedFile, mark); err != nil {
		return err
	}
	return s.DeleteUnused(id)
}

// End marks a request as ended.
func (s *Store) End(id chain.Hash, end End) error { return s.writeNote(id, endedFile, end) }

// Reopen undoes [Store.End].
func (s *Store) Reopen(id chain.Hash) error {
	err := s.fs.Remove(s.path(id, endedFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("reopen a request: %w", err)
	}
	return s.Sync(id)
}

// Delete removes a directory that has no copy.
func (s *Store) Delete(id chain.Hash) error {
	if err := s.fs.RemoveAll(s.path(id)); err != nil {
		return fmt.Errorf("delete a request: %w", err)
	}
	return nil
}

func (s *Store) replaceJSON(dir, name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return s.replace(dir, name, append(text, '\n'))
}

func (s *Store) writeNote(id chain.Hash, name string, note any) error {
	text, err := json.Marshal(note)
	if err != nil {
		return err
	}
	return s.write(id, name, append(text, '\n'))
}

func copyName(digest chain.Hash) string { return copyPrefix + digest.String() + copySuffix }

func (s *Store) path(id chain.Hash, file ...string) string {
	return s.fs.PathJoin(append([]string{s.dir, id.String()}, file...)...)
}
