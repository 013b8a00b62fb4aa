package history

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// maxBlocks and maxKeys bound what is in memory: 4 MiB.
	maxBlocks = 256
	maxKeys   = 250_000
	// maxLag is how many blocks a reader has indexed before it is answered. At a greater distance the index is being rebuilt.
	maxLag = 1000
)

// ErrBehind means that the index is being made, and does not have the newest blocks yet.
var ErrBehind = errors.New("the history of accounts is being made")

// leftOut is the account that the index lists as the forger of each damaged block. No real account has this address.
var leftOut chain.Address

// Index knows the transactions of every account, back to the first block that the store has. Make it with [Open]; it is safe for concurrent use.
type Index struct {
	store *store.Store
	log   *slog.Logger

	mu   sync.RWMutex
	next uint64          // the first height that is not indexed
	new  [][]store.Place // keys of the blocks before next that are not written yet, sorted in each
	keys int             // in new

	// Blocks that have just become final, which need not be read from the disk again.
	fresh struct {
		mu     sync.Mutex
		blocks map[uint64]freshBlock // by height
		bytes  int
	}
}

type freshBlock struct {
	*chain.Block
	size int
}

// maxFresh bounds the bytes of blocks that wait in memory; others are read from the store.
const maxFresh = 8 << 20

// Offer gives the index a block that was committed, of a size in bytes.
func (x *Index) Offer(b *chain.Block, size int) {
	x.fresh.mu.Lock()
	defer x.fresh.mu.Unlock()
	if x.fresh.bytes+size <= maxFresh {
		x.fresh.blocks[b.Header.Height] = freshBlock{b, size}
		x.fresh.bytes += size
	}
}

// takeFresh returns a block that was offered, or nil, and forgets it and those before.
func (x *Index) takeFresh(height uint64) *chain.Block {
	x.fresh.mu.Lock()
	defer x.fresh.mu.Unlock()
	found := x.fresh.blocks[height].Block
	maps.DeleteFunc(x.fresh.blocks, func(h uint64, b freshBlock) bool {
		if h <= height {
			x.fresh.bytes -= b.size
		}
		return h <= height
	})
	return found
}

// Open continues the index of a store. It reads no blocks.
func Open(s *store.Store, log *slog.Logger) (*Index, error) {
	written, err := s.AccountTxsUpTo()
	x := &Index{store: s, log: log, next: max(written+1, s.Base())}
	x.fresh.blocks = map[uint64]freshBlock{}
	return x, err
}

// Run indexes blocks as they come, until ctx ends.
func (x *Index) Run(ctx context.Context) error {
	began, from := time.Now(), x.height()
	for {
		for more := true; more && ctx.Err() == nil; {
			var err error
			more, err = x.extend()
			switch {
			case errors.Is(err, store.ErrNoSpace): // the keys stay in memory until there is
				more = false
			case err != nil:
				return err
			}
		}
		if to := x.height(); !began.IsZero() && ctx.Err() == nil {
			if to > from+maxLag {
				x.log.Info("account history indexed", "from", from+1, "to", to, "seconds", time.Since(began).Seconds())
			}
			began = time.Time{}
		}
		wait := time.Second/2 + rand.N(time.Second) // at random, or all nodes would write at the same moment
		if !pause.For(ctx, wait) {
			return nil
		}
	}
}

// height is the last indexed one.
func (x *Index) height() uint64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.next - 1
}

