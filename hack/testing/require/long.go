package require

import (
	"os"
	"testing"
)

// Long skips a slow test in `make test`, which sets SHORT, unless RUN selects the tests. The reason says what takes long.
//
// Use it where the flag -short cannot decide: tests of real processes never run with that flag, and the race detector
// always does, also in `make test-all`.
func Long(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("SHORT") != "" && os.Getenv("RUN") == "" {
		t.Skip("only in make test-all: " + reason)
	}
}
