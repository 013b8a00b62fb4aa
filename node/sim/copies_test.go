//go:build !race || full

package sim_test

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/copies"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// copyRule applies package copies to every frame. A process dials again at once, so each frame is also a greeting on a
// connection that was opened when it was sent.
type copyRule struct {
	ids               map[*replica.Replica]copies.Process
	reported, ignored map[chain.Address]int
	lastIgnored       *sim.Node
	lastIgnoredAt     uint64
}

func applyCopyRule(s *sim.Simulation, r *rand.Rand) *copyRule {
	rule := &copyRule{
		ids: map[*replica.Replica]copies.Process{}, reported: map[chain.Address]int{}, ignored: map[chain.Address]int{},
	}
	type pair struct {
		receiver *replica.Replica
		sender   chain.Address
	}
	trackers := map[pair]*copies.Tracker{}
	clock := func() time.Duration { return time.Duration(s.Now) * time.Millisecond }

	s.OnSendAlways(func(m *sim.Message) {
		sender, opened := m.From.Address(), clock()
		if m.From.Replica == nil { // it is starting
			return
		}
		process := rule.idOf(m.From.Replica, r)
		m.Copies = 0
		if t := trackers[pair{m.From.Replica, m.To.Address()}]; t != nil {
			probe := *t // asking must not count as a frame
			if !probe.Admits(rule.idOf(m.To.Replica, r), copies.Moment{Time: clock(), Height: m.From.Height}) {
				return // its connection is closed
			}
		}
		s.After(m.Delay, func() {
			key := pair{m.To.Replica, sender}
			if trackers[key] == nil {
				trackers[key] = new(copies.Tracker)
			}
			now := copies.Moment{Time: clock(), Height: m.To.Height}
			if trackers[key].Greeted(process, opened, now) {
				rule.reported[sender]++
			}
			if trackers[key].Admits(process, now) {
				if height, isClaim := replica.ClaimedHeight(m.Kind, m.Payload); isClaim {
					trackers[key].Claimed(height, now)
				}
				s.Deliver(m.From, m.To, m.Kind, m.Payload, 0)
				return
			}
			rule.ignored[sender]++
			rule.lastIgnored, rule.lastIgnoredAt = m.From, s.Now
		})
	})
	return rule
}

func (c *copyRule) idOf(process *replica.Replica, r *rand.Rand) copies.Process {
	id, known := c.ids[process]
	if !known {
		binary.BigEndian.PutUint64(id[:], r.Uint64())
		id.MarkAsSigner()
		c.ids[process] = id
	}
	return id
}

func copySeeds() uint64 {
	if testing.Short() {
		return 8
	}
	return 100
}

// runCopies runs four validators for 20 s, and reports whether a block has evidence.
func runCopies(t *testing.T, seed uint64, plan func(*sim.Simulation, *rand.Rand)) (slashed bool) {
	t.Helper()
	params := chain.DefaultParams()
	params.MaxIdle, params.MinFee = minute, 0
	result, err := sim.Run(sim.Config{
		Seed: seed, Nodes: 4, Weights: []uint64{equalStake, equalStake, equalStake, equalStake}, Params: &params,
		Heights: 1 << 30, FaultTime: 20 * second, Faults: []sim.Fault{{Name: "copies", Plan: plan}},
		Decided: func(_ *sim.Node, b replica.FinalBlock) { slashed = slashed || len(b.Block.Evidence) > 0 },
	})
	if err != nil || len(result.Violations) > 0 {
		t.Fatalf("seed %d: error: %v; violations: %v", seed, err, result.Violations)
	}
	return slashed
}

