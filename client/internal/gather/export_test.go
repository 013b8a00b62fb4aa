package gather

// StallACaller adds a caller that has its result, and never gets a CPU.
func (q *Queue[Key, Item, Result]) StallACaller() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waking++
}

// Waking is the number of callers that have their results, and have not run since.
func (q *Queue[Key, Item, Result]) Waking() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.waking
}
