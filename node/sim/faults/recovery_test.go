package faults

import (
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"

	"github.com/posnet/posnet/node/sim"
)

// TestOwnersRecoverTheChain runs the profile recovery from seed 1 on: POSNET_SIM_RECOVERIES seeds, or 20 with -short and
// 100 without.
func TestOwnersRecoverTheChain(t *testing.T) {
	t.Parallel()
	seeds := uint64(100)
	if testing.Short() {
		seeds = 20
	}
	if n, err := strconv.ParseUint(os.Getenv("POSNET_SIM_RECOVERIES"), 10, 64); err == nil {
		seeds = n
	}

	var mu sync.Mutex
	var totals sim.RecoveryTotals
	t.Run("seeds", func(t *testing.T) {
		for seed := uint64(1); seed <= seeds; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				result := mustRecover(t, seed)
				mu.Lock()
				defer mu.Unlock()
				totals.Add(result.Recoveries)
			})
		}
	})

	if totals.Rescued == 0 || totals.Replanned == 0 || totals.Refused == 0 || totals.WithLoss == totals.Final {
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
