package desk

import (
	"errors"
	"fmt"
	"sync"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// maxParsedBytes bounds the copies that are kept in memory, by the size of their files.
const maxParsedBytes = 64 << 20

// shelf reads the store. It remembers what does not change: the content of a copy, and the record of a request that has
// ended. It is safe for concurrent use.
type shelf struct {
	store *store.Store

	mu          sync.Mutex
	ended       map[chain.Hash]store.Record // at most those in the store
	parsed      map[copyKey]*request.Request
	parsedBytes int
}

type copyKey struct{ request, digest chain.Hash }

func newShelf(s *store.Store) *shelf {
	return &shelf{store: s, ended: map[chain.Hash]store.Record{}, parsed: map[copyKey]*request.Request{}}
}

// record reads a record from the directory.
func (s *shelf) record(id chain.Hash) (store.Record, error) {
	record, err := s.store.Load(id)

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.ended, id)
	if err == nil && record.Ended != nil {
		s.ended[id] = record
	}
	return record, err
}

// records returns all records, and the IDs of those that cannot be read.
func (s *shelf) records() (records []store.Record, unreadable []chain.Hash, _ error) {
	ids, err := s.store.IDs()
	if err != nil {
		return nil, nil, err
	}

	for _, id := range ids {
		record, err := s.recall(id)
		switch {
		case err == nil:
			records = append(records, record)
		case !errors.Is(err, store.ErrNotFound):
			unreadable = append(unreadable, id)
		}
	}
	return records, unreadable, nil
}

// recall is [shelf.record], but from memory for a request that has ended.
func (s *shelf) recall(id chain.Hash) (store.Record, error) {
	s.mu.Lock()
	record, known := s.ended[id]
	s.mu.Unlock()
	if known {
		return record, nil
	}
	return s.record(id)
}

// forget makes the shelf read everything again, so that it finds damage and what other desks have deleted.
func (s *shelf) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.ended)
	clear(s.parsed)
	s.parsedBytes = 0
}

// copies returns the readable copies of a request, and what is wrong with the others.
func (s *shelf) copies(record store.Record) (copies []*request.Request, damage error) {
	for _, digest := range record.Copies {
		r, err := s.parse(copyKey{record.ID, digest})
		if err != nil {
			damage = errors.Join(damage, fmt.Errorf("the copy %s of the request %s: %w", digest, record.ID, err))
			continue
		}
		copies = append(copies, r)
	}
	return copies, damage
}

func (s *shelf) parse(key copyKey) (*request.Request, error) {
	s.mu.Lock()
	r := s.parsed[key]
	s.mu.Unlock()
	if r != nil {
		return r, nil
	}

	text, err := s.store.ReadCopy(key.request, key.digest)
	if err != nil {
		return nil, err
	}
	r, err = request.Parse(text)
	if err != nil {
		return nil, err
	}
	if r.ID() != key.request {
		return nil, request.ErrOtherRequest
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.parsedBytes+len(text) > maxParsedBytes {
		clear(s.parsed)
		s.parsedBytes = 0
	}
	s.parsed[key] = r
	s.parsedBytes += len(text)
	return r, nil
}
