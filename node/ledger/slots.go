package ledger

import "github.com/posnet/posnet/node/chain"

// Slot is where the store's cache had an account when it was last seen there; 0 is unknown. The pool finds it at
// admission, and execution and the commit go there without a search.
//
// A slot is only a hint. The cache may have given it to another account since, and then searches again.
type Slot = uint32

// Party is an account that a transaction names.
type Party struct {
	Address chain.Address
	Slot    Slot
}

// AccountCache calls found for any of some accounts that exist, with exactly the values of the decided state. It may
// update the slots in some, also of the accounts that it does not report, and does so before it calls found.
type AccountCache func(some []Party, found func(i int, a Account))

// SlotReader is a [Reader] that uses the slots of an [AccountCache].
type SlotReader interface {
	Reader
	// GetAt is Get for the key of an account. The result is the same with any slot.
	GetAt(key []byte, slot Slot) ([]byte, error)
}

// ReadParty is [ReadAccount] without a search, if r is a [SlotReader] and the account is still in its slot.
func ReadParty(r Reader, p Party) (Account, error) {
	acc, _, err := findAccount(r, p)
	return acc, err
}

// read returns the encoded account, or nil if there is none.
func (p Party) read(r Reader) ([]byte, error) {
	if slots, ok := r.(SlotReader); ok {
		return slots.GetAt(AccountKey(p.Address), p.Slot)
	}
	return r.Get(AccountKey(p.Address))
}

// Admitted is a transaction that the pool has decoded, and whose signatures it has all verified.
type Admitted struct {
	Tx       *chain.SignedTx
	ID       chain.Hash
	From, To Slot
}
