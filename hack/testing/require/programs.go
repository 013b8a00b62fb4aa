package require

import (
	"os"
	"os/exec"
	"testing"
)

// Programs ends the test as [Missing] does, unless all these programs are on PATH.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			Missing(t, "needs "+name+" on PATH")
		}
	}
}

// Missing ends a test that needs something that is not installed. It skips the test, but fails it if CI is set, where
// nothing may be left out. The reason names what is missing.
func Missing(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(reason)
	}
	t.Skip(reason)
}
