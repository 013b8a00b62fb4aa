package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
)

// Reader is the decided state: the port to the store.
type Reader interface {
	// Get returns the value of key, or nil if there is none.
	Get(key []byte) ([]byte, error)
}

// Tree is the authenticated tree of the decided state: the other port to the store.
type Tree interface {
	// Apply is [tree.Flat.Apply]: it changes nothing.
	Apply(base, version tree.Version, updates []tree.Update) (tree.Hash, *tree.Delta, error)
}

// Account is the account of an address.
type Account struct {
	_       struct{} `cbor:",toarray"`
	Balance uint64   // base units
	Nonce   uint64   // of the last applied transaction; the next has one more
	Serial  uint64   // number of changes of its keys; 0: only its own key speaks for it
}

// Validator is a registered validator.
type Validator struct {
	_          struct{} `cbor:",toarray"`
	Keys       chain.ValidatorKeys
	Bonded     uint64 // base units bonded to it, by anyone
	Shares     uint64 // shares those bonds consist of; equal to Bonded until a slash
	Registered uint64 // height of its registration; 0: genesis
	JailedAt   uint64 // height at which it was jailed; 0: not jailed
	Forged     uint64 // blocks it forged
	Record     ValidatorRecord
}

// ValidatorRecord is the part of the record of a validator that version 2 added.
type ValidatorRecord struct {
	_      struct{} `cbor:",toarray"`
	Missed uint64   // rounds it lost in a row
	Barred uint64   // 1: a decision keeps it out of the set
	Due    uint64   // base units that its stakers have earned and not collected
	Earned Uint128  // by one share since version 2 began, in 1/2^64 base units
}

// Uint128 is an integer modulo 2^128.
type Uint128 struct {
	_         struct{} `cbor:",toarray"`
	High, Low uint64
}

// MarshalCBOR leaves out the fields that version 1 does not have.
func (v Validator) MarshalCBOR() ([]byte, error) {
	type all Validator
	return chain.MarshalShort(all(v), v.Record)
}

// UnmarshalCBOR reads the records of both versions.
func (v *Validator) UnmarshalCBOR(b []byte) error {
	type all Validator
	return chain.UnmarshalShort(b, (*all)(v), 7, v.Record)
}

// Bond is what one staker bonded to one validator.
type Bond struct {
	_      struct{} `cbor:",toarray"`
	Shares uint64   // worth Shares * Bonded / Validator.Shares base units
	Seen   Uint128  // what a share had earned when the staker last collected
}

// MarshalCBOR leaves out the fields that version 1 does not have.
func (b Bond) MarshalCBOR() ([]byte, error) {
	type all Bond
	return chain.MarshalShort(all(b), b.Seen)
}

// UnmarshalCBOR reads the records of both versions.
func (b *Bond) UnmarshalCBOR(raw []byte) error {
	type all Bond
	return chain.UnmarshalShort(raw, (*all)(b), 2, b.Seen)
}

// System is the part of the state that changes with every block.
type System struct {
	_      struct{} `cbor:",toarray"`
	Height uint64
	Time   uint64     // of the block, Unix milliseconds
	Seed   chain.Hash // seed(Height)
	Supply uint64     // sum of all balances and bonds, of what leaves, of what is due, and of the pot

	Protocol Protocol // zero before version 3
}

// Protocol is the part of [System] that version 3 added.
type Protocol struct {
	_       struct{} `cbor:",toarray"`
	Version uint64
	Pot     uint64 // base units that are minted and not paid out yet
}

// MarshalCBOR leaves out the field that versions 1 and 2 do not have.
func (s System) MarshalCBOR() ([]byte, error) {
	type all System
	return chain.MarshalShort(all(s), s.Protocol)
}

// UnmarshalCBOR reads the records of all versions.
func (s *System) UnmarshalCBOR(b []byte) error {
	type all System
	return chain.UnmarshalShort(b, (*all)(s), 5, s.Protocol)
}

// SetEntry is a validator set and the height it acts from.
type SetEntry struct {
	_    struct{} `cbor:",toarray"`
	From uint64
	Set  []byte // encoding of a stake.Set
}

// The keys of the state: a letter for the kind, then what identifies the value.

// AccountKey is the key of an [Account].
func AccountKey(a chain.Address) []byte {
	return append(append(make([]byte, 0, 1+len(a)), accountPrefix), a[:]...)
}

// accountPrefix is the lowest letter of all.
const accountPrefix = 'a'

// KeysKey is the key of the [chain.Keys] of an account whose serial is above 0.
func KeysKey(a chain.Address) []byte { return append([]byte{'m'}, a[:]...) }

// TicketKey is the key of a [Ticket].
func TicketKey(a chain.Address, nonce uint64) []byte { return numberedKey(TicketPrefix, a, nonce) }

// TicketPrefix begins the keys of tickets.
const TicketPrefix = 'n'

// AssetKey is the key of an [Asset].
func AssetKey(asset chain.AssetID) []byte {
	return binary.BigEndian.AppendUint64([]byte{AssetPrefix}, uint64(asset))
}

// AssetPrefix begins the keys of assets.
const AssetPrefix = 'i'

// HoldingKey is the key of a [Holding].
func HoldingKey(a chain.Address, asset chain.AssetID) []byte {
	return numberedKey(HoldingPrefix, a, uint64(asset))
}

// HoldingPrefix begins the keys of holdings.
const HoldingPrefix = 'h'

