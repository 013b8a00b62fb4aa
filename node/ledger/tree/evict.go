package tree

// sweep counts the parts of the key space from which everything up to a version is evicted. A node enters the arrays
// only with a new version, so there is no reason to visit these parts again before more is written.
type sweep struct {
	written Version
	parts   int
}

// The key space is evicted in parts, by the first byte of the keys.
const (
	partBits = 8
	allParts = 1 << partBits
)

// Evict releases nodes until the rest takes at most maxBytes. It releases only nodes of versions up to written, which
// must be stored: no batch has changed them since. The root and newer nodes stay, whatever they take. Deltas that were
// computed before may no longer fit.
//
// Each call continues in the key space where the last one stopped, so its cost follows what it releases.
func (f *Flat) Evict(written Version, maxBytes int64) {
	if f.swept.written != written {
		f.swept = sweep{written: written}
	}
	for f.Bytes() > maxBytes && f.swept.parts < allParts {
		f.evictPart(&f.root, 0, written)
		f.hand++
		f.swept.parts++
		f.changes++
	}
}

// evictPart evicts from a subtree the written nodes with keys that begin with the hand.
func (f *Flat) evictPart(s *subtree, depth int, written Version) {
	if s.link.tag() != toFork {
		return
	}

	top := f.forks.at(s.link.slot())
	switch {
	case beginsNode(depth) && top.version <= written: // no node below it is newer
		f.release(s.link, depth)
		s.link = toStored | link(top.version)
	case depth < partBits:
		f.evictPart(&top.sides[f.hand>>(partBits-1-depth)&1], depth+1, written)
	default:
		f.evictPart(&top.sides[0], depth+1, written)
		f.evictPart(&top.sides[1], depth+1, written)
	}
}

// release frees all slots of a subtree.
func (f *Flat) release(l link, depth int) {
	if !l.isResident() {
		return
	}
	f.remove(l)
	if l.tag() == toLeaf {
		return
	}

	if beginsNode(depth) {
		f.nodes--
	}
	top := f.forks.at(l.slot())
	f.release(top.sides[0].link, depth+1)
	f.release(top.sides[1].link, depth+1)
}
