package query

import (
	"container/list"
	"sync"
)

// heightCache keeps a value for each of the heights that were used last. A final block never changes while its store is
// open, and a [Chain] has one store. So a value becomes invalid only when its block is removed.
type heightCache[V any] struct {
	room  int           // in bytes; the value that was used last stays even if it is larger
	first func() uint64 // the first height whose block is not removed

	building [16]sync.Mutex // by height, in a circle

	mu       sync.Mutex
	byHeight map[uint64]*list.Element
	order    list.List // of *cacheEntry[V], the most recently used first
	bytes    int
}

type cacheEntry[V any] struct {
	height uint64
	value  V
	bytes  int
}

// cacheEntryBytes is the memory of an entry without its value.
const cacheEntryBytes = 128

func newHeightCache[V any](room int, first func() uint64) *heightCache[V] {
	return &heightCache[V]{room: room, first: first, byHeight: map[uint64]*list.Element{}}
}

// get returns the value of a height. If it is missing, build makes it and says how many bytes it takes. All payers of a
// block ask at the same moment, so only one of them builds.
func (c *heightCache[V]) get(height uint64, build func() (V, int, error)) (V, error) {
	if value, found := c.find(height); found {
		return value, nil
	}

	turn := &c.building[height%uint64(len(c.building))]
	turn.Lock()
	defer turn.Unlock()
	if value, found := c.find(height); found {
		return value, nil
	}

	value, bytes, err := build()
	if err == nil {
		c.add(height, value, bytes)
	}
	return value, err
}

// find returns the value of a height, if the cache has it and its block is not removed.
func (c *heightCache[V]) find(height uint64) (value V, found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	element := c.byHeight[height]
	if element == nil || height < c.first() {
		return value, false
	}
	c.order.MoveToFront(element)
	return element.Value.(*cacheEntry[V]).value, true
}

// add keeps a value that takes so many bytes, and forgets as many others as it must.
func (c *heightCache[V]) add(height uint64, value V, bytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byHeight[height] != nil {
		return
	}

	entry := &cacheEntry[V]{height: height, value: value, bytes: bytes + cacheEntryBytes}
	c.byHeight[height] = c.order.PushFront(entry)
	c.bytes += entry.bytes
	for c.bytes > c.room && c.order.Len() > 1 {
		oldest := c.order.Remove(c.order.Back()).(*cacheEntry[V])
		delete(c.byHeight, oldest.height)
		c.bytes -= oldest.bytes
	}
}
