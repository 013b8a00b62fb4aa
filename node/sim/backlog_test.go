//go:build !race || full

package sim_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// The rates of links that lose nothing, in bytes a millisecond.
const (
	kbit192  = 24
	kbit512  = 64
	kbit1000 = 125
)

// measuredFrom measures an outage from some time on.
func measuredFrom(from uint64, o outage) outage {
	o.from, o.to = from, from+sceneEnd-settled
	return o
}

// leaveNoSpare lets so many validators die that the chain needs the first.
func leaveNoSpare(s *sim.Simulation) {
	for i := range (len(s.Nodes) - 1) / 3 {
		die(1 + i)(s)
	}
}

// haltWithBacklog pauses a needed validator with a thin link for 20 s, while payments arrive every so many milliseconds. It
// measures from some time after the pause.
func haltWithBacklog(rate, every, after uint64) outage {
	const pausedAt, pause = 10 * second, 20 * second
	limit := func(s *sim.Simulation) {
		s.Nodes[0].LimitLink(rate)
		for _, n := range s.Nodes {
			n.Pool.MaxPerAccount = 20_000 // one account makes all payments
		}
	}
	plan := together(limit, leaveNoSpare, later(pausedAt, freeze(pause)))
	return measuredFrom(pausedAt+pause+after, outage{plan: plan, every: every})
}

// missFullBlocks restarts a validator with a thin link while a backlog fills the blocks. Others die when the measured time
// begins, so the chain then needs it.
func missFullBlocks(rate, after uint64) outage {
	const downFor = 8 * second
	miss := strike([]int{0}, func(n *sim.Node) {
		n.Stop(downFor)
		n.After(downFor-1, func() { n.LimitLink(rate) })
		n.After(second, func() { fillBlocks(n.Simulation) })
	})
	from := failsAt + downFor + after
	return measuredFrom(from, outage{plan: together(miss, later(from, leaveNoSpare))})
}

// fillBlocks submits 1.4 MB of transfers at once, which is more than a block holds.
func fillBlocks(s *sim.Simulation) {
	tx := chain.Tx{Kind: chain.TxTransfer, To: s.Client(0).Public(), Amount: 1, Memo: make([]byte, chain.MaxMemoBytes)}
	for i := range sim.Clients - 1 {
		payer := s.Client(1 + i) // the first makes the regular payments
		for nonce := range uint64(mempool.DefaultMaxPerAccount) {
			tx.From, tx.Nonce = payer.Public(), 1+nonce
			s.SubmitTo(s.Nodes[1], s.SignTx(payer, &tx))
		}
	}
}

// With -short, only the thinnest link is tried.
func TestANeededValidatorWorksOffTheBacklogOfAHaltAlthoughMessagesAreLost(t *testing.T) {
	t.Parallel()
	links := []struct{ rate, every uint64 }{{kbit192, 50}, {kbit512, 50}, {kbit1000, 10}}
	for seed := range copySeeds() / 8 {
		link := links[seed%3]
		t.Run(fmt.Sprintf("%d kbit/s, seed %d", 8*link.rate, seed), func(t *testing.T) {
			t.Parallel()
			o := haltWithBacklog(link.rate, link.every, 45*second)
			o.seed, o.link = 1+seed, near
			o.plan = together(o.plan, func(s *sim.Simulation) {
				r := sim.Stream(o.seed, "loss")
				s.OnSend(func(m *sim.Message) {
					if r.IntN(100) == 0 {
						m.Copies = 0
					}
				})
			})
			if f := o.run(t); f.longestPause > 5*second || f.percentile(50) > second {
				t.Errorf("45 s after the halt, payments paused for %d ms, and p50 is %d ms", f.longestPause, f.percentile(50))
			}
		})
	}
}

func TestAThinLinkCarriesNoLargeBlockTwiceWhileItsValidatorIsNeeded(t *testing.T) {
	t.Parallel()
	const large = 20_000 // bytes; so much takes longer than the propose timeout
	sent := map[chain.Hash]int{}
	o := haltWithBacklog(kbit192, 50, 0)
	o.plan = together(o.plan, func(s *sim.Simulation) {
		s.OnSend(func(m *sim.Message) {
			isDraft := m.Kind == replica.FrameDraft || m.Kind == replica.FrameShortDraft
			switch {
			case m.To.Index != 0:
			case isDraft && m.From.Height > 0 && !s.Nodes[1].Up() && len(m.Payload) > large/4:
				m.Copies = 0 // so that the backlog travels in a whole proposal
			case m.Kind == replica.FrameProposal && len(m.Payload) > large:
				sent[chain.Sum(m.Payload)]++
			}
		})
	})
	o.run(t)

	if len(sent) == 0 {
		t.Fatal("no large proposal was sent")
	}
	for hash, copies := range sent {
		if copies > 1 {
			t.Errorf("proposal %s was sent %d times", hash.Short(), copies)
		}
	}
}

// The validator needs the aid of the others to return. For 25 s of it, its requests for blocks are answered late.
func TestOneBadIntervalDoesNotEndTheAidForAReturningValidator(t *testing.T) {
	t.Parallel()
	require.Long(t, "it simulates minutes")
	for _, from := range []uint64{30, 45, 60, 75} {
		t.Run(fmt.Sprintf("from second %d", from), func(t *testing.T) {
			t.Parallel()
			late := func(s *sim.Simulation) {
				begins := s.Now + from*second
				s.OnFetch(func(f *sim.Fetch) {
					if s.Now >= begins && s.Now < begins+25*second {
						f.Delay += 12 * second
					}
				})
			}
			restart := strike([]int{0}, func(n *sim.Node) { n.Stop(25 * second) })
			o := outage{link: near, plan: together(allDisksTake(1), limitLink(kbit192/3), restart, late), from: 270 * second, to: 280 * second}
			if f := o.run(t); f.said.tolerant != f.said.count {
				t.Errorf("the chain was fault tolerant at %d of %d looks", f.said.tolerant, f.said.count)
			}
		})
	}
}
