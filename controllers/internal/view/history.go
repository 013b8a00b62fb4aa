package view

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/node/chain"
)

// ValidatorRecord is a validator that a pod of the network runs, or has run.
type ValidatorRecord struct {
	Ordinal int32         `json:"ordinal"`
	Address chain.Address `json:"address"`
	// Claim is the volume claim that held its keys; empty if that is unknown.
	Claim types.UID `json:"claim,omitempty"`
	// Volume is the PersistentVolume of that claim; empty if that is unknown.
	Volume string `json:"volume,omitempty"`
	// Lost means that its pod has other keys now, or a new volume.
	Lost bool `json:"lost,omitempty"`
	// Refills are the last transfers of fees to its account, the oldest first.
	Refills []Refill `json:"refills,omitempty"`
}

// History is stored in an annotation of the genesis ConfigMap, which outlives the PoSNetwork and is part of each
// backup. Without it, a lost validator on a shared chain would count as another owner's, and keep its stake.
type History []ValidatorRecord

// Of is the record of an address; the zero value if there is none.
func (h History) Of(a chain.Address) ValidatorRecord {
	return lists.Find(h, func(one ValidatorRecord) bool { return one.Address == a })
}

// With is a new history in which a record replaces the one of its address, or is the last.
func (h History) With(record ValidatorRecord) History {
	next := slices.Clone(h)
	i := slices.IndexFunc(next, func(one ValidatorRecord) bool { return one.Address == record.Address })
	if i < 0 {
		return append(next, record)
	}
	next[i] = record
	return next
}

// Refill is a transfer of fees to a pod's account.
type Refill struct {
	Time int64 `json:"time"` // Unix seconds
	// Nonce is that of the pod's account then. While it is the same, the account has spent nothing: if it is still empty,
	// the transfer has not arrived, and sending it again is the same refill.
	Nonce uint64 `json:"nonce"`
}
