package chain

import (
	"fmt"
	"slices"
)

// MaxKeys caps the keys of an account.
const MaxKeys = 8

// Keys are the keys that speak for an account, and how many of them must approve: 1 ≤ Pay ≤ Admin ≤ len(Keys). A key is written as the
// address that it would have.
type Keys struct {
	_     struct{}  `cbor:",toarray"`
	Pay   uint64    `json:"pay"`   // to spend and to change stake
	Admin uint64    `json:"admin"` // to register, decide, issue, mint, freeze, take and replace the keys
	Keys  []Address `json:"keys"`  // ascending
}

// OwnKeys are the keys of an account that has never changed them.
func OwnKeys(account Address) Keys { return Keys{Pay: 1, Admin: 1, Keys: []Address{account}} }

// NewKeys sorts a copy of the keys, and checks the result.
func NewKeys(pay, admin uint64, keys ...Address) (Keys, error) {
	k := Keys{Pay: pay, Admin: admin, Keys: slices.SortedFunc(slices.Values(keys), Address.Compare)}
	return k, k.Check()
}

// Has reports whether a key is listed.
func (k Keys) Has(key Address) bool { return slices.Contains(k.Keys, key) }

// Threshold is how many keys must approve at a level.
func (k Keys) Threshold(level Level) uint64 {
	if level == LevelAdmin {
		return k.Admin
	}
	return k.Pay
}

// Check refuses keys that no account can have. Whether each is usable is for package keys to say.
func (k Keys) Check() error {
	if len(k.Keys) == 0 || len(k.Keys) > MaxKeys {
		return fmt.Errorf("an account has 1 to %d keys, not %d", MaxKeys, len(k.Keys))
	}
	if k.Pay == 0 || k.Pay > k.Admin || k.Admin > uint64(len(k.Keys)) {
		return fmt.Errorf("pay is %d and admin is %d: they must be 1 <= pay <= admin <= %d, the number of keys", k.Pay, k.Admin, len(k.Keys))
	}

	for i := 1; i < len(k.Keys); i++ {
		switch order := k.Keys[i-1].Compare(k.Keys[i]); {
		case order == 0:
			return fmt.Errorf("key %s is listed twice", k.Keys[i])
		case order > 0:
			return fmt.Errorf("key %s is out of order: keys ascend by their bytes", k.Keys[i])
		}
	}
	return nil
}

// KeysChange is the payload of a transaction of kind keys.
type KeysChange struct {
	_      struct{} `cbor:",toarray"`
	Serial uint64   `json:"serial"` // the account's serial plus 1, so that an abandoned change cannot be sent after a later one
	Keys   Keys     `json:"keys"`
}

// KeysPayload is the payload of a transaction of kind keys. It does not validate: see [NewKeys].
func KeysPayload(serial uint64, keys Keys) []byte {
	return Encode(&KeysChange{Serial: serial, Keys: keys})
}

// KeysChange reads and checks the payload of a transaction of kind keys.
func (t *Tx) KeysChange() (KeysChange, error) {
	var change KeysChange
	if err := Decode(t.Payload, &change, maxPayloadBytes); err != nil {
		return KeysChange{}, t.badPayload(err)
	}
	if err := change.Keys.Check(); err != nil {
		return KeysChange{}, err
	}
	return change, nil
}
