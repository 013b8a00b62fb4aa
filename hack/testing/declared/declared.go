// Package declared lists the conditions whose failure status.warning, the kubectl plugin and Argo CD must show. It reads
// the source of the API, so their tests fail until a new condition is covered.
package declared

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// exempt are the conditions that are not about something declared beside the chain.
var exempt = []string{
	"Ready", "Available", "Progressing", "Degraded", "GenesisReady", "Reconciling", "Stalled", // status.reason has them
	"FaultTolerant", "SpareStake", // advice that no field of the spec asks for
}

var constant = regexp.MustCompile(`\bCondition\w+ += "(\w+)"`)

// Conditions returns their types. root is the path of the repository.
func Conditions(t testing.TB, root string) (types []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "api", "v1alpha1", "*.go"))
	require.NoError(t, err)

	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, match := range constant.FindAllStringSubmatch(string(source), -1) {
			if !slices.Contains(exempt, match[1]) {
				types = append(types, match[1])
			}
		}
	}
	if len(types) == 0 {
		t.Fatalf("no condition was found below %s", root)
	}
	return types
}
