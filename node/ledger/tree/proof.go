package tree

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// Leaf is one pair of the set.
type Leaf struct {
	Key       Hash
	ValueHash Hash
}

// Proof shows where the path from the root along the bits of a key ends: at the
// key's own leaf (it is in the set), at the leaf of another key, or at nothing
// (it is not). The compact rule makes these the only ends there are.
type Proof struct {
	// Siblings are the hashes next to the path, the one below the root first;
	// Empty where there is nothing.
	Siblings []Hash
	// End is the leaf where the path ends, or nil where it ends at nothing.
	End *Leaf
}

// Path is the part of a proof that a [Flat] has in memory. It stays as it is when the tree changes.
type Path struct {
	key   Hash
	proof Proof
	next  *NodeKey // the stored node in which it continues; nil: the proof is complete
}

// Path begins the proof that key is, or is not, in the tree. It reads no stored node.
func (f *Flat) Path(key Hash) Path {
	p := Path{key: key}
	l := f.root.link
	for l.tag() == toFork {
		sides := &f.forks.at(l.slot()).sides
		side := bit(&key, len(p.proof.Siblings))
		p.proof.Siblings = append(p.proof.Siblings, hashOf(&sides[1-side], &f.arrays, nil))
		l = sides[side].link
	}

	switch l.tag() {
	case toLeaf:
		p.proof.End = new(*f.leaves.at(l.slot()))
	case toStored:
		p.next = new(keyAt(l.version(), len(p.proof.Siblings)/bitsPerNode, &key))
	}
	return p
}

// Prove completes the proof with stored nodes. It fails with [ErrMissing] when the version of the path has been pruned.
func (p Path) Prove(r Reader) (Proof, error) {
	if p.next == nil {
		return p.proof, nil
	}

	proof := Proof{Siblings: slices.Clone(p.proof.Siblings)}
	version := p.next.Version
	n := new(node)
	for depth := int(p.next.Depth); depth <= maxDepth; depth++ {
		stored, err := load(r, keyAt(version, depth, &p.key))
		if err != nil {
			return Proof{}, fmt.Errorf("prove %x: %w", p.key, err)
		}
		n.open(stored)

		end, done := n.descend(nibble(&p.key, depth), depth == 0, &proof)
		c := &n.children[end.slot]
		if !done {
			version = c.version
			continue
		}
		if end.kind == leaf {
			proof.End = &Leaf{Key: c.key, ValueHash: c.value}
		}
		return proof, nil
	}
	return Proof{}, fmt.Errorf("prove %x: subtree below depth %d: %w", p.key, maxDepth, ErrCorrupt)
}

// descend follows the four bits of slot through the node, adding siblings to p,
// until the path ends (done) or reaches a child that is a node of its own. Only
// the top node may itself be a leaf or nothing.
func (n *node) descend(slot int, top bool, p *Proof) (end part, done bool) {
	// parts is the node as a binary heap: 1 the node, 2 and 3 its halves, ...,
	// 16 to 31 its children.
	var parts [32]part
	for i := range 16 {
		n.slot(i, &parts[16+i])
	}
	for i := 15; i > 0; i-- {
		join(&parts[2*i], &parts[2*i+1], &parts[i])
	}
	if top && parts[1].kind != inner {
		return parts[1], true
	}
	for shift := 3; shift >= 0; shift-- {
		at := (16 + slot) >> shift
		p.Siblings = append(p.Siblings, parts[at^1].hash)
		if parts[at].kind != inner {
			return parts[at], true
		}
	}
	return parts[16+slot], false
}

// VerifyInclusion checks that p shows the pair (key, valueHash) in the set whose
// root is given. It fails with [ErrProof] otherwise.
func VerifyInclusion(root, key, valueHash Hash, p Proof) error {
	if p.End == nil || p.End.Key != key || p.End.ValueHash != valueHash {
		return fmt.Errorf("the proof ends at another leaf or at none: %w", ErrProof)
	}
	return p.check(&root, &key)
}

// VerifyAbsence checks that p shows that no pair of the set whose root is given
// has this key. It fails with [ErrProof] otherwise.
func VerifyAbsence(root, key Hash, p Proof) error {
	if p.End != nil && p.End.Key == key {
		return fmt.Errorf("the proof shows the key present: %w", ErrProof)
	}
	return p.check(&root, &key)
}

