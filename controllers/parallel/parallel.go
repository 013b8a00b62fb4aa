// Package parallel asks many nodes concurrently. It is the only place where the operator starts goroutines for itself.
// For each file that calls it, controllers/concurrent_test.go names a test that runs with the race detector.
package parallel

import "sync"

// Limit is how many calls run concurrently.
const Limit = 16

// Map calls ask for every item, at most Limit at a time, and returns the answers in the order of the items. As answers are returned
// and not stored by ask, calls need to share nothing.
func Map[T, R any](items []T, ask func(T) R) []R {
	answers := make([]R, len(items))
	slots := make(chan struct{}, Limit)
	var wait sync.WaitGroup
	for i, item := range items {
		slots <- struct{}{}
		wait.Go(func() {
			defer func() { <-slots }()
			answers[i] = ask(item)
		})
	}
	wait.Wait()
	return answers
}
