package replica_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// BenchmarkHeight decides blocks on four validators as if each had a machine, with and without drafts in turns. Its
// rates are those of the validators' own clocks, and leave out admission, the disk and the bandwidth of the network.
func BenchmarkHeight(b *testing.B) {
	for _, transfers := range []int{500, 5000} {
		b.Run(fmt.Sprintf("txs=%d", transfers), func(b *testing.B) {
			params := chain.DefaultParams()
			params.ProposeTimeout = 10_000 // so that no round fails on a slow machine
			c := newCluster(b, params, 4, 50_000)
			c.realTime = true
			took := map[bool]time.Duration{}
			paid := 0
			for b.Loop() {
				for _, c.drafts = range []bool{false, true} {
					c.admit(paid, transfers)
					paid += transfers
					took[c.drafts] += c.decide()
				}
			}

			if left := c.members[0].Pool().Executable(); left > 0 {
				b.Fatalf("%d transfers were not in their block", left)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(paid/2)/took[false].Seconds(), "tx/s-without-drafts")
			b.ReportMetric(float64(paid/2)/took[true].Seconds(), "tx/s-with-drafts")
			b.ReportMetric(100*(took[false].Seconds()/took[true].Seconds()-1), "%gain")
		})
	}
}

// slowCluster has four validators whose executions take 100 ms, and a transfer for them.
func slowCluster(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t, chain.DefaultParams(), 4, 2)
	for _, m := range c.members {
		m.execution = 100 * time.Millisecond
	}
	c.admit(0, 1)
	return c
}

func wantDecidedInRound0(t *testing.T, c *cluster) {
	t.Helper()
	for _, m := range c.members {
		if round := m.decided[0].Certificate.Round; round != 0 {
			t.Errorf("validator %s decided in round %d", m.name, round)
		}
	}
}

func TestWithDraftsAHeightTakesOneExecutionAndNotTwo(t *testing.T) {
	t.Parallel()
	for drafts, want := range map[bool]time.Duration{true: 100 * time.Millisecond, false: 200 * time.Millisecond} {
		c := slowCluster(t)
		c.drafts = drafts
		forger := c.forger()
		if took := c.decide(); took != want+3*clusterLink {
			t.Errorf("drafts %v: the height took %v, want %v and three frames", drafts, took, want)
		}

		for _, m := range c.members {
			copies := m.received[replica.FrameDraft] + m.received[replica.FrameProposal]
			if m.executions != 1 || m != forger && copies != 1 {
				t.Errorf("drafts %v: validator %s got the block %d times, and executed it %d times", drafts, m.name, copies, m.executions)
			}
		}
	}
}

func TestValidatorsThatAreSlowerThanTheForgerVoteForItsBlock(t *testing.T) {
	t.Parallel()
	c := slowCluster(t)
	p := c.genesis.Params
	for _, m := range c.members {
		if m != c.forger() {
			m.execution = 2 * time.Duration(p.ProposeTimeout) * time.Millisecond
		}
	}
	c.forger().execution = time.Duration(p.ProposeTimeout+100) * time.Millisecond // the timers fire before the seal arrives
	forger := c.forger()
	c.decide()
	wantDecidedInRound0(t, c)

	for _, m := range c.members {
		if took := m.decided[0].Took; m != forger && took < 2*p.ProposeTimeout {
			t.Errorf("validator %s reports finality after %d ms, without its execution", m.name, took)
		}
	}
}

func TestALostDraftOrSealIsReplacedByOneProposal(t *testing.T) {
	t.Parallel()
	for _, lost := range []byte{replica.FrameDraft, replica.FrameSeal} {
		c := slowCluster(t)
		var victims []*member // two of four, so that the others cannot decide without them
		for _, m := range c.members {
			m.execution = 0
			if m != c.forger() && len(victims) < 2 {
				victims = append(victims, m)
			}
		}
		c.lose = func(to *member, kind byte) bool { return kind == lost && (to == victims[0] || to == victims[1]) }

		c.decide()
		wantDecidedInRound0(t, c)
		for _, m := range victims {
			if got := m.received[replica.FrameProposal]; got != 1 || m.executions != 1 {
				t.Errorf("frames of kind %d are lost: %d proposals arrived, with %d executions", lost, got, m.executions)
			}
		}
	}
}

func TestAForgerThatNeverSealsCostsOneRound(t *testing.T) {
	t.Parallel()
	c := slowCluster(t)
	forger := c.forger()
	c.lose = func(_ *member, kind byte) bool {
		return forger.View().Round == 0 && (kind == replica.FrameSeal || kind == replica.FrameProposal)
	}
	c.decide()
	if round := forger.decided[0].Certificate.Round; round != 1 {
		t.Errorf("the block was decided in round %d, want 1", round)
	}
}

// draftOf returns the frames with which the validator proposed a block.
func draftOf(b chain.Block) (draft, seal []byte) {
	seal = chain.Encode(&chain.Seal{Height: b.Header.Height, BlockHash: b.Header.Hash(), Signature: b.Signature})
	b.Signature = chain.Signature{}
	b.Header.State, b.Header.Results, b.Header.NextSet = chain.Hash{}, chain.Hash{}, chain.Hash{}
	return chain.Encode(&chain.Draft{Height: b.Header.Height, Block: chain.Encode(&b)}), seal
}

