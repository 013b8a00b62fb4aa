package httpapi

import (
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// NoAsset means that there is no asset of a name or a number. It is [ErrNotFound].
type NoAsset struct {
	Other string // the ID of the asset that was issued at this height and index; "" if there is none
}

// Error names the asset that has the height and index, if there is one.
func (e NoAsset) Error() string {
	if e.Other == "" {
		return "there is no such asset"
	}
	return "the name is wrong: the asset with this height and index is " + e.Other
}

// Unwrap gives ErrNotFound.
func (NoAsset) Unwrap() error { return ErrNotFound }

// Ticket is the state of an account's ticket at a height.
type Ticket struct {
	Height  uint64
	UsedBy  *UsedBy // nil: it is unused
	Pending *Tx     // that waits with the unused ticket; nil: none
	Proof   *api.AccountProof
	// CollisionProof is that of the name's own record, if Proof shows the record of another name.
	CollisionProof *api.AccountProof
}

// UsedBy is the record of a used ticket.
type UsedBy struct {
	ledger.Ticket
	Tx *Tx // nil: this node does not have its block, or its nonce is not the ticket in question
}
