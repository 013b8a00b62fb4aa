package faults_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

// TestSeedsThatOnceFailedStayGreen runs the seeds of profiles that once broke a promise, be it by a bug of the simulator; with
// -short one for each cause.
func TestSeedsThatOnceFailedStayGreen(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		profile string
		seed    uint64
		faults  string // that the seed drew
		was     string
	}{
		{"chaos", 30002409, "crash-mixed long-absence no-space-long bandwidth late-joiner volume-restored equivocating-reproposal",
			"the simulator's own: a disk was full that the fault did not watch, as its node had joined later"},
		{"chaos", 30007089, "round-rush crash bit-flip-on-read catchup-wrong-block validator-joins equivocating-forger no-space", "the same"},
		{"chaos", 30008599, "equivocating-voter validator-joins no-space-long equivocating-forger all-down invalid-block-used-nonce evicted-and-back", "the same"},
		{"chaos", 30012609, "crash-after-commit catchup-flip-flop message-reordering validator-joins no-space-long message-corruption", "the same"},
		{"chaos", 466, "crash-after-commit no-space-partial message-loss withheld-block validator-joins",
			"the simulator's own: a disk took a part of a write, and was of a node that had joined later"},
		{"disks", 1795445864, "crash-after-sync no-space-partial fsync-error crash-names-lost",
			"the process ended in the midst of a lock of the database: the disk failed as a file of the tree was taken in that overlapped with the log"},
	} {
		if testing.Short() && c.was == "the same" {
			continue
		}
		t.Run(fmt.Sprint(c.seed), func(t *testing.T) {
			t.Parallel()
			p, err := faults.FindProfile(c.profile)
			if err != nil {
				t.Fatal(err)
			}
			cfg := p.ScenarioBeforeVersion3(c.seed)
			cfg.Faults = nil
			for name := range strings.FieldsSeq(c.faults) {
				cfg.Faults = append(cfg.Faults, find(t, name))
			}
			if must(t, cfg); t.Failed() {
				t.Logf("before: %s", c.was)
			}
		})
	}
}

// TestSeedsThatFoundMistakesBelowTheFilesStayGreen runs what once broke a promise.
func TestSeedsThatFoundMistakesBelowTheFilesStayGreen(t *testing.T) {
	t.Parallel()
	// A fsync failed, the process ended, and the next one read from the kernel's memory what the disk did not have. Its own
	// fsync reported no failure, so it took a signature, or a lock, for durable that the next power loss took away: the log
	// was then damaged in its middle, or the slot free for a second signature. The log now writes again what it recovers.
	// wal.TestWhatWasRecoveredAfterAFailedSyncOutlivesAPowerLoss is the smallest case.
	for name, cfg := range map[string]sim.Config{
		"a sign-state damaged in its middle":                     {Seed: 2, Nodes: 6, TxEvery: 260},
		"a consensus log damaged in its middle":                  {Seed: 3, Nodes: 7, TxEvery: 60},
		"a sign-state damaged in its middle, with followers":     {Seed: 4, Nodes: 4, Followers: 1, TxEvery: 160},
		"a database whose sync failed while it was being opened": {Seed: 7, Nodes: 7, Followers: 1, TxEvery: 160},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := find(t, "fsync-error")
			cfg.Profile, cfg.Faults = f.Name, []sim.Fault{f}
			cfg.Heights, cfg.FaultTime, cfg.CalmHeights = 60, 150_000, 5
			if res := must(t, cfg); res.Fired[f.Name] == 0 {
				t.Error("no sync failed: the run proves nothing any more")
			}
		})
	}
}

// TestAForgerThatGoesAheadDoesNotSlowTheChain keeps the seeds that found honest forgers waiting for the time of their
// parent: a validator below a third forged most blocks, ten rounds and more a height, ten seconds and more to a block.
func TestAForgerThatGoesAheadDoesNotSlowTheChain(t *testing.T) {
	t.Parallel()
	ahead := find(t, "future-time-forger")
	for _, c := range []struct {
		seed    uint64
		every   uint64
		weights []uint64
	}{
		{1, 20, []uint64{1034079, 577204, 595532, 1125112}},
		{4, 100, []uint64{1277466, 794625, 955919, 997436}},
	} {
		res := must(t, sim.Config{
			Seed: c.seed, Nodes: 4, Weights: c.weights, Heights: 20, FaultTime: 120_000, CalmHeights: 5, TxEvery: c.every, Faults: []sim.Fault{ahead},
		})
		if res.SimSeconds > 20 || res.Fired[ahead.Name] == 0 {
			t.Errorf("seed %d: %d heights took %.0f simulated seconds, %d forged ahead", c.seed, res.Heights, res.SimSeconds, res.Fired[ahead.Name])
		}
	}
}
