package history

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/store"
)

// world is a store with blocks of random transfers, and what a scan of all blocks finds.
type world struct {
	t      *testing.T
	fs     vfs.FS
	store  *store.Store
	index  *Index
	random *rand.Rand
	sent   map[chain.Address][]store.TxLocation
	got    map[chain.Address][]store.TxLocation
	height uint64
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{
		t: t, fs: vfs.NewMem(), random: rand.New(rand.NewPCG(seed, 0)),
		sent: map[chain.Address][]store.TxLocation{}, got: map[chain.Address][]store.TxLocation{},
	}
	var err error
	w.store, err = store.Open(w.fs, "db", store.Options{})
	w.must(err)
	_, change, err := w.store.Tree().Apply(tree.NoVersion, 0, []tree.Update{{Key: tree.Hash{1}, ValueHash: tree.Hash{2}}})
	w.must(err)
	w.must(w.store.Initialize(store.Genesis{Hash: chain.Hash{1}, Bytes: []byte("g"), Tree: change}))
	w.open()
	return w
}

func (w *world) open() {
	var err error
	w.index, err = Open(w.store, slog.New(slog.DiscardHandler))
	w.must(err)
}

func (w *world) someone() chain.Address { return chain.Address{byte(1 + w.random.IntN(8))} }

func (w *world) forge() {
	var txs []chain.Tx
	for i := range uint32(w.random.IntN(5)) {
		at := store.TxLocation{Height: w.height + 1, Index: i}
		tx := chain.Tx{Kind: chain.TxTransfer, From: w.someone(), Nonce: at.Height<<8 | uint64(i), To: w.someone(), Amount: 1}
		w.sent[tx.From], w.got[tx.To] = append(w.sent[tx.From], at), append(w.got[tx.To], at)
		txs = append(txs, tx)
	}
	w.commit(txs...)
}

func (w *world) commit(txs ...chain.Tx) {
	w.height++
	b := &chain.Block{Evidence: [][]byte{}, Header: chain.Header{Version: chain.HeaderVersion, Height: w.height, VRFProof: make([]byte, chain.VRFProofBytes)}}
	if w.height > 1 {
		b.Certificate = &chain.Certificate{Height: w.height - 1, BlockHash: chain.Hash{1, byte(w.height)}, Signers: []byte{1}, Signatures: []chain.Signature{{}}}
		b.Header.Parent, b.Header.Certificate = b.Certificate.BlockHash, b.Certificate.Hash()
	}
	var ids []chain.Hash
	for _, tx := range txs {
		b.Txs, ids = append(b.Txs, chain.Encode(&chain.SignedTx{Tx: tx})), append(ids, tx.ID())
	}
	b.Header.TxRoot, b.Header.Evidence = chain.MerkleRoot(b.Txs), chain.MerkleRoot(nil)
	_, change, err := w.store.Tree().Apply(w.height-1, w.height, []tree.Update{{Key: tree.Hash{1}, ValueHash: tree.Hash{byte(w.height), 3}}})
	w.must(err)
	w.must(w.store.Commit(store.Commit{
		Height: w.height, BlockHash: b.Header.Hash(), Block: chain.Encode(b), Certificate: []byte("c"), TxIDs: ids, Tree: change,
	}))
	if w.random.IntN(2) == 0 { // others are read from the store
		w.index.Offer(b, maxFresh/(1+w.random.IntN(8)))
	}
}

// compare asks for a random part of an account's history.
func (w *world) compare() {
	w.t.Helper()
	who, d, all := w.someone(), store.Sent, w.sent
	if w.random.IntN(2) == 0 {
		d, all = store.Received, w.got
	}
	from, to := At(w.random.Uint64N(w.height+2), uint32(w.random.IntN(3))), At(w.random.Uint64N(w.height+2), uint32(w.random.IntN(3)))
	limit, descending := 1+w.random.IntN(20), w.random.IntN(2) == 0
	var want []store.TxLocation
	for _, at := range all[who] {
		if at.Compare(from.TxLocation) >= 0 && at.Compare(to.TxLocation) < 0 && at.Height >= w.store.Base() {
			want = append(want, at)
		}
	}
	if descending {
		slices.Reverse(want)
	}
	want = want[:min(limit, len(want))]
	found, err := w.index.Find(who, d, from, to, limit, descending)
	w.must(err)
	if !slices.Equal(found, want) {
		w.t.Fatalf("height %d: from %v to %v, at most %d, descending %v: found %v, want %v", w.height, from, to, limit, descending, found, want)
	}
}

// Whatever happens between, the history of an account is what a scan of all blocks finds.
func TestHistoryIsWhatTheBlocksSay(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		w := newWorld(t, seed)
		for range 1500 {
			switch n := w.random.IntN(100); {
			case n < 70:
				w.forge()
			case n < 96:
				if w.height > 0 {
					w.compare()
				}
			case n == 96: // an orderly restart
				w.must(w.index.Close())
				w.open()
			case n == 97: // a crash takes what is in memory
				w.open()
			case n == 98: // it is switched off and on
				w.must(w.store.DropAccountTxs())
				w.open()
			default:
				_, err := w.store.DropBlocks(w.height/2, store.History{
					Traces:   func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, nil },
					LocalKey: func(uint64) []byte { return []byte("~") },
				})
				w.must(err)
			}
		}
		w.must(w.index.Close())
		w.must(w.store.Close())
	}
}

func TestEntriesThatACrashLeftWithoutTheirHeightAreFoundOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	for range 50 {
		w.forge()
	}
	w.compare()
	w.must(w.store.AddAccountTxs(store.SortedPlaces(w.index.new...), 0))
	w.open()
	for range 100 {
		w.compare()
	}
	w.must(w.store.Close())
}

func TestRunWritesNothingOfWhatWasDropped(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	for range maxBlocks + 50 {
		w.forge()
	}
	if _, err := w.index.extend(); err != nil {
		t.Fatal(err)
	}
	for w.store.Base() < 100 {
		_, err := w.store.DropBlocks(100, store.History{
			Traces:   func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, nil },
			LocalKey: func(uint64) []byte { return []byte("~") },
		})
		w.must(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	w.must(w.index.Run(ctx))
	w.must(w.index.Close())
	for who := range w.sent {
		keys, err := w.store.AccountTxs(store.AccountTxOf(&who, store.Sent, store.TxLocation{}), store.AccountTxOf(&who, store.Sent, store.TxLocation{Height: 100}), 10, false)
		if w.must(err); len(keys) > 0 {
			t.Errorf("%d keys of blocks that were dropped stay forever", len(keys))
		}
	}
	w.must(w.store.Close())
}

func TestAPositionIsOfOneChain(t *testing.T) {
	t.Parallel()
	here, there := chain.Hash{0xc1, 0x57}, chain.Hash{2}
	p := At(812, 3)
	if got, err := ParsePosition(p.Text(here), here); err != nil || got != p || p.Text(here) != "812.3.c1570000" {
		t.Errorf("%q is read as %v, %v", p.Text(here), got, err)
	}
	if _, err := ParsePosition(p.Text(here), there); !errors.Is(err, ErrOtherChain) {
		t.Errorf("on another chain: %v", err)
	}
	for _, bad := range []string{"", "812", "812.3", "812.3.c157", "-1.3.c1570000", "812.70000.c1570000", "812.3.c1570000.1"} {
		if _, err := ParsePosition(bad, here); err == nil {
			t.Errorf("%q is read as a position", bad)
		}
	}
}
