package chain

import (
	"errors"
	"fmt"

	"github.com/btcsuite/btcd/btcutil/bech32"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// AddressPrefix is the human-readable part of an address (BIP 173).
const AddressPrefix = "pos"

// Address names an account: it IS the account's 32-byte Ed25519 public key,
// so its signatures can be checked with nothing else. A validator is named
// by the address of the account that registered it.
type Address [32]byte

// IsZero reports whether the address is missing.
func (a Address) IsZero() bool { return a == Address{} }

// String is the bech32m form (BIP 350), `pos1…`.
func (a Address) String() string {
	five := must(bech32.ConvertBits(a[:], 8, 5, true)) // 8 to 5 with padding takes any bytes
	return must(bech32.EncodeM(AddressPrefix, five))   // five has only 5-bit values
}

// ParseAddress reads the bech32m form, pasted with or without white space. Its
// checksum detects every mistyped character.
func ParseAddress(s string) (Address, error) {
	s = textfile.StripWhitespace(s)
	if len(s) > maxTextBytes {
		return Address{}, fmt.Errorf("%s is not an address: it is too long", textfile.Quote(s))
	}
	prefix, five, version, err := bech32.DecodeGeneric(s)
	if err != nil {
		return Address{}, fmt.Errorf("%s is not an address: %s", textfile.Quote(s), explainBech32(err))
	}
	if prefix != AddressPrefix || version != bech32.VersionM {
		return Address{}, fmt.Errorf("%s is not an address: it must be bech32m and start with %s1", textfile.Quote(s), AddressPrefix)
	}
	raw, err := bech32.ConvertBits(five, 5, 8, false)
	if err != nil {
		return Address{}, fmt.Errorf("%s is not an address: %w", textfile.Quote(s), err)
	}
	if len(raw) != len(Address{}) {
		return Address{}, fmt.Errorf("%s is not an address: it holds %d bytes, not %d", textfile.Quote(s), len(raw), len(Address{}))
	}
	return Address(raw), nil
}

// explainBech32 describes the mistake, and never gives the checksum that would be right:
// with it the text would be an address to which no one has the key.
func explainBech32(err error) string {
	if errors.As(err, new(bech32.ErrInvalidChecksum)) {
		return "a character of it is wrong or missing; copy it again from where it comes from"
	}
	if letter, ok := errors.AsType[bech32.ErrNonCharsetChar](err); ok {
		return fmt.Sprintf("no address has the character %q", rune(letter))
	}
	return "it must be " + AddressPrefix + "1 and 58 letters and digits"
}

// maxTextBytes is longer than any valid address, amount or word.
const maxTextBytes = 128

// MarshalText writes the bech32m form.
func (a Address) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalText reads the bech32m form.
func (a *Address) UnmarshalText(b []byte) error {
	v, err := ParseAddress(string(b))
	if err != nil {
		return err
	}
	*a = v
	return nil
}
