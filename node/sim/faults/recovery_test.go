package faults

import (
	"flag"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/node/sim"
)

var searchSeeds = flag.Uint64("search", 0, "seeds for TestOwnersRecoverTheChain; package hack/mutants sets it")

// TestOwnersRecoverTheChain runs the profile recovery from seed 1 on, until one fails.
func TestOwnersRecoverTheChain(t *testing.T) {
	t.Parallel()
	seeds := uint64(100)
	if testing.Short() {
		seeds = 20
	}
	seeds = max(seeds, *searchSeeds)

	var next atomic.Uint64
	var mu sync.Mutex
	var totals sim.RecoveryTotals
	work := func(t *testing.T) {
		t.Parallel()
		for seed := next.Add(1); seed <= seeds; seed = next.Add(1) {
			result := mustRecover(t, seed)
			if t.Failed() {
				next.Store(seeds) // the other workers end too
			}
			mu.Lock()
			totals.Add(result.Recoveries)
			mu.Unlock()
		}
	}
	t.Run("seeds", func(t *testing.T) {
		for range runtime.GOMAXPROCS(0) {
			t.Run("worker", work)
		}
	})

	provesLittle := totals.Rescued == 0 || totals.Replanned == 0 || totals.Refused == 0 || totals.WithLoss == totals.Final
	if provesLittle && !t.Failed() {
		t.Errorf("the runs prove too little: %+v", totals)
	}
}

// The old chain continues while one survivor has a block under a record, so that it can never follow again.
func TestAPlanDropsASurvivorOfAnotherBranch(t *testing.T) {
	t.Parallel()
	const seed = 2965
	if recoveryScenario(seed).Version4 != 0 {
		t.Fatal("the seed has become another run than the one that failed")
	}
	mustRecover(t, seed)
}

func TestARecoveryIsTheSameInEveryRun(t *testing.T) {
	t.Parallel()
	for seed := uint64(1); seed <= 3; seed++ {
		if first, second := mustRecover(t, seed), mustRecover(t, seed); first.TraceHash != second.TraceHash {
			t.Errorf("two runs of seed %d differ: %s and %s", seed, first.TraceHash, second.TraceHash)
		}
	}
}

func TestTheFaultsBesideARecoveryExist(t *testing.T) {
	t.Parallel()
	for _, name := range besideRecovery {
		if _, err := Find(name); err != nil {
			t.Error(err)
		}
	}
}

func mustRecover(t *testing.T, seed uint64) sim.Result {
	t.Helper()
	result, err := sim.Run(recoveryScenario(seed))
	if err != nil {
		t.Errorf("seed %d: %v", seed, err)
	}
	for _, v := range result.Violations {
		if *searchSeeds > 0 && strings.HasPrefix(v, "liveness:") {
			continue // a search must show that safety depends on a rule
		}
		t.Errorf("%s; see it again: posnet sim --profile recovery --seed %d -v", v, seed)
	}
	return result
}
