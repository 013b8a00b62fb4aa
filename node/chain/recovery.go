package chain

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
)

// Limits of a [Recovery].
const (
	MaxRecoveryBytes = 512 << 10
	// MaxRecoveryRound bounds the first round, because timeouts and the tolerance for clocks grow with it.
	MaxRecoveryRound = 4096
	// MinRecoveryRound avoids rounds 0 and 1, which have drafts and count absence.
	MinRecoveryRound = 2
	// MaxRecoverySkip is how many empty blocks may follow the record's block.
	MaxRecoverySkip = 10_000_000
	// MaxRecoveryReason is in bytes.
	MaxRecoveryReason = 500
	// MaxReplacedRecoveries is how many records one record may replace.
	MaxReplacedRecoveries = 24

	maxRecoveryHeight = 1 << 47
)

// Recovery is a record that replaces the validators of a halted chain. It counts only for those who have adopted it.
// Section 19 of docs/protocol.md specifies it.
type Recovery struct {
	_        struct{} `cbor:",toarray"`
	Genesis  Hash     `json:"genesisHash"`
	Previous Hash     `json:"previous"`           // fingerprint of the record that this one follows; zero: none
	Replaces []Hash   `json:"replaces,omitempty"` // fingerprints of adopted records that will never be in the chain

	Height  uint64       `json:"height"`            // at which the chain has halted
	Parent  Hash         `json:"parent"`            // hash of the last final block, which is below Height
	Carried *Certificate `json:"carried,omitempty"` // prevotes for a block of Height that may be final; nil: none
	Round   uint64       `json:"round"`             // in which the members begin to vote

	AcceptLoss bool   `json:"acceptLoss"` // blocks from Height on may have been final, and are lost
	EmptyUntil uint64 `json:"emptyUntil"` // blocks from the record's up to this height have no transactions

	Members []RecoveryValidator `json:"members"`           // that continue the chain
	Removed []RecoveryValidator `json:"removed,omitempty"` // that are barred
	Heirs   []Heir              `json:"heirs,omitempty"`   // members that are new; the others are survivors
	Reason  string              `json:"reason"`
}

// RecoveryValidator is a validator with its weight in the halted set.
type RecoveryValidator struct {
	_       struct{}      `cbor:",toarray"`
	Address Address       `json:"address"`
	Keys    ValidatorKeys `json:"keys"`
	Stake   uint64        `json:"stake,string"` // base units
}

// Heir is a new validator that takes over all bonds of a lost one.
type Heir struct {
	_       struct{}  `cbor:",toarray"`
	Address Address   `json:"address"`
	Lost    Address   `json:"lost"`
	Stakers Addresses `json:"stakers,omitempty"` // of those bonds
}

// Addresses is a list that is encoded as one byte string, so that it may be long.
type Addresses []Address

// MarshalCBOR concatenates the addresses.
func (list Addresses) MarshalCBOR() ([]byte, error) {
	all := make([]byte, 0, len(list)*len(Address{}))
	for _, a := range list {
		all = append(all, a[:]...)
	}
	return AppendBytes(nil, all), nil
}

// UnmarshalCBOR splits a byte string into addresses.
func (list *Addresses) UnmarshalCBOR(b []byte) error {
	all, rest, err := CutBytes(b, MaxRecoveryBytes)
	if err != nil || len(rest) > 0 || len(all)%len(Address{}) != 0 {
		return errors.New("not a list of addresses")
	}
	*list = make(Addresses, 0, len(all)/len(Address{}))
	for one := range slices.Chunk(all, len(Address{})) {
		*list = append(*list, Address(one))
	}
	return nil
}

// Compare orders hashes by their bytes.
func (h Hash) Compare(other Hash) int { return bytes.Compare(h[:], other[:]) }

// Fingerprint identifies the record, and through it all earlier ones. Owners compare it before they adopt the record.
func (r *Recovery) Fingerprint() Hash { return Sum([]byte("posnet/recovery/v1"), Encode(r)) }

// BlockHeight is the height of the block that contains the record.
func (r *Recovery) BlockHeight() uint64 {
	if r.Carried != nil {
		return r.Height + 1
	}
	return r.Height
}

// Governs reports whether the members vote on a height under this record.
func (r *Recovery) Governs(height uint64) bool {
	return r.Height <= height && height <= r.BlockHeight()
}

// Carries reports whether the record names the block of a height.
func (r *Recovery) Carries(height uint64) bool { return r.Carried != nil && r.Height == height }

// DecodeRecovery reads a record, and checks it with [Recovery.Check].
func DecodeRecovery(b []byte) (*Recovery, error) {
	var r Recovery
	if err := Decode(b, &r, MaxRecoveryBytes); err != nil {
		return nil, fmt.Errorf("read recovery record: %w", err)
	}
	if err := r.Check(); err != nil {
		return nil, err
	}
	return &r, nil
}

// Recovery returns the record that a final block contains, or nil. The block then has no other evidence.
func (b *Block) Recovery() *Recovery {
	if len(b.Evidence) != 1 {
		return nil
	}
	r, _ := DecodeRecovery(b.Evidence[0]) // otherwise it is evidence of an offence
	return r
}
