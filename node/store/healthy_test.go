package store

import (
	"bytes"
	"runtime"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// commitState commits a block that makes these changes.
func commitState(s *Store, height uint64, state []KV) error {
	_, delta, err := s.Tree().Apply(height-1, height, updates(state))
	if err != nil {
		return err
	}
	return s.Commit(Commit{
		Height: height, BlockHash: sum("block", height), Block: []byte("b"), Certificate: []byte("c"), State: state, Tree: delta,
	})
}

// The cache holds an account but not its keys, so the pool reads one from the cache and the other from the view.
func TestAnAccountAndItsKeysBecomeVisibleTogether(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 0)
	defer mustClose(t, s)
	owner := chain.Address{1}

	s.buffer.mu.RLock() // as a proof does: the commit becomes durable, and then waits
	committed := make(chan error, 1)
	go func() {
		committed <- commitState(s, 1, []KV{
			{Key: ledger.AccountKey(owner), Value: chain.Encode(ledger.Account{Serial: 1})},
			{Key: ledger.KeysKey(owner), Value: chain.Encode(chain.OwnKeys(owner))},
		})
	}()
	for len(committed) == 0 && s.buffer.mu.TryRLock() { // it fails once a writer waits
		s.buffer.mu.RUnlock()
		runtime.Gosched()
	}

	if _, serial, err := ledger.ReadKeys(s.StateReader(), owner); err != nil || serial != 0 {
		t.Errorf("during the commit: serial %d, %v; want 0", serial, err)
	}
	s.buffer.mu.RUnlock()
	if err := <-committed; err != nil {
		t.Fatal(err)
	}
	if _, serial, err := ledger.ReadKeys(s.StateReader(), owner); err != nil || serial != 1 {
		t.Errorf("after the commit: serial %d, %v; want 1", serial, err)
	}
}

func TestAReaderNeverGoesBackToAnEarlierBlock(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 0)
	defer mustClose(t, s)
	cached, uncached := ledger.AccountKey(chain.Address{1}), ledger.SystemKey()

	committed := make(chan error, 1)
	go func() {
		var err error
		for h := uint64(1); h <= 1000 && err == nil; h++ {
			err = commitState(s, h, []KV{{Key: cached, Value: encodeHeight(h)}, {Key: uncached, Value: encodeHeight(h)}})
		}
		committed <- err
	}()

	var last []byte
	for len(committed) == 0 && !t.Failed() {
		for _, key := range [][]byte{cached, uncached} {
			value, err := s.StateReader().Get(key)
			if err != nil || bytes.Compare(value, last) < 0 {
				t.Errorf("read height %x after %x: %v", value, last, err)
			}
			last = value
		}
		runtime.Gosched()
	}
	if err := <-committed; err != nil {
		t.Fatal(err)
	}
}
