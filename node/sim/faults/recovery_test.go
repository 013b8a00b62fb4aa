package faults

import (
	"flag"
	"fmt"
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

	var failed atomic.Bool
	var mu sync.Mutex
	var totals sim.RecoveryTotals
	t.Run("seeds", func(t *testing.T) {
		for seed := uint64(1); seed <= seeds; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				if failed.Load() {
					t.Skip("another seed has failed")
				}
				result := mustRecover(t, seed)
				failed.CompareAndSwap(false, t.Failed())
				mu.Lock()
				defer mu.Unlock()
				totals.Add(result.Recoveries)
			})
		}
	})

	provesLittle := totals.Rescued == 0 || totals.Replanned == 0 || totals.Refused == 0 || totals.WithLoss == totals.Final
	if provesLittle && !failed.Load() {
		t.Errorf("the runs prove too little: %+v", totals)
	}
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
		t.Fatal(err)
	}
	for _, v := range result.Violations {
		t.Errorf("%s; see it again: posnet sim --profile recovery --seed %d -v", v, seed)
	}
	return result
}
