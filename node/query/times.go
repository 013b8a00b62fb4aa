package query

import (
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/node/store"
)

// finalities has, for the latest blocks, how long each took from its first sight to its finality here. A restart forgets them.
type finalities [4096]atomic.Pointer[finality] // by height, in a circle

type finality struct{ height, ms uint64 }

// Timed notes how many milliseconds the block of a height took. It is not called for blocks that were fetched.
func (c *Chain) Timed(height, ms uint64) {
	c.finalities[height%uint64(len(c.finalities))].Store(&finality{height, ms})
}

// of returns the milliseconds of a block; nil if they are not known.
func (all *finalities) of(height uint64) *int64 {
	if f := all[height%uint64(len(all))].Load(); f != nil && f.height == height {
		return new(int64(f.ms))
	}
	return nil
}

// blockInterval is the usual block interval as of one height.
type blockInterval struct {
	mu     sync.Mutex
	height uint64
	ms     uint64 // a block
}

// usualInterval returns the usual block interval in milliseconds: of the last twenty or of the last thousand blocks, whichever is longer.
func (c *Chain) usualInterval(height uint64) (uint64, error) {
	p := &c.interval
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.height == height {
		return p.ms, nil
	}
	slowest := uint64(0)
	for _, part := range []uint64{1, 50} {
		ms, err := usualBlockInterval(c.timeOf, max(c.from.Store.Base(), 1), height, part)
		if err != nil {
			return 0, err
		}
		slowest = max(slowest, ms)
	}
	p.height, p.ms = height, slowest
	return slowest, nil
}

// timeOf returns the time of a block in Unix milliseconds, or an error of the store.
func (c *Chain) timeOf(height uint64) (uint64, error) {
	head, err := c.head(c.from.Store, height)
	if err != nil {
		return 0, err
	}
	return head.Header.Time, nil
}

// usualBlockInterval returns the median over the last parts of a chain, each of so many blocks, that end at a height. A halt is in only one of
// them, so it does not change the estimate.
func usualBlockInterval(timeOf func(height uint64) (uint64, error), first, height, part uint64) (uint64, error) {
	const parts = 20
	end, err := timeOf(height)
	if err != nil {
		return 0, err
	}
	var all []uint64
	for len(all) < parts && height >= first+part {
		height -= part
		began, err := timeOf(height)
		if errors.Is(err, store.ErrNotFound) { // removed meanwhile
			break
		}
		if err != nil {
			return 0, err
		}
		all = append(all, (end-began)/part)
		end = began
	}
	if len(all) == 0 {
		return 0, nil
	}
	slices.Sort(all)
	return all[len(all)/2], nil
}
