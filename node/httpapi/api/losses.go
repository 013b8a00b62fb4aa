package api

import (
	"errors"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// The details of [CodeCursorAhead], if a loss explains it.
const (
	DetailFirstLostHeight = "firstLostHeight" // the FirstHeight of that [Loss]
	DetailResume          = "resume"          // the cursor before that height
)

// Losses lists the recoveries of a chain that have accepted a loss, oldest first. A program that stores answers of the
// chain stores this list with them. When it changes, the answers from [Losses.FirstLostSince] on must be checked again.
type Losses []Loss

// Since returns the losses that an earlier list lacks.
func (l Losses) Since(seen Losses) Losses { return l[l.shared(seen):] }

// IsBehind reports whether the list is the beginning of a longer one. Its node has not caught up yet, or has missed a
// recovery, so its answers must not replace those that were stored with the longer list.
func (l Losses) IsBehind(seen Losses) bool { return len(l) < len(seen) && l.shared(seen) == len(l) }

// FirstLostSince returns the lowest height whose block may have changed since an earlier list was current. changed is
// false if the lists are equal, or if this one [Losses.IsBehind].
func (l Losses) FirstLostSince(seen Losses) (height uint64, changed bool) {
	added := l.Since(seen)
	if len(added) == 0 {
		return 0, false
	}

	// If the chain was restored from before a loss that was seen, the blocks that followed that loss are gone too.
	abandoned := seen[l.shared(seen):]
	return min(added.lowestHeight(), abandoned.lowestHeight()), true
}

// Covering returns the oldest loss whose range contains a height. The chain has no transaction there, except in a block
// that the recovery has carried at FirstHeight.
func (l Losses) Covering(height uint64) (loss Loss, found bool) {
	for _, loss := range l {
		if loss.FirstHeight <= height && height <= loss.EmptyUntil {
			return loss, true
		}
	}
	return Loss{}, false
}

// Mark returns what a node with this list sends in [HeaderLosses].
func (l Losses) Mark() LossMark {
	if len(l) == 0 {
		return LossMark{}
	}
	return LossMark{Count: len(l), Newest: l[len(l)-1].Recovery}
}

// shared is the length of the common beginning of two lists.
func (l Losses) shared(other Losses) int {
	n := 0
	for n < len(l) && n < len(other) && l[n].Recovery == other[n].Recovery {
		n++
	}
	return n
}

// lowestHeight is the first lost height of any loss. An empty list has the highest possible one.
func (l Losses) lowestHeight() uint64 {
	lowest := ^uint64(0)
	for _, loss := range l {
		lowest = min(lowest, loss.FirstHeight)
	}
	return lowest
}

// LossMark identifies a list of [Losses]. The zero value is that of a chain that has lost nothing.
type LossMark struct {
	Count  int        // the length of the list
	Newest chain.Hash // the fingerprint of its last recovery, which covers the earlier ones
}

// String is the value of [HeaderLosses]: "0", or the count, a colon and the fingerprint.
func (m LossMark) String() string {
	if m.Count == 0 {
		return "0"
	}
	return strconv.Itoa(m.Count) + ":" + m.Newest.String()
}

var errLossMark = errors.New("a mark of losses is 0, or a count, a colon and a fingerprint")

// ParseLossMark reads what [LossMark.String] has written.
func ParseLossMark(text string) (LossMark, error) {
	if text == "0" {
		return LossMark{}, nil
	}

	countText, fingerprint, _ := strings.Cut(text, ":")
	count, err := strconv.ParseUint(countText, 10, 16)
	if err != nil || count == 0 {
		return LossMark{}, errLossMark
	}
	mark := LossMark{Count: int(count)}
	if err := mark.Newest.UnmarshalText([]byte(fingerprint)); err != nil {
		return LossMark{}, errLossMark
	}
	return mark, nil
}
