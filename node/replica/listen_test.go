package replica_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// says has a peer show its vote state of a height.
func says(t *testing.T, m *machine, key chain.PublicKey, s chain.VoteState) {
	t.Helper()
	must(t, m.replica.HandleFrame("peer", key, replica.FrameState, chain.Encode(&s)))
}

func TestASingleValidatorNeedsNoResponses(t *testing.T) {
	t.Parallel()
	m, err := boot(newDisk(t), newRecorder(), true)
	must(t, err)
	if v := m.replica.View(); !v.HeardQuorum || len(v.Missing) > 0 {
		t.Errorf("listened %v, not heard %v", v.HeardQuorum, v.Missing)
	}
	must(t, m.close())
}

func TestAFollowerHearsTheValidatorsToo(t *testing.T) {
	t.Parallel()
	g, _, _, set := ahead(t)
	m, err := bootInto(g, newDisk(t), newRecorder(), false)
	must(t, err)
	waits := func(after string, heard uint64, unheard int) {
		t.Helper()
		if v := m.replica.View(); v.HeardQuorum != (unheard == 0) || v.Responded != heard || len(v.Missing) != unheard {
			t.Errorf("after %s: listened %v, heard a stake of %d, not heard %v; want %d and %d validators", after, v.HeardQuorum, v.Responded, v.Missing, heard, unheard)
		}
	}
	waits("the start", 0, 2)
	says(t, m, seeded(7, 99).Public(), chain.VoteState{Height: 1})
	waits("the word of a stranger", 0, 2)
	says(t, m, set.At(0).Keys.Peer, chain.VoteState{Height: 9})
	waits("the word of one that is ahead, whom it must catch up with first", 0, 2)
	says(t, m, set.At(0).Keys.Peer, chain.VoteState{Height: 1})
	waits("the word of half of the stake", 1_000_000, 1)
	says(t, m, set.At(1).Keys.Peer, chain.VoteState{Height: 1})
	waits("the word of all", 0, 0)
	m.pass(10 * replica.PresenceWindow)
	if v := m.replica.View(); !v.HeardQuorum || v.Online != 0 {
		t.Errorf("long after all went away: listened %v, stake of %d online; want true and 0", v.HeardQuorum, v.Online)
	}
	must(t, m.close())
}

func TestAValidatorThatLeftIsOfflineWhateverTheWallClock(t *testing.T) {
	t.Parallel()
	g, _, _, set := ahead(t)
	w := newRecorder()
	m, err := bootInto(g, newDisk(t), w, false)
	must(t, err)
	says(t, m, set.At(0).Keys.Peer, chain.VoteState{Height: 1})
	if v := m.replica.View(); v.Online != 1_000_000 {
		t.Errorf("a stake of %d is online, want that of the one that was heard", v.Online)
	}
	w.setBack = 3_600_000
	m.pass(2 * replica.PresenceWindow)
	if v := m.replica.View(); v.Online != 0 {
		t.Errorf("after the clock was set back an hour, a validator that is gone counts as online, with a stake of %d", v.Online)
	}
	must(t, m.close())
}

// A stopped validator signs nothing, so what others have of its key cannot be contradicted: it follows like anybody.
func TestAStoppedValidatorHearsThoseThatShowVotesOfItsDouble(t *testing.T) {
	t.Parallel()
	g, _, _, set := ahead(t)
	m, err := bootInto(g, newDisk(t), newRecorder(), true)
	must(t, err)
	own, _ := set.Index(account.Public())
	shows := chain.VoteState{Height: 1, Rounds: []chain.RoundState{{Prevotes: []byte{}, Precommits: []byte{1 << own}}}}
	says(t, m, set.At(0).Keys.Peer, shows)
	if v := m.replica.View(); v.HeardQuorum || len(v.Missing) != 1 {
		t.Errorf("with a vote of its key unknown: listened %v, not heard %v; want that vote first", v.HeardQuorum, v.Missing)
	}
	v := chain.Vote{Kind: chain.Precommit, Height: 1, BlockHash: chain.Sum([]byte("a block of the other process"))}
	must(t, m.replica.HandleFrame("peer", set.At(0).Keys.Peer, replica.FrameVote, chain.Encode(&chain.SignedVote{
		Vote: v, Validator: account.Public(), Signature: consensusKey.Sign(chain.VoteMessage(g.Hash(), &v)),
	})))
	says(t, m, set.At(0).Keys.Peer, shows)
	if v := m.replica.View(); m.halted == "" || !v.HeardQuorum || v.Voting || len(v.Missing) > 0 {
		t.Errorf("halted for %q, listened %v, voting %v, not heard %v; want a stopped one that has heard the other", m.halted, v.HeardQuorum, v.Voting, v.Missing)
	}
	must(t, m.close())
}

// busyFounder returns a network whose founder needs no votes of the second validator, and its first blocks with their
// certificates.
func busyFounder(t *testing.T, second chain.Address) (g *chain.Genesis, blocks, certificates [][]byte) {
	t.Helper()
	g = network(func(g *chain.Genesis) {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: second, Keys: chain.ValidatorKeys{
			Consensus: seeded(1, 1).Public(), VRF: seeded(1, 2).Public(), Peer: seeded(1, 3).Public(),
		}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: faucet.Public(), Validator: second, Amount: 1})
	})
	founder, err := bootInto(g, newDisk(t), newRecorder(), true)
	must(t, err)
	must(t, founder.reach(3))

	for height := uint64(1); height <= 3; height++ {
		block, err := founder.store.Block(height)
		must(t, err)
		certificate, err := founder.store.Certificate(height)
		must(t, err)
		blocks = append(blocks, block)
		certificates = append(certificates, certificate)
	}
	must(t, founder.close())
	return g, blocks, certificates
}

func TestANodeHearsAFounderWhoseStatesAreAlwaysAhead(t *testing.T) {
	t.Parallel()
	second := chain.Address(seeded(1, 0).Public())
	g, blocks, certificates := busyFounder(t, second)

	for name, self := range map[string]chain.Address{"a newcomer": {}, "a validator": second} {
		w := newRecorder()
		w.other = self
		m, err := bootInto(g, newDisk(t), w, false)
		must(t, err)

		for i := range blocks {
			says(t, m, peerKey.Public(), chain.VoteState{Height: m.height() + 3})
			if v := m.replica.View(); v.HeardQuorum != (v.Height >= 2) {
				t.Errorf("%s at block %d: heard a quorum: %v; the founder first reported block 2", name, v.Height, v.HeardQuorum)
			}
			must(t, m.replica.ApplyCertified(blocks[i], certificates[i]))
		}

		// An earlier state cannot show what another process with this key has signed since.
		if m.replica.View().Voting {
			t.Errorf("%s votes, and every state was ahead of it", name)
		}
		says(t, m, peerKey.Public(), chain.VoteState{Height: m.height() + 1})
		if v := m.replica.View(); v.Voting != (self == second) {
			t.Errorf("%s: after a state of its own height, voting is %v", name, v.Voting)
		}
		must(t, m.close())
	}
}
