package store

import (
	"cmp"
	"context"
	"hash/maphash"
	"math/bits"

	"github.com/posnet/posnet/node/ledger"
)

// Every named payment asks whether its ticket is used and its invoice paid, and nearly always neither is. The database's own
// filters answer that slowly: there is one for each table, and in a large state they do not stay in its cache.

const (
	// A ticketFilter is made again, filterGrowth times as large, when it has fewer than minBitsPerTicket for each ticket. With so
	// many it lets one in a thousand unused tickets through.
	minBitsPerTicket = 16
	filterGrowth     = 4

	// With fewer than uselessBitsPerTicket it would let most of them through, which is not worth reading the state.
	uselessBitsPerTicket = 3

	filterBlockBytes = 64
	firstFilterBytes = 256 << 10
)

// filterSeed keeps senders from choosing tickets that share a block.
var filterSeed = maphash.MakeSeed()

func hashTicket(key []byte) uint64 { return maphash.Bytes(filterSeed, key) }

// ticketFilter is a Bloom filter of the keys of all used tickets and paid invoices. It is in memory only. A key sets one bit in each
// word of one block, so that a look-up reads a single cache line.
type ticketFilter struct {
	blocks [][filterBlockBytes / 8]uint64 // a power of two
	keys   int64                          // about: one whose bits were all set does not count
	since  uint64                         // it has the keys of this height and of all later ones
}

// newTicketFilter returns an empty filter of at most so many bytes, and at least one block.
func newTicketFilter(bytes int64, since uint64) *ticketFilter {
	f := &ticketFilter{since: since}
	f.blocks = make([][filterBlockBytes / 8]uint64, floorFilterBytes(bytes)/filterBlockBytes)
	return f
}

// floorFilterBytes rounds down to a size that a filter can have.
func floorFilterBytes(bytes int64) int64 {
	return 1 << (bits.Len64(uint64(max(bytes, filterBlockBytes))) - 1)
}

func (f *ticketFilter) bytes() int64 { return int64(len(f.blocks)) * filterBlockBytes }

// locate returns the block of a key, and for each of its words six bits that choose one bit. The multiplication by an odd
// constant mixes all of the hash into these, because its low bits are the same for all keys of a block.
func (f *ticketFilter) locate(hash uint64) (block *[filterBlockBytes / 8]uint64, choices uint64) {
	return &f.blocks[hash&uint64(len(f.blocks)-1)], (hash * 0x9e3779b97f4a7c15) >> 16
}

func (f *ticketFilter) add(hash uint64) {
	block, choices := f.locate(hash)
	before := *block
	for i := range block {
		block[i] |= 1 << (choices >> (6 * i) & 63)
	}
	if *block != before {
		f.keys++
	}
}

// lacks reports whether a key is certainly not in the state of a height. f may be nil.
func (f *ticketFilter) lacks(key []byte, height uint64) bool {
	if f == nil || height < f.since {
		return false
	}
	block, choices := f.locate(hashTicket(key))
	hasAll := uint64(1)
	for i, word := range block { // without an early exit, which the CPU would mispredict after waiting for the block
		hasAll &= word >> (choices >> (6 * i) & 63)
	}
	return hasAll == 0
}

// shrink reduces the filter to at most so many bytes. It loses no key: the low bits of a hash choose the block.
func (f *ticketFilter) shrink(bytes int64) {
	if bytes >= f.bytes() {
		return
	}
	smaller := newTicketFilter(bytes, f.since).blocks
	for i := range f.blocks {
		for w, word := range f.blocks[i] {
			smaller[i%len(smaller)][w] |= word
		}
	}
	f.blocks = smaller
}

// filterBytesFor is the size of a filter that has so many keys, with room to grow.
func (s *Store) filterBytesFor(keys int64) int64 {
	return floorFilterBytes(min(max(filterGrowth*keys*minBitsPerTicket/8, firstFilterBytes), s.opts.TicketFilterBytes))
}

// FilterTickets makes the filter that answers for unused tickets and unpaid invoices without reading the database, if there is
// none or it has become too small. That reads all tickets, and commits continue meanwhile. Otherwise it returns at once, so call
// it every few seconds. It changes the result of no read, and does nothing while [Store.Records] is unknown.
func (s *Store) FilterTickets(ctx context.Context) error {
	s.filtering.Lock()
	defer s.filtering.Unlock()

	records, known := s.Records()
	if !known || records*uselessBitsPerTicket/8 > s.opts.TicketFilterBytes {
		return nil
	}

	// Commits publish under this lock, so each ticket is either in the view or among the late ones.
	c := s.state
	c.mu.Lock()
	if old := c.filter; old != nil && (old.keys*minBitsPerTicket/8 <= old.bytes() || old.bytes() >= s.filterBytesFor(old.keys)) {
		c.mu.Unlock()
		return nil
	}
	v, err := s.View()
	if err != nil {
		c.mu.Unlock()
		return err
	}
	defer v.Close()
	c.late = []uint64{}
	height := c.height
	c.mu.Unlock()

	// How many of the records are tickets is known only afterwards.
	f := newTicketFilter(s.filterBytesFor(records), height)
	err = v.ScanState([]byte{ledger.TicketPrefix}, nil, func(key, _ []byte) bool {
		if isTicket(key) {
			f.add(hashTicket(key))
		}
		return ctx.Err() == nil
	})
	err = cmp.Or(err, ctx.Err())
	f.shrink(s.filterBytesFor(f.keys))

	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		for _, hash := range c.late {
			f.add(hash)
		}
		c.filter = f
	}
	c.late = nil
	return err
}

// noteUsed puts a ticket into the filter, and into one that is being made. The caller holds mu.
func (c *stateCache) noteUsed(key []byte) {
	hash := hashTicket(key)
	if c.filter != nil {
		c.filter.add(hash)
	}
	if c.late != nil {
		c.late = append(c.late, hash)
	}
}
