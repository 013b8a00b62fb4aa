// Package cache is a bounded map for hundreds of thousands of small entries whose keys others choose, such as accounts.
//
// Such a map does not fit into the caches of a CPU, so a lookup mostly waits for memory. Unlike Go's map, this one can wait for many
// keys at once: see [Cache.GetAll]. Entries without pointers cost the garbage collector nothing, and memory is allocated as they arrive.
//
// When a cache is full, a new entry replaces one that was not used since the hand of a clock passed it last (Corbató, "A Paging
// Experiment with the Multics System", 1968). So it loses nothing as long as it has room for the keys in use.
package cache

import "hash/maphash"

// Cache is the map. Make it with [New]. It is not safe for concurrent use, not even by readers.
type Cache[K comparable, V any] struct {
	room   int
	seed   maphash.Seed // others cannot make keys collide
	index  []link       // a hash table with linear probing: a power of two, at most half full
	chunks []*[perChunk]entry[K, V]
	used   []uint64 // a bit for each entry: used since the hand passed
	n      int      // entries
	hand   int

	// What prefetch has read, so that the compiler keeps its reads.
	read     entry[K, V]
	readLink link
}

// perChunk is how many entries are allocated at once: the number of bits in a word of Cache.used.
const perChunk = 64

type entry[K comparable, V any] struct {
	key   K
	value V
}

// link leads to an entry.
type link struct {
	hash   uint32 // of its key
	number uint32 // its position plus one; 0: the link is free
}

// New returns an empty cache with room for so many entries, at least one.
func New[K comparable, V any](room int) *Cache[K, V] {
	return &Cache[K, V]{room: min(max(room, 1), 1<<29), seed: maphash.MakeSeed(), index: make([]link, 2)}
}

// Slot is the position of an entry plus one; 0 is none. An entry keeps its slot until it is replaced.
type Slot = uint32

// Get returns the value of a key, or nil. It is valid until an entry is added.
func (c *Cache[K, V]) Get(key K) *V { return c.use(c.search(key, c.hash(key))) }

// GetAt is Get for a key that was last seen in a slot, or 0. It searches only if the key is not there.
func (c *Cache[K, V]) GetAt(key K, slot Slot) *V { return c.use(c.locate(key, slot)) }

// locate returns the slot that a key has now.
func (c *Cache[K, V]) locate(key K, last Slot) Slot {
	if last != 0 && last <= Slot(c.n) && c.entry(int(last-1)).key == key {
		return last
	}
	return c.search(key, c.hash(key))
}

func (c *Cache[K, V]) search(key K, hash uint32) Slot { return c.index[c.find(key, hash)].number }

// use returns the value in a slot, nil for none, and marks it as used.
func (c *Cache[K, V]) use(slot Slot) *V {
	if slot == 0 {
		return nil
	}
	i := int(slot - 1)
	c.used[i/perChunk] |= 1 << (i % perChunk)
	return &c.entry(i).value
}

// Put sets the value of a key.
func (c *Cache[K, V]) Put(key K, value V) { c.PutAt(key, 0, value) }

// PutAt is Put for a key that was last seen in a slot, or 0.
func (c *Cache[K, V]) PutAt(key K, slot Slot, value V) {
	if old := c.GetAt(key, slot); old != nil {
		*old = value
		return
	}
	c.Add(key, value)
}

// Add is Put for a key that is not in the cache. It returns the key's slot.
func (c *Cache[K, V]) Add(key K, value V) Slot {
	i, hash := c.free(), c.hash(key)
	*c.entry(i) = entry[K, V]{key, value}
	c.insert(link{hash, uint32(i + 1)})
	return Slot(i + 1)
}

// group is how many entries are prefetched at a time: the CPU keeps them until they are used.
const group = 64

