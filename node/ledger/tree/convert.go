package tree

import (
	"cmp"
	"maps"
	"slices"
)

// expand adds the forks and leaves of a stored node to the delta, and returns the subtree that they make. It computes no
// hash: a batch mostly changes one path through the node, and needs only the hashes next to that.
func (d *Delta) expand(stored *Node) subtree {
	var n node
	n.open(stored)
	return d.expandSlots(&n, 0, len(n.children), stored.key.Version)
}

// expandSlots is expand for 1, 2, 4, 8 or 16 neighbouring children.
func (d *Delta) expandSlots(n *node, first, count int, version Version) subtree {
	if uint32(n.used)>>first&(1<<count-1) == 0 {
		return subtree{}
	}
	if count == 1 {
		c := &n.children[first]
		if n.kind(first) == leaf {
			return subtree{link: d.addLeaf(&c.key, &c.value)}
		}
		return subtree{hash: c.hash, link: toStored | link(c.version)}
	}

	top := fork{version: version}
	top.sides[0] = d.expandSlots(n, first, count/2, version)
	top.sides[1] = d.expandSlots(n, first+count/2, count/2, version)
	if only, ok := top.collapsed(); ok {
		return only
	}

	slot, own := d.forks.add()
	*own = top
	s := subtree{link: inDelta | toFork | link(slot)}
	if count == slotsPerQuarter {
		s.hash = n.quarter[first/slotsPerQuarter]
	}
	return s
}

const slotsPerQuarter = 4

// Since returns the nodes of the tree that version from and later ones made, in the order of their keys, for a store to
// write. They are copies, and stay as they are when the tree changes. None of them may be evicted.
func (f *Flat) Since(from Version) []*Node {
	if f.version == NoVersion || f.version < from {
		return nil
	}

	c := collector{tree: f, from: from, levels: map[level][]*Node{}}
	c.collect(&f.root, RootKey(f.version))

	// Each level is already in the order of its paths, so only the levels need sorting. Sorting the nodes themselves
	// would take about as long as collecting them, and the next commit of a block may be waiting.
	nodes := make([]*Node, 0, c.count)
	for _, l := range slices.SortedFunc(maps.Keys(c.levels), level.compare) {
		nodes = append(nodes, c.levels[l]...)
	}
	return nodes
}

// level is the part of a [NodeKey] that is compared before the path.
type level struct {
	version Version
	depth   uint8
}

func (l level) compare(other level) int {
	return cmp.Or(cmp.Compare(l.version, other.version), cmp.Compare(l.depth, other.depth))
}

// collector makes stored nodes of the forks and leaves of a tree.
type collector struct {
	tree   *Flat
	from   Version
	levels map[level][]*Node
	count  int // of the nodes in all levels
}

// collect adds the node that begins at a subtree, and the recent nodes below it.
func (c *collector) collect(s *subtree, key NodeKey) {
	var n node
	c.fill(&n, key, s, 0, len(n.children))

	l := level{key.Version, key.Depth}
	c.levels[l] = append(c.levels[l], n.node(key))
	c.count++
}

// fill sets those 1, 2, 4, 8 or 16 neighbouring children of a node that a subtree covers.
func (c *collector) fill(n *node, key NodeKey, s *subtree, first, count int) {
	switch s.link.tag() {
	case toLeaf:
		l := c.tree.leaves.at(s.link.slot())
		n.setLeaf(nibble(&l.Key, int(key.Depth)), &l.Key, &l.ValueHash)

	case toStored:
		n.setInner(first, s.link.version(), &s.hash)

	case toFork:
		top := c.tree.forks.at(s.link.slot())
		if count == 1 {
			n.setInner(first, top.version, &s.hash)
			if top.version >= c.from {
				c.collect(s, key.child(first, top.version))
			}
			return
		}

		if count == slotsPerQuarter {
			n.quarter[first/slotsPerQuarter] = s.hash
		}
		c.fill(n, key, &top.sides[0], first, count/2)
		c.fill(n, key, &top.sides[1], first+count/2, count/2)
	}
}
