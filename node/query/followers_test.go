package query

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/store"
)

// oneTxBlocks are blocks with a transaction each, from height 1 on.
type oneTxBlocks struct {
	mu  sync.Mutex
	txs []chain.Tx
}

// find returns the heights from one on whose transaction is of the accounts, and the last height.
func (b *oneTxBlocks) find(accounts []chain.Address, from uint64) (found []uint64, tip uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	tip = uint64(len(b.txs))
	for h := from; h <= tip; h++ {
		if tx := &b.txs[h-1]; slices.Contains(accounts, tx.From) || slices.Contains(accounts, tx.To) {
			found = append(found, h)
		}
	}
	return found, tip
}

// sameHash is that of the genesis and of all blocks in [withHeads].
var sameHash = chain.Hash{7}

// withHeads returns a chain with an empty store, whose cache has the heads of some blocks: cursors need their hashes.
func withHeads(blocks uint64) *Chain {
	c := New(Sources{Hash: sameHash, Store: &store.Store{}})
	for height := uint64(1); height <= blocks; height++ {
		_, _ = c.heads.get(height, func() (*httpapi.BlockHead, int, error) { return &httpapi.BlockHead{Hash: sameHash}, headBytes, nil })
	}
	return c
}

// Followers read on from their last position, whenever blocks come and whenever they look, and find each transaction of their accounts once.
func TestAFollowerThatSleepsMissesNothing(t *testing.T) {
	t.Parallel()
	const blocks = 400
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			c := withHeads(blocks)
			var b oneTxBlocks
			var all sync.WaitGroup
			for i := range byte(6) {
				all.Go(func() {
					random := rand.New(rand.NewPCG(seed, uint64(i)))
					pause := func(most int) time.Duration { return time.Duration(random.IntN(most)) * time.Millisecond }
					accounts := []chain.Address{{i}, {i + 1}}
					var found []uint64
					woken := 0
					for next := uint64(1); next <= blocks; {
						some, tip := b.find(accounts, next)
						found = append(found, some...)
						time.Sleep(pause(3))
						page := &httpapi.EventPage{Height: tip, Next: history.At(tip+1, 0).Text(c.from.Hash)}
						ctx, cancel := context.WithTimeout(t.Context(), pause(100))
						if c.WaitEvents(ctx, httpapi.EventQuery{Accounts: accounts}, page) == nil {
							woken++
						}
						cancel()
						at, err := history.ParseCursor(page.Next, c.from.Hash)
						if err != nil || at != history.At(page.Height+1, 0).Behind(sameHash) || page.Height < tip {
							t.Errorf("from height %d it comes to %d, with the position %s, %v", tip, page.Height, page.Next, err)
						}
						next = at.Height
					}
					if want, _ := b.find(accounts, 1); !slices.Equal(found, want) {
						t.Errorf("seed %d: it found its transactions in blocks %v, and they are in %v", seed, found, want)
					} else if woken > blocks/2 {
						t.Errorf("seed %d: it was woken %d times for %d transactions", seed, woken, len(want))
					}
				})
			}
			random := rand.New(rand.NewPCG(seed, 99))
			for height := uint64(1); height <= blocks; height++ {
				tx := chain.Tx{From: chain.Address{byte(random.IntN(40))}, To: chain.Address{byte(random.IntN(40))}}
				b.mu.Lock()
				b.txs = append(b.txs, tx)
				b.mu.Unlock()
				time.Sleep(time.Duration(random.IntN(3)) * time.Millisecond) // a block can be read before followers are notified
				c.followers.look(height, []*chain.SignedTx{{Tx: tx}})
			}
			all.Wait()
			if len(c.followers.of) > 0 {
				t.Errorf("%d accounts without a follower are kept", len(c.followers.of))
			}
		})
	}
}

// A client may bring the position of a node that is further.
func TestAPositionNeverGoesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withHeads(9)
		ahead := history.At(9, 3).Behind(sameHash).Text(c.from.Hash)
		page := &httpapi.EventPage{Height: 5, Next: ahead}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- c.WaitEvents(ctx, httpapi.EventQuery{Accounts: []chain.Address{{1}}}, page) }()
		synctest.Wait()
		c.followers.look(6, nil)
		cancel()
		if err := <-ended; err == nil || page.Height != 6 || page.Next != ahead {
			t.Errorf("at height %d, %s becomes %s, %v", page.Height, ahead, page.Next, err)
		}
	})
}

func TestAnAccountsFollowersAreVisitedOnceInABlock(t *testing.T) {
	t.Parallel()
	f, busy := newFollowers(), chain.Address{1}
	waiting := &follower{awake: make(chan struct{})}
	f.add(waiting, []chain.Address{busy}, 0)

	f.look(1, []*chain.SignedTx{{Tx: chain.Tx{From: busy}}})
	if waiting.touched != 1 || len(f.of[busy]) > 0 {
		t.Errorf("it was woken at height %d, and the account's next transaction visits %d followers", waiting.touched, len(f.of[busy]))
	}
}
