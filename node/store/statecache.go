package store

import (
	"math"
	"sync"

	"github.com/posnet/posnet/node/cache"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// stateCache holds the values of accounts at the tip that were recently written or read: an account is read when its transaction
// arrives, when that is executed and when the pool is updated, and a read of the database costs more than checking the signature. Of the
// rest of the state a block reads only a few values.
type stateCache struct {
	mu     sync.Mutex
	height uint64 // of the tip whose values these are
	values *cache.Cache[accountKey, accountValue]
}

// Nearly all keys of the state are those of accounts. Others of the same length have longer values.
const (
	accountKeySize   = 1 + 32
	accountValueSize = 22

	// cacheEntryBytes is what an entry takes, with its share of the index.
	cacheEntryBytes = 80
)

type accountKey [accountKeySize]byte

type accountValue struct {
	size  uint8 // or one of the following
	bytes [accountValueSize]byte
}

const (
	noAccount = 255 // the state has no such key
	tooLong   = 254 // the value does not fit
)

func newStateCache(bytes int64) *stateCache {
	return &stateCache{values: cache.New[accountKey, accountValue](int(bytes / cacheEntryBytes))}
}

// anyHeight stands for the tip, whatever its height.
const anyHeight = math.MaxUint64

// get returns the value of a key at a height, nil for none, and whether the cache knows it. It may be ahead of a reader.
func (c *stateCache) get(key []byte, height uint64) (value []byte, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(key) != accountKeySize || height != anyHeight && height != c.height {
		return nil, false
	}
	switch v := c.values.Get(accountKey(key)); {
	case v == nil || v.size == tooLong:
		return nil, false
	case v.size == noAccount:
		return nil, true
	default:
		return append(make([]byte, 0, accountValueSize), v.bytes[:v.size]...), true
	}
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
	key := func(i int) (key accountKey) { copy(key[:], changes[i].Key); return key }
	c.values.GetAll(len(changes), key, func(i int, _ *accountValue) { c.set(changes[i].Key, changes[i].Value) })
}

// CachedAccounts calls found for those of some accounts that exist at the tip and are cached, which is much faster than to read them one
// by one. found must not call the store.
func (s *Store) CachedAccounts(some []chain.Address, found func(i int, balance, nonce uint64)) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	key := func(i int) accountKey { return accountKey(ledger.AccountKey(some[i])) }
	s.state.values.GetAll(len(some), key, func(i int, v *accountValue) {
		if a := new(ledger.Account); v != nil && v.size <= accountValueSize && a.Decode(v.bytes[:v.size]) {
			found(i, a.Balance, a.Nonce)
		}
	})
}

func (c *stateCache) set(key, value []byte) {
	v := accountValue{size: tooLong}
	switch {
	case len(key) != accountKeySize:
		return
	case value == nil:
		v.size = noAccount
	case len(value) <= accountValueSize:
		v.size = uint8(copy(v.bytes[:], value))
	}
	c.values.Put(accountKey(key), v)
}
