package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
)

// Every key begins with one of these bytes. Heights are 8 bytes big-endian.
const (
	metaSpace        = 0x00 // name -> see below
	blockSpace       = 0x01 // height -> block, as it is or packed
	certificateSpace = 0x02 // height -> certificate, of the tip and where the next block is not packed
	hashSpace        = 0x03 // block hash -> height; of blocks that format 3 wrote
	stateSpace       = 0x05 // the ledger's key -> value at the tip
	treeSpace        = 0x06 // tree.NodeKey -> node
	staleSpace       = 0x07 // tree.AppendStaleIndexKey -> tree.AppendStale
	changedSpace     = 0x08 // height -> appendChanged, of the heights whose tree is not written yet
	placeSpace       = 0x09 // [Place] of a transaction -> nothing
	hashPlaceSpace   = 0x0a // [Place] of a block, without the index -> nothing
	nameSpace        = 0x0b // number, as a height -> 32 bytes that many blocks have
	stakerSpace      = 0x0c // staker, and staker ‖ validator -> nothing; see [batch.stakers]
	sentSpace        = 0x0d // [Place] of a transaction, by its sender -> nothing
	receivedSpace    = 0x0e // the same, by the receiver of a payment
	leaverSpace      = 0x0f // staker ‖ number in the queue of unbonding stake -> nothing; see [batch.leaving]
	payoutSpace      = 0x10 // height -> ledger.Payouts
	stakedSpace      = 0x11 // [Place] of a payout for stake, by its receiver -> nothing
	forgedSpace      = 0x12 // the same, of a payout to the forger

	// From protocol version 3 on; see [Direction].
	ticketSpace = 0x13 // [Place] of a transaction of an earlier kind with a ticket, by its sender -> nothing
	dealtSpace  = 0x14 // [Place] of a transaction of a new kind with an ordinary nonce, by its sender -> nothing
	gaveSpace   = 0x15 // the same with any nonce, by those who give in it
	gotSpace    = 0x16 // the same, by those who receive in it
	movedSpace  = 0x17 // the same, by asset

	checkpointSpace = 0x18 // the ledger's key ‖ height -> its value then, or nothing; see [Checkpoint]
)

// format is the layout that this package writes. Those from oldestFormat on open too; all others are refused.
// In format 3 no block was packed, every block had a certificate record, and blocks were indexed by their whole hashes. Up to format 4
// there was no index of bonds by staker: [Store.indexStakers] makes it, and everything else is read as it was written.
const (
	format       = 5
	oldestFormat = 3
)

var (
	formatKey      = metaKey("format")       // format, one byte, and perhaps privateMark and recoveredMark
	genesisHashKey = metaKey("genesis-hash") // 32 bytes
	genesisKey     = metaKey("genesis")      // the genesis as the caller gave it
	tipKey         = metaKey("tip")          // height ‖ block hash
	writtenKey     = metaKey("written")      // the newest complete version of the tree, 8 bytes
	baseKey        = metaKey("base")         // the first height whose block is stored; missing: 1
	accountTxsKey  = metaKey("account-txs")  // up to which height accounts are indexed; missing: not at all
	recordsKey     = metaKey("records")      // height ‖ number of records in its state; optional, see [recordCount]
	payoutsFromKey = metaKey("payouts-from") // the first height with payouts, if the tip has some; otherwise no height has any
	recoveriesKey  = metaKey("recoveries")   // the adopted recovery records as the caller gave them; missing: none
)

// encodeFormat is the value of formatKey. A release refuses marks that it does not know.
func encodeFormat(version byte, private, recovered bool) []byte {
	value := []byte{version}
	if private {
		value = append(value, privateMark)
	}
	if recovered {
		value = append(value, recoveredMark)
	}
	return value
}

func hasMark(format []byte, mark byte) bool {
	return len(format) > 0 && slices.Contains(format[1:], mark)
}

func metaKey(name string) []byte { return append([]byte{metaSpace}, name...) }

func heightKey(space byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{space}, height)
}

// encodeHeight is a height as a value.
func encodeHeight(height uint64) []byte { return binary.BigEndian.AppendUint64(nil, height) }

func decodeHeight(b []byte) (uint64, error) {
	if len(b) != 8 {
		return 0, fmt.Errorf("height of %d bytes: %w", len(b), ErrCorrupt)
	}
	return binary.BigEndian.Uint64(b), nil
}

func hashKey(hash *chain.Hash) []byte { return append([]byte{hashSpace}, hash[:]...) }

func appendStateKey(dst, key []byte) []byte { return append(append(dst, stateSpace), key...) }

func appendTreeKey(dst []byte, key tree.NodeKey) []byte { return key.AppendTo(append(dst, treeSpace)) }

func appendStaleKey(dst []byte, since tree.Version, chunk uint32) []byte {
	return tree.AppendStaleIndexKey(append(dst, staleSpace), since, chunk)
}

