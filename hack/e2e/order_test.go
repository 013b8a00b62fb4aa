package e2e

import (
	"flag"
	"sync"
	"testing"
	"time"
)

// go test starts parallel tests in any order, and a long one that starts last then runs alone for minutes. So this file
// enforces -parallel in its place.

var (
	// running has an element for each parallel test that runs.
	running chan struct{}
	// longTestsWaiting counts the callers of parallelFirst that have not started.
	longTestsWaiting sync.WaitGroup
)

// takeOverParallelLimit must be called before the tests run.
func takeOverParallelLimit() error {
	flag.Parse()
	limit := flag.Lookup("test.parallel").Value.(flag.Getter)
	running = make(chan struct{}, max(1, limit.Get().(int)))
	return limit.Set("1000") // more than there are tests
}

// parallelFirst is t.Parallel for the longest tests.
func parallelFirst(t *testing.T) {
	longTestsWaiting.Add(1)
	defer longTestsWaiting.Done()
	t.Parallel()
	awaitTurn(t)
}

// parallel is t.Parallel for all other tests that use the cluster.
func parallel(t *testing.T) {
	t.Parallel()
	longTestsWaiting.Wait()
	awaitTurn(t)
}

// awaitTurn also logs how long the test runs, because the time that go test reports includes this wait.
func awaitTurn(t *testing.T) {
	running <- struct{}{}
	began := time.Now()
	t.Cleanup(func() {
		<-running
		t.Logf("%s ran for %.0f s", t.Name(), time.Since(began).Seconds())
	})
}
