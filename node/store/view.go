package store

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// View is the store as of one tip. It stays as it is while blocks are committed and versions pruned, and keeps what it shows from being
// freed: close it soon. It may be used by one goroutine at a time. What it returns belongs to the caller.
type View struct {
	s      *Store
	shared *sharedView
	key    []byte               // scratch
	paths  map[string]tree.Path // by the keys that [Store.ViewProving] was given
}

// sharedView is the snapshot of one tip and the number of its users, of which the store itself is one while it is current.
type sharedView struct {
	snapshot *pebble.Snapshot
	tip      *Tip // nil before the genesis
	users    int  // guarded by Store.reads
}

// newView is a view of the database as it is now, with a durable tip.
func (s *Store) newView(tip *Tip) *sharedView {
	return &sharedView{snapshot: s.db.NewSnapshot(), tip: tip, users: 1}
}

// publishChanges makes a durable tip what readers see. The changes are those since the last view, as in [Commit].
//
// The cache and the view change under the cache's lock. A reader of the tip takes some values from each, and once it has
// seen one change of a block, it must find the others.
func (s *Store) publishChanges(tip Tip, state []KV, slots []ledger.Slot, local []KV) {
	next := s.newView(&tip)

	s.state.mu.Lock()
	s.state.applyAt(state, slots, tip.Height)
	s.state.apply(local, tip.Height)
	last := s.swapView(next)
	s.state.mu.Unlock()

	s.release(last)
}

// swapView replaces the view that readers get; nil: they get ErrClosed. The caller releases the one that it returns.
func (s *Store) swapView(next *sharedView) *sharedView {
	s.reads.Lock()
	defer s.reads.Unlock()
	last := s.current
	s.current = next
	return last
}

func (s *Store) release(v *sharedView) {
	s.reads.Lock()
	v.users--
	free := v.users == 0
	s.reads.Unlock()
	if !free {
		return
	}
	if err := v.snapshot.Close(); err != nil {
		s.log.Error("failed to release a database snapshot", "error", err)
	}
}

// View returns a view of the tip. It fails only with ErrClosed.
func (s *Store) View() (*View, error) {
	s.reads.Lock()
	defer s.reads.Unlock()
	if s.current == nil {
		return nil, ErrClosed
	}
	s.current.users++
	s.open.Add(1)
	return &View{s: s, shared: s.current}, nil
}

// Fork returns another view of the same tip, for another goroutine. This one must not be closed yet.
func (v *View) Fork() *View {
	v.s.reads.Lock()
	defer v.s.reads.Unlock()
	v.shared.users++
	v.s.open.Add(1)
	return &View{s: v.s, shared: v.shared, paths: v.paths}
}

// Close ends the view. Closing twice does nothing.
func (v *View) Close() {
	if v.shared == nil {
		return
	}
	v.s.release(v.shared)
	v.shared = nil
	v.s.open.Done()
}

// Tip returns the last committed block of the view. It fails with ErrNoGenesis on a new store.
func (v *View) Tip() (Tip, error) {
	if v.shared.tip == nil {
		return Tip{}, ErrNoGenesis
	}
	return *v.shared.tip, nil
}

// Base is the first height whose block the view has. See [Store.Base].
func (v *View) Base() (uint64, error) { return readBase(v.shared.snapshot) }

// Block returns the encoded block of a height from 1 to the tip's.
func (v *View) Block(height uint64) ([]byte, error) {
	stored, err := v.get(heightKey(blockSpace, height), "block %d", height)
	if err != nil {
		return nil, err
	}
	raw, err := v.s.dict.expand(stored, height)
	if err != nil {
		return nil, fmt.Errorf("read block %d: %w", height, err)
	}
	return raw, nil
}

// Certificate returns an encoded certificate of the block of a height: the one that the next block carries, which is the same
// everywhere, or until there is one, and where blocks are large, the one that the block was committed with.
func (v *View) Certificate(height uint64) ([]byte, error) {
	own, err := find(v.shared.snapshot, heightKey(certificateSpace, height))
	if own != nil || err != nil {
		return own, wrap(fmt.Sprintf("read the certificate of block %d", height), err)
	}
	first, err := v.Base()
	if err != nil {
		return nil, err
	}
	if height < first { // it was dropped, and the next one still has its certificate
		return nil, fmt.Errorf("read block %d: %w", height, ErrNotFound)
	}
	stored, err := v.get(heightKey(blockSpace, height+1), "block %d", height+1)
	if err != nil {
		return nil, err
	}
	b, err := v.s.dict.unpack(stored, height+1)
	if err == nil && b.Certificate == nil {
		err = errPacked
	}
	if err != nil {
		return nil, fmt.Errorf("read the certificate of block %d: %w", height, err)
	}
	return chain.Encode(b.Certificate), nil
}

