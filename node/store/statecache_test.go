package store

import (
	"bytes"
	"errors"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// cacheKey is one of twelve keys: those of holdings, of a ticket, of accounts, and short ones.
func cacheKey(i int) string {
	if i == 8 {
		return string(ledger.TicketKey(chain.Address{}, 9))
	}
	if i > 8 {
		return string(ledger.HoldingKey(chain.Address{}, chain.AssetID(i)))
	}
	if i%3 == 0 {
		return string([]byte{'k', byte(i)})
	}
	return string(ledger.AccountKey(chain.Address{byte(i)}))
}

func TestTheCacheOfStateGivesTheLatestValueOrNone(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		c := newStateCache(rapid.Int64Range(0, 10).Draw(t, "entries") * cacheEntryBytes)
		type versions []map[string][]byte // by height; nil values: nothing is there
		tips := versions{{}}
		key := rapid.Map(rapid.IntRange(0, 11), cacheKey)
		slot := rapid.Uint32Range(0, 12)
		t.Repeat(map[string]func(*rapid.T){
			"a block is committed": func(t *rapid.T) {
				next := map[string][]byte{}
				maps.Copy(next, tips[len(tips)-1])
				var changes []KV
				for _, k := range rapid.SliceOfNDistinct(key, 0, 4, rapid.ID[string]).Draw(t, "keys") {
					kv := KV{Key: []byte(k)}
					if rapid.IntRange(0, 4).Draw(t, "deleted") > 0 {
						size := rapid.SampledFrom([]int{0, 1, shortValueSize, shortValueSize + 1, 30}).Draw(t, "size")
						kv.Value = bytes.Repeat([]byte{byte(len(tips))}, size)
					}
					next[k] = kv.Value
					changes = append(changes, kv)
				}
				tips = append(tips, next)
				c.applyAt(changes, rapid.SliceOfN(slot, 0, len(changes)).Draw(t, "slots"), uint64(len(tips)-1))
			},
			"a reader brings what it read, maybe before the last commits": func(t *rapid.T) {
				height := max(0, len(tips)-1-rapid.IntRange(0, 2).Draw(t, "commits since"))
				k := key.Draw(t, "key")
				c.add([]byte(k), tips[height][k], slot.Draw(t, "slot"), uint64(height))
			},
			"the pool looks accounts and holdings up": func(t *rapid.T) {
				var some []ledger.Party
				for _, i := range rapid.SliceOfN(rapid.ByteRange(0, 11), 0, 6).Draw(t, "parties") {
					party := ledger.Party{Address: chain.Address{i}}
					if i > 8 {
						party = ledger.Party{Asset: chain.AssetID(i)}
					}
					party.Slot = slot.Draw(t, "slot")
					some = append(some, party)
				}
				(&Store{state: c}).CachedParties(some, func(int, ledger.Account) {})
			},
			"a key is asked for": func(t *rapid.T) {
				k := key.Draw(t, "key")
				want := tips[len(tips)-1][k]
				v, known := c.getAt([]byte(k), slot.Draw(t, "slot"), anyHeight)
				if known && (string(v) != string(want) || (v == nil) != (want == nil)) {
					t.Fatalf("the cache gives %q for %q, the tip has %q", v, k, want)
				}
			},
		})
	})
}

func TestTheCacheOfStateTakesNoValueOfAnEarlierHeight(t *testing.T) {
	t.Parallel()
	key := func(i int) []byte { return append(make([]byte, accountKeySize-1), byte(i)) }
	c := newStateCache(1 << 20)
	c.apply([]KV{{Key: key(0), Value: []byte("v2")}}, 2)
	c.add(key(9), []byte("old"), 0, 1)
	if v, known := c.get(key(9), anyHeight); known {
		t.Errorf("the cache took %q, which was read at height 1, at height 2", v)
	}
}

// A value may grow over the size that fits, and shrink again.
func TestTheCacheOfStateFollowsAValueThatGrows(t *testing.T) {
	t.Parallel()
	c := newStateCache(1 << 20)
	key := make([]byte, accountKeySize)
	for i, size := range []int{1, shortValueSize, shortValueSize + 1, 100, 2, 50} {
		value := bytes.Repeat([]byte{byte(i)}, size)
		c.apply([]KV{{Key: key, Value: value}}, uint64(i))
		if v, known := c.get(key, anyHeight); known != (size <= shortValueSize) || known && !bytes.Equal(v, value) {
			t.Errorf("of %d bytes the value is %x, %v, want %x", size, v, known, value)
		}
	}
}

