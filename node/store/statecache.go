package store

import "sync"

// stateCache holds the values of accounts at the tip that were recently written or read: an account is read when its transaction
// arrives, when that is executed and when the pool is updated, and a read of the database costs more than checking the signature. Of the
// rest of the state a block reads only a few values.
//
// It approximates an LRU cache with two generations. New and used entries go to the young one; when that is full it becomes the old one,
// and the entries of the old one are dropped. Keys and values are in the maps themselves: with 100,000 accounts every pointer is a cache
// miss, and following one to the key and one to the value takes twice as long.
type stateCache struct {
	mu         sync.Mutex
	height     uint64 // of the tip whose values these are
	limit      int    // of entries in a generation
	young, old map[accountKey]accountValue
}

// Nearly all keys of the state are those of accounts. Others of the same length have longer values.
const (
	accountKeySize   = 1 + 32
	accountValueSize = 22
	noAccount        = 255

	// cacheEntryBytes is what an entry takes: a map is seven eighths full at most, and half as full at times.
	cacheEntryBytes = 80
)

type accountKey [accountKeySize]byte

type accountValue struct {
	size  uint8 // noAccount: the state has no such key
	bytes [accountValueSize]byte
}

func newStateCache(bytes int64) *stateCache {
	return &stateCache{limit: int(bytes / 2 / cacheEntryBytes), young: map[accountKey]accountValue{}}
}

// get returns the value of a key at the tip, nil for none, and whether the cache knows it.
func (c *stateCache) get(key []byte) (value []byte, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.find(key)
}

// at is get if the tip is that of a height; the cache may be ahead of a reader.
func (c *stateCache) at(key []byte, height uint64) (value []byte, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.height != height {
		return nil, false
	}
	return c.find(key)
}

func (c *stateCache) find(key []byte) (value []byte, known bool) {
	if len(key) != accountKeySize {
		return nil, false
	}
	k := accountKey(key)
	v, known := c.young[k]
	if !known {
		if v, known = c.old[k]; !known {
			return nil, false
		}
		c.put(k, v)
	}
	if v.size == noAccount {
		return nil, true
	}
	return append(make([]byte, 0, accountValueSize), v.bytes[:v.size]...), true
}

// add caches a value that was read at the tip of a height, if that is still the tip.
func (c *stateCache) add(key, value []byte, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.height == height {
		c.set(key, value)
	}
}

// apply makes the changes of a commit, which makes height the tip's.
func (c *stateCache) apply(changes []KV, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.height = height
	for i := range changes {
		c.set(changes[i].Key, changes[i].Value)
	}
}

func (c *stateCache) set(key, value []byte) {
	switch {
	case len(key) != accountKeySize:
	case value == nil:
		c.put(accountKey(key), accountValue{size: noAccount})
	case len(value) <= accountValueSize:
		v := accountValue{size: uint8(len(value))}
		copy(v.bytes[:], value)
		c.put(accountKey(key), v)
	default:
		delete(c.young, accountKey(key))
		delete(c.old, accountKey(key))
	}
}

func (c *stateCache) put(key accountKey, v accountValue) {
	before := len(c.young)
	if c.young[key] = v; len(c.young) > before {
		delete(c.old, key)
	}
	if len(c.young) >= c.limit {
		c.young, c.old = map[accountKey]accountValue{}, c.young
	}
}
