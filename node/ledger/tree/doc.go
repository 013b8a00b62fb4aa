// Package tree is an authenticated sparse Merkle tree that is updated once per
// block, in one batch. It commits to a set of (key, value hash) pairs with one
// 32-byte root, proves that a key is or is not in the set, and returns which
// stored nodes a batch made and which it made stale, so that a store can keep
// recent versions and prune older ones.
//
// # The root
//
// The root is a function of the set alone; how nodes are stored has no part in
// it. Keys and value hashes are 32 bytes; keys should be outputs of a hash, so
// that the tree stays shallow. Read the bits of a key from the most significant
// bit of its first byte, and let S be the pairs whose keys begin with the bits
// of one position (at the top: all of them). The hash of that position is
//
//	32 zero bytes                                   if S is empty
//	SHA-256(0x00 ‖ key ‖ valueHash)                 if S holds exactly one pair
//	SHA-256(0x01 ‖ hash(next bit 0) ‖ hash(next bit 1))   otherwise
//
// so a subtree that holds exactly one leaf IS that leaf. This is the compact
// sparse Merkle rule of Diem (Z. Gao, Y. Hu, Q. Wu, "Jellyfish Merkle Tree",
// 2021). The prefixes 0x00 and 0x01 keep a leaf from ever being read as a node.
//
// # The stored nodes
//
// Four levels of bits make one stored node with up to 16 children. A node is
// stored under the version (block height) that made it and the path of nibbles
// that leads to it, and is never changed afterwards: a batch only adds nodes,
// under keys higher than all before them, which is the cheapest thing to ask of
// a log-structured store. The root node is stored at every version, changed or
// not, so a version is found by its number alone.
//
// Two things differ from the paper. Leaves live inside the node above them
// instead of in records of their own, which halves the records written. And a
// node keeps the hashes of its four quarters, so that changing one child of a
// full node costs six hashes instead of fifteen.
//
// # In memory
//
// A [Flat] holds the newest version as a binary tree in two arrays, of forks and of leaves, which are changed in place.
// A batch therefore hashes each changed position once, and leaves almost nothing to the garbage collector. Only a part
// of the tree need be in memory: a link can name a stored node instead, which is loaded when a batch passes through it.
//
// # Use
//
// [Flat.Apply] computes a [Delta] and changes nothing. Several may be computed over one base (rival proposals of one
// height), and [Flat.Commit] applies one of them. From time to time the caller stores the nodes of [Flat.Since], after
// which [Flat.Evict] may release them. It remembers Change.Stale until the version before is no longer needed.
package tree
