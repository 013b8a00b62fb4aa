//go:build race

package hostile

// measured is false under the race detector, which makes sync.Pool drop items at
// random and allocates memory itself.
const measured = false
