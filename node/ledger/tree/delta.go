package tree

import (
	"fmt"
	"slices"
)

// Delta is what a batch changes in a [Flat]: the new top of the tree. Its links lead to its own forks and leaves where
// these are new, and otherwise to the slots of the Flat, some of which it overwrites.
type Delta struct {
	arrays
	top fork // lies above the tree: its left side is the root

	tree          *Flat
	changes       uint64 // of tree, when the delta was computed
	base, version Version

	forkWrites []forkWrite
	leafWrites []leafWrite

	freed      []link // forks and leaves of the Flat that it removes
	freedNodes int64  // how many of these forks begin a node
	made       int    // see [Change]
	stale      []NodeKey

	growth int64 // see [Delta.Growth]
}

// Growth is the number of keys that the delta adds, less those that it deletes. It is valid until the delta is committed.
func (d *Delta) Growth() int64 { return d.growth }

// forkWrite overwrites a fork of the Flat with one of the delta. Forks keep their slots, so those of one node stay
// close to each other in memory, and a commit follows no links to find them.
type forkWrite struct {
	from, to uint32 // the slot in the delta, and the slot in the Flat
	depth    int16
}

// leafWrite gives a leaf of the Flat a new value.
type leafWrite struct {
	slot      uint32
	valueHash Hash
}

// Apply computes the root after a batch of updates, and the delta that leads there. It does not change the tree, so that
// rival proposals of one height can be executed. base is the version of the tree, and version the one to make.
//
// updates may be in any order and is not changed; of several updates of one key the last holds. Apply fails with
// [ErrVersion] unless the tree has version base and version comes after it, and otherwise only if a node cannot be loaded.
func (f *Flat) Apply(base, version Version, updates []Update) (Hash, *Delta, error) {
	if base != f.version || version > maxVersion || base != NoVersion && version <= base {
		return Hash{}, nil, fmt.Errorf("apply version %d on %d, with the tree at %d: %w", version, base, f.version, ErrVersion)
	}

	d := new(f.spare)
	f.spare = Delta{}
	d.tree, d.changes = f, f.changes
	d.base, d.version = base, version
	d.top.sides[0] = f.root

	// The root node is stored at every version.
	d.made = 1
	if base != NoVersion {
		d.stale = append(d.stale, RootKey(base))
	}

	w := walk{tree: f, delta: d, updates: updates, order: sortUpdates(updates), visits: f.visits}
	if err := w.down(); err != nil {
		return Hash{}, nil, fmt.Errorf("apply version %d: %w", version, err)
	}
	w.up()
	d.completeHash(&d.top.sides[0]) // a leaf may have moved up to the root

	f.visits = nil
	if cap(w.visits) <= 2*maxSpare {
		clear(w.visits) // they point into the delta, which may be dropped
		f.visits = w.visits[:0]
	}
	return d.top.sides[0].hash, d, nil
}

// walk carries a batch down the tree one depth at a time, and then computes the hashes on the way up. The positions of a
// depth do not depend on each other: the CPU overlaps their reads from memory, and the store gets all missing nodes at once.
type walk struct {
	tree    *Flat
	delta   *Delta
	updates []Update
	order   []ref
	visits  []visit // by depth; the first is that of Delta.top

	prefetched uint64 // a sum of what was prefetched, so that the compiler keeps those reads
}

// visit is a position that updates pass through.
type visit struct {
	place    *subtree // in the fork above; it stays as it was until the way up
	fork     *fork    // the delta's copy of the position
	slot     uint32   // of fork
	parent   int32    // in walk.visits
	from, to int32    // its updates in walk.order
	depth    int16    // in bits
	changed  bool     // one of the sides of fork
}

// down opens every position that updates pass through, and sets the leaves where they end.
func (w *walk) down() error {
	w.visits = append(w.visits, visit{fork: &w.delta.top, depth: -1})
	w.route(0, 0, 0, int32(len(w.order)))

	for first := 1; first < len(w.visits); {
		end := len(w.visits)
		if err := w.open(w.visits[first:end]); err != nil {
			return err
		}
		for i := first; i < end; i++ {
			if (i-first)%prefetchGroup == 0 {
				w.prefetchLeaves(nextGroup(w.visits[i:end]))
			}

			from, to := w.visits[i].from, w.visits[i].to
			middle := w.firstOnRight(&w.visits[i])
			w.route(i, 0, from, middle)
			w.route(i, 1, middle, to)
		}
		first = end
	}
	return nil
}

// open gives each visit of one depth its fork in the delta.
func (w *walk) open(level []visit) error {
	if level[0].depth >= MaxSiblings { // keys that agree in all bits are one key
		return fmt.Errorf("subtree below depth %d: %w", maxDepth, ErrCorrupt)
	}

	var waiting []*visit
	var missing []NodeKey
	for i := range level {
		if i%prefetchGroup == 0 {
			w.prefetchForks(nextGroup(level[i:]))
		}

		v := &level[i]
		switch l := v.place.link; {
		case l.tag() == toStored:
			waiting = append(waiting, v)
			missing = append(missing, w.nodeKey(v, l.version()))
		case l.isResidentFork():
			v.slot, v.fork = w.delta.forks.add()
			*v.fork = *w.tree.forks.at(l.slot())
		case l.tag() == toFork: // a part of a node that this batch has loaded
			v.slot, v.fork = l.slot(), w.delta.forks.at(l.slot())
		default:
			w.split(v)
		}
	}
	if len(missing) == 0 {
		return nil
	}

	nodes, err := w.tree.load(missing)
	if err != nil {
		return err
	}
	for i, v := range waiting {
		top := w.delta.expand(nodes[i]) // a fork: Decode refuses a node with fewer than two leaves
		v.slot, v.fork = top.link.slot(), w.delta.forks.at(top.link.slot())
	}
	return nil
}