func newFollower(t *testing.T) *machine {
	t.Helper()
	m, err := boot(newDisk(t), newRecorder(), false)
	must(t, err)
	t.Cleanup(func() { must(t, m.close()) })
	return m
}

// holdsProposal reports whether a node gives the proposal of round 0 to a peer that lacks it.
func holdsProposal(t *testing.T, m *machine) bool {
	t.Helper()
	m.pass(200)
	m.given = nil
	must(t, m.replica.HandleFrame("peer", chain.PublicKey{1}, replica.FrameState, chain.Encode(&chain.VoteState{Height: m.height() + 1})))
	return len(m.given) > 0 && m.given[0] == replica.FrameProposal
}

func TestOnlyTheBlockThatTheForgerSignedBecomesAProposal(t *testing.T) {
	t.Parallel()
	first := history(t, 1)[0]
	for _, c := range []struct {
		name       string
		from       chain.PublicKey
		change     func(*certified)
		executions int
		hostile    bool
		proposed   bool
	}{
		{name: "a true draft", change: func(*certified) {}, executions: 1, proposed: true},
		{name: "from another peer", from: chain.PublicKey{1}, change: func(*certified) {}},
		{name: "with a wrong signature", change: func(c *certified) { c.block.Signature[0]++ }, executions: 1, hostile: true},
		{name: "signed with a wrong state root", change: func(c *certified) { c.block.Header.State[0]++; c.sign() }, executions: 1},
		{name: "signed for another set", change: func(c *certified) { c.block.Header.Set[0]++; c.sign() }, executions: 1, hostile: true},
		{name: "without the transactions of its header", change: func(c *certified) { c.block.Txs = nil }, hostile: true},
		{name: "of another forger", change: func(c *certified) { c.block.Header.Forger = faucet.Public() }, hostile: true},
		{name: "of round 1", change: func(c *certified) { c.block.Header.Round, c.block.Header.VRFProof = 1, nil }, hostile: true},
		{name: "of a newer version", change: func(c *certified) { c.block.Header.Version = chain.HeaderVersion + 1 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			changed := first
			c.change(&changed)
			draft, seal := draftOf(changed.block)
			if c.from.IsZero() {
				c.from = peerKey.Public()
			}

			m := newFollower(t)
			var err error
			for _, f := range []struct {
				kind    byte
				payload []byte
			}{{replica.FrameDraft, draft}, {replica.FrameDraft, draft}, {replica.FrameSeal, seal}} {
				err = errors.Join(err, m.replica.HandleFrame("forger", c.from, f.kind, f.payload))
			}

			if errors.Is(err, replica.ErrHostile) != c.hostile {
				t.Errorf("the error is %v, want hostile %v", err, c.hostile)
			}
			if got := holdsProposal(t, m); got != c.proposed || m.executions != c.executions {
				t.Errorf("proposal %v after %d executions, want %v after %d", got, m.executions, c.proposed, c.executions)
			}
			must(t, m.replica.ApplyCertified(first.raw(), first.rawCert()))
		})
	}
}

func TestFramesOfTheNextHeightAreKept(t *testing.T) {
	t.Parallel()
	blocks := history(t, 2)
	second := blocks[1]
	draft, seal := draftOf(second.block)
	proposal := chain.Encode(&chain.SignedProposal{Height: 2, ValidRound: -1, BlockHash: second.block.Header.Hash(), Block: second.raw()})

	for kind, afterDraft := range map[byte][]byte{replica.FrameSeal: seal, replica.FrameProposal: proposal} {
		m := newFollower(t)
		must(t, m.replica.HandleFrame("forger", peerKey.Public(), replica.FrameDraft, draft))
		must(t, m.replica.HandleFrame("forger", peerKey.Public(), kind, afterDraft))

		must(t, m.replica.ApplyCertified(blocks[0].raw(), blocks[0].rawCert()))
		if !holdsProposal(t, m) {
			t.Errorf("after a draft and a frame of kind %d it lacks the proposal", kind)
		}
	}
}

// The forger finds that its draft is invalid, or restarts and forges another block.
func TestAProposalCountsAfterTheDraftOfAnotherBlock(t *testing.T) {
	t.Parallel()
	first := history(t, 1)[0]
	other := first.block
	other.Header.Time++
	draft, _ := draftOf(other)
	_, seal := draftOf(first.block)

	m := newFollower(t)
	must(t, m.replica.HandleFrame("forger", peerKey.Public(), replica.FrameDraft, draft))
	must(t, m.replica.HandleFrame("forger", peerKey.Public(), replica.FrameSeal, seal))
	if holdsProposal(t, m) {
		t.Fatal("the seal of one block has completed the draft of another")
	}

	proposal := chain.SignedProposal{Height: 1, ValidRound: -1, BlockHash: first.block.Header.Hash(), Block: first.raw()}
	must(t, m.replica.HandleFrame("forger", peerKey.Public(), replica.FrameProposal, chain.Encode(&proposal)))
	if !holdsProposal(t, m) {
		t.Error("it lacks the proposal")
	}
}
