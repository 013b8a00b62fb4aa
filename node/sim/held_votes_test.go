//go:build !race || full

package sim_test

import (
	"bytes"
	"slices"
	"syscall"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
	"github.com/posnet/posnet/node/wal"
)

func allDisksTake(ms uint64) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		for _, n := range s.Nodes {
			delaySyncs(n, ms)
		}
	}
}

func unoptimized(nodes ...int) func(*sim.Simulation) {
	return func(s *sim.Simulation) {
		for _, i := range nodes {
			s.Nodes[i].Unoptimized = true
		}
	}
}

// whenHolding calls strike once, at the first moment after some time at which the first validator holds votes back.
func whenHolding(t *testing.T, after uint64, strike func(*sim.Simulation)) func(*sim.Simulation) {
	t.Helper()
	hasStruck := false
	t.Cleanup(func() {
		if !hasStruck {
			t.Error("the validator has held no votes back")
		}
	})
	return func(s *sim.Simulation) {
		s.While(after, func() uint64 {
			if !s.Nodes[0].Replica.View().HoldsVotes {
				return 1
			}
			hasStruck = true
			strike(s)
			return forever
		})
	}
}

// ownVote returns the vote in a frame if it is one of the first validator, and that has sent it.
func ownVote(n *sim.Node, kind byte, payload []byte) (vote chain.Vote, isOwn bool) {
	var signed chain.SignedVote
	if n.Index != 0 || kind != replica.FrameVote || chain.Decode(payload, &signed, len(payload)) != nil {
		return vote, false
	}
	return signed.Vote, signed.Validator == n.Address()
}

func TestHeldVotesLetPaymentsPassASlowDisk(t *testing.T) {
	t.Parallel()
	o := outage{from: afterFirstWait, to: 20 * second}
	healthy := o.run(t)

	// Only the slow validator needs to hold votes back.
	for _, o.plan = range []func(*sim.Simulation){slowDisk, together(slowDisk, unoptimized(1, 2, 3))} {
		got := o.run(t)
		atMost(t, 50, got, 200, healthy)
		if got.forged != got.turns || got.leftSet {
			t.Errorf("it forged in %d of %d turns, and has left the set: %t", got.forged, got.turns, got.leftSet)
		}
	}
}

func TestHeldVotesDoNotSlowAChainOfEqualDisks(t *testing.T) {
	t.Parallel()
	o := outage{from: loadBegins, to: 15 * second, plan: together(allDisksTake(5), unoptimized(0, 1, 2, 3))}
	before := o.run(t)
	o.plan = allDisksTake(5)
	atMost(t, 50, o.run(t), 105, before)
}

func TestHeldVotesCountWhenAnotherValidatorFails(t *testing.T) {
	t.Parallel()
	stopSecond := func(s *sim.Simulation) { s.Nodes[1].Stop(forever) }
	o := outage{from: failsAt + 5*second, to: 20 * second}
	o.plan = together(slowDisk, unoptimized(0), func(s *sim.Simulation) { s.After(failsAt+second, func() { stopSecond(s) }) })
	before := o.run(t)

	o.plan = together(slowDisk, whenHolding(t, failsAt+second, stopSecond))
	got := o.run(t)
	atMost(t, 50, got, 110, before)
	if got.highestRound > 1 || len(got.latencies) < len(before.latencies)*9/10 {
		t.Errorf("a block needed round %d, and %d payments are final, against %d", got.highestRound, len(got.latencies), len(before.latencies))
	}
}

// The disk is full when the delay ends, and the chain needs the votes once there is space.
func TestHeldVotesOutlastAFullDisk(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		fill := func(s *sim.Simulation) {
			until := s.Now + second
			s.Nodes[0].Disk.SetFree(0)
			s.After(second, func() { s.Nodes[0].Disk.SetFree(disk.Size) })
			s.Nodes[0].WatchDisk(disk.Watcher{Before: func(op disk.Op) error {
				if op.Kind == disk.Write && s.Now < until {
					return syscall.ENOSPC
				}
				return nil
			}})
			s.Nodes[1].Stop(forever)
		}
		o := outage{seed: 1 + seed, from: failsAt + 3*second, to: failsAt + 5*second}
		o.plan = together(slowDisk, whenHolding(t, failsAt+seed*7, fill))
		o.run(t) // it fails without a final payment
	}
}

func TestHeldVotesAreDurableBeforeTheyAreSent(t *testing.T) {
	t.Parallel()
	checked := 0
	o := outage{from: loadBegins, to: 6 * second}
	o.plan = together(slowDisk, whenHolding(t, failsAt, func(s *sim.Simulation) { s.Nodes[1].Stop(forever) }))
	o.released = func(n *sim.Node, kind byte, payload []byte) {
		vote, isOwn := ownVote(n, kind, payload)
		if !isOwn {
			return
		}
		log, records, err := wal.Open(n.Disk.Crash(disk.All()), "wal", 0)
		require.NoError(t, err)
		require.NoError(t, log.Close())

		want := chain.Encode(&consensus.Record{Height: vote.Height, Vote: &vote})
		if !slices.ContainsFunc(records, func(r wal.Record) bool { return bytes.Equal(r.Data, want) }) {
			t.Errorf("a power loss would take the record of %+v", vote)
		}
		checked++
	}
	o.run(t)
	if checked == 0 {
		t.Error("the validator has sent no vote")
	}
}

// The alerts need the times of its syncs, and a rollout waits until a restarted pod has signed three blocks.
func TestHeldVotesStillShowThatTheValidatorSigns(t *testing.T) {
	t.Parallel()
	var precommits []uint64 // when they were sent
	o := outage{from: loadBegins, to: 20 * second}
	o.released = func(n *sim.Node, kind byte, payload []byte) {
		if vote, isOwn := ownVote(n, kind, payload); isOwn && vote.Kind == chain.Precommit {
			precommits = append(precommits, n.Now)
		}
	}
	var end uint64
	o.plan = together(slowDisk, whenHolding(t, 1, func(*sim.Simulation) {
		if len(precommits) < 3 {
			t.Errorf("it holds votes back after only %d precommits", len(precommits))
		}
	}), func(s *sim.Simulation) { end = s.Now + o.to })
	o.run(t)

	precommits = append(precommits, end)
	for i := 1; i < len(precommits); i++ {
		if pause := precommits[i] - precommits[i-1]; pause > 6*second {
			t.Errorf("it has sent no precommit for %d ms", pause)
		}
	}
}
