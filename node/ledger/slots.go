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
// update their slots in some, and does so before it calls found.
type AccountCache func(some []Party, found func(i int, a Account))

// Admitted is a transaction that the pool has decoded, and whose signatures it has all verified.
type Admitted struct {
	Tx       *chain.SignedTx
	ID       chain.Hash
	From, To Slot
}
