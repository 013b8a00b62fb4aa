package recovery_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

func TestWhichRecordMayFollowAnother(t *testing.T) {
	t.Parallel()
	plain := keeping(0, 1, 2)
	carrier := plain.carryingBlock(blockX)
	next, later := plain.at(haltedAt+1, blockX), plain.at(haltedAt+2, blockY)

	for name, c := range map[string]struct {
		p, r             draft
		pending, allowed bool
	}{
		"a later halt":                          {p: plain, r: next, allowed: true},
		"a later halt after a carried block":    {p: carrier, r: later, allowed: true},
		"carrying the record's block":           {p: plain, r: carrier, pending: true, allowed: true},
		"continuing from the carried block":     {p: carrier, r: next, pending: true, allowed: true},
		"carrying the same block":               {p: carrier, r: carrier, pending: true, allowed: true},
		"carrying another block":                {p: carrier, r: plain.carryingBlock(blockY)},
		"giving up the carried block":           {p: carrier, r: plain},
		"the same height, and nothing to carry": {p: plain, r: plain},
		"an earlier height":                     {p: next, r: carrier},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := c.r.following(c.p)
			if _, err := recovery.NewList(recordsOf(c.p, r)); (err == nil) != c.allowed {
				t.Errorf("in a higher round: %v", err)
			}
			r.Round = c.p.Round
			if _, err := recovery.NewList(recordsOf(c.p, r)); (err == nil) != (c.allowed && !c.pending) {
				t.Errorf("in the same round: %v", err)
			}
		})
	}
}

func TestAListHasExactlyItsPathAndWhatThatReplaces(t *testing.T) {
	t.Parallel()
	first, sibling := keeping(0, 1, 2), keeping(0, 1)
	second := first.at(haltedAt+5, blockX).following(first)
	foreign := first.with(func(r *chain.Recovery) { r.Genesis = chain.Hash{1} })

	for name, c := range map[string]struct {
		records []draft
		cause   string
	}{
		"a replaced record":           {[]draft{first, sibling.replacing(first)}, ""},
		"without the previous record": {[]draft{second}, "is missing"},
		"without the replaced record": {[]draft{sibling.replacing(first)}, "is missing"},
		"replacing its own path":      {[]draft{first, second.replacing(first)}, "still in use"},
		"an unrelated record":         {[]draft{sibling, first}, "does not belong"},
		"the newest record first":     {[]draft{second, first}, "does not belong"},
		"a record twice":              {[]draft{first, first, second}, "listed twice"},
		"two chains":                  {[]draft{foreign, sibling.replacing(foreign)}, "different chains"},
		"a malformed record":          {[]draft{first.at(1, lastFinal)}, "malformed"},
		"a member without stake":      {[]draft{keeping(0).with(func(r *chain.Recovery) { r.Members[0].Stake = 0 })}, "malformed"},
		"too many records":            {slices.Repeat([]draft{first}, recovery.MaxRecords+1), "at most 256"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := recovery.NewList(recordsOf(c.records...))
			wantCause(t, err, c.cause)
		})
	}
}

func TestAListIncludesThoseThatItHasLeftBehind(t *testing.T) {
	t.Parallel()
	first := keeping(0, 1, 2)
	old, replacing := listOf(t, first), listOf(t, first, keeping(0, 1).replacing(first))
	none := listOf(t)

	if !replacing.Includes(old) || !old.Includes(old) || !old.Includes(none) {
		t.Error("a node would adopt a record that it has")
	}
	if old.Includes(replacing) || none.Includes(old) {
		t.Error("a node would ignore a new record")
	}
}
