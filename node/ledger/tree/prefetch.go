package tree

// A large tree does not fit into the caches of a CPU, so a walk mostly waits for memory. The loops in this file do
// nothing but read, which lets the CPU wait for many reads at once.

// prefetchGroup is how many visits are prefetched at a time: the CPU keeps their memory until it is used.
const prefetchGroup = 64

func nextGroup(visits []visit) []visit { return visits[:min(prefetchGroup, len(visits))] }

// prefetchForks reads the resident forks that some visits will open.
func (w *walk) prefetchForks(group []visit) {
	found := make([]*fork, 0, prefetchGroup)
	for i := range group {
		if l := group[i].place.link; l.isResidentFork() {
			found = append(found, w.tree.forks.at(l.slot()))
		}
	}

	for _, f := range found { // a fork spans up to three cache lines
		w.prefetched += uint64(f.sides[0].hash[0]) + uint64(f.sides[1].hash[0]) + f.version
	}
}

// prefetchLeaves reads the leaves at which the first updates of some open visits end.
func (w *walk) prefetchLeaves(group []visit) {
	found := make([]*Leaf, 0, prefetchGroup)
	for i := range group {
		v := &group[i]
		side := w.side(w.order[v.from], int(v.depth))
		if l := v.fork.sides[side].link; l.tag() == toLeaf {
			found = append(found, w.leaf(l))
		}
	}

	for _, l := range found {
		w.prefetched += uint64(l.Key[0])
	}
}