// numberedKeyBytes is the length of the keys of tickets and holdings.
const numberedKeyBytes = 1 + len(chain.Address{}) + 8

func numberedKey(prefix byte, a chain.Address, n uint64) []byte {
	key := make([]byte, 0, numberedKeyBytes)
	key = append(append(key, prefix), a[:]...)
	return binary.BigEndian.AppendUint64(key, n)
}

// ValidatorKey is the key of a [Validator].
func ValidatorKey(a chain.Address) []byte { return append([]byte{'v'}, a[:]...) }

// BondKey is the key of a [Bond]: BondPrefix ‖ validator ‖ staker.
func BondKey(validator, staker chain.Address) []byte {
	return append(append([]byte{BondPrefix}, validator[:]...), staker[:]...)
}

// BondPrefix begins the keys of bonds, the longest of all.
const BondPrefix = 'b'

// OwnerKey is the key of the validator address that registered a public key.
func OwnerKey(k chain.PublicKey) []byte { return append([]byte{'k'}, k[:]...) }

// SystemKey is the key of the [System] value.
func SystemKey() []byte { return []byte{'s'} }

// SetsKey is the key of the list of [SetEntry]: the current set and those to come.
func SetsKey() []byte { return []byte{'t'} }

// ParamsKey is the key of the parameters, a [chain.Params].
func ParamsKey() []byte { return []byte{'p'} }

// UnbondingKey is the key of the [Unbonding] value, and LeavingKey that of the entry n of its queue.
func UnbondingKey() []byte { return []byte{'q'} }

// UnbondingEntryKey is the key of a [UnbondingEntry].
func UnbondingEntryKey(n uint64) []byte {
	return append([]byte{UnbondingEntryPrefix}, chain.Uint64(n)...)
}

// UnbondingEntryPrefix begins the keys of stake that leaves or has left.
const UnbondingEntryPrefix = 'u'

// BallotsKey is the key of the list of [Ballot].
func BallotsKey() []byte { return []byte{'d'} }

// LocalPrefix is the first letter of node-local keys: values in the database that are in no tree and no root, and that no other node
// gets. Every key of the state begins with a lower letter.
const LocalPrefix = 'x'

// MaxKeyBytes and maxValueBytes bound the keys of the state and its values.
const (
	MaxKeyBytes   = 1 + 32 + 32
	maxValueBytes = 8 << 20
)

// Load reads a value of the state into v and reports whether it is there.
func Load(r Reader, key []byte, v any) (bool, error) {
	return loadInto(r, key, func() any { return v })
}

// loadInto is [Load], and asks for the destination only if there is a value.
func loadInto(r Reader, key []byte, destination func() any) (bool, error) {
	b, err := r.Get(key)
	if err != nil {
		return false, fmt.Errorf("read state %q: %w", key[:1], err)
	}
	if b == nil {
		return false, nil
	}
	if err := chain.Decode(b, destination(), maxValueBytes); err != nil {
		return false, fmt.Errorf("read state %q: %w", key[:1], err)
	}
	return true, nil
}

// ReadAccount is the account of an address; an unknown one is empty.
func ReadAccount(r Reader, a chain.Address) (Account, error) {
	return ReadAccountAt(r, a, 0)
}

// findAccount is [ReadAccountAt], and reports whether there is such an account.
func findAccount(r Reader, a chain.Address, slot Slot) (acc Account, found bool, err error) {
	b, err := getAt(r, AccountKey(a), slot)
	if err != nil {
		return Account{}, false, fmt.Errorf("read account %s: %w", a, err)
	}
	if b == nil {
		return Account{}, false, nil
	}
	if !acc.Decode(b) {
		return Account{}, false, fmt.Errorf("read account %s: %w: %x is none", a, chain.ErrEncoding, b)
	}
	return acc, true, nil
}

// maxAccountBytes is the longest encoding of an account.
const maxAccountBytes = 1 + 9 + 9 + 9

// encode appends the canonical encoding, by hand: two accounts change with every transfer.
func (a *Account) encode(dst []byte) []byte {
	if a.Serial == 0 {
		return chain.AppendUint(chain.AppendUint(chain.AppendArray(dst, 2), a.Balance), a.Nonce)
	}
	dst = chain.AppendUint(chain.AppendUint(chain.AppendArray(dst, 3), a.Balance), a.Nonce)
	return chain.AppendUint(dst, a.Serial)
}

// MarshalCBOR leaves out a serial of 0.
func (a Account) MarshalCBOR() ([]byte, error) { return a.encode(nil), nil }

// UnmarshalCBOR reads the records of all versions.
func (a *Account) UnmarshalCBOR(b []byte) error {
	if !a.Decode(b) {
		return errors.New("not an account")
	}
	return nil
}

// Decode reads the canonical encoding, and reports whether it is one.
func (a *Account) Decode(b []byte) bool {
	n, b, err := chain.CutArray(b)
	if err != nil || n != 2 && n != 3 {
		return false
	}
	a.Balance, b, err = chain.CutUint(b)
	if err != nil {
		return false
	}
	a.Nonce, b, err = chain.CutUint(b)
	if err != nil {
		return false
	}
	if n == 2 {
		a.Serial = 0
		return len(b) == 0
	}
	a.Serial, b, err = chain.CutUint(b)
	return err == nil && len(b) == 0 && a.Serial != 0
}
