package faults_test

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

// number reads a setting of this test's environment.
func number(t *testing.T, name string, otherwise uint64) uint64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s=%q is no number", name, text)
	}
	return n
}

// TestSeedsOfEveryProfileKeepAllPromises runs POSNET_SIM_SEEDS seeds, from POSNET_SIM_SEED on. Every eighth runs twice: its
// trace must be the same. With -short there are ten, of 15 heights.
func TestSeedsOfEveryProfileKeepAllPromises(t *testing.T) {
	t.Parallel()
	seeds := number(t, "POSNET_SIM_SEEDS", 20)
	if testing.Short() {
		seeds = min(seeds, 10)
	}
	first := number(t, "POSNET_SIM_SEED", 1)
	profiles := faults.Profiles
	var mu sync.Mutex
	runs, injected, heights := map[string]int{}, map[string]int{}, uint64(0)
	t.Run("seeds", func(t *testing.T) {
		for i := range seeds {
			seed, p := first+i, profiles[i%uint64(len(profiles))]
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				cfg := p.Scenario(seed)
				if testing.Short() {
					cfg.Heights = min(cfg.Heights, 15)
				}
				res := must(t, cfg)
				if i%8 == 0 {
					if again := must(t, cfg); again.TraceHash != res.TraceHash {
						t.Errorf("two runs of seed %d differ: %s and %s", seed, res.TraceHash, again.TraceHash)
					}
				}
				mu.Lock()
				defer mu.Unlock()
				heights += res.Heights
				for name, n := range res.Fired {
					runs[name]++
					injected[name] += n
				}
			})
		}
	})
	var table strings.Builder
	for _, f := range faults.All() {
		fmt.Fprintf(&table, "%-32s %5d runs %8d times\n", f.Name, runs[f.Name], injected[f.Name])
	}
	t.Logf("%d heights; what was injected:\n%s", heights, table.String())
}

// must runs a simulation that keeps all promises.
func must(t *testing.T, cfg sim.Config) sim.Result {
	t.Helper()
	res, err := sim.Run(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range res.Violations {
		again := "this test"
		if _, err := faults.FindProfile(cfg.Profile); err == nil {
			again = faults.Again(cfg)
		}
		t.Errorf("seed %d: %s; see it again: %s", cfg.Seed, v, again)
	}
	return res
}

func find(t *testing.T, name string) sim.Fault {
	t.Helper()
	f, err := faults.Find(name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// The network runs for POSNET_SIM_HEIGHTS heights, or for 100 with -short.
func TestOneNetworkOutlastsCrashesPartitionsAndMessageFaults(t *testing.T) {
	t.Parallel()
	heights := number(t, "POSNET_SIM_HEIGHTS", 10_000)
	if testing.Short() {
		heights = 100
	}
	cfg := sim.Config{Seed: 10_000, Profile: "long life", Nodes: 4, Heights: heights, CalmHeights: 20, TxEvery: 60, MaxEvents: heights * 4000}
	for _, name := range []string{"message-loss", "message-delay", "message-duplication", "message-reordering", "crash", "crash-mixed", "partition-one-way"} {
		cfg.Faults = append(cfg.Faults, find(t, name))
	}
	res := must(t, cfg)
	t.Logf("%d heights, %d in later rounds, %d crashes, %.0f simulated seconds, trace %.16s", res.Heights, res.Rounds, res.Crashes, res.SimSeconds, res.TraceHash)
	for _, f := range cfg.Faults {
		if res.Fired[f.Name] == 0 {
			t.Errorf("%s was never injected", f.Name)
		}
	}
}

// TestMinimiseKeepsWhatBreaksAndDropsTheRest plants a checker that cannot bear crashes.
func TestMinimiseKeepsWhatBreaksAndDropsTheRest(t *testing.T) {
	t.Parallel()
	loss, crash := find(t, "message-loss"), find(t, "crash")
	cfg := sim.Config{Seed: 5, Nodes: 5, Followers: 1, Heights: 400, FaultTime: 60_000, TxEvery: 100, Faults: []sim.Fault{loss, crash}}
	tries := 0
	small, res, err := faults.Minimise(cfg, func(c sim.Config) (sim.Result, error) {
		tries++
		c.Decided = timid()
		return sim.Run(c)
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Violations) == 0 || len(small.Faults) != 1 || small.Faults[0].Name != crash.Name {
		t.Errorf("after %d tries: faults %v, violations %v; want the crash alone", tries, small.Faults, res.Violations)
	}
	if small.Nodes >= cfg.Nodes || small.Followers != 0 || small.TxEvery != 0 {
		t.Errorf("it kept %d nodes, %d followers, transfers every %d ms: none of them matter", small.Nodes, small.Followers, small.TxEvery)
	}
}

// timid calls a block that a node decides after a second start a broken promise.
func timid() func(*sim.Node, replica.FinalBlock) {
	first := map[*sim.Node]*replica.Replica{}
	return func(n *sim.Node, _ replica.FinalBlock) {
		if first[n] = cmp.Or(first[n], n.Replica); first[n] != n.Replica {
			n.ReportViolation("timid: %s started again", n.Name)
		}
	}
}
