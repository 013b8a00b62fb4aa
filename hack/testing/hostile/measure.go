package hostile

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
)

// runs is how often a measurement above the limit is repeated.
const runs = 5

// Allocated returns how many bytes f allocates: the minimum of a few runs, of which
// one at or below limit is the last. Tests that use it must not be parallel, as the
// allocations of others would count. Under the race detector it skips the test.
func Allocated(t testing.TB, f func(), limit uint64) uint64 {
	t.Helper()
	skipUnlessMeasured(t)

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a collection would empty pools, and filling them again would count
	least := ^uint64(0)
	for range runs {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		if least = min(least, after.TotalAlloc-before.TotalAlloc); least <= limit {
			break
		}
	}
	return least
}

// skipUnlessMeasured keeps a test from passing without a measurement.
func skipUnlessMeasured(t testing.TB) {
	t.Helper()
	if !measured {
		t.Skip("memory cannot be measured under the race detector: run make unit")
	}
}

// estimateAllocated measures one run without stopping the world. It may miss a few
// pages that the runtime has not counted yet.
func estimateAllocated(f func()) uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	before := sample[0].Value.Uint64()
	f()
	metrics.Read(sample)
	return sample[0].Value.Uint64() - before
}
