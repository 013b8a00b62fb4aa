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
	"github.com/posnet/posnet/node/httpapi/api"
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

// Followers read on from their last position, whenever blocks come and whenever they look, and find each transaction of their accounts once.
func TestAFollowerThatSleepsMissesNothing(t *testing.T) {
	t.Parallel()
	const blocks = 400
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			c := New(Sources{Store: &store.Store{}})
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
						page := &api.EntryPage{Height: tip, Next: history.At(tip+1, 0).Text(c.from.Hash)}
						ctx, cancel := context.WithTimeout(t.Context(), pause(100))
						cursor, err := c.WaitEntries(ctx, api.EntryQuery{Accounts: accounts}, page)
						if err == nil {
							woken++
						}
						cancel()
						at, err := history.ParseCursor(cursor, c.from.Hash)
						if err != nil || at.Index != 0 || at.Height <= tip {
							t.Errorf("from height %d it comes to the position %s, %v", tip, cursor, err)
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

// A page may have read a block before followers are notified of it.
func TestAPositionNeverGoesBack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := New(Sources{Store: &store.Store{}})
		page := &api.EntryPage{Height: 9, Next: history.At(10, 0).Text(c.from.Hash)}
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			synctest.Wait()
			c.followers.look(6, nil)
			cancel()
		}()

		cursor, err := c.WaitEntries(ctx, api.EntryQuery{Accounts: []chain.Address{{1}}}, page)
		if err == nil || cursor != page.Next {
			t.Errorf("%s becomes %s, %v", page.Next, cursor, err)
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
