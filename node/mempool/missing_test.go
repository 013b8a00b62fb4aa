package mempool_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestATransactionNamesTheNoncesItWaitsFor(t *testing.T) {
	t.Parallel()
	state, a, b := newModel(), newUser(1), newUser(2)
	state.balance[a.addr], state.nonce[a.addr] = 1_000_000, 3
	p := newPool(t, state, nil)
	for _, c := range []struct {
		nonce uint64
		want  []uint64
	}{{4, nil}, {5, nil}, {7, []uint64{6}}, {10, []uint64{6, 8, 9}}, {6, nil}} {
		tx := mustAdd(t, p, a.sign(transfer(a, b, c.nonce, 1, 10)))
		if got := p.MissingNonces(tx.ID); !slices.Equal(got, c.want) {
			t.Errorf("with nonce %d it waits for %d, want %d", c.nonce, got, c.want)
		}
	}
	if got := p.MissingNonces(chain.Sum([]byte("never seen"))); got != nil {
		t.Errorf("an unknown transaction waits for %d", got)
	}
}
