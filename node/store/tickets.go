package store

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/ledger"
)

// The [ticketFilter] answers for most unused tickets, except right after a start, and in a state that has outgrown it. To find
// that a key is absent, the database must then look into every level. An iterator opens the tables of each level once for many
// keys, where a read of a single key opens them each time.

// minPreloaded is the number of tickets from which an iterator costs less than single reads.
const minPreloaded = 4

// PreloadTickets is [View.PreloadTickets] at the tip.
func (s *Store) PreloadTickets(tickets []ledger.TicketOf) {
	v, err := s.View()
	if err != nil {
		return
	}
	defer v.Close()
	v.PreloadTickets(tickets)
}

// PreloadTickets finds the unused ones among some tickets all at once, so that the following reads of them are answered from
// the cache. It changes the result of no read, and leaves errors to those reads.
func (v *View) PreloadTickets(tickets []ledger.TicketOf) {
	tip := v.shared.tip
	if tip == nil || len(tickets) < minPreloaded {
		return
	}
	keys := v.s.state.unknownTickets(tickets)
	if len(keys) < minPreloaded {
		return
	}

	unused, err := absentTickets(v.shared.snapshot, keys, v.s.stateFiltersFit())
	if err != nil {
		v.s.log.Debug("tickets were not read in advance", "error", err)
		return
	}
	v.s.state.addUnused(unused, tip.Height)
}

// stateFiltersFit reports whether the Bloom filters of the whole state take at most half of the cache of file blocks. A
// filter covers a whole table, so one that is not cached costs more to read than the block that it would save.
func (s *Store) stateFiltersFit() bool {
	records, known := s.Records()
	return known && records*filterBitsPerKey/8 <= s.opts.CacheBytes/2
}

// absentTickets returns those of some tickets that have no record. It reuses the memory of keys. Without allFilters it
// reads a block of the lowest level, where most records are, for each ticket.
func absentTickets(r pebble.Reader, keys []ticketKey, allFilters bool) (absent []ticketKey, err error) {
	all := appendStateKey(nil, []byte{ledger.TicketPrefix})
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: all, UpperBound: successor(all), UseL6Filters: allFilters})
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, it.Close()) }()

	slices.SortFunc(keys, func(a, b ticketKey) int { return bytes.Compare(a[:], b[:]) })
	absent = keys[:0]
	var stored []byte
	for i := range keys {
		stored = appendStateKey(stored[:0], keys[i][:])
		found := it.SeekPrefixGE(stored) // the prefix is the whole key, and Bloom filters answer for most tables
		if err := it.Error(); err != nil {
			return nil, err
		}
		if !found {
			absent = append(absent, keys[i])
		}
	}
	return absent, nil
}

// unknownTickets returns the keys of the tickets that are not known to be unused.
func (c *stateCache) unknownTickets(tickets []ledger.TicketOf) []ticketKey {
	c.mu.Lock()
	defer c.mu.Unlock()

	var keys []ticketKey
	for _, t := range tickets {
		if key := ticketKey(ledger.TicketKey(t.Account, t.Nonce)); !c.filter.lacks(key[:], anyHeight) && !c.isUnused(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// addUnused is [stateCache.add] for tickets without a record.
func (c *stateCache) addUnused(keys []ticketKey, height uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.height != height {
		return
	}
	for _, key := range keys {
		c.setUnused(key, true)
	}
}

// isUnused reports whether a ticket is known to be unused. The caller holds mu.
func (c *stateCache) isUnused(key ticketKey) bool {
	unused := c.unused.Get(key)
	return unused != nil && *unused
}

// setUnused records whether a ticket is unused. A used one gets no new entry. The caller holds mu.
func (c *stateCache) setUnused(key ticketKey, unused bool) {
	if entry := c.unused.Get(key); entry != nil {
		*entry = unused
	} else if unused {
		c.unused.Add(key, true)
	}
}
