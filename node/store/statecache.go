package store

import (
	"math"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/pkg/cache"
)

// stateCache holds the values of accounts at the tip that were recently written or read: an account is read when its transaction
// arrives, when that is executed and when the pool is updated, and a read of the database costs more than checking the signature. Of the
// rest of the state a block reads only a few values, except for holdings and assets, which each part of a deal reads,
// and tickets, of which the same unused one is read by the API, the pool and the execution. An invoice counts as a ticket: see
// [ledger.InvoiceSlot]. The longer key of a name whose ticket another name has used is too rare to be cached.
type stateCache struct {
	mu     sync.Mutex
	height uint64 // of the tip whose values these are
	values *cache.Cache[accountKey, shortValue]

	holdings *cache.Cache[holdingKey, shortValue]
	assets   *cache.Cache[assetKey, []byte] // only those that exist; they never change
	unused   *cache.Cache[ticketKey, bool]  // tickets that were found unused; false: used since

	filter *ticketFilter // nil: there is none yet; see [Store.FilterTickets]
	late   []uint64      // hashes of the tickets that were used since the next filter was begun; nil: none is being made
}

// Nearly all keys of the state are those of accounts. Others of the same length have longer values.
const (
	accountKeySize = 1 + 32
	shortValueSize = 22

	// cacheEntryBytes is what an entry takes, with its share of the index.
	cacheEntryBytes = 80
)

const (
	holdingKeySize = 1 + 32 + 8
	assetKeySize   = 1 + 8
	ticketKeySize  = 1 + 32 + 8

	cachedAssets  = 4096    // of at most 200 bytes each
	cachedTickets = 1 << 18 // at most, of 58 bytes each: more than the tickets and invoices of a pool that is full of deals
)

type (
	accountKey [accountKeySize]byte
	holdingKey [holdingKeySize]byte
	assetKey   [assetKeySize]byte
	ticketKey  [ticketKeySize]byte
)

func isAccount(key []byte) bool { return len(key) == accountKeySize }
func isHolding(key []byte) bool { return len(key) == holdingKeySize && key[0] == ledger.HoldingPrefix }
func isAsset(key []byte) bool   { return len(key) == assetKeySize && key[0] == ledger.AssetPrefix }
func isTicket(key []byte) bool  { return len(key) == ticketKeySize && key[0] == ledger.TicketPrefix }

type shortValue struct {
	size  uint8 // or one of the following
	bytes [shortValueSize]byte
}

const (
	noValue = 255 // the state has no such key
	onDisk  = 254 // the value was not read yet, or does not fit
)

func newStateCache(bytes int64) *stateCache {
	entries := int(bytes / cacheEntryBytes)
	return &stateCache{
		values:   cache.New[accountKey, shortValue](entries),
		holdings: cache.New[holdingKey, shortValue](entries / 2),
		assets:   cache.New[assetKey, []byte](cachedAssets),
		unused:   cache.New[ticketKey, bool](min(entries/8, cachedTickets)),
	}
}

// anyHeight stands for the tip, whatever its height.
const anyHeight = math.MaxUint64

// get returns the value of a key at a height, nil for none, and whether the cache knows it. It may be ahead of a reader.
func (c *stateCache) get(key []byte, height uint64) (value []byte, known bool) {
	return c.getAt(key, 0, height)
}

// getAt is get with the slot of an account or a holding, or 0.
func (c *stateCache) getAt(key []byte, slot ledger.Slot, height uint64) (value []byte, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if isTicket(key) && c.filter.lacks(key, height) {
		return nil, true
	}
	if height != anyHeight && height != c.height {
		return nil, false
	}

	switch {
	case isAccount(key):
		return c.values.GetAt(accountKey(key), slot).value()
	case isHolding(key):
		return c.holdings.GetAt(holdingKey(key), slot).value()
	case isAsset(key):
		if record := c.assets.Get(assetKey(key)); record != nil {
			return slices.Clone(*record), true
		}
	case isTicket(key):
		return nil, c.isUnused(ticketKey(key))
	}
	return nil, false
}

// value returns a copy of the value, nil for none, and whether the cache knows it. v may be nil.
func (v *shortValue) value() (value []byte, known bool) {
	switch {
	case v == nil || v.size == onDisk:
		return nil, false
	case v.size == noValue:
		return nil, true
	default:
		return append(make([]byte, 0, shortValueSize), v.bytes[:v.size]...), true
	}
}

// add caches a value that was read at the tip of a height, if that is still the tip.
func (c *stateCache) add(key, value []byte, slot ledger.Slot, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.height == height {
		c.set(key, value, slot)
	}
}

// apply makes the changes of a commit, which makes height the tip's. The caller holds mu.
func (c *stateCache) apply(changes []KV, height uint64) { c.applyAt(changes, nil, height) }

