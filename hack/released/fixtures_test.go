package released

import (
	"os"
	"strings"
	"testing"
)

// The tests of the package node open each of these data directories.
func TestEveryReleaseHasADataDirectory(t *testing.T) {
	for line := range strings.Lines(run(t, "", "../scripts/released.sh", "--list")) {
		version := strings.Fields(line)[1]
		if _, err := os.Stat("../../node/integration/testdata/data-" + version + ".tar.gz"); err != nil {
			t.Errorf("release %s has no data directory; node/integration/released_test.go says how to make it: %v", version, err)
		}
	}
}
