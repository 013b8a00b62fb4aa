package tree

import (
	"crypto/sha256"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// hashPair relies on how the standard library encodes the state of a hash. Another encoding must fail here, and not fork a chain.
func TestHashPairIsSHA256(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		prefix, left, right := rapid.Byte().Draw(t, "prefix"), rapid.Make[Hash]().Draw(t, "left"), rapid.Make[Hash]().Draw(t, "right")
		if got, want := hashPair(prefix, &left, &right), sha256.Sum256(slices.Concat([]byte{prefix}, left[:], right[:])); got != want {
			t.Fatalf("got %x, want %x", got, want)
		}
	})
}
