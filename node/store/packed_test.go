//go:build !race || full

package store

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// A small block takes less than its encoding, and comes back to the byte. Any other is stored as it is.
func TestSmallBlocksArePacked(t *testing.T) {
	t.Parallel()
	kinds := map[bool]int{}
	s := dictionary{genesis: genesisHash}
	for h := uint64(1); h <= 60; h++ {
		raw := block(h)
		stored, packed := s.pack(raw, h)
		kinds[packed != nil]++
		if packed == nil {
			if isPacked(raw) || len(raw) < minSeparated && h%8 != 5 {
				t.Errorf("block %d of %d bytes is not packed", h, len(raw))
			}
			continue
		}
		b, err := s.unpack(stored, h)
		if err != nil || !bytes.Equal(chain.Encode(b), raw) {
			t.Errorf("block %d is another after packing (%v)", h, err)
		}
		if saved := len(raw) - len(stored); saved < 200 && h > 1 {
			t.Errorf("packing block %d of %d bytes saves only %d", h, len(raw), saved)
		}
		if _, packed := s.pack(raw, h+1); packed != nil {
			t.Errorf("block %d is packed as that of another height", h)
		}
		if h > 10 { // before there are names
			names, _ := s.missing(chain.Hash(packed.Header.Forger), packed.Header.Set)
			s.add(names)
		}
	}
	if kinds[true] < 20 || kinds[false] < 5 {
		t.Errorf("packed and not: %v", kinds)
	}
}

// Only the certificate of the tip has a record of its own, and those of which the next block is stored as it is.
func TestACertificateIsKeptOnce(t *testing.T) {
	t.Parallel()
	const height = 40
	s := mustRun(t, vfs.NewMem(), Options{}, height)
	defer mustClose(t, s)
	if err := check(s); err != nil {
		t.Fatal(err)
	}
	want := 1
	for h := uint64(2); h <= height; h++ {
		if _, packed := s.dict.pack(block(h), h); packed == nil {
			want++
		}
	}
	if n := count(t, s, certificateSpace); n != want {
		t.Errorf("%d certificates are kept, want %d", n, want)
	}
}

// asFormat3 makes of a store what a program of format 3 had written.
func asFormat3(t *testing.T, s *Store) {
	t.Helper()
	tip, err := s.Tip()
	if err != nil {
		t.Fatal(err)
	}
	b := newBatch(s.db, 0)
	for h := s.Base(); h <= tip.Height; h++ {
		b.set(heightKey(blockSpace, h), block(h))
		if _, err := get(s.db, heightKey(certificateSpace, h)); err != nil {
			b.set(heightKey(certificateSpace, h), certificate(h))
		}
		hash := blockHash(h)
		b.set(hashKey(&hash), encodeHeight(h))
	}
	b.deleteRange([]byte{hashPlaceSpace}, []byte{hashPlaceSpace + 1})
	b.deleteRange([]byte{stakerSpace}, []byte{stakerSpace + 1})
	b.set(formatKey, []byte{3})
	if err := errors.Join(b.err, b.commit(pebble.Sync)); err != nil {
		t.Fatal(err)
	}
}

func TestAStoreWithWholeBlocksIsTakenOver(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := mustRun(t, fs, Options{}, 20)
	asFormat3(t, s)
	mustClose(t, s)
	s = mustOpen(t, fs, Options{Genesis: genesisHash})
	defer mustClose(t, s)
	if err := check(s); err != nil {
		t.Fatal(err)
	}
	for h := uint64(21); h <= 40; h++ {
		if err := errors.Join(commitNext(s, h), check(s)); err != nil {
			t.Fatal(err)
		}
	}
	if f, err := get(s.db, formatKey); err != nil || !bytes.Equal(f, []byte{format}) {
		t.Errorf("the format is %x (%v)", f, err)
	}
	if n := count(t, s, hashSpace); n != 20 {
		t.Errorf("%d blocks are found by their whole hashes, want 20", n)
	}
}

// Hashes may begin alike: the block that has the hash is the one that is found.
func TestABlockIsFoundByItsWholeHash(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{}, 4)
	defer mustClose(t, s)
	hash := blockHash(3)
	b := newBatch(s.db, 0)
	b.index(&hash, 2, nil) // as if that of block 2 began like it
	if err := errors.Join(b.err, b.commit(pebble.Sync)); err != nil {
		t.Fatal(err)
	}
	s.publishChanges(Tip{Height: 4, Hash: blockHash(4)}, nil, nil, nil)
	if h, err := s.HeightOf(hash); err != nil || h != 3 {
		t.Errorf("height %d (%v), want 3", h, err)
	}
	hash[31]++
	if h, err := s.HeightOf(hash); !errors.Is(err, ErrNotFound) {
		t.Errorf("height %d (%v) of a hash that no block has", h, err)
	}
}

func TestSettlingLosesNothing(t *testing.T) {
	t.Parallel()
	s := mustRun(t, vfs.NewMem(), Options{TreeBufferHeights: 1}, 20)
	defer mustClose(t, s)
	if err := s.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := check(s); err != nil {
		t.Error(err)
	}
}

func TestBlocksOfEveryVersionArePacked(t *testing.T) {
	t.Parallel()
	s := dictionary{genesis: genesisHash}
	_, b := s.pack(block(3), 3)
	for version := uint64(1); version <= chain.HeaderVersion; version++ {
		b.Header.Version = version
		raw := chain.Encode(b)
		stored, packed := s.pack(raw, 3)
		if packed == nil {
			t.Fatalf("a block of version %d is not packed", version)
		}

		got, err := s.expand(stored, 3)
		if err != nil || !bytes.Equal(got, raw) {
			t.Errorf("a block of version %d differs after packing (%v)", version, err)
		}
	}
}

func TestABlockWithANameIsPacked(t *testing.T) {
	t.Parallel()
	s := dictionary{genesis: genesisHash}
	_, b := s.pack(block(3), 3)
	name := chain.Name{Tag: chain.Tag{1}, Content: chain.Tag{2}, Deals: 1, Also: chain.LastTicket}
	nameless := chain.Tx{Kind: chain.TxTransfer, From: chain.Address{1}, To: chain.Address{2}, Amount: 1, Nonce: 1, ValidUntil: 9}
	named := nameless
	named.Nonce, named.Name = name.Tag.Ticket(), name.Encode()

	txs := []*chain.SignedTx{{Tx: nameless}, {Tx: named}}
	b.Txs = [][]byte{chain.Encode(txs[0]), chain.Encode(txs[1])}
	b.Header.Version, b.Header.TxRoot, b.Header.Results = chain.Version4, chain.MerkleRoot(b.Txs), ledger.ResultsRoot(txs)
	raw := chain.Encode(b)

	stored, packed := s.pack(raw, 3)
	if got, err := s.expand(stored, 3); packed == nil || err != nil || !bytes.Equal(got, raw) {
		t.Errorf("the block is not packed, or differs afterwards (%v)", err)
	}
}
