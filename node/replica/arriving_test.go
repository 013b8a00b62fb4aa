package replica_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
)

func TestTheProposeStepIsExtendedOnlyWhileItsBlockArrivesAndNotForLong(t *testing.T) {
	t.Parallel()
	timeout, forger := genesis.Params.ProposeTimeout, peerKey.Public()
	begins := func(m *machine) { m.replica.BlockBegins(forger) }
	state := chain.Encode(&chain.VoteState{Height: 1})

	for name, c := range map[string]struct {
		first, always func(*machine) // when the step begins, and every 50 ms
		least, most   uint64
	}{
		"nothing arrives":         {least: timeout, most: timeout + 50},
		"a stranger's frame":      {first: func(m *machine) { m.replica.BlockBegins(chain.PublicKey{1}) }, least: timeout, most: timeout + 50},
		"a frame that never ends": {first: begins, least: 3 * timeout, most: 4 * timeout},
		"frame after frame":       {always: begins, least: 4 * timeout, most: 5 * timeout},
		"a frame that has ended": {
			first: func(m *machine) {
				begins(m)
				must(t, m.replica.HandleFrame("forger", forger, replica.FrameState, state))
			},
			least: timeout, most: timeout + 50,
		},
	} {
		m, _, _ := lacking(t)
		must(t, m.pay())
		if c.first != nil {
			c.first(m)
		}

		var took uint64
		for ; m.replica.View().Step == consensus.StepPropose && took <= c.most; took += 50 {
			if c.always != nil {
				c.always(m)
			}
			m.pass(50)
		}
		if took < c.least || took > c.most {
			t.Errorf("%s: the step took %d ms, want %d to %d", name, took, c.least, c.most)
		}
	}
}

func TestABlockWithAQuorumIsRequestedAlthoughItIsArriving(t *testing.T) {
	t.Parallel()
	m, _, prevote := lacking(t) // of the only validator
	must(t, m.replica.HandleFrame("other", chain.PublicKey{1}, replica.FrameVote, prevote))
	m.replica.BlockBegins(peerKey.Public())
	if asked := requestsWithin(m, 50); !slices.Equal(asked, []string{"other"}) {
		t.Errorf("it asks %v", asked)
	}
}
