package controllers_test

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestEveryConcurrentCallHasATestForTheRaceDetector(t *testing.T) {
	t.Parallel()
	var callers []string
	require.NoError(t, fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := os.ReadFile(name)
		if strings.Contains(string(text), "parallel.Map(") {
			callers = append(callers, name)
		}
		return err
	}))

	slices.Sort(callers)
	if listed := slices.Sorted(maps.Keys(fakecluster.ConcurrentCalls)); !slices.Equal(listed, callers) {
		t.Errorf("fakecluster.ConcurrentCalls lists\n%q, but parallel.Map is called in\n%q", listed, callers)
	}

	// The race detector runs only in the packages of those files, and in this one.
	for caller, test := range fakecluster.ConcurrentCalls {
		if !declares(t, path.Dir(caller), test) && !declares(t, ".", test) {
			t.Errorf("%s is neither beside %s nor in this package", test, caller)
		}
	}
}

func declares(t *testing.T, dir, test string) bool {
	t.Helper()
	files, err := fs.Glob(os.DirFS("."), path.Join(dir, "*_test.go"))
	require.NoError(t, err)
	return slices.ContainsFunc(files, func(name string) bool {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		return strings.Contains(string(text), "\nfunc "+test+"(")
	})
}
