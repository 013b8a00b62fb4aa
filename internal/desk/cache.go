package desk

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// maxParsedBytes bounds the copies that are kept in memory, by the size of their files.
const maxParsedBytes = 64 << 20

// cache reads the store. It keeps what does not change: the content of a copy, and the record of a request that has
// ended and is not lost. A loss makes such a record unchecked, and a check reads it again. It is safe for concurrent use.
type cache struct {
	store   *store.Store
	history *history.Index // is told of each request that is read

	mu          sync.Mutex
	ended       map[chain.Hash]store.Record // that were read since the last reset
	parsed      map[copyKey]*request.Request
	parsedBytes int
}

type copyKey struct{ request, digest chain.Hash }

func newCache(s *store.Store, index *history.Index) *cache {
	return &cache{store: s, history: index, ended: map[chain.Hash]store.Record{}, parsed: map[copyKey]*request.Request{}}
}

// record reads a record from the directory.
func (c *cache) record(id chain.Hash) (store.Record, error) {
	record, err := c.store.Load(id)
	if err == nil {
		c.index(record)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.ended, id)
	if err == nil && record.Ended != nil && !record.IsLost() {
		c.ended[id] = record
	}
	return record, err
}

// index tells the index of a request that is new to it, or whose marks have changed.
func (c *cache) index(record store.Record) {
	if known := c.history.Get(record.ID); known != nil && known.Marks == history.MarksOf(record) {
		return
	}
	if c.history.Reload(record.ID) == nil {
		return
	}

	if copies, _ := c.copies(record); len(copies) > 0 {
		named := slices.MaxFunc(copies, func(a, b *request.Request) int { return len(a.Name()) - len(b.Name()) })
		c.history.Expect(record, named)
	}
}

// records returns those of the requests that have a directory or that a loss may have changed, and the IDs of those
// that cannot be read.
func (c *cache) records() (records []store.Record, unreadable []chain.Hash, _ error) {
	ids, err := c.store.IDs()
	if err != nil {
		return nil, nil, err
	}
	ids = append(ids, c.history.Unchecked()...)
	slices.SortFunc(ids, func(a, b chain.Hash) int { return bytes.Compare(a[:], b[:]) })

	for _, id := range slices.Compact(ids) {
		record, err := c.cachedRecord(id)
		switch {
		case err == nil:
			records = append(records, record)
		case !errors.Is(err, store.ErrNotFound):
			unreadable = append(unreadable, id)
		}
	}
	return records, unreadable, nil
}

// cachedRecord is [cache.record], but from memory for a request that has ended.
func (c *cache) cachedRecord(id chain.Hash) (store.Record, error) {
	c.mu.Lock()
	record, known := c.ended[id]
	c.mu.Unlock()
	if known {
		return record, nil
	}
	return c.record(id)
}

// forget drops a record that has changed.
func (c *cache) forget(id chain.Hash) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.ended, id)
}

// reset makes the cache read everything again, so that it finds damage and what other desks have changed.
func (c *cache) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.ended)
	clear(c.parsed)
	c.parsedBytes = 0
}

// copies returns the readable copies of a request, and what is wrong with the others.
func (c *cache) copies(record store.Record) (copies []*request.Request, damage error) {
	for _, digest := range record.Copies {
		r, err := c.parse(copyKey{record.ID, digest})
		if err != nil {
			damage = errors.Join(damage, fmt.Errorf("the copy %s of the request %s: %w", digest, record.ID, err))
			continue
		}
		copies = append(copies, r)
	}
	return copies, damage
}

func (c *cache) parse(key copyKey) (*request.Request, error) {
	c.mu.Lock()
	r := c.parsed[key]
	c.mu.Unlock()
	if r != nil {
		return r, nil
	}

	text, err := c.store.ReadCopy(key.request, key.digest)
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

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.parsedBytes+len(text) > maxParsedBytes {
		clear(c.parsed)
		c.parsedBytes = 0
	}
	c.parsed[key] = r
	c.parsedBytes += len(text)
	return r, nil
}