// extend indexes at most maxBlocks more blocks, and reports whether there are still more.
func (x *Index) extend() (more bool, err error) {
	tip, err := x.store.Tip()
	if err != nil || x.height() >= tip.Height {
		return false, err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for range maxBlocks {
		if x.next > tip.Height {
			return false, nil
		}
		if len(x.new) >= maxBlocks || x.keys >= maxKeys {
			if err := x.write(); err != nil {
				return false, err
			}
		}
		if err := x.add(); err != nil {
			return false, err
		}
	}
	return x.next <= tip.Height, nil
}

// add indexes one more block.
func (x *Index) add() error {
	b, err := x.read()
	if base := x.store.Base(); errors.Is(err, store.ErrNotFound) && x.next < base {
		x.next = base // the others were dropped before they were indexed
		return nil
	}
	var keys []store.Place
	if err == nil {
		keys, err = x.store.AccountTxsOf(b)
	}
	if errors.Is(err, store.ErrCorrupt) { // the node does without this block, and so does the history
		x.log.Error("a damaged block is left out of the history of accounts", "height", x.next, "error", err)
		keys = []store.Place{store.AccountTxOf(&leftOut, store.Forged, At(x.next, 0).TxLocation)}
	} else if err != nil {
		return fmt.Errorf("index block %d by accounts: %w", x.next, err)
	}
	keys = slices.Compact(store.SortedPlaces(keys)) // stake may come back from several validators at once
	x.new, x.keys = append(x.new, keys), x.keys+len(keys)
	x.next++
	return nil
}

// read returns the next block: the one that was offered, or else that of the store.
func (x *Index) read() (*chain.Block, error) {
	if b := x.takeFresh(x.next); b != nil {
		return b, nil
	}
	raw, err := x.store.Block(x.next)
	if err != nil {
		return nil, err
	}
	b, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil {
		return nil, errors.Join(store.ErrCorrupt, err)
	}
	return b, nil
}

// write writes the keys that are in memory only.
func (x *Index) write() error {
	if err := x.store.AddAccountTxs(store.SortedPlaces(x.new...), x.next-1); err != nil {
		return err
	}
	x.new, x.keys = nil, 0
	return nil
}

// Close writes what is in memory, so that the next start need not read those blocks again. Run must have ended.
func (x *Index) Close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.new) == 0 {
		return nil
	}
	err := x.write()
	if !errors.Is(err, store.ErrNoSpace) {
		return err
	}
	return nil
}

// Find returns where an account's transactions of one direction are, from a position to below another: at most limit, the first ones or, in
// descending order, the last. It knows every block up to the tip of the moment of its call, or fails with [ErrBehind].
func (x *Index) Find(who chain.Address, d store.Direction, from, to Position, limit int, descending bool) ([]store.TxLocation, error) {
	for more, tries := true, 0; more; tries++ {
		var err error
		if more, err = x.extend(); err != nil {
			return nil, err
		}
		if more && tries == maxLag/maxBlocks {
			return nil, fmt.Errorf("%w: it knows blocks up to height %d", ErrBehind, x.height())
		}
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	if first := At(x.store.Base(), 0); from.Compare(first.TxLocation) < 0 {
		from = first // keys of blocks that were dropped may be in memory
	}
	low, high := store.AccountTxOf(&who, d, from.TxLocation), store.AccountTxOf(&who, d, to.TxLocation)
	if low.Compare(high) >= 0 || limit <= 0 {
		return nil, nil
	}
	keys, err := x.store.AccountTxs(low, high, limit, descending)
	if err != nil {
		return nil, err
	}
	keys = append(keys, x.unwritten(low, high, limit, descending)...)
	keys = slices.Compact(store.SortedPlaces(keys)) // after a crash, some in memory may be written already
	if descending {
		slices.Reverse(keys)
	}
	places := make([]store.TxLocation, min(limit, len(keys)))
	for i := range places {
		places[i] = keys[i].Location()
	}
	return places, nil
}

// unwritten returns the keys in memory from one to below another, in no order: at most limit, the first ones or, with
// descending, the last.
func (x *Index) unwritten(low, high store.Place, limit int, descending bool) (keys []store.Place) {
	blocks := slices.All(x.new)
	if descending {
		blocks = slices.Backward(x.new)
	}
	for _, block := range blocks {
		first, _ := slices.BinarySearchFunc(block, low, store.Place.Compare)
		end, _ := slices.BinarySearchFunc(block, high, store.Place.Compare)
		if missing := limit - len(keys); descending {
			first = max(first, end-missing)
		} else {
			end = min(end, first+missing)
		}

		keys = append(keys, block[first:end]...)
		if len(keys) == limit {
			break
		}
	}
	return keys
}

// CheckComplete fails with [store.ErrCorrupt] if [Index.Find] may miss something from a position to below another,
// because a block was damaged when it was indexed.
func (x *Index) CheckComplete(from, to Position) error {
	damaged, err := x.Find(leftOut, store.Forged, At(from.Height, 0), to, 1, false)
	if err != nil {
		return err
	}
	if len(damaged) > 0 {
		return fmt.Errorf("block %d is missing from the history of accounts: %w", damaged[0].Height, store.ErrCorrupt)
	}
	return nil
}
