package compatibility

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// workingTree returns the repository, with the programs that `make compatibility` has built.
func workingTree(t *testing.T) Tree {
	t.Helper()
	bin := os.Getenv("POSNET_BIN")
	if bin == "" {
		t.Skip("POSNET_BIN is not set: run make compatibility")
	}
	root, err := filepath.Abs("../..")
	must(t, err)
	return Tree{Dir: root, Bin: bin}
}

// check returns the breaks of one surface that exceptions.yaml lacks, and the differences that it lists in vain.
func check(t *testing.T, surface Surface, release, tree Tree) (unlisted, unused []string) {
	t.Helper()
	changelog, err := os.ReadFile(tree.path("CHANGELOG.md"))
	must(t, err)
	accepted, err := ParseExceptions(ExceptionList, string(changelog), release.Version)
	must(t, err)
	found, err := surface.Breaks(t.Context(), release, tree)
	must(t, err)
	return without(found, accepted[surface.Name]), without(accepted[surface.Name], found)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEveryBreakOfTheLastReleaseIsListed(t *testing.T) {
	tree := workingTree(t)
	release, err := LastRelease(t.Context(), tree.Dir)
	must(t, err)

	for _, surface := range Surfaces {
		t.Run(surface.Name, func(t *testing.T) {
			t.Parallel()
			unlisted, unused := check(t, surface, release, tree)
			if len(unlisted) > 0 {
				t.Errorf("this breaks release %s. If that is meant, give CHANGELOG.md the upgrade step, and add to exceptions.yaml:\n%s",
					release.Version, Entry(surface.Name, unlisted))
			}
			for _, difference := range unused {
				t.Errorf("remove from exceptions.yaml what does not differ from release %s: %s", release.Version, difference)
			}
		})
	}
}

const sampleChangelog = `# Changelog

## 1.2.0

- Pay is gone: use
  Send.
- Another change.

## 1.1.0

- An old change.
`

func TestThePrintedEntryIsAcceptedOnceItHasItsLineOfTheChangelog(t *testing.T) {
	t.Parallel()
	differences := []string{"client: Pay: removed", `spec.name: the default changed from "é" to "\\"`}
	for line, isAccepted := range map[string]bool{
		"Pay is gone: use Send.": true,
		"Pay is gone: use":       true,
		"Another change.":        true,
		"Pay":                    false,
		"An old change.":         false,
		linePlaceholder:          false,
	} {
		list := strings.Replace(Entry("go", differences), linePlaceholder, line, 1)
		accepted, err := ParseExceptions([]byte(list), sampleChangelog, "1.1.0")
		if slices.Equal(accepted["go"], differences) != isAccepted || (err == nil) != isAccepted {
			t.Errorf("with the line %q, got %q and %v, want it accepted: %t", line, accepted, err, isAccepted)
		}
	}
}

func TestOnlyACompleteExceptionIsAccepted(t *testing.T) {
	t.Parallel()
	for list, isAccepted := range map[string]bool{
		`# an empty list`: true,
		`[{surface: crd, differences: ["spec: review the rules 0a1b2c"], reviewed: It allows more.}]`: true,
		`[{surface: crd, differences: ["spec: removed"], reviewed: No one needs it.}]`:                false,
		`[{surface: go, differences: [a]}]`:                                                           false,
		`[{surface: go, changelog: Another change.}]`:                                                 false,
		`[{surface: rust, differences: [a], changelog: Another change.}]`:                             false,
	} {
		if _, err := ParseExceptions([]byte(list), sampleChangelog, "1.1.0"); (err == nil) != isAccepted {
			t.Errorf("%s: got error %v, want it accepted: %t", list, err, isAccepted)
		}
	}
}
