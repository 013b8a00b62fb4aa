package tree

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

// Update sets the value hash of a key, or deletes the key.
type Update struct {
	Key       Hash
	ValueHash Hash // ignored when Delete is set
	Delete    bool // deleting a key that is absent changes nothing
}

// ref points to an update; sorting these is several times cheaper than sorting the updates.
type ref struct {
	prefix uint64 // first 8 bytes of the key
	index  int
}

// sortUpdates returns the updates in the order of their keys. Of several updates of one key it keeps the last.
func sortUpdates(updates []Update) []ref {
	refs := make([]ref, len(updates))
	for i := range updates {
		refs[i] = ref{binary.BigEndian.Uint64(updates[i].Key[:]), i}
	}
	slices.SortFunc(refs, func(x, y ref) int {
		if x.prefix != y.prefix {
			return cmp.Compare(x.prefix, y.prefix)
		}
		return cmp.Or(bytes.Compare(updates[x.index].Key[:], updates[y.index].Key[:]), x.index-y.index)
	})

	kept := refs[:0]
	for i, x := range refs {
		overwritten := i+1 < len(refs) && refs[i+1].prefix == x.prefix && updates[refs[i+1].index].Key == updates[x.index].Key
		if !overwritten {
			kept = append(kept, x)
		}
	}
	return kept
}