// applyAt is apply with the slots of the first changes.
func (c *stateCache) applyAt(changes []KV, slots []ledger.Slot, height uint64) {
	c.height = height

	// Changes ascend by key, so those of one kind are adjacent.
	for len(changes) > 0 {
		accounts := leading(changes, isAccount)
		holdings := leading(changes, isHolding)
		done := 1
		switch {
		case len(accounts) > 0:
			putAll(c.values, accounts, slots, func(i int) accountKey { return accountKey(accounts[i].Key) })
			done = len(accounts)
		case len(holdings) > 0:
			putAll(c.holdings, holdings, slots, func(i int) holdingKey { return holdingKey(holdings[i].Key) })
			done = len(holdings)
		default:
			c.set(changes[0].Key, changes[0].Value, 0)
		}
		changes = changes[done:]
		slots = slots[min(done, len(slots)):]
	}
}

// leading returns the changes up to the first whose key does not match.
func leading(changes []KV, matches func(key []byte) bool) []KV {
	for i := range changes {
		if !matches(changes[i].Key) {
			return changes[:i]
		}
	}
	return changes
}

// putAll writes changes with keys of one kind. It searches only for those that are not in their slots.
func putAll[K comparable](into *cache.Cache[K, shortValue], changes []KV, slots []cache.Slot, key func(i int) K) {
	keyAndSlot := func(i int) (K, cache.Slot) {
		if i < len(slots) {
			return key(i), slots[i]
		}
		return key(i), 0
	}
	into.GetAllAt(len(changes), keyAndSlot, func(i int, _ cache.Slot, cached *shortValue) {
		if cached == nil {
			into.Add(key(i), shortValueOf(changes[i].Value))
			return
		}
		*cached = shortValueOf(changes[i].Value)
	})
}

// CachedParties is the [ledger.PartyCache] of the tip, which is much faster than to read accounts one by one. found must not
// call the store.
//
// A party that is not cached gets an empty slot, which the first read of it fills. Reading it here would cost a disk access
// even for a transaction that is refused for another reason.
func (s *Store) CachedParties(some []ledger.Party, found func(i int, a ledger.Account)) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()

	// Accounts and holdings have separate caches, so each run of one kind is looked up by itself.
	for from := 0; from < len(some); {
		run := sameKind(some[from:])
		if run[0].Asset == chain.POS {
			lookUp(s.state.values, run, accountKeyOf, func(i int, value []byte) {
				var a ledger.Account
				valid := a.Decode(value)
				if valid {
					found(from+i, a)
				}
			})
		} else {
			lookUp(s.state.holdings, run, holdingKeyOf, func(i int, _ []byte) { found(from+i, ledger.Account{}) })
		}
		from += len(run)
	}
}

func accountKeyOf(p *ledger.Party) accountKey { return accountKey(ledger.AccountKey(p.Address)) }
func holdingKeyOf(p *ledger.Party) holdingKey {
	return holdingKey(ledger.HoldingKey(p.Address, p.Asset))
}

// sameKind returns the first parties that are all accounts, or all holdings.
func sameKind(parties []ledger.Party) []ledger.Party {
	accounts := parties[0].Asset == chain.POS
	for i := range parties {
		if (parties[i].Asset == chain.POS) != accounts {
			return parties[:i]
		}
	}
	return parties
}

// lookUp gives each party a slot, and calls found for those that have a cached value.
func lookUp[K comparable](
	in *cache.Cache[K, shortValue], parties []ledger.Party, key func(*ledger.Party) K, found func(i int, value []byte),
) {
	keyAndSlot := func(i int) (K, cache.Slot) { return key(&parties[i]), parties[i].Slot }
	in.GetAllAt(len(parties), keyAndSlot, func(i int, slot cache.Slot, v *shortValue) {
		if v == nil {
			parties[i].Slot = in.Add(key(&parties[i]), shortValue{size: onDisk})
			return
		}

		parties[i].Slot = slot
		if v.size <= shortValueSize {
			found(i, v.bytes[:v.size])
		}
	})
}

func (c *stateCache) set(key, value []byte, slot ledger.Slot) {
	switch {
	case isAccount(key):
		c.values.PutAt(accountKey(key), slot, shortValueOf(value))
	case isHolding(key):
		c.holdings.PutAt(holdingKey(key), slot, shortValueOf(value))
	case isAsset(key) && value != nil:
		c.assets.Put(assetKey(key), slices.Clone(value))
	case isTicket(key):
		c.setUnused(ticketKey(key), value == nil)
		if value != nil {
			c.noteUsed(key)
		}
	}
}

func shortValueOf(value []byte) shortValue {
	v := shortValue{size: onDisk}
	switch {
	case value == nil:
		v.size = noValue
	case len(value) <= shortValueSize:
		v.size = uint8(copy(v.bytes[:], value))
	}
	return v
}
