package tree

import (
	"encoding/binary"
	"fmt"
	"math/bits"
)

// Reader is the stored tree: the port through which proofs read nodes.
type Reader interface {
	// Get returns the node of a key. For a key that is not stored it returns an
	// error that is [ErrMissing].
	Get(key NodeKey) (*Node, error)
}

// load reads the node named by key.
func load(r Reader, key NodeKey) (*Node, error) {
	n, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read tree node %v: %w", key, err)
	}
	return n, nil
}

// Node is a stored node, on its way to or from a store. Its contents never change.
type Node struct {
	key    NodeKey
	used   uint16 // slots that are not empty
	leaves uint16 // slots that are leaves
	// hashes are those of the children that are not empty, in their order: of a leaf its key and the hash of its value, of an inner
	// one its hash; then those of the quarters that are inner subtrees.
	hashes   []Hash
	versions []Version // of the children that are inner, in their order
}

// newNode allocates a node with these slots.
func newNode(key NodeKey, used, leaves uint16) *Node {
	return &Node{
		key: key, used: used, leaves: leaves,
		hashes:   make([]Hash, hashCount(used, leaves)),
		versions: make([]Version, bits.OnesCount16(used&^leaves)),
	}
}

// Key names the node.
func (n *Node) Key() NodeKey { return n.key }

// Size is an upper bound of the bytes of the node's key and stored form.
func (n *Node) Size() int64 {
	return int64(MaxNodeKeySize + nodeHeadSize + len(Hash{})*len(n.hashes) + binary.MaxVarintLen64*len(n.versions))
}

// inner returns the quarters that are inner subtrees, as a set of bits.
func (n *Node) inner() uint8 { return innerQuarters(n.used, n.leaves) }

// hashCount is how many hashes a node with these slots keeps.
func hashCount(used, leaves uint16) int {
	return bits.OnesCount16(used) + bits.OnesCount16(leaves) + bits.OnesCount8(innerQuarters(used, leaves))
}

// nodeFormat is the first byte of every stored node.
const nodeFormat = 1

// nodeHeadSize is the bytes of a stored node before its children.
const nodeHeadSize = 5

// AppendTo appends the stored form of a node:
//
//	format (1 byte) ‖ slots in use (16 bits, slot 0 lowest) ‖ slots that are leaves
//	per slot in use: key ‖ valueHash, or uvarint(version - child's version) ‖ hash
//	per quarter that is an inner subtree: its hash
//
// It has a few bytes to 1.2 KiB.
func (n *Node) AppendTo(b []byte) []byte {
	b = append(b, nodeFormat)
	b = binary.BigEndian.AppendUint16(b, n.used)
	b = binary.BigEndian.AppendUint16(b, n.leaves)
	hashes, versions := n.hashes, n.versions
	for set := n.used; set != 0; set &= set - 1 {
		if n.leaves&(set&-set) != 0 {
			b = append(append(b, hashes[0][:]...), hashes[1][:]...)
			hashes = hashes[2:]
			continue
		}
		b = binary.AppendUvarint(b, n.key.Version-versions[0])
		b = append(b, hashes[0][:]...)
		hashes, versions = hashes[1:], versions[1:]
	}
	for i := range hashes {
		b = append(b, hashes[i][:]...)
	}
	return b
}

// Decode reads the stored bytes of the node named by key, and keeps nothing of them. It fails with [ErrCorrupt] on anything that
// AppendTo cannot have written.
func Decode(key NodeKey, b []byte) (*Node, error) {
	if len(b) < nodeHeadSize || b[0] != nodeFormat {
		return nil, fmt.Errorf("node %v: not a node of format %d: %w", key, nodeFormat, ErrCorrupt)
	}
	n := &Node{key: key, used: binary.BigEndian.Uint16(b[1:]), leaves: binary.BigEndian.Uint16(b[3:])}
	if n.leaves&^n.used != 0 || key.Depth > 0 && (n.used == 0 || n.used == n.leaves && n.used&(n.used-1) == 0) {
		return nil, fmt.Errorf("node %v: slots %016b with leaves %016b cannot be: %w", key, n.used, n.leaves, ErrCorrupt)
	}
	b = b[nodeHeadSize:]
	if len(b) < 33*bits.OnesCount16(n.used) {
		return nil, truncated(key)
	}
	n.hashes = make([]Hash, 0, hashCount(n.used, n.leaves))
	n.versions = make([]Version, 0, bits.OnesCount16(n.used&^n.leaves))
	for set := n.used; set != 0; set &= set - 1 {
		if n.leaves&(set&-set) != 0 {
			if len(b) < 64 {
				return nil, truncated(key)
			}
			n.hashes = append(n.hashes, Hash(b[:32]), Hash(b[32:64]))
			b = b[64:]
			continue
		}
		age, size := binary.Uvarint(b)
		if size != uvarintSize(age) || len(b) < size+32 || age > key.Version {
			return nil, truncated(key)
		}
		n.hashes = append(n.hashes, Hash(b[size:size+32]))
		n.versions = append(n.versions, key.Version-age)
		b = b[size+32:]
	}
	for len(n.hashes) < cap(n.hashes) {
		if len(b) < 32 {
			return nil, truncated(key)
		}
		n.hashes = append(n.hashes, Hash(b[:32]))
		b = b[32:]
	}
	if len(b) != 0 {
		return nil, fmt.Errorf("node %v: %d bytes too many: %w", key, len(b), ErrCorrupt)
	}
	return n, nil
}

func truncated(key NodeKey) error {
	return fmt.Errorf("node %v: bytes end early: %w", key, ErrCorrupt)
}

func uvarintSize(v uint64) int {
	return (bits.Len64(v|1) + 6) / 7
}
