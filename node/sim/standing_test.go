//go:build !race || full

package sim_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// expectStandings checks what all running nodes say about the first validator, at some time.
func expectStandings(t *testing.T, at uint64, wantTrailing bool, wantOnline int) func(*sim.Simulation) {
	t.Helper()
	return func(s *sim.Simulation) {
		s.After(at, func() {
			first := s.Nodes[0].Address()
			for _, n := range s.Nodes {
				if !n.Up() {
					continue
				}
				v := n.Replica.View()
				if v.TrailingBy[first] != wantTrailing || v.OnlineBy[first] == wantTrailing || v.Online != uint64(wantOnline)*equalStake {
					t.Errorf("at %d ms, %s says: the first trails: %t; %d are online", at, n.Name, v.TrailingBy[first], len(v.OnlineBy))
				}
				if v.FaultTolerant() != (wantOnline == len(s.Nodes)) || !v.HasQuorumPresent() || v.JustOnline != v.Present() {
					t.Errorf("at %d ms, %s says: fault tolerant: %t; a stake of %d is present, and %d just now",
						at, n.Name, v.FaultTolerant(), v.Present(), v.JustOnline)
				}

				report, err := n.Replica.Report(false)
				require.NoError(t, err)
				isListed := slices.ContainsFunc(report.Online, func(o recovery.Online) bool { return o.Address == first })
				if !report.HasQuorum || isListed == (n.Index == 0) {
					t.Errorf("at %d ms, %s reports for a recovery: a quorum: %t; it hears %v", at, n.Name, report.HasQuorum, report.Online)
				}
			}
		})
	}
}

func TestOutageOfATrailingValidatorEndsWhenItCatchesUpAlsoInAHalt(t *testing.T) {
	t.Parallel()
	const anotherDies, getsBlocks = 15 * second, 25 * second
	trailUntilThen := strike([]int{0}, func(n *sim.Node) {
		n.Crash(disk.All(), 2*second)
		isPruned := true
		n.After(getsBlocks-failsAt, func() { isPruned = false })
		n.OnFetch(func(f *sim.Fetch) {
			if f.To == n && isPruned {
				f.Blocks, f.Err = nil, errors.New("the blocks are pruned")
			}
		})
	})

	o := outage{from: getsBlocks + 30*second, to: getsBlocks + 35*second, every: 200}
	o.plan = together(trailUntilThen, later(anotherDies, die(1)),
		expectStandings(t, failsAt+7*second, true, 3),
		expectStandings(t, getsBlocks-1, true, 2),
		expectStandings(t, o.from, false, 3),
	)
	if got := o.run(t); got.turns == 0 || got.forged != got.turns {
		t.Errorf("it forged in %d of %d turns", got.forged, got.turns)
	}
}

func TestOutageOfALinkThatClosesCostsAValidatorFewTurns(t *testing.T) {
	t.Parallel()
	closeLinks := func(s *sim.Simulation) {
		s.After(loadBegins, func() {
			for _, n := range s.Nodes[2:] {
				n.NoticeClose(s.Nodes[0])
				s.Nodes[0].NoticeClose(n)
			}
		})
	}

	for _, validators := range []int{4, 7} {
		o := outage{plan: onlyThroughNeighbour, validators: validators, every: 500, from: loadBegins, to: minute}
		unnoticed := o.run(t)
		o.plan = together(onlyThroughNeighbour, closeLinks)
		keepsItsTurns(t, o.run(t), unnoticed)
	}
}

// The connection stays, as if the peer had reconnected at once.
func TestOutageOfAConnectionChangesNoStanding(t *testing.T) {
	t.Parallel()
	closeAll := strike([]int{1, 2, 3}, func(n *sim.Node) { n.NoticeClose(n.Nodes[0]) })
	o := outage{plan: together(closeAll, expectStandings(t, failsAt+10, false, 4)), from: failsAt + second, to: failsAt + 4*second}
	if got := o.run(t); got.turns == 0 || got.forged != got.turns {
		t.Errorf("it forged in %d of %d turns", got.forged, got.turns)
	}
}
