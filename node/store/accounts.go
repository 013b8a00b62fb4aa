package store

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// Direction is what an account did in a transaction: the space of its index entries.
type Direction byte

// The directions. An account that pays itself does both. What a block itself pays is after its last transaction.
const (
	Sent     Direction = sentSpace
	Received Direction = receivedSpace
	Staked   Direction = stakedSpace // it was paid for its stake
	Forged   Direction = forgedSpace // it forged the block, and was paid for it
)

// The directions of version 3. Tickets are apart from ordinary nonces, so that those ascend within [Sent] and within
// [Dealt]. The new kinds are apart from the others, so that a list without them skips nothing.
const (
	SentWithTicket Direction = ticketSpace // as Sent, with a ticket
	Dealt          Direction = dealtSpace  // it sent a new kind with an ordinary nonce
	Gave           Direction = gaveSpace   // it sent a new kind with a ticket, or gives in a part
	Got            Direction = gotSpace    // it is the `to` of a new kind, or receives in a part
	Moved          Direction = movedSpace  // of an [AssetSubject]: the transaction has entries of the asset
)

// AccountTxOf is the index entry by which an account finds one of its final transactions or payouts. Package history writes these
// entries some blocks late, many at once and sorted, which costs a third of writing each with its block.
func AccountTxOf(account *chain.Address, d Direction, at TxLocation) Place {
	return placeOf(byte(d), (*[32]byte)(account), at)
}

// AccountTxsOf are the index entries of all accounts for a block that is in the store, in no order. Some may occur twice.
func (s *Store) AccountTxsOf(b *chain.Block) ([]Place, error) {
	paid, err := s.Payouts(b.Header.Height)
	if err != nil {
		return nil, err
	}
	all := make([]Place, 0, 2*len(b.Txs)+1)
	behind := TxLocation{Height: b.Header.Height, Index: uint32(len(b.Txs))}
	if paid.Forged > 0 {
		all = append(all, AccountTxOf(&b.Header.Forger, Forged, behind))
	}
	for i := range paid.Stake {
		p, at := &paid.Stake[i], behind
		if p.Kind != ledger.PayoutReturned {
			at.Index = uint32(p.Tx)
		}
		all = append(all, AccountTxOf(&p.To, Staked, at))
	}
	for i, raw := range b.Txs {
		all, err = appendParties(all, raw, TxLocation{Height: b.Header.Height, Index: uint32(i)})
		if err != nil {
			return nil, errors.Join(ErrCorrupt, err)
		}
	}
	return all, nil
}

// AccountTxsUpTo is the height up to which accounts are indexed; 0: not at all.
func (s *Store) AccountTxsUpTo() (uint64, error) {
	height, err := read(s, func(*View) (uint64, error) { return readHeight(s.db, accountTxsKey, 0) })
	return height, wrap("read how far accounts are indexed", err)
}

// AddAccountTxs writes the index entries, which ascend, of all blocks after the last call up to a height. Calls must not overlap. A crash or
// ErrNoSpace may leave some of the entries, but not the height without all of them.
func (s *Store) AddAccountTxs(entries []Place, upTo uint64) error {
	// Payouts lie between the entries of transfers and the others, and a table must not span keys that each commit writes.
	if n, _ := slices.BinarySearchFunc(entries, Place{receivedSpace + 1}, Place.Compare); n >= minIngestedEntries && s.indexFlushed() {
		ingested, err := s.ingestAccountTxs(entries[:n])
		if err != nil {
			return err
		}
		if ingested {
			entries = entries[n:]
		}
	}
	s.pruning.Lock()
	defer s.pruning.Unlock()
	if err := s.usable(); err != nil {
		return err
	}
	size := (len(Place{}) + 4) * len(entries)
	if err := s.checkFreeSpace(MinFree + uint64(size)); err != nil {
		return fmt.Errorf("index accounts: %w", err)
	}
	b := newBatch(s.db, 64+size)
	b.transfers = len(entries) > 0 && entries[0][0] <= receivedSpace
	base := s.Base()
	for i := range entries {
		if entries[i].Location().Height >= base { // otherwise the block was dropped meanwhile, and the entry would stay forever
			b.set(entries[i][:], nil)
		}
	}
	b.set(accountTxsKey, encodeHeight(upTo))
	return s.finish(b, "index accounts", pebble.NoSync)
}

