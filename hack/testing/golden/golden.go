// Package golden compares the output of a test with a file in the repository.
//
// It defines the flag -update, which rewrites the files. A package that imports it must not define that flag too.
package golden

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Updating reports whether the files are rewritten. A test that tolerates small differences then passes its exact output.
func Updating() bool { return *update }

// maxLines is the number of lines that a failure shows of each side.
const maxLines = 20

// Check marks the test as failed unless the file at path contains exactly got. With -update, it writes the file first.
func Check[Text string | []byte](t testing.TB, path string, got Text) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if err != nil {
		t.Errorf("%v; run this test with -update to write the file", err)
		return
	}
	if string(want) != string(got) {
		t.Errorf("%s differs (-file +got); if the change is intended, run this test with -update:\n%s",
			path, difference(string(want), string(got)))
	}
}

// difference lists the lines of both texts from the first that differs to the last.
func difference(want, got string) string {
	removed, added := strings.Split(want, "\n"), strings.Split(got, "\n")
	first := 1
	for len(removed) > 0 && len(added) > 0 && removed[0] == added[0] {
		removed, added = removed[1:], added[1:]
		first++
	}
	for len(removed) > 0 && len(added) > 0 && removed[len(removed)-1] == added[len(added)-1] {
		removed, added = removed[:len(removed)-1], added[:len(added)-1]
	}
	return list("-", first, removed) + list("+", first, added)
}

// list numbers lines from first. It quotes them, so that trailing spaces and control characters are visible.
func list(sign string, first int, lines []string) string {
	var b strings.Builder
	for i, line := range lines[:min(len(lines), maxLines)] {
		fmt.Fprintf(&b, "%s %d: %#q\n", sign, first+i, line)
	}
	if len(lines) > maxLines {
		fmt.Fprintf(&b, "%s and %d more\n", sign, len(lines)-maxLines)
	}
	return b.String()
}
