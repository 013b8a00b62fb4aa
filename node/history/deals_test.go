package history

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/store"
)

var (
	bank, mill, shop = chain.Address{1}, chain.Address{2}, chain.Address{3}
	euro             = chain.AssetAt(700, 3)
)

// trade commits block 1, and an empty one after it.
func (w *world) trade() {
	deal := chain.DealPayload([]chain.Part{
		{From: mill, To: shop, Asset: euro, Amount: 1}, {From: mill, To: shop, Asset: euro, Amount: 2}, {From: shop, To: mill, Amount: 3},
	})
	w.commit(
		chain.Tx{Kind: chain.TxTransfer, From: bank, Nonce: 1, To: mill, Amount: 1},
		chain.Tx{Kind: chain.TxTransfer, From: bank, Nonce: chain.FirstTicket, To: mill, Amount: 1, ValidUntil: 9},
		chain.Tx{Kind: chain.TxDeal, From: bank, Nonce: 2, ValidUntil: 9, Payload: deal},
		chain.Tx{Kind: chain.TxTake, From: bank, Nonce: chain.LastTicket, To: shop, ValidUntil: 9, Payload: chain.TakePayload(euro, 1)},
	)
	w.commit()
}

// written lists the entries of version 3 and of transfers that the store has, as space, subject and position.
func (w *world) written() (keys []string) {
	w.t.Helper()
	directions := []store.Direction{store.Sent, store.Received, store.SentWithTicket, store.Dealt, store.Gave, store.Got, store.Moved}
	for _, d := range directions {
		for _, who := range []chain.Address{bank, mill, shop, store.AssetSubject(euro)} {
			from, to := store.AccountTxOf(&who, d, At(0, 0).TxLocation), store.AccountTxOf(&who, d, At(9, 0).TxLocation)
			found, err := w.store.AccountTxs(from, to, 100, false)
			w.must(err)
			for _, key := range found {
				keys = append(keys, fmt.Sprintf("%x %x %x", key[:1], key[1:9], bytes.TrimLeft(key[9:], "\x00")))
			}
		}
	}
	return keys
}

func (w *world) indexAll() {
	w.t.Helper()
	w.open()
	_, err := w.index.extend()
	w.must(err)
	w.must(w.index.Close())
}

// The keys are a stored format: later releases read them.
func TestDealsAndTicketsAreIndexedApartAndLeaveWithTheirBlock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	defer func() { w.must(w.store.Close()) }()
	w.trade()
	want := []string{
		"0d 0100000000000000 010000",
		"0e 0200000000000000 010000", "0e 0200000000000000 010001",
		"13 0100000000000000 010001",
		"14 0100000000000000 010002",
		"15 0100000000000000 010003", "15 0200000000000000 010002", "15 0300000000000000 010002",
		"16 0200000000000000 010002", "16 0300000000000000 010002", "16 0300000000000000 010003",
		"17 0000000002bc0003 010002", "17 0000000002bc0003 010003",
	}

	for _, when := range []string{"at first", "after a rebuild"} {
		w.must(w.store.DropAccountTxs())
		if got := w.written(); len(got) > 0 {
			t.Errorf("%s: the dropped index has %q", when, got)
		}
		w.indexAll()
		if got := w.written(); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}

	_, err := w.store.DropBlocks(2, store.History{
		Traces:   func([]byte) (hash chain.Hash, ids []chain.Hash, err error) { return hash, nil, nil },
		LocalKey: func(uint64) []byte { return []byte("~") },
	})
	w.must(err)
	if got := w.written(); len(got) > 0 {
		t.Errorf("after pruning, the index has %q", got)
	}
}
