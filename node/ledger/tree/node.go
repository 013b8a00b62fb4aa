package tree

import "math/bits"

// kind is the form of a subtree. The compact rule looks at
// nothing else: one leaf stays a leaf however deep the position.
type kind uint8

const (
	empty kind = iota
	leaf
	inner
)

// child is one of the 16 subtrees below a node; the node knows of what kind.
type child struct {
	version Version // inner: where its node is stored
	hash    Hash    // inner
	key     Hash    // leaf
	value   Hash    // leaf: the hash of its value
}

// node is a [Node] with its children by slot. It is large (2 KiB) and
// is meant to be reused. Slot i of a bit set is bit i, the lowest being slot 0.
type node struct {
	used     uint16 // slots that are not empty
	leaves   uint16 // slots that are leaves
	known    uint8  // quarters that are inner subtrees with an up to date hash
	children [16]child
	quarter  [4]Hash // hashes of slots 0..3, 4..7, 8..11, 12..15
}

func (n *node) reset() { n.used, n.leaves, n.known = 0, 0, 0 }

func (n *node) kind(slot int) kind {
	switch {
	case n.used>>slot&1 == 0:
		return empty
	case n.leaves>>slot&1 == 1:
		return leaf
	}
	return inner
}

// touch makes the quarter of a slot be hashed again.
func (n *node) touch(slot int) { n.known &^= 1 << (slot >> 2) }

func (n *node) setLeaf(slot int, key, value *Hash) {
	n.used |= 1 << slot
	n.leaves |= 1 << slot
	n.touch(slot)
	n.children[slot].key, n.children[slot].value = *key, *value
}

func (n *node) setInner(slot int, version Version, hash *Hash) {
	n.used |= 1 << slot
	n.leaves &^= 1 << slot
	n.touch(slot)
	c := &n.children[slot]
	c.version, c.hash = version, *hash
}

// open fills n from a node.
func (n *node) open(from *Node) {
	n.used, n.leaves, n.known = from.used, from.leaves, from.inner()
	hashes, versions := from.hashes, from.versions
	for set := from.used; set != 0; set &= set - 1 {
		c := &n.children[bits.TrailingZeros16(set)]
		if from.leaves&(set&-set) != 0 {
			c.key, c.value = hashes[0], hashes[1]
			hashes = hashes[2:]
			continue
		}
		c.version, c.hash = versions[0], hashes[0]
		hashes, versions = hashes[1:], versions[1:]
	}
	for set := n.known; set != 0; set &= set - 1 {
		n.quarter[bits.TrailingZeros8(set)] = hashes[0]
		hashes = hashes[1:]
	}
}

// node makes the node to store of one that has the hashes of its quarters.
func (n *node) node(key NodeKey) *Node {
	out := newNode(key, n.used, n.leaves)
	hashes, versions := out.hashes, out.versions
	for set := n.used; set != 0; set &= set - 1 {
		c := &n.children[bits.TrailingZeros16(set)]
		if n.leaves&(set&-set) != 0 {
			hashes[0], hashes[1] = c.key, c.value
			hashes = hashes[2:]
			continue
		}
		hashes[0], versions[0] = c.hash, c.version
		hashes, versions = hashes[1:], versions[1:]
	}
	for set := out.inner(); set != 0; set &= set - 1 {
		hashes[0] = n.quarter[bits.TrailingZeros8(set)]
		hashes = hashes[1:]
	}
	return out
}

// innerQuarters returns the quarters that are inner subtrees by [quarterKind], as a set of bits: those with an inner child, or with
// more than one. It looks at all four at once, four bits of a word each.
func innerQuarters(used, leaves uint16) uint8 {
	more := used & (used - someOf(used)) // without the lowest of each quarter
	q := someOf(more | used&^leaves)
	return uint8(q|q>>3|q>>6|q>>9) & 0xf
}

// someOf returns the lowest bit of each quarter that has any.
func someOf(set uint16) uint16 { return (set | set>>1 | set>>2 | set>>3) & 0x1111 }

// quarterKind applies the compact rule to four neighbouring slots.
func quarterKind(used, leaves uint16, q int) kind {
	u, l := used>>(4*q)&0xf, leaves>>(4*q)&0xf
	switch {
	case u == 0:
		return empty
	case u == l && u&(u-1) == 0:
		return leaf
	}
	return inner
}
