//go:build !race || full

package sim_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// Simulated time is in milliseconds.
const (
	second = 1000
	minute = 60 * second
	// loadBegins is when the validators have met.
	loadBegins = 2 * second
)

const equalStake = 25_000_000

// outage is a run of validators in which payments arrive at random.
type outage struct {
	seed       uint64
	validators int    // 0: four
	link       uint64 // the time that a message takes; 0: 6 ms
	every      uint64 // the mean time between two payments; 0: 50 ms
	idleUntil  uint64 // the time of the first payment; 0: loadBegins
	from, to   uint64 // the time that is measured, and the end of the run
	waiting    []int  // the nodes that wait for every forger
	firstStake uint64 // of the first validator; 0: equalStake
	params     *chain.Params
	plan       func(*sim.Simulation)                        // what goes wrong; it may be nil
	released   func(n *sim.Node, kind byte, payload []byte) // see [sim.Config]; it may be nil
}

// outageFigures describe the measured time. The troubled validator is the first.
type outageFigures struct {
	latencies     []uint64 // of payments, sorted
	turns, forged int      // the first rounds that the troubled validator has won, and its blocks in them
	leftSet       bool     // it was outside the set at some height of the whole run
	highestRound  uint64
	failedRounds  uint64 // without a block, in heights for which a payment has waited at least the propose timeout
	skippedRounds uint64 // the other rounds without a block
	longestPause  uint64 // in which a payment waited, and none became final
	said          statuses
}

// statuses sum up what the running nodes have said at regular looks.
type statuses struct {
	count, tolerant          int
	fewestOnline, mostOnline int // validators
}

func (s *statuses) add(v *replica.View) {
	online := len(v.OnlineBy)
	if s.count == 0 {
		s.fewestOnline = online
	}
	s.fewestOnline, s.mostOnline = min(s.fewestOnline, online), max(s.mostOnline, online)

	s.count++
	if v.FaultTolerant() {
		s.tolerant++
	}
}

// watch asks every running node four times a second, from some time on.
func (s *statuses) watch(run *sim.Simulation, from uint64) {
	run.While(from, func() uint64 {
		for _, n := range run.Nodes {
			if n.Runs() {
				s.add(new(n.Replica.View()))
			}
		}
		return second / 4
	})
}

func (f *outageFigures) percentile(p int) uint64 { return f.latencies[(len(f.latencies)-1)*p/100] }

// withoutSkipping returns the same run with nodes that all wait.
func (o outage) withoutSkipping() outage {
	o.waiting = nil
	for i := range cmp.Or(o.validators, 4) {
		o.waiting = append(o.waiting, i)
	}
	return o
}

func (o outage) run(t *testing.T) *outageFigures {
	t.Helper()
	var (
		figures       outageFigures
		began, height uint64
		lastPaid      uint64 // when a payment last became final
		isItsTurn     bool
		sent          = map[chain.Hash]uint64{} // the payments that wait, and since when
	)
	notePause := func(now uint64) (pause uint64) {
		for _, at := range sent {
			pause = max(pause, now-min(now, max(at, lastPaid, began+o.from)))
		}
		figures.longestPause = max(figures.longestPause, pause)
		return pause
	}
	plan := func(s *sim.Simulation, r *rand.Rand) {
		began = s.Now
		o.pay(s, r, sent)
		figures.said.watch(s, o.from)
		for _, i := range o.waiting {
			preventSkipping(s.Nodes[i])
		}
		if o.plan != nil {
			o.plan(s)
		}
	}
	decided := func(n *sim.Node, b replica.FinalBlock) {
		if b.Block.Header.Height <= height {
			return
		}
		height++
		pause := notePause(n.Now)
		for _, id := range b.Outcome.TxIDs {
			if sent[id] >= began+o.from {
				figures.latencies = append(figures.latencies, n.Now-sent[id])
			}
			delete(sent, id)
			lastPaid = n.Now
		}
		switch {
		case n.Now < began+o.from:
		case pause >= n.Genesis.Params.ProposeTimeout:
			figures.failedRounds += b.Certificate.Round
		default:
			figures.skippedRounds += b.Certificate.Round
		}
		figures.highestRound = max(figures.highestRound, b.Certificate.Round)
		if isItsTurn && n.Now >= began+o.from {
			figures.turns++
			if b.Block.Header.Round == 0 {
				figures.forged++
			}
		}

		position, isMember := b.Outcome.Next.Index(n.Nodes[0].Address())
		isItsTurn = isMember && b.Outcome.Next.Winner(b.Outcome.System.Seed, height+1, 0) == position
		figures.leftSet = figures.leftSet || !isMember
	}

	validators := cmp.Or(o.validators, 4)
	stakes := slices.Repeat([]uint64{equalStake}, validators)
	stakes[0] = cmp.Or(o.firstStake, equalStake)
	result, err := sim.Run(sim.Config{
		Seed: cmp.Or(o.seed, 1), Nodes: validators, Weights: stakes, Params: o.params,
		Link: cmp.Or(o.link, 6), Heights: 1 << 30, FaultTime: o.to, Faults: []sim.Fault{{Name: "outage", Plan: plan}}, Decided: decided,
		Released: o.released,
	})
	if err != nil || len(result.Violations) > 0 || len(figures.latencies) == 0 {
		t.Fatalf("%d payments are final; error: %v; violations: %v", len(figures.latencies), err, result.Violations)
	}
	notePause(began + o.to)
	slices.Sort(figures.latencies)
	t.Logf("waiting nodes %v: p50 %d ms, p90 %d ms, p99 %d ms; the first validator forged in %d of %d turns",
		o.waiting, figures.percentile(50), figures.percentile(90), figures.percentile(99), figures.forged, figures.turns)
	return &figures
}

// pay sends transfers to the last node that runs, and records when.
func (o outage) pay(s *sim.Simulation, r *rand.Rand, sent map[chain.Hash]uint64) {
	tx := chain.Tx{Kind: chain.TxTransfer, From: s.Client(0).Public(), To: s.Client(1).Public(), Amount: 1}
	s.While(cmp.Or(o.idleUntil, loadBegins), func() uint64 {
		tx.Nonce++
		sent[tx.ID()] = s.Now
		for _, n := range slices.Backward(s.Validators()) {
			if n.Up() {
				s.SubmitTo(n, s.SignTx(s.Client(0), &tx))
				break
			}
		}
		return 1 + uint64(r.ExpFloat64()*float64(cmp.Or(o.every, 50)))
	})
}

// preventSkipping gives a node frames without effect from all others, so that it finds none of them silent.
func preventSkipping(n *sim.Node) {
	outdated := chain.Encode(&chain.Seal{})
	n.While(1, func() uint64 {
		for _, other := range n.Nodes {
			n.Deliver(other, n, replica.FrameSeal, outdated, 0)
		}
		return 100
	})
}
