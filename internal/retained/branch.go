package retained

import (
	"slices"
	"time"
)

// branch is one history of a ledger: a chain, and the recoveries that it has followed.
type branch struct {
	chain      string
	recoveries []string  // the newest is last
	adopted    time.Time // when the newest was first seen on a volume; zero if on none
}

func (b branch) is(m *Mark) bool { return m.Chain == b.chain && m.Recovery() == newest(b.recoveries) }

// follows reports whether the branch has passed through a recovery of a chain. Each has passed through "".
func (b branch) follows(chain, recovery string) bool {
	return chain == b.chain && (recovery == "" || slices.Contains(b.recoveries, recovery))
}

// line returns the marked volumes that have held data of this owner's network, in any namespace. Other owners of the chain
// may have networks of the same name, but they have other namespaces and other treasuries.
func (r *Return) line(volumes []Volume) (line []Volume) {
	isRelated := func(m *Mark) bool {
		seed := Mark{Chain: m.Chain, Network: r.Network, Namespaces: []string{r.Namespace}, Treasury: r.Treasury}
		return sameOwner(m, &seed) || slices.ContainsFunc(line, func(v Volume) bool { return sameOwner(m, v.Mark) })
	}

	for grown := true; grown; {
		grown = false
		for _, v := range volumes {
			holdsChain := v.Mark != nil && v.Mark.Chain != "" && (r.Chain == "" || v.Mark.Chain == r.Chain)
			if holdsChain && !has(line, v.Name) && isRelated(v.Mark) {
				line, grown = append(line, v), true
			}
		}
	}
	return line
}

func sameOwner(a, b *Mark) bool {
	samePlace := a.Network == b.Network && slices.ContainsFunc(a.Namespaces, func(namespace string) bool {
		return slices.Contains(b.Namespaces, namespace)
	})
	return a.Chain == b.Chain && (samePlace || (a.Treasury != "" && a.Treasury == b.Treasury))
}

// heads returns the branches of a line that no recovery has ended. There are several if a name was used for two chains,
// or if a ledger was continued in two ways.
func (r *Return) heads(line []Volume) (heads []branch) {
	var all []branch
	if r.Chain != "" {
		all = append(all, branch{chain: r.Chain, recoveries: r.Recoveries})
	}
	for _, v := range line {
		i := slices.IndexFunc(all, func(b branch) bool { return b.is(v.Mark) })
		if i < 0 {
			i, all = len(all), append(all, branch{chain: v.Mark.Chain})
		}
		b := &all[i]
		if len(v.Mark.Recoveries) > len(b.recoveries) { // a network that lacks its records knows only the newest
			b.recoveries = v.Mark.Recoveries
		}
		if b.adopted.IsZero() || v.Mark.Adopted.Before(b.adopted) {
			b.adopted = v.Mark.Adopted
		}
	}

	// A chain of which only a backup or a desk is left cannot return, unless its validators' volumes have no marks.
	validators := slices.DeleteFunc(slices.Clone(line), func(v Volume) bool { return v.Mark.Role != Validator })
	for _, b := range all {
		canReturn := len(validators) == 0 || slices.ContainsFunc(validators, func(v Volume) bool { return v.Mark.Chain == b.chain })
		if canReturn && !slices.ContainsFunc(all, func(later branch) bool { return later.ends(b, line) }) {
			heads = append(heads, b)
		}
	}
	return heads
}

// ends reports whether a recovery of this branch has superseded an earlier branch. It has not if someone started the old
// validators again afterwards: then both branches may have payments.
func (b branch) ends(earlier branch, line []Volume) bool {
	recovery := newest(earlier.recoveries)
	if recovery == newest(b.recoveries) || !b.follows(earlier.chain, recovery) {
		return false
	}
	return b.adopted.IsZero() || !slices.ContainsFunc(line, func(v Volume) bool {
		return earlier.is(v.Mark) && v.Mark.InSet && v.Mark.Since.After(b.adopted)
	})
}

// admits reports whether a marked volume can serve on the branch. A validator must have adopted its newest recovery. The
// data of the others outlives a recovery.
func (b branch) admits(m *Mark) bool {
	if m.Role == Validator {
		return b.is(m)
	}
	return b.follows(m.Chain, m.Recovery())
}

func has(volumes []Volume, name string) bool {
	return slices.ContainsFunc(volumes, func(v Volume) bool { return v.Name == name })
}