// split makes a fork for a position that is empty or a leaf. The leaf moves down to its side.
func (w *walk) split(v *visit) {
	v.slot, v.fork = w.delta.forks.add()
	*v.fork = fork{}
	if v.place.link != 0 {
		key := &w.leaf(v.place.link).Key
		v.fork.sides[bit(key, int(v.depth))] = *v.place
	}
}

// firstOnRight returns the first update of a visit that goes to the right side, or the end of its updates.
func (w *walk) firstOnRight(v *visit) int32 {
	low, high := v.from, v.to
	for low < high {
		middle := (low + high) / 2
		if w.side(w.order[middle], int(v.depth)) == 0 {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

func (w *walk) side(x ref, depth int) byte {
	if depth < 64 {
		return byte(x.prefix >> (63 - depth) & 1)
	}
	return bit(&w.updates[x.index].Key, depth)
}

// route passes some updates to one side of a visit. A single one ends there if that is empty or its own leaf.
func (w *walk) route(parent, side int, from, to int32) {
	if from == to {
		return
	}

	above := &w.visits[parent]
	place := &above.fork.sides[side]
	if to-from == 1 && !place.link.isInner() {
		u := w.update(from)
		if place.link == 0 || w.leaf(place.link).Key == u.Key {
			changed := w.set(place, u)
			above.changed = above.changed || changed
			return
		}
	}
	w.visits = append(w.visits, visit{place: place, parent: int32(parent), from: from, to: to, depth: above.depth + 1})
}

// set applies an update to a position that is empty or the leaf of its key, and reports whether that changed it.
func (w *walk) set(place *subtree, u *Update) bool {
	exists := place.link != 0
	if u.Delete && !exists || !u.Delete && exists && w.leaf(place.link).ValueHash == u.ValueHash {
		return false
	}

	d := w.delta
	if !exists {
		d.growth++
	}
	switch {
	case u.Delete:
		d.growth--
		d.free(place.link)
		*place = subtree{}
	case place.link.isResident():
		d.leafWrites = append(d.leafWrites, leafWrite{slot: place.link.slot(), valueHash: u.ValueHash})
		place.hash = hashLeaf(&u.Key, &u.ValueHash)
	default:
		*place = subtree{hash: hashLeaf(&u.Key, &u.ValueHash), link: d.addLeaf(&u.Key, &u.ValueHash)}
	}
	return true
}

// up puts each changed fork into the one above it, the deepest first.
func (w *walk) up() {
	d := w.delta
	for i := range slices.Backward(w.visits[1:]) {
		v := &w.visits[1+i]
		if !v.changed {
			continue // also a node that was loaded in vain stays out of the tree
		}
		w.visits[v.parent].changed = true
		if v.place.link.isInner() && beginsNode(int(v.depth)) {
			d.stale = append(d.stale, w.nodeKey(v, v.fork.version))
		}

		if only, ok := v.fork.collapsed(); ok {
			d.collapse(v, only)
		} else {
			d.setFork(v)
		}
	}
}

// setFork puts the changed fork of a visit in its place.
func (d *Delta) setFork(v *visit) {
	v.fork.version = d.version
	left, right := &v.fork.sides[0], &v.fork.sides[1]
	d.completeHash(left)
	d.completeHash(right)
	v.place.hash = hashInner(&left.hash, &right.hash)
	if beginsNode(int(v.depth)) {
		d.made++
	}

	if old := v.place.link; old.isResidentFork() {
		d.forkWrites = append(d.forkWrites, forkWrite{from: v.slot, to: old.slot(), depth: v.depth})
	} else {
		v.place.link = inDelta | toFork | link(v.slot)
	}
}

// completeHash gives its hash to a side of one of the delta's forks.
func (d *Delta) completeHash(s *subtree) {
	if s.lacksHash() {
		s.hash = hashOf(s, &d.tree.arrays, &d.arrays)
	}
}

// collapse puts a leaf, or nothing, in the place of a visit that needs no fork.
func (d *Delta) collapse(v *visit, only subtree) {
	if old := v.place.link; old.isResidentFork() {
		d.free(old)
		if beginsNode(int(v.depth)) {
			d.freedNodes++
		}
	}
	*v.place = only
}

// free records that a fork or a leaf is removed, if the Flat holds it.
func (d *Delta) free(l link) {
	if l.isResident() {
		d.freed = append(d.freed, l)
	}
}

func (w *walk) update(i int32) *Update { return &w.updates[w.order[i].index] }

// nodeKey is the key of the node of a version that begins at a visit.
func (w *walk) nodeKey(v *visit, version Version) NodeKey {
	return keyAt(version, int(v.depth)/bitsPerNode, &w.update(v.from).Key)
}

func (w *walk) leaf(l link) *Leaf {
	if l&inDelta != 0 {
		return w.delta.leaves.at(l.slot())
	}
	return w.tree.leaves.at(l.slot())
}

func (d *Delta) addLeaf(key, valueHash *Hash) link {
	slot, l := d.leaves.add()
	*l = Leaf{Key: *key, ValueHash: *valueHash}
	return inDelta | toLeaf | link(slot)
}
