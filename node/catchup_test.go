package node

import (
	"testing"

	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/snapshot"
)

func TestAGroupBeginsAfterTheTipAndEndsBeforeTheTrustedBlock(t *testing.T) {
	t.Parallel()
	const first = 10
	fetched := []catchup.Block{{Block: []byte("a")}, {Block: []byte("b")}, {Block: []byte("c")}}

	for name, c := range map[string]struct {
		tip, trusted uint64
		want         string
	}{
		"the loop has decided none meanwhile": {tip: 9, want: "abc"},
		"it has decided the first":            {tip: 10, want: "bc"},
		"it has decided more than the group":  {tip: 20},
		"the trusted block comes first":       {tip: 9, trusted: 10, want: "abc"},
		"the trusted block would come first":  {tip: 10, trusted: 11},
	} {
		a := applier{trust: &snapshot.Trust{Height: c.trusted}}
		got := ""
		for _, b := range withoutDecided(a.group(fetched, first), first, c.tip) {
			got += string(b.Block)
		}
		if got != c.want {
			t.Errorf("%s: got the blocks %q, want %q", name, got, c.want)
		}
	}
}
