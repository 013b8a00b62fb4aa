package ledger

import "github.com/posnet/posnet/node/chain"

// Slot is where the store's cache had an account or a holding when it was last seen there; 0 is unknown. The pool finds it
// at admission, and execution and the commit go there without a search.
//
// A slot is only a hint. The cache may have given it to another key since, and then searches again.
type Slot = uint32

// Party is an account that a transaction names, or one of its holdings.
type Party struct {
	Address chain.Address
	Asset   chain.AssetID // of the holding; POS stands for the account itself
	Slot    Slot
}

// PartyCache calls found for any of some parties that exist in the decided state: with exactly the account of that state,
// or with a zero one for a holding. It may update the slots in some, also of the parties that it does not report, and does so
// before it calls found.
type PartyCache func(some []Party, found func(i int, a Account))

// SlotReader is a [Reader] that uses the slots of a [PartyCache].
type SlotReader interface {
	Reader
	// GetAt is Get for a key that was last seen in a slot. The result is the same with any slot.
	GetAt(key []byte, slot Slot) ([]byte, error)
}

// getAt reads a key, without a search if r is a [SlotReader] and the key is still in its slot.
func getAt(r Reader, key []byte, slot Slot) ([]byte, error) {
	if slots, ok := r.(SlotReader); ok {
		return slots.GetAt(key, slot)
	}
	return r.Get(key)
}

// ReadAccountAt is [ReadAccount] for an account that was last seen in a slot.
func ReadAccountAt(r Reader, a chain.Address, slot Slot) (Account, error) {
	acc, _, err := findAccount(r, a, slot)
	return acc, err
}

// WithSlots returns a reader of the same state as r that reads the parties from their slots. It is for one goroutine.
func WithSlots(r Reader, parties []Party) Reader {
	return &partyReader{state: r, slots: slotList{parties: parties}}
}

type partyReader struct {
	state Reader
	slots slotList
}

// Get implements [Reader].
func (r *partyReader) Get(key []byte) ([]byte, error) {
	return getAt(r.state, key, r.slots.ofKey(key))
}

// SlotAmong returns the slot of an account or a holding, or 0 if it is not one of the parties.
func SlotAmong(parties []Party, a chain.Address, asset chain.AssetID) Slot {
	slots := slotList{parties: parties}
	return slots.of(a, asset)
}

// slotList has the slots of the parties of one transaction.
type slotList struct {
	parties []Party
	last    int // the party that was asked for last
}

// of returns the slot of an account or a holding, or 0. It begins at the last match, because a deal goes through its
// receivers in their order.
func (l *slotList) of(a chain.Address, asset chain.AssetID) Slot {
	for range l.parties {
		if l.last >= len(l.parties) {
			l.last = 0
		}
		if p := &l.parties[l.last]; p.Asset == asset && p.Address == a {
			return p.Slot
		}
		l.last++
	}
	return 0
}

// ofKey returns the slot of any key of the state, or 0.
func (l *slotList) ofKey(key []byte) Slot {
	if a, ok := accountOf(key); ok {
		return l.of(a, chain.POS)
	}
	if a, asset, ok := holdingOf(key); ok {
		return l.of(a, asset)
	}
	return 0
}

// Admitted is a transaction that the pool has decoded, and whose signatures it has all verified.
type Admitted struct {
	Tx       *chain.SignedTx
	ID       chain.Hash
	From, To Slot
	Others   []Party // its other accounts and its holdings; read-only
	Claims   []Claim // its [Claims], or nil if they are not kept; read-only
}
