package tree

import (
	"fmt"
	"math/bits"
	"slices"
)

// This file is the tree of the released versions, which copies stored nodes and changes none. It is the reference for
// [Flat]: both must make the same roots, proofs and stored bytes.

// copied is what a batch does to the stored tree.
type copied struct {
	New   []*Node   // to be stored; in the order of the encoded keys, so that the root is the first
	Stale []NodeKey // not needed by this version or later ones
}

// Apply computes the tree that results from applying updates to the tree at
// version base ([NoVersion] for the empty tree before the first batch), to be
// stored as version, and returns its root. It writes nothing.
//
// updates may be in any order and is not changed; of several updates of one key
// the last holds. The same base and updates give the same root, nodes and order
// everywhere. Apply fails with [ErrVersion] unless version comes after base, and
// otherwise only when r does or holds data that is [ErrCorrupt].
func Apply(r Reader, base, version Version, updates []Update) (Hash, copied, error) {
	if version == NoVersion || base != NoVersion && version <= base {
		return Hash{}, copied{}, fmt.Errorf("apply version %d on %d: %w", version, base, ErrVersion)
	}
	a := applier{r: r, version: version, updates: updates}
	root := a.scratch(0)
	if base != NoVersion {
		old, err := load(r, RootKey(base))
		if err != nil {
			return Hash{}, copied{}, fmt.Errorf("apply version %d: %w", version, err)
		}
		root.open(old)
		a.stale = append(a.stale, old.key)
	}
	if _, err := a.node(root, 0, sortUpdates(updates)); err != nil {
		return Hash{}, copied{}, fmt.Errorf("apply version %d: %w", version, err)
	}
	top := root.reduce()
	a.made[0] = []*Node{root.node(RootKey(version))}
	made := slices.Concat(a.made[:]...) // in the order of their keys: by depth, then by path
	return top.hash, copied{New: made, Stale: a.stale}, nil
}

func (n *node) setEmpty(slot int) {
	n.used &^= 1 << slot
	n.leaves &^= 1 << slot
	n.touch(slot)
}

// applier carries one batch down the tree, depth first, so that one scratch node
// per depth is enough.
type applier struct {
	r       Reader
	version Version
	updates []Update
	nodes   []*node
	made    [maxDepth + 1][]*Node // by depth; within a depth by path
	stale   []NodeKey
}

func (a *applier) at(x ref) *Update { return &a.updates[x.index] }

// scratch returns the empty scratch node of a depth.
func (a *applier) scratch(depth int) *node {
	if depth == len(a.nodes) {
		a.nodes = append(a.nodes, new(node))
	} else {
		a.nodes[depth].reset()
	}
	return a.nodes[depth]
}

// node applies batch, whose keys all pass through n, to n at depth, and reports
// whether anything changed.
func (a *applier) node(n *node, depth int, batch []ref) (bool, error) {
	changed := false
	for len(batch) > 0 {
		slot, end := nibble(&a.at(batch[0]).Key, depth), 1
		for end < len(batch) && nibble(&a.at(batch[end]).Key, depth) == slot {
			end++
		}
		var did bool
		if end == 1 && n.kind(slot) != inner && (n.kind(slot) == empty || n.children[slot].key == a.at(batch[0]).Key) {
			did = n.set(slot, a.at(batch[0]))
		} else {
			var err error
			if did, err = a.below(n, slot, depth+1, batch[:end]); err != nil {
				return false, err
			}
		}
		changed = changed || did
		batch = batch[end:]
	}
	return changed, nil
}

// set applies u, the only update below slot, to a slot that is empty or the leaf
// of u's key, and reports whether anything changed.
func (n *node) set(slot int, u *Update) bool {
	switch k := n.kind(slot); {
	case u.Delete && k == empty:
		return false
	case u.Delete:
		n.setEmpty(slot)
	case k == leaf && n.children[slot].value == u.ValueHash:
		return false
	default:
		n.setLeaf(slot, &u.Key, &u.ValueHash)
	}
	return true
}

// below applies batch, whose keys all pass through slot of parent, to the
// subtree in that slot, which lies below depth nibbles.
func (a *applier) below(parent *node, slot, depth int, batch []ref) (bool, error) {
	if depth > maxDepth {
		// 64 equal nibbles are equal keys, and a batch has one update a key.
		return false, fmt.Errorf("subtree below depth %d: %w", maxDepth, ErrCorrupt)
	}
	c, key := &parent.children[slot], &a.at(batch[0]).Key
	was := parent.kind(slot)
	n := a.scratch(depth)
	var old *Node
	switch was {
	case leaf:
		n.setLeaf(nibble(&c.key, depth), &c.key, &c.value)
	case inner:
		var err error
		if old, err = load(a.r, keyAt(c.version, depth, key)); err != nil {
			return false, err
		}
		n.open(old)
	}
	changed, err := a.node(n, depth, batch)
	if !changed || err != nil {
		return false, err
	}
	if was == inner {
		a.stale = append(a.stale, old.key)
	}
	// A node left with one leaf or none is not stored: it is that leaf, or nothing.
	switch {
	case n.used == 0:
		parent.setEmpty(slot)
	case n.used == n.leaves && n.used&(n.used-1) == 0:
		only := &n.children[bits.TrailingZeros16(n.used)]
		parent.setLeaf(slot, &only.key, &only.value)
	default:
		top := n.reduce()
		made := n.node(keyAt(a.version, depth, key))
		parent.setInner(slot, a.version, &top.hash)
		a.made[depth] = append(a.made[depth], made)
	}
	return true, nil
}

// Root returns the root of a stored version. It fails with [ErrMissing] when the
// version is not stored.
func Root(r Reader, version Version) (Hash, error) {
	stored, err := load(r, RootKey(version))
	if err != nil {
		return Hash{}, err
	}
	n := new(node)
	n.open(stored)
	top := n.reduce()
	return top.hash, nil
}
