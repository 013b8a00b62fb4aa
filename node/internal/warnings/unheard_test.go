package warnings

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// validators is a set in which the first one made has 1 POS, the second 2, and so on.
func validators(t *testing.T, n int) *stake.Set {
	t.Helper()
	all := make([]stake.Validator, n)
	for i := range all {
		n := byte(i + 1)
		all[i] = stake.Validator{Address: keys.FromSeed([32]byte{n}).Public(), Stake: uint64(n) * chain.UnitsPerPOS}
		all[i].Keys.Peer[0], all[i].Keys.Consensus[0], all[i].Keys.VRF[0] = n, n, n
	}
	set, err := stake.NewSet(all)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestOfManyThatAreMissingThoseWithTheMostStakeAreNamed(t *testing.T) {
	t.Parallel()
	set := validators(t, 6)
	all := make([]stake.Validator, set.Len()) // by stake
	for i := range all {
		v := set.At(i)
		all[v.Stake/chain.UnitsPerPOS-1] = v
	}
	if text := MissingValidators(&replica.View{Set: set}); text != "" {
		t.Errorf("with no validator missing it is %q", text)
	}
	text := MissingValidators(&replica.View{Set: set, Responded: 1_500_000, Missing: all[1:]})
	for _, want := range []string{
		": " + all[5].Address.String() + " (6 POS), " + all[4].Address.String() + " (5 POS), " + all[3].Address.String() + " (4 POS) and 2 more;",
		"1.5 of 21 POS",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in: %s", want, text)
		}
	}
}
