package tree

// subtree is what lies at one position of the binary tree. The zero value is an empty one.
type subtree struct {
	// hash may be [Empty] although link is not, for a leaf or a fork inside a node that was loaded. [hashOf] computes it when it is
	// needed, which for most it never is. The tops of nodes, their quarters and the root always have theirs.
	hash Hash
	link link
}

// fork is a position with more than one leaf below it.
type fork struct {
	sides [2]subtree
	// version is that of the stored node which begins here. It has no meaning at other depths: see [beginsNode].
	version Version
}

// The bytes of a fork and of a leaf in memory.
const (
	forkBytes = 2*(32+8) + 8
	leafBytes = 2 * 32
)

// link says what a subtree is and where: a tag in its highest bits, and a number. The zero value is an empty subtree.
type link uint64

// The tags of links.
const (
	toLeaf   link = 1 << 61 // the number is a slot of the leaves
	toFork   link = 2 << 61 // the number is a slot of the forks
	toStored link = 3 << 61 // a node that is not in memory; the number is its version

	inDelta link = 1 << 63 // with toLeaf or toFork: the slot is one of a [Delta], not of the [Flat]
)

// maxVersion is the highest version that a link can name.
const maxVersion Version = 1<<61 - 1

func (l link) tag() link        { return l & toStored }
func (l link) slot() uint32     { return uint32(l) }
func (l link) version() Version { return Version(l) & maxVersion }

// isInner reports whether the subtree has more than one leaf.
func (l link) isInner() bool { return l&toFork != 0 }

// isResident reports whether the link names a slot of the [Flat].
func (l link) isResident() bool { return l&inDelta == 0 && (l.tag() == toLeaf || l.tag() == toFork) }

// isResidentFork reports whether the link names a fork of the [Flat].
func (l link) isResidentFork() bool { return l&inDelta == 0 && l.tag() == toFork }

// bitsPerNode is how many levels of the binary tree make one stored node.
const bitsPerNode = 4

// beginsNode reports whether a fork at a depth, in bits, is the top of a stored node other than the root.
func beginsNode(depth int) bool { return depth > 0 && depth%bitsPerNode == 0 }

// collapsed applies the compact rule: two sides with at most one leaf between them are that leaf, or nothing. It
// returns false if they need a fork.
func (f *fork) collapsed() (subtree, bool) {
	left, right := &f.sides[0], &f.sides[1]
	switch {
	case left.link == 0 && !right.link.isInner():
		return *right, true
	case right.link == 0 && !left.link.isInner():
		return *left, true
	}
	return subtree{}, false
}

// hashOf returns the hash of a subtree, and changes nothing. Its links lead into flat, or into delta if they say so.
func hashOf(s *subtree, flat, delta *arrays) Hash {
	if !s.lacksHash() {
		return s.hash
	}

	in := flat
	if s.link&inDelta != 0 {
		in = delta
	}
	if s.link.tag() == toLeaf {
		l := in.leaves.at(s.link.slot())
		return hashLeaf(&l.Key, &l.ValueHash)
	}
	sides := &in.forks.at(s.link.slot()).sides
	left, right := hashOf(&sides[0], flat, delta), hashOf(&sides[1], flat, delta)
	return hashInner(&left, &right)
}

func (s *subtree) lacksHash() bool { return s.link != 0 && s.hash == Hash{} }

// arrays hold the forks and leaves that links name.
type arrays struct {
	forks  slab[fork]
	leaves slab[Leaf]
}