// What was used lately stays, also when much else comes.
func TestTheCacheOfStateKeepsWhatIsUsed(t *testing.T) {
	t.Parallel()
	c := newStateCache(2 * 16 * cacheEntryBytes)
	key := func(i int) []byte { return append(make([]byte, accountKeySize-2), byte(i>>8), byte(i)) }
	c.apply([]KV{{Key: key(0), Value: []byte("v")}}, 1)
	for i := 1; i < 300; i++ {
		c.add(key(i), []byte("x"), 0, 1)
		if v, known := c.get(key(0), anyHeight); !known || string(v) != "v" {
			t.Fatalf("after %d others a value that is used all the time is %q, %v", i, v, known)
		}
	}
	if _, known := c.get(key(1), anyHeight); known {
		t.Error("300 values are known, there is room for 32")
	}
}

func TestOnlyAccountsThatExistAreReportedAsCached(t *testing.T) {
	t.Parallel()
	s := &Store{state: newStateCache(1 << 20)}
	exists, deleted, damaged, unknown := chain.Address{1}, chain.Address{2}, chain.Address{3}, chain.Address{4}
	s.state.apply([]KV{
		{Key: ledger.AccountKey(exists), Value: chain.Encode(ledger.Account{Balance: 1 << 60, Nonce: 7})},
		{Key: ledger.AccountKey(deleted)},
		{Key: ledger.AccountKey(damaged), Value: []byte("?")},
		{Key: ledger.ValidatorKey(unknown), Value: chain.Encode(ledger.Account{Balance: 1})},
	}, 1)
	var got [][3]uint64
	s.CachedParties([]ledger.Party{{Address: deleted}, {Address: exists}, {Address: damaged}, {Address: unknown}, {Address: exists}}, func(i int, a ledger.Account) {
		got = append(got, [3]uint64{uint64(i), a.Balance, a.Nonce})
	})
	if want := [][3]uint64{{1, 1 << 60, 7}, {4, 1 << 60, 7}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAccountsAndHoldingsAreLookedUpInAnyOrder(t *testing.T) {
	t.Parallel()
	s := &Store{state: newStateCache(1 << 20)}
	ann, bob := chain.Address{1}, chain.Address{2}
	s.state.apply([]KV{
		{Key: ledger.AccountKey(ann), Value: chain.Encode(ledger.Account{Balance: 5})},
		{Key: ledger.HoldingKey(ann, 7)},
		{Key: ledger.HoldingKey(bob, 7), Value: []byte("held")},
	}, 1)

	parties := []ledger.Party{
		{Address: bob}, {Address: ann, Asset: 7}, {Address: bob, Asset: 7}, {Address: ann}, {Address: bob, Asset: 8},
	}
	var found []int
	s.CachedParties(parties, func(i int, _ ledger.Account) { found = append(found, i) })
	if want := []int{2, 3}; !slices.Equal(found, want) {
		t.Errorf("found the parties %v, want %v", found, want)
	}

	// Each cache numbers its entries in the order of their arrival.
	for i, want := range []ledger.Slot{2, 1, 2, 1, 3} {
		if parties[i].Slot != want {
			t.Errorf("party %d has slot %d, want %d", i, parties[i].Slot, want)
		}
	}
}

func TestAnUncachedAccountIsReadIntoTheSlotThatItWasGiven(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{})
	defer mustClose(t, s)
	owner, want := chain.Address{1}, ledger.Account{Balance: 5}
	mustInitialize(t, s, []KV{{Key: ledger.AccountKey(owner), Value: chain.Encode(want)}})
	s.state = newStateCache(1 << 20) // as after a restart

	first := []ledger.Party{{Address: owner}, {Address: owner}}
	s.CachedParties(first, func(int, ledger.Account) { t.Error("an account is reported before it was read") })
	if first[0].Slot == 0 || first[1] != first[0] {
		t.Fatalf("the account has the slots %d and %d, want one slot", first[0].Slot, first[1].Slot)
	}
	if got, err := ledger.ReadAccountAt(s.StateReader(), owner, first[0].Slot); err != nil || got != want {
		t.Fatalf("read %+v, %v; want %+v", got, err, want)
	}

	var cached ledger.Account
	again := []ledger.Party{{Address: owner}}
	s.CachedParties(again, func(_ int, a ledger.Account) { cached = a })
	if cached != want || again[0] != first[0] {
		t.Errorf("the cache has %+v in slot %d, want %+v in slot %d", cached, again[0].Slot, want, first[0].Slot)
	}
}

func TestAStateThatCannotBeReadIsNotTakenForNone(t *testing.T) {
	t.Parallel()
	var failing atomic.Bool
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if failing.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsRead && strings.HasSuffix(op.Path, ".sst") &&
			bytes.Contains(debug.Stack(), []byte("(*Store).State(")) {
			return errDisk
		}
		return nil
	}))
	s := mustRun(t, fs, Options{CacheBytes: 1, StateCacheBytes: 1}, 5)
	defer mustClose(t, s)
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	// Pebble reads its files in the background too, to count what is in them, and when that fails the store ends. So only reads
	// of State fail, and of files that are open already, because a file is opened for both.
	if _, err := s.db.SSTables(pebble.WithProperties()); err != nil {
		t.Fatal(err)
	}
	state, _ := content(5)
	failed := 0
	for i := range accounts {
		for again := range 2 {
			failing.Store(again == 0)
			want, there := state[string(account(i))]
			got, err := s.State(account(i))
			switch {
			case again == 0 && errors.Is(err, errDisk):
				failed++
			case !there && errors.Is(err, ErrNotFound):
			case err != nil || string(got) != want:
				t.Errorf("account %d is %q, %v; want %q", i, got, err, want)
			}
		}
	}
	if failed == 0 {
		t.Error("no read has failed: the test shows nothing")
	}
}

