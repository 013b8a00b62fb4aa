package archivetest

import (
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/node/chain"
)

// Identity derives an identity of age from a name. Package age reads one only from its text, which is Bech32 (BIP 173).
func Identity(t testing.TB, name string) *age.X25519Identity {
	t.Helper()
	const prefix, alphabet = "age-secret-key-", "qpzry9x8gf2tvdw0s3jn54khce6mua7l"

	// 52 digits of 5 bits hold the 256 bits of a key, and end with 4 zeros.
	first, second := chain.Sum([]byte(name)), chain.Sum([]byte(name+", continued"))
	digits := slices.Concat(first[:], second[:20])
	for i := range digits {
		digits[i] &= 31
	}
	digits[51] &= 16

	text := prefix + "1"
	for _, digit := range append(digits, checksum(prefix, digits)...) {
		text += string(alphabet[digit])
	}
	identity, err := age.ParseX25519Identity(strings.ToUpper(text))
	if err != nil {
		t.Fatal(err)
	}
	return identity
}

// checksum returns the last six digits of a Bech32 text.
func checksum(prefix string, digits []byte) (last []byte) {
	sum := uint32(1)
	add := func(digit byte) {
		top := sum >> 25
		sum = sum&(1<<25-1)<<5 ^ uint32(digit)
		for bit, term := range []uint32{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3} {
			sum ^= term * (top >> bit & 1)
		}
	}

	for _, letter := range []byte(prefix) {
		add(letter >> 5)
	}
	add(0)
	for _, letter := range []byte(prefix) {
		add(letter & 31)
	}
	for _, digit := range digits {
		add(digit)
	}
	for range 6 {
		add(0)
	}

	for shift := 25; shift >= 0; shift -= 5 {
		last = append(last, byte((sum^1)>>shift&31))
	}
	return last
}
