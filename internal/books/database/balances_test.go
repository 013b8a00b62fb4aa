package database

import (
	"cmp"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestKeysAreOrderedAsTheNodeListsBalances(t *testing.T) {
	t.Parallel()
	ordered := []Key{
		{},
		{chain.Address{1}, "POS"},
		{chain.Address{1}, "ZINC.9.2"},
		{chain.Address{1}, "EURB.9.10"},
		{chain.Address{1}, "BOLT.10.0"},
		{chain.Address{2}, "POS"},
	}

	for i, a := range ordered {
		for j, b := range ordered {
			if got, want := a.Compare(b), cmp.Compare(i, j); got != want {
				t.Errorf("%v compared with %v is %d, want %d", a, b, got, want)
			}
		}
	}
}