func TestTheSharesOfTheCachesAreThoseOfTheDefaults(t *testing.T) {
	t.Parallel()
	got, want := Options{}.WithCaches(64<<20), Options{}.withDefaults()
	if got.CacheBytes != want.CacheBytes || got.TreeCacheBytes != want.TreeCacheBytes || got.StateCacheBytes != want.StateCacheBytes {
		t.Errorf("%d, %d and %d bytes; the defaults are %d, %d and %d", got.CacheBytes, got.TreeCacheBytes, got.StateCacheBytes,
			want.CacheBytes, want.TreeCacheBytes, want.StateCacheBytes)
	}
}

// An account that lost its serial in the cache would accept its replaced key again.
func TestACachedAccountHasItsSerial(t *testing.T) {
	t.Parallel()
	s := &Store{state: newStateCache(1 << 20)}
	owner := chain.Address{1}
	for i, want := range []ledger.Account{
		{Balance: 1},
		{Balance: 1, Serial: 1},
		{Balance: 1 << 60, Nonce: 1 << 40, Serial: 1 << 16}, // too long for the cache
		{Balance: 1, Nonce: 1 << 40, Serial: 1 << 16},
	} {
		value := chain.Encode(want)
		s.state.apply([]KV{{Key: ledger.AccountKey(owner), Value: value}}, uint64(i))
		if len(value) > shortValueSize {
			want = ledger.Account{}
		}

		var got ledger.Account
		s.CachedParties([]ledger.Party{{Address: owner}}, func(_ int, a ledger.Account) { got = a })
		if got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestTheCacheOfStateLearnsOfNewAssetsAndHoldings(t *testing.T) {
	t.Parallel()
	for _, key := range [][]byte{ledger.AssetKey(1 << 16), ledger.HoldingKey(chain.Address{1}, 1<<16)} {
		c := newStateCache(1 << 20)
		c.add(key, nil, 0, 0)
		c.apply([]KV{{Key: key, Value: []byte("new")}}, 1)

		if v, _ := c.get(key, 1); string(v) != "new" {
			t.Errorf("record %c is %q, want the new value", key[0], v)
		}
		if v, known := c.get(key, 0); known {
			t.Errorf("record %c is %q before it exists", key[0], v)
		}
	}
}