// check hashes the path up from the end and compares what comes out to root.
func (p *Proof) check(root, key *Hash) error {
	if err := p.shape(); err != nil {
		return err
	}
	hash := Empty
	if p.End != nil {
		for i := range p.Siblings {
			if bit(&p.End.Key, i) != bit(key, i) {
				return fmt.Errorf("the leaf at the end does not lie on the key's way: %w", ErrProof)
			}
		}
		hash = hashLeaf(&p.End.Key, &p.End.ValueHash)
	}
	for i := len(p.Siblings) - 1; i >= 0; i-- {
		if bit(key, i) == 0 {
			hash = hashInner(&hash, &p.Siblings[i])
		} else {
			hash = hashInner(&p.Siblings[i], &hash)
		}
	}
	if hash != *root {
		return fmt.Errorf("the way leads to root %x, not %x: %w", hash, *root, ErrProof)
	}
	return nil
}

// shape refuses proofs that Prove never makes, so that one fact has one proof.
func (p *Proof) shape() error {
	n := len(p.Siblings)
	if n > MaxSiblings {
		return fmt.Errorf("%d siblings, at most %d: %w", n, MaxSiblings, ErrProof)
	}
	if n > 0 && p.Siblings[n-1] == Empty {
		return fmt.Errorf("the last sibling is empty, so the end would have moved up: %w", ErrProof)
	}
	return nil
}

const (
	// MaxSiblings is the number of bits in a key, the longest path.
	MaxSiblings = 256

	// MaxProofSize bounds the encoding of a proof, in bytes. A tree of n random
	// keys needs about 40·log2(n) of them.
	MaxProofSize = 1 + 64 + 2 + MaxSiblings/8 + MaxSiblings*32
)

const (
	endsAtNothing = 0
	endsAtLeaf    = 1
)

// MarshalBinary returns the one encoding of p:
//
//	0x00, or 0x01 ‖ key ‖ valueHash of the leaf at the end
//	number n of siblings (16 bits, big-endian)
//	n bits, padded with zeros to whole bytes, first sibling highest: 1 if not Empty
//	the siblings that are not Empty, in order
//
// It fails with [ErrProof] on a proof that Prove never makes.
func (p Proof) MarshalBinary() ([]byte, error) {
	if err := p.shape(); err != nil {
		return nil, err
	}
	b := make([]byte, 0, 1+64+2+(len(p.Siblings)+7)/8+32*len(p.Siblings))
	if p.End == nil {
		b = append(b, endsAtNothing)
	} else {
		b = append(b, endsAtLeaf)
		b = append(b, p.End.Key[:]...)
		b = append(b, p.End.ValueHash[:]...)
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(p.Siblings)))
	bitmap := len(b)
	b = append(b, make([]byte, (len(p.Siblings)+7)/8)...)
	for i := range p.Siblings {
		if p.Siblings[i] != Empty {
			b[bitmap+i>>3] |= 0x80 >> (i & 7)
			b = append(b, p.Siblings[i][:]...)
		}
	}
	return b, nil
}

// UnmarshalBinary reads what MarshalBinary wrote, and keeps nothing of b. It
// fails with [ErrProof] on everything else, whatever its size.
func (p *Proof) UnmarshalBinary(b []byte) error {
	var q Proof
	switch {
	case len(b) > MaxProofSize:
		return fmt.Errorf("proof of %d bytes, at most %d: %w", len(b), MaxProofSize, ErrProof)
	case len(b) >= 1 && b[0] == endsAtNothing:
		b = b[1:]
	case len(b) >= 65 && b[0] == endsAtLeaf:
		q.End = &Leaf{Key: Hash(b[1:33]), ValueHash: Hash(b[33:65])}
		b = b[65:]
	default:
		return fmt.Errorf("proof without an end: %w", ErrProof)
	}
	if len(b) < 2 {
		return errProofSize
	}
	n := int(binary.BigEndian.Uint16(b))
	b = b[2:]
	size := (n + 7) / 8
	if n > MaxSiblings || len(b) < size {
		return errProofSize
	}
	bitmap, hashes := b[:size], b[size:]
	if n&7 != 0 && bitmap[size-1]<<(n&7) != 0 {
		return fmt.Errorf("proof with more bits than siblings: %w", ErrProof)
	}
	if n > 0 {
		q.Siblings = make([]Hash, n)
	}
	for i := range q.Siblings {
		if bitmap[i>>3]<<(i&7)&0x80 == 0 {
			continue
		}
		if len(hashes) < 32 {
			return errProofSize
		}
		q.Siblings[i], hashes = Hash(hashes[:32]), hashes[32:]
		if q.Siblings[i] == Empty {
			return fmt.Errorf("proof with an empty sibling written out: %w", ErrProof)
		}
	}
	if len(hashes) != 0 {
		return errProofSize
	}
	if err := q.shape(); err != nil {
		return err
	}
	*p = q
	return nil
}

var errProofSize = fmt.Errorf("proof does not have the size that it claims: %w", ErrProof)