func TestNoRestartAndNoOtherPeerGetsAValidatorIgnored(t *testing.T) {
	t.Parallel()
	for seed := range copySeeds() {
		var rule *copyRule
		var doubled chain.Address
		runCopies(t, seed, func(s *sim.Simulation, r *rand.Rand) {
			s.OnSend(func(m *sim.Message) { m.Delay += r.Uint64N(2) * r.Uint64N(3*second) }) // frames outlive their process
			rule, doubled = applyCopyRule(s, r), s.Nodes[1].Address()
			outage{every: second}.pay(s, r, map[chain.Hash]uint64{})
			s.After(2500, func() { startCopy(t, s.Nodes[1]) })
			s.While(second, func() uint64 {
				s.Nodes[0].Stop(r.Uint64N(20))
				if r.IntN(4) == 0 {
					s.Nodes[0].Move()
				}
				return 1 + r.Uint64N(2*second)
			})
		})

		delete(rule.reported, doubled)
		delete(rule.ignored, doubled)
		if len(rule.reported)+len(rule.ignored) > 0 {
			t.Errorf("seed %d: reported: %v; ignored: %v", seed, rule.reported, rule.ignored)
		}
	}
}

func startCopy(t *testing.T, of *sim.Node) *sim.Node {
	t.Helper()
	of.MarkMisoperated()
	twin, err := of.StartDuplicate()
	require.NoError(t, err)
	return twin
}

// payThroughCopies copies the next forger of a quiet chain, and later gives each copy another payment. More payments
// follow, so that the choice ends.
func payThroughCopies(t *testing.T, s *sim.Simulation) {
	t.Helper()
	for nonce := uint64(1); nonce <= 25; nonce++ {
		tx := chain.Tx{Kind: chain.TxTransfer, From: s.Client(2).Public(), To: s.Client(0).Public(), Amount: 1, Nonce: nonce}
		s.After(10*second+300*nonce, func() { s.SubmitTo(s.Nodes[nonce%4], s.SignTx(s.Client(2), &tx)) })
	}
	s.After(2500, func() {
		v := s.Nodes[0].Replica.View()
		forger := v.Set.At(v.Set.Winner(v.Seed, v.Height+1, 0)).Address
		for _, original := range s.Validators() {
			if original.Address() != forger {
				continue
			}
			for i, n := range []*sim.Node{original, startCopy(t, original)} {
				tx := chain.Tx{Kind: chain.TxTransfer, From: s.Client(i).Public(), To: forger, Amount: 1, Nonce: 1}
				s.After(5*second, func() { s.SubmitTo(n, s.SignTx(s.Client(i), &tx)) })
			}
		}
	})
}

func TestPeersKeepTwoCopiesFromLosingStake(t *testing.T) {
	t.Parallel()
	losesWithout := false
	for seed := range copySeeds() {
		losesWithout = losesWithout || runCopies(t, seed, func(s *sim.Simulation, _ *rand.Rand) { payThroughCopies(t, s) })
		loses := runCopies(t, seed, func(s *sim.Simulation, r *rand.Rand) {
			applyCopyRule(s, r)
			payThroughCopies(t, s)
		})
		if loses {
			t.Errorf("seed %d: the validator was slashed", seed)
		}
	}
	if !losesWithout {
		t.Error("no seed loses stake without the rule")
	}
}

func TestTheIgnoredCopyTakesOverWhenTheOtherEnds(t *testing.T) {
	t.Parallel()
	for seed := range copySeeds() {
		runCopies(t, seed, func(s *sim.Simulation, r *rand.Rand) {
			rule := applyCopyRule(s, r)
			s.After(2500, func() { startCopy(t, s.Nodes[0]) })
			s.After(8*second, func() {
				chosen := map[*sim.Node]*sim.Node{s.Nodes[0]: s.Nodes[4], s.Nodes[4]: s.Nodes[0]}[rule.lastIgnored]
				chosen.Stop(12 * second)
				s.Nodes[1].Stop(12 * second) // so that the chain needs the other
				outage{every: second}.pay(s, r, map[chain.Hash]uint64{})

				stoppedAt, height := s.Now, s.Nodes[3].Height
				s.After(11*second, func() {
					if s.Nodes[3].Height == height || rule.lastIgnoredAt > stoppedAt+3*second {
						t.Errorf("seed %d: from height %d to %d; ignored for %d ms", seed, height, s.Nodes[3].Height, rule.lastIgnoredAt-stoppedAt)
					}
				})
			})
		})
	}
}