// minIngestedEntries is the number of index entries from which they bypass the log and the memtable. A larger batch would force a flush.
const minIngestedEntries = 20_000

// indexFlushed reports whether no memtable has index entries of transfers. To ingest a table that overlaps a memtable, Pebble begins a new
// log and may wait for a flush: on a full disk it would abort the process, or block commits.
func (s *Store) indexFlushed() bool { return s.flushedSeq.Load() >= s.indexedSeq.Load() }

// markIndexed records the sequence number of the last write. It commits a batch without keys, since a large batch does not keep its number.
func (s *Store) markIndexed() error {
	b := newBatch(s.db, 64)
	if err := errors.Join(b.LogData(nil, nil), b.commit(pebble.NoSync)); err != nil {
		return s.fail("index accounts", err)
	}
	s.indexedSeq.Store(uint64(b.SeqNum()) - 1)
	return b.Close()
}

// ingestAccountTxs writes entries to a table, and has the database ingest it unless blocks were dropped in the meantime. A crash may leave the
// file, which the next Open removes.
func (s *Store) ingestAccountTxs(entries []Place) (ingested bool, err error) {
	if err := cmp.Or(s.usable(), s.checkFreeSpace(MinFree+uint64(2*len(Place{})*len(entries)))); err != nil {
		return false, fmt.Errorf("index accounts: %w", err)
	}
	w, lowest := s.newSpillWriter(accountsSpill), uint64(math.MaxUint64)
	for i := 0; i < len(entries) && err == nil; i++ {
		lowest = min(lowest, entries[i].Location().Height)
		err = w.set(entries[i][:], nil)
	}
	err = errors.Join(err, w.close())
	if err == nil {
		s.write.Lock()
		defer s.write.Unlock()
		s.pruning.Lock()
		defer s.pruning.Unlock()
		if s.usable() != nil || lowest < s.Base() || !s.indexFlushed() {
			return false, s.clearSpill(accountsSpill)
		}
		err = s.ingest(w.files)
	}
	return err == nil, s.spillFailed(accountsSpill, "index accounts", err)
}

// DropAccountTxs deletes the index of accounts.
func (s *Store) DropAccountTxs() error {
	s.pruning.Lock()
	defer s.pruning.Unlock()
	if err := s.usable(); err != nil {
		return err
	}
	b := newBatch(s.db, 64)
	b.transfers = true
	b.deleteRange([]byte{sentSpace}, []byte{receivedSpace + 1})
	b.deleteRange([]byte{stakedSpace}, []byte{movedSpace + 1})
	b.delete(accountTxsKey)
	return s.finish(b, "delete the index of accounts", pebble.NoSync)
}

// AccountTxs returns the written entries from one to below another, which differ in their location only: at most limit, the first ones or,
// in descending order, the last.
func (s *Store) AccountTxs(from, to Place, limit int, descending bool) ([]Place, error) {
	all, err := read(s, func(*View) (all []Place, err error) { // as of now: what a view shows may have been written since
		it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: from[:], UpperBound: to[:]})
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, it.Close()) }()
		first, next := it.First, it.Next
		if descending {
			first, next = it.Last, it.Prev
		}
		for ok := first(); ok && len(all) < limit; ok = next() {
			if len(it.Key()) != len(Place{}) {
				return nil, fmt.Errorf("key %x: %w", it.Key(), ErrCorrupt)
			}
			all = append(all, Place(it.Key()))
		}
		return all, nil
	})
	return all, wrap("read the history of an account", err)
}

// dropAccountTxs deletes the index entries of a block.
func (b *batch) dropAccountTxs(s *Store, block []byte) {
	decoded, err := chain.DecodeBlock(block, chain.MaxBlockBytes)
	if err != nil {
		return // it was not indexed either
	}
	entries, err := s.AccountTxsOf(decoded)
	if err != nil {
		return
	}
	entries = slices.Compact(SortedPlaces(entries))
	b.transfers = true
	for i := range entries {
		b.delete(entries[i][:]) // not singleDelete: they may have been written, deleted and written again
	}
}
