package store

import (
	"encoding/hex"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

var hotAccount, coldAccount = chain.Address{1}, chain.Address{2}

// hotBlock is a block with so many transfers from hotAccount to coldAccount.
func hotBlock(height uint64, transfers int) []byte {
	tx := chain.Encode(&chain.SignedTx{Tx: chain.Tx{Kind: chain.TxTransfer, From: hotAccount, Nonce: 1, To: coldAccount, Amount: 1}})
	b := &chain.Block{Header: chain.Header{Height: height, VRFProof: []byte{}}, Evidence: [][]byte{}}
	b.Txs = append([][]byte{}, slices.Repeat([][]byte{tx}, transfers)...)
	seed := sum("signature", height)
	copy(b.Signature[:], seed[:])
	return chain.Encode(b)
}

// hotCommit is the commit of a hotBlock, after which the record of hotAccount is the height in decimal.
func hotCommit(t *testing.T, on ledger.Tree, height uint64) *Commit {
	t.Helper()
	state := []KV{{Key: ledger.AccountKey(hotAccount), Value: fmt.Append(nil, height)}}
	_, delta, err := on.Apply(height-1, height, updates(state))
	if err != nil {
		t.Fatal(err)
	}
	return &Commit{
		Height: height, BlockHash: sum("block", height), Block: hotBlock(height, 50), Certificate: []byte("c"),
		State: state, Tree: delta,
	}
}

func hotStore(t *testing.T, blocks uint64) *Store {
	t.Helper()
	s := mustRun(t, vfs.NewMem(), Options{}, 0)
	t.Cleanup(func() { mustClose(t, s) })
	for height := uint64(1); height <= blocks; height++ {
		if err := s.Commit(*hotCommit(t, s.Tree(), height)); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// checkpointsOf returns those of an account from height 1 on.
func checkpointsOf(t *testing.T, s *Store, account chain.Address) (all []Checkpoint) {
	t.Helper()
	for from := uint64(1); ; {
		found, err := read(s, func(v *View) (*Checkpoint, error) { return v.Checkpoint(ledger.AccountKey(account), from) })
		if err != nil {
			t.Fatal(err)
		}
		if found == nil {
			return all
		}
		all = append(all, *found)
		from = found.Height + 1
	}
}

func checkHotCheckpoints(t *testing.T, s *Store) {
	t.Helper()
	hot, cold := checkpointsOf(t, s, hotAccount), checkpointsOf(t, s, coldAccount)
	if len(hot) < 5 || len(cold) != len(hot) {
		t.Fatalf("got %d and %d checkpoints, want the same number, at least 5", len(hot), len(cold))
	}
	for i := range hot {
		if string(hot[i].Value) != fmt.Sprint(hot[i].Height) || cold[i].Value != nil {
			t.Errorf("height %d has %q and %q, want its number and no record", hot[i].Height, hot[i].Value, cold[i].Value)
		}
	}
}

func TestACheckpointHasTheValueOfItsHeight(t *testing.T) {
	t.Parallel()
	checkHotCheckpoints(t, hotStore(t, 40))
}

func TestACheckpointWithinAGroupHasTheStagedValue(t *testing.T) {
	t.Parallel()
	const blocks = 40
	s := hotStore(t, 0)
	height := uint64(1)
	committed, err := s.CommitAll(*hotCommit(t, s.Tree(), height), func(staged *Staged) *Commit {
		if height == blocks {
			return nil
		}
		height++
		return hotCommit(t, staged, height)
	})
	if err != nil || committed != blocks {
		t.Fatalf("committed %d blocks, %v; want %d", committed, err, blocks)
	}
	checkHotCheckpoints(t, s)
}

func TestCheckpointsAreRemovedWithTheirBlocks(t *testing.T) {
	t.Parallel()
	s := hotStore(t, 40)
	want := slices.DeleteFunc(checkpointsOf(t, s, hotAccount), func(c Checkpoint) bool { return c.Height+1 < 20 })

	traces := func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, nil }
	if _, err := s.DropBlocks(20, History{Traces: traces, LocalKey: localKey}); err != nil {
		t.Fatal(err)
	}
	if got := count(t, s, checkpointSpace); got != 2*len(want) {
		t.Errorf("%d checkpoints stay, want %d of each of two accounts", got, len(want))
	}
}

func TestCheckpointsTakeLessThanTwoBytesForATransfer(t *testing.T) {
	t.Parallel()
	const blocks, transfers = 20, 2000
	bytes := 0
	for height := range uint64(blocks) {
		for _, key := range drawKeys(hotBlock(height, transfers)) {
			bytes += len(checkpointKey(key, height)) + len(chain.Encode(&ledger.Account{Balance: chain.MaxSupply}))
		}
	}
	if bytes == 0 || bytes >= 2*blocks*transfers {
		t.Errorf("%d transfers take %d bytes", blocks*transfers, bytes)
	}
}

// Never change this record: later releases must read it.
func TestAStoredCheckpointOpens(t *testing.T) {
	t.Parallel()
	s := hotStore(t, 0)
	key, _ := hex.DecodeString("1861" + "01" + fmt.Sprintf("%062d", 0) + "000000000000032c")
	if err := s.db.Set(key, []byte("value"), nil); err != nil {
		t.Fatal(err)
	}
	if err := commitNext(s, 1); err != nil { // readers get a new view
		t.Fatal(err)
	}

	if got := checkpointsOf(t, s, hotAccount); len(got) != 1 || got[0].Height != 812 || string(got[0].Value) != "value" {
		t.Errorf("got %+v, want the value of height 812", got)
	}
}

func TestADrawStopsAtWhatItCannotRead(t *testing.T) {
	t.Parallel()
	whole := hotBlock(1, 300)
	all := drawKeys(whole)
	for end := 0; end < len(whole); end += 37 {
		if some := drawKeys(whole[:end]); len(some) > len(all) {
			t.Fatalf("%d of %d bytes give %d of %d keys", end, len(whole), len(some), len(all))
		}
	}
}
