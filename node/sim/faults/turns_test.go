//go:build !race || full

package faults_test

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

// Nodes skip the turns of a silent forger. When the faults have ended, no honest validator that votes may keep losing its
// turns, whatever has happened to it, and although Byzantine peers continue. POSNET_SIM_SEEDS and POSNET_SIM_SEED choose
// the seeds, which must keep all other promises too.
func TestHonestValidatorsForgeAgainAfterEveryFault(t *testing.T) {
	t.Parallel()
	first, count := number(t, "POSNET_SIM_SEED", 1), number(t, "POSNET_SIM_SEEDS", 20)
	if testing.Short() {
		count = min(count, 5)
	}
	profiles := faults.Profiles[2:] // the first two have no faults

	for seed := first; seed < first+count; seed++ {
		profile := profiles[seed%uint64(len(profiles))]
		t.Run(fmt.Sprint(profile.Name, "-", seed), func(t *testing.T) {
			t.Parallel()
			cfg := profile.Scenario(seed)
			cfg.Profile += " with a longer end" // posnet sim does not repeat it
			cfg.CalmHeights = 30
			lost := &lostTurns{inARow: map[*sim.Node]int{}}
			cfg.Decided = lost.count
			must(t, cfg)

			for n, turns := range lost.inARow {
				if turns >= 3 {
					t.Errorf("%s has lost its last %d turns", n.Name, turns)
				}
			}
		})
	}
}

// lostTurns counts the turns that honest, voting validators have lost since the faults ended, and since their last block.
type lostTurns struct {
	height uint64        // of the last block
	next   chain.Address // the winner of round 0 after it
	inARow map[*sim.Node]int
}

func (l *lostTurns) count(at *sim.Node, b replica.FinalBlock) {
	header := &b.Block.Header
	if header.Height <= l.height {
		return
	}
	for _, n := range at.Validators() {
		if at.Faulty || n.Address() != l.next || n.Byzantine || !n.Up() {
			continue
		}
		if header.Round == 0 {
			delete(l.inARow, n)
		} else if n.Replica.View().Voting && n.Height >= l.height {
			l.inARow[n]++
		}
	}

	set := b.Outcome.Next
	l.height = header.Height
	l.next = set.At(set.Winner(b.Outcome.System.Seed, l.height+1, 0)).Address
}
