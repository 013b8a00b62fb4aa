package manual

import (
	"strings"
	"testing"
)

// The README may leave out the last columns of a table.
func TestTheFiguresOfTheREADMEAreThoseOfThePerformancePage(t *testing.T) {
	t.Parallel()
	const page = "docs/performance.md"
	measured := read(t, page)
	for _, row := range matchesIn(t, "README.md", `^(\| [0-9].*)$`) {
		if !strings.Contains(measured, "\n"+row) {
			t.Errorf("README.md has the figures %q, but no row of %s begins with them", row, page)
		}
	}
}
