package tree

import "crypto/sha256"

// Hash is a 32-byte SHA-256 output: a key, the hash of a value, or the hash of
// a subtree.
type Hash = [32]byte

// Empty is the hash of a subtree without leaves, and the root of an empty tree.
var Empty Hash

const (
	leafPrefix  = 0x00
	innerPrefix = 0x01
)

func hashLeaf(key, valueHash *Hash) Hash { return hashPair(leafPrefix, key, valueHash) }
func hashInner(left, right *Hash) Hash   { return hashPair(innerPrefix, left, right) }

// hashPair is SHA-256(prefix ‖ left ‖ right). The state of SHA-256 after a padded message is its hash (FIPS 180-4, 5.1.1 and 6.2.2), and
// padding these 520 bits here takes a quarter less time than [sha256.Sum256].
func hashPair(prefix byte, left, right *Hash) Hash {
	padded := [2 * sha256.BlockSize]byte{0: prefix, 65: 0x80, 126: 520 >> 8, 127: 520 & 0xff}
	*(*Hash)(padded[1:]), *(*Hash)(padded[33:]) = *left, *right
	h := sha256.New()
	h.Write(padded[:])
	state, _ := h.(binaryAppender).AppendBinary(make([]byte, 0, 128)) // never fails
	return Hash(state[len("sha\x03"):])
}

type binaryAppender interface{ AppendBinary([]byte) ([]byte, error) }

// bit returns bit i of key, the most significant bit of the first byte being 0.
func bit(key *Hash, i int) byte {
	return key[i>>3] >> (7 - i&7) & 1
}

// nibble returns nibble i of key, the high half of the first byte being 0.
func nibble(key *Hash, i int) int {
	if i&1 == 0 {
		return int(key[i>>1] >> 4)
	}
	return int(key[i>>1] & 0x0f)
}
