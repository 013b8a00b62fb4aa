package tree

import "fmt"

// Loader reads stored nodes, and returns them in the order of their keys in the argument. For a key that is not stored
// it returns an error that is [ErrMissing].
type Loader func(keys []NodeKey) ([]*Node, error)

// Flat is the newest version of a tree, in arrays without pointers that are changed in place. It holds the part of the
// tree that recent batches changed, and loads stored nodes when a batch needs others.
//
// [Flat.Commit] and [Flat.Evict] must not run beside any other call, nor [Flat.Apply] beside another Apply.
type Flat struct {
	arrays
	load    Loader
	version Version
	root    subtree
	nodes   int64  // stored nodes that the arrays hold, without the root
	changes uint64 // of the arrays; a delta fits only the arrays that it was computed on

	hand  uint8 // the first byte of the keys that Evict visits next
	swept sweep

	// Memory that one batch leaves to the next.
	spare  Delta
	visits []visit
}

// NewFlat returns the empty tree, whose version is [NoVersion]. load may be nil if nothing is ever evicted.
func NewFlat(load Loader) *Flat { return &Flat{load: load, version: NoVersion} }

// OpenFlat returns the tree of a stored version. It reads only the root node.
func OpenFlat(load Loader, version Version) (*Flat, error) {
	if version > maxVersion {
		return nil, fmt.Errorf("open version %d: %w", version, ErrVersion)
	}
	nodes, err := load([]NodeKey{RootKey(version)})
	if err != nil {
		return nil, fmt.Errorf("open version %d: %w", version, err)
	}

	var d Delta
	f := &Flat{load: load, version: version}
	f.root = d.expand(nodes[0])
	f.install(&d, &f.root, 0)
	f.root.hash = hashOf(&f.root, &f.arrays, nil)
	return f, nil
}

// Version is the version of the last commit.
func (f *Flat) Version() Version { return f.version }

// Root is the root of the tree.
func (f *Flat) Root() Hash { return f.root.hash }

// Bytes is the memory of the forks and leaves in use. Evicted ones leave room for others, and return none to the system.
func (f *Flat) Bytes() int64 { return f.forks.used()*forkBytes + f.leaves.used()*leafBytes }

// BytesPerNode is the memory that a stored node takes in the arrays, on average.
func (f *Flat) BytesPerNode() int64 { return f.Bytes() / (f.nodes + 1) }

// Change is what a commit does to the set of nodes that a store must hold.
type Change struct {
	Made  int       // the number of nodes of the new version
	Stale []NodeKey // nodes that this version and later ones do not need; valid until the next Apply
}

// Check fails with [ErrVersion] unless a delta was computed on this tree as it is now. One that was computed on an empty
// tree fits every empty tree.
func (f *Flat) Check(d *Delta) error {
	switch {
	case d == nil:
		return fmt.Errorf("commit no change to version %d: %w", f.version, ErrVersion)
	case d.base == NoVersion && f.version == NoVersion:
		return nil
	case d.tree != f || d.changes != f.changes:
		return fmt.Errorf("commit a change of version %d that was not computed on version %d as it is in memory: %w",
			d.base, f.version, ErrVersion)
	}
	return nil
}

// Commit applies a delta, after which no other delta of the same base fits. It fails only as [Flat.Check] does, and then
// changes nothing.
func (f *Flat) Commit(d *Delta) (Change, error) {
	if err := f.Check(d); err != nil {
		return Change{}, err
	}

	for _, l := range d.freed {
		f.remove(l)
	}
	f.nodes -= d.freedNodes
	f.overwrite(d)
	f.root = d.top.sides[0]
	f.install(d, &f.root, 0)
	f.version = d.version
	f.changes++

	change := Change{Made: d.made, Stale: d.stale}
	if d.base != NoVersion { // otherwise it may be committed to another tree
		f.recycle(d)
	}
	return change, nil
}

// overwrite changes the forks and leaves that keep their slots, and installs what is new below them.
func (f *Flat) overwrite(d *Delta) {
	for _, w := range d.forkWrites {
		changed := d.forks.at(w.from)
		for side := range changed.sides {
			if s := &changed.sides[side]; s.link&inDelta != 0 {
				f.install(d, s, int(w.depth)+1)
			}
		}
		*f.forks.at(w.to) = *changed
	}
	for _, w := range d.leafWrites {
		f.leaves.at(w.slot).ValueHash = w.valueHash
	}
}

// install copies the forks and leaves of a delta that a subtree leads to into the arrays, and links it to the copies.
func (f *Flat) install(d *Delta, s *subtree, depth int) {
	switch s.link &^ link(maxVersion) {
	case inDelta | toLeaf:
		slot, own := f.leaves.add()
		*own = *d.leaves.at(s.link.slot())
		s.link = toLeaf | link(slot)

	case inDelta | toFork:
		slot, own := f.forks.add()
		*own = *d.forks.at(s.link.slot())
		s.link = toFork | link(slot)
		if beginsNode(depth) {
			f.nodes++
		}
		f.install(d, &own.sides[0], depth+1)
		f.install(d, &own.sides[1], depth+1)
	}
}

// remove frees the slot of a resident fork or leaf.
func (f *Flat) remove(l link) {
	if l.tag() == toLeaf {
		f.leaves.remove(l.slot())
	} else {
		f.forks.remove(l.slot())
	}
}

// maxSpare is how many forks of a delta are kept for the next: 11 MiB, enough for a block of 10,000 transfers.
const maxSpare = 1 << 17

// recycle keeps the memory of a committed delta for the next one.
func (f *Flat) recycle(d *Delta) {
	f.spare = Delta{
		forks: d.forks.emptied(maxSpare), leaves: d.leaves.emptied(maxSpare / 4),
		forkWrites: d.forkWrites[:0],
		leafWrites: d.leafWrites[:0],
		freed:      d.freed[:0],
		stale:      d.stale[:0],
	}
	*d = Delta{base: d.base}
}
