package replica

const (
	promptAttempts = 2    // may fail in a height before the next one has to wait
	attemptPause   = 1000 // milliseconds
)

// attempts paces the executions of the pool that give no valid block. Clients may send the refused transactions again at
// once and at no cost, and each arrival would otherwise cause another execution.
type attempts struct {
	failed   int    // in this height
	failedAt uint64 // the Uptime at which the last of them ended
}

func (a *attempts) allowed(now uint64) bool {
	return a.failed < promptAttempts || now >= a.failedAt+attemptPause
}

func (a *attempts) fail(now uint64) {
	a.failed++
	a.failedAt = now
}