// GetAll is Get for n keys, at about a third of the time for each. visit may add entries.
func (c *Cache[K, V]) GetAll(n int, key func(i int) K, visit func(i int, value *V)) {
	c.GetAllAt(n, func(i int) (K, Slot) { return key(i), 0 }, func(i int, _ Slot, value *V) { visit(i, value) })
}

// GetAllAt is GetAll for keys that come with the slot in which they were seen last, or 0. It searches only for a key that
// is not in that slot, so any slot gives the right value. visit also gets the slot that the key has now.
func (c *Cache[K, V]) GetAllAt(n int, key func(i int) (K, Slot), visit func(i int, slot Slot, value *V)) {
	var keys [group]K
	var links [group]link
	for from := 0; from < n; from += group {
		size := min(group, n-from)
		for i := range size {
			var slot Slot
			keys[i], slot = key(from + i)
			if slot == 0 || slot > Slot(c.n) {
				links[i] = link{hash: c.hash(keys[i])}
			} else {
				links[i] = link{number: slot}
			}
		}
		c.prefetch(links[:size])

		for i, l := range links[:size] {
			slot := c.locate(keys[i], l.number)
			visit(from+i, slot, c.use(slot))
		}
	}
}

// prefetch reads the entries of some links. For a link without a number it first takes that of an entry with its hash. The
// reads within each loop do not depend on each other, so the CPU overlaps them.
func (c *Cache[K, V]) prefetch(links []link) {
	for _, l := range links {
		if l.number == 0 {
			c.readLink = c.index[c.wrap(l.hash)]
		}
	}
	for i, l := range links {
		if l.number != 0 {
			continue
		}
		at := c.wrap(l.hash)
		for c.index[at].number != 0 && c.index[at].hash != l.hash {
			at = c.wrap(at + 1)
		}
		links[i].number = c.index[at].number
	}
	for _, l := range links {
		if l.number != 0 {
			c.read = *c.entry(int(l.number - 1))
		}
	}
}

func (c *Cache[K, V]) hash(key K) uint32        { return uint32(maphash.Comparable(c.seed, key)) }
func (c *Cache[K, V]) entry(i int) *entry[K, V] { return &c.chunks[i/perChunk][i%perChunk] }
func (c *Cache[K, V]) wrap(at uint32) uint32    { return at & uint32(len(c.index)-1) }

// find returns where in the index the link of a key is, or else a free one.
func (c *Cache[K, V]) find(key K, hash uint32) uint32 {
	for at := c.wrap(hash); ; at = c.wrap(at + 1) {
		if l := c.index[at]; l.number == 0 || l.hash == hash && c.entry(int(l.number-1)).key == key {
			return at
		}
	}
}

func (c *Cache[K, V]) insert(l link) {
	at := c.wrap(l.hash)
	for c.index[at].number != 0 {
		at = c.wrap(at + 1)
	}
	c.index[at] = l
}

// remove frees the link of a key, and inserts those after it again: a search must not end before it reaches them.
func (c *Cache[K, V]) remove(key K) {
	at := c.find(key, c.hash(key))
	c.index[at] = link{}
	for at = c.wrap(at + 1); c.index[at].number != 0; at = c.wrap(at + 1) {
		l := c.index[at]
		c.index[at] = link{}
		c.insert(l)
	}
}

// free returns the position for a new entry.
func (c *Cache[K, V]) free() int {
	for c.n == c.room {
		i := c.hand
		c.hand = (i + 1) % c.room
		word, bit := &c.used[i/perChunk], uint64(1)<<(i%perChunk)
		if *word&bit == 0 {
			c.remove(c.entry(i).key)
			return i
		}
		*word &^= bit
	}
	if c.n%perChunk == 0 {
		c.chunks, c.used = append(c.chunks, new([perChunk]entry[K, V])), append(c.used, 0)
	}
	c.n++
	if 2*c.n > len(c.index) {
		old := c.index
		c.index = make([]link, 2*len(old))
		for _, l := range old {
			if l.number != 0 {
				c.insert(l)
			}
		}
	}
	return c.n - 1
}