// places returns where the index entries of all hashes lead that begin as one does.
func (v *View) places(space byte, hash chain.Hash) (places []TxLocation, err error) {
	prefix := append([]byte{space}, hash[:placePrefix]...)
	for key := range scan(v.shared.snapshot, prefix, successor(prefix), &err) {
		var at TxLocation
		if at, err = decodeTxLocation(key); err != nil {
			break
		}
		places = append(places, at)
	}
	return places, err
}

// scan iterates over the records from one key to below another. It ends early, with err set, when they cannot be read. The slices are
// valid until the next record.
func scan(r pebble.Reader, from, to []byte, err *error) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		it, failure := r.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
		if failure != nil {
			*err = failure
			return
		}
		defer func() { *err = errors.Join(*err, it.Close()) }()
		for ok := it.First(); ok; ok = it.Next() {
			value, failure := it.ValueAndErr()
			if failure != nil {
				*err = failure
				return
			}
			if !yield(it.Key(), value) {
				return
			}
		}
	}
}

// State returns the value of one of the ledger's keys at the tip of the view.
func (v *View) State(key []byte) ([]byte, error) {
	tip := v.shared.tip
	if tip == nil {
		return v.storedState(key)
	}
	if value, known := v.s.state.get(key, tip.Height); known && value != nil {
		return value, nil
	} else if known {
		return nil, ErrNotFound
	}

	value, err := v.storedState(key)
	if isTicket(key) && errors.Is(err, ErrNotFound) { // a client asks just before it uses the ticket
		v.s.state.add(key, nil, 0, tip.Height)
	}
	return value, err
}

// storedState is State without the cache.
func (v *View) storedState(key []byte) ([]byte, error) {
	v.key = appendStateKey(v.key[:0], key)
	b, err := get(v.shared.snapshot, v.key)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return nil, ErrNotFound // frequent, so it is not wrapped
	case err != nil:
		return nil, wrap(fmt.Sprintf("read state %x", key), err)
	}
	return b, nil
}

// ScanState calls fn with the ledger's keys that begin with prefix, in their order, starting at prefix ‖ from, and with their values,
// until fn returns false. fn may not keep the slices.
func (v *View) ScanState(prefix, from []byte, fn func(key, value []byte) bool) (err error) {
	all := appendStateKey(nil, prefix)
	for key, value := range scan(v.shared.snapshot, slices.Concat(all, from), successor(all), &err) {
		if !fn(key[1:], value) {
			break
		}
	}
	return wrap("scan the state", err)
}

// successor is the least key above all that begin with prefix, which must not be all 0xff; no space of keys is.
func successor(prefix []byte) []byte {
	for i := len(prefix) - 1; ; i-- {
		if prefix[i] != 0xff {
			next := slices.Clone(prefix[:i+1])
			next[i]++
			return next
		}
	}
}

// StateReader is the view as the ledger reads it.
func (v *View) StateReader() ledger.Reader { return viewState{v} }

type viewState struct{ v *View }

// Get implements [ledger.Reader].
func (r viewState) Get(key []byte) ([]byte, error) { return nilIfMissing(r.v.State(key)) }

// nilIfMissing converts the result of a read for the ledger, to which a missing key is no error.
func nilIfMissing(b []byte, err error) ([]byte, error) {
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return b, err
}

// get reads one key, and names what it stands for when that fails.
func (v *View) get(key []byte, what string, args ...any) ([]byte, error) {
	b, err := get(v.shared.snapshot, key)
	if err != nil {
		return nil, wrap("read "+fmt.Sprintf(what, args...), err)
	}
	return b, nil
}

// find is get, and nil for a key that is missing.
func find(r pebble.Reader, key []byte) ([]byte, error) {
	b, err := get(r, key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	return b, err
}

// get returns a copy of the value of key, never nil.
func get(r pebble.Reader, key []byte) ([]byte, error) {
	value, closer, err := r.Get(key)
	if err != nil {
		return nil, err
	}
	own := append(make([]byte, 0, len(value)), value...)
	return own, closer.Close()
}
