package replica_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/signer"
)

func TestAnEmptyValidatorSignsNothingWhileTheChainIsSaidToHaveBegun(t *testing.T) {
	t.Parallel()
	w := newRecorder()
	w.begun = true
	m, err := bootInto(network(func(g *chain.Genesis) { g.Params.MaxIdle = 1000 }), newDisk(t), w, true)
	must(t, err)

	must(t, m.pay())
	m.replica.PeerUp("peer")
	m.pass(60_000)

	if v := m.replica.View(); !v.AwaitsChain || v.Voting || v.Online > 0 || v.Height > 0 {
		t.Errorf("it does not wait: %+v", v)
	}
	if signed := m.signer.State(); signed != (signer.Slot{}) || w.lastState.Height > 0 {
		t.Errorf("it has signed %s, and reported height %d to its peers", signed, w.lastState.Height)
	}

	w.begun = false // it was a mistake
	must(t, m.reach(1))
	w.begun = true
	must(t, m.reach(3))
	must(t, m.close())
}

// Block 1 may be final at one node only, so the validators that have voted on it must be able to finish it.
func TestAValidatorThatHasSignedFinishesTheFirstBlockOfABegunChain(t *testing.T) {
	t.Parallel()
	w := newRecorder()
	m, err := boot(newDisk(t), w, true)
	must(t, err)
	_, err = m.signer.Sign(signer.Request{Kind: signer.Proposal, Height: 1, Message: []byte("a lost proposal")})
	must(t, err)

	w.begun = true

	must(t, m.reach(1))
	must(t, m.close())
}
