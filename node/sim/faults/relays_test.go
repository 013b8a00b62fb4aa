package faults_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

// Each of five validators in turn is down for a while, and so is every relay.
func TestRelayedLinksFailWithTheirRelayAndTheChainContinues(t *testing.T) {
	t.Parallel()
	const turn = 12_000
	lost, arrived := 0, uint64(0)
	inTurn := sim.Fault{Name: "down-in-turn", Plan: func(s *sim.Simulation, _ *rand.Rand) {
		for i, n := range s.Nodes {
			s.After(uint64(i+1)*turn, func() { n.Stop(turn / 2) })
		}
		begin := s.Now
		s.OnSend(func(m *sim.Message) {
			if m.Copies == 0 && s.Now > begin+turn {
				lost++
			}
			arrived = max(arrived, m.Delay)
		})
	}}
	res := must(t, sim.Config{
		Seed: 1, Nodes: 5, Link: 3, Heights: 20, CalmHeights: 5, FaultLeast: 6 * turn, FaultTime: 7 * turn, TxEvery: 2000, MaxEvents: 4_000_000,
		Faults: []sim.Fault{find(t, "relayed-links"), inTurn},
	})
	if lost == 0 || arrived != 6 || res.Heights < 20 {
		t.Errorf("%d messages were lost with a relay, the slowest took %d ms, and %d heights were reached", lost, arrived, res.Heights)
	}
}

func TestSomeSeedsOfChaosHaveRelayedLinks(t *testing.T) {
	t.Parallel()
	chaos, err := faults.FindProfile("chaos")
	if err != nil {
		t.Fatal(err)
	}
	var seeds []uint64
	for seed := range uint64(30) {
		if slices.ContainsFunc(chaos.Scenario(seed).Faults, func(f sim.Fault) bool { return f.Name == "relayed-links" }) {
			seeds = append(seeds, seed)
		}
	}
	if len(seeds) == 0 || slices.Contains(seeds, 7) { // that of the examples
		t.Errorf("seeds %v have them", seeds)
	}
}
