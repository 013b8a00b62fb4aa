package query

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
)

// countedCache is a cache whose values are their heights.
type countedCache struct {
	*heightCache[uint64]
	base   uint64
	builds atomic.Int64
}

func newCountedCache(room int) *countedCache {
	c := &countedCache{base: 1}
	c.heightCache = newHeightCache[uint64](room, func() uint64 { return c.base })
	return c
}

// use gets the value of a height, which takes so many bytes with its entry.
func (c *countedCache) use(t *testing.T, height uint64, bytes int) {
	got, err := c.get(height, func() (uint64, int, error) {
		c.builds.Add(1)
		return height, bytes - cacheEntryBytes, nil
	})
	if got != height || err != nil {
		t.Errorf("height %d has the value %d, %v", height, got, err)
	}
}

func (c *countedCache) has(height uint64) bool {
	_, found := c.find(height)
	return found
}

func TestAValueIsBuiltOnceForAllWhoAskAtTheSameTime(t *testing.T) {
	t.Parallel()
	c := newCountedCache(1000)
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() { c.use(t, 7, 500) })
	}
	all.Wait()
	if n := c.builds.Load(); n != 1 {
		t.Errorf("it was built %d times", n)
	}
}

func TestAFullCacheForgetsWhatWasNotUsedForLongest(t *testing.T) {
	t.Parallel()
	c := newCountedCache(1000)
	for _, height := range []uint64{1, 2, 1, 3} {
		c.use(t, height, 500)
	}
	if !c.has(1) || c.has(2) || !c.has(3) || c.bytes != 1000 {
		t.Errorf("it has %v, with %d bytes", c.byHeight, c.bytes)
	}

	c.use(t, 4, 5000)
	if !c.has(4) || len(c.byHeight) != 1 {
		t.Errorf("after a value larger than the cache it has %v", c.byHeight)
	}
	c.use(t, 5, 500)
	if c.bytes != 500 {
		t.Errorf("after the next value it has %d bytes", c.bytes)
	}
}

func TestACacheHasNeitherRemovedBlocksNorFailures(t *testing.T) {
	t.Parallel()
	c := newCountedCache(1000)
	c.use(t, 1, 200)
	c.base = 2

	missing := errors.New("no such block")
	for _, height := range []uint64{1, 2} {
		if _, err := c.get(height, func() (uint64, int, error) { return 0, 0, missing }); !errors.Is(err, missing) {
			t.Errorf("height %d: got %v", height, err)
		}
	}
	c.use(t, 2, 200)
}
