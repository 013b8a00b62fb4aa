package pgtest

import (
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// shortTests has the names of the tests that have called [AlsoInShort].
var shortTests sync.Map

// AlsoInShort lets a top-level test and its subtests use PostgreSQL with -short too, and so in `make test`. Call it before
// t.Parallel: the shared server then stays up while the test waits for its turn.
func AlsoInShort(t testing.TB) {
	t.Helper()
	if raceDetector && programsDirectory() == "" {
		require.Unavailable(t, notInstalled) // also in CI, because `make race` installs no packages
	}
	shortTests.Store(t.Name(), true)

	shared.Lock()
	defer shared.Unlock()
	shared.users++
	t.Cleanup(releaseShared)
}

func skipInShort(t testing.TB) {
	t.Helper()
	topLevel, _, _ := strings.Cut(t.Name(), "/")
	_, found := shortTests.Load(topLevel)
	if testing.Short() && !found {
		t.Skip("needs PostgreSQL, and runs without -short only: make test-all")
	}
}