func encodeTip(t Tip) []byte { return append(encodeHeight(t.Height), t.Hash[:]...) }

func decodeTip(b []byte) (Tip, error) {
	if len(b) != 8+32 {
		return Tip{}, fmt.Errorf("tip record of %d bytes: %w", len(b), ErrCorrupt)
	}
	return Tip{Height: binary.BigEndian.Uint64(b), Hash: chain.Hash(b[8:])}, nil
}

// TxLocation is the place of a transaction: the height of its block, and its index there, from 0.
type TxLocation struct {
	Height uint64
	Index  uint32
}

// position is a number that ascends with the chain.
func (l TxLocation) position() uint64 { return l.Height<<16 | uint64(l.Index) }

func locationAt(position uint64) TxLocation {
	return TxLocation{Height: position >> 16, Index: uint32(position & 0xffff)}
}

// Compare orders transactions as the chain does.
func (l TxLocation) Compare(other TxLocation) int { return cmp.Compare(l.position(), other.position()) }

// Middle is a location between two, and the first one if there is none.
func (l TxLocation) Middle(to TxLocation) TxLocation {
	return locationAt(l.position() + (to.position()-l.position())/2)
}

// Place is an index entry, all of it in the key: its space ‖ the first 8 bytes of an id, a hash or an address ‖ height, 6 bytes ‖ index,
// 2 bytes. Ids come in no order, so that compactions rewrite each entry many times, and this is a third of the whole id with a value.
// Those that begin alike have an entry each, or share one: the reader compares them.
type Place [1 + placePrefix + 8]byte

const (
	placePrefix   = 8
	hashPlaceSize = 1 + placePrefix + 6 // of a block: without the index
)

func placeOf(space byte, id *[32]byte, at TxLocation) (p Place) {
	p[0] = space
	copy(p[1:], id[:placePrefix])
	binary.BigEndian.PutUint64(p[1+placePrefix:], at.position())
	return p
}

// hashPlace is the index entry of a block.
func hashPlace(hash *chain.Hash, height uint64) []byte {
	p := placeOf(hashPlaceSpace, (*[32]byte)(hash), TxLocation{Height: height})
	return p[:hashPlaceSize]
}

// txPlaces are the index entries of a block's transactions.
func txPlaces(ids []chain.Hash, height uint64) []Place {
	places := make([]Place, len(ids))
	for i := range ids {
		places[i] = placeOf(placeSpace, (*[32]byte)(&ids[i]), TxLocation{Height: height, Index: uint32(i)})
	}
	return places
}

// Location is where the entry leads.
func (p Place) Location() TxLocation { return locationAt(binary.BigEndian.Uint64(p[1+placePrefix:])) }

// Compare orders entries as the store does.
func (p Place) Compare(other Place) int {
	const half = 1 + 8 // two numbers are compared faster than so many bytes
	if c := cmp.Compare(p[0], other[0]); c != 0 {
		return c
	}
	if c := cmp.Compare(binary.BigEndian.Uint64(p[1:half]), binary.BigEndian.Uint64(other[1:half])); c != 0 {
		return c
	}
	return cmp.Compare(binary.BigEndian.Uint64(p[half:]), binary.BigEndian.Uint64(other[half:]))
}

// SortedPlaces returns the entries of all lists in ascending order. Entries begin with a hash, so their first bits spread them evenly over
// buckets, which leaves few comparisons.
func SortedPlaces(lists ...[]Place) []Place {
	n, lastSpace := 0, byte(0)
	for _, list := range lists {
		n += len(list)
		for i := range list {
			lastSpace = max(lastSpace, list[i][0])
		}
	}
	hashBits := min(bits.Len(uint(n/16)), 14)
	bucket := func(p *Place) uint32 { return binary.BigEndian.Uint32(p[:]) >> (24 - hashBits) }
	next := make([]int32, (int(lastSpace)+1)<<hashBits+1) // where the next entry of each bucket goes
	for _, list := range lists {
		for i := range list {
			next[bucket(&list[i])+1]++
		}
	}
	for b := 1; b < len(next); b++ {
		next[b] += next[b-1]
	}
	sorted := make([]Place, n)
	for _, list := range lists {
		for i := range list {
			at := &next[bucket(&list[i])]
			sorted[*at] = list[i]
			*at++
		}
	}
	begin := int32(0)
	for _, end := range next {
		if end-begin > 1 {
			slices.SortFunc(sorted[begin:end], Place.Compare)
		}
		begin = end
	}
	return sorted
}

// decodeTxLocation returns where the key of a [Place] leads.
func decodeTxLocation(key []byte) (TxLocation, error) {
	var p Place
	if len(key) == len(p) || len(key) == hashPlaceSize {
		copy(p[:], key)
		if at := p.Location(); at.Index < chain.MaxBlockTxs {
			return at, nil
		}
	}
	return TxLocation{}, fmt.Errorf("index entry %x: %w", key, ErrCorrupt)
}
