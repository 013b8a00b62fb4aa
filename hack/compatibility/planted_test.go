package compatibility

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestPlantedBreaksFailTheCheck(t *testing.T) {
	original := workingTree(t)
	release, err := LastRelease(t.Context(), original.Dir)
	must(t, err)

	// One copy has all edits, so that each program is linked once.
	// With -trimpath, unchanged packages come from the build cache.
	tree := copyOf(t, original)
	for _, edits := range plants {
		for _, p := range edits {
			p.apply(t, tree)
		}
	}

	for _, surface := range Surfaces {
		t.Run(surface.Name, func(t *testing.T) {
			t.Parallel()
			if surface.Name == "commands" {
				_, err := tree.run(t.Context(), "go", "build", "-ldflags=-s -w", "-o", tree.Bin+"/", "./cmd/...")
				must(t, err)
			}
			unlisted, unused := check(t, surface, release, tree)
			expectExactly(t, plants[surface.Name], slices.Concat(unlisted, unused))
		})
	}
}

// expectExactly fails unless each breaking edit has caused a failure, and nothing else has.
func expectExactly(t *testing.T, edits []plant, failures []string) {
	t.Helper()
	if len(edits) == 0 {
		t.Error("this surface has no planted break")
	}

	unexplained := failures
	for _, p := range edits {
		if p.want == "" {
			continue
		}
		caused := func(failure string) bool { return strings.Contains(failure, p.want) }
		if !slices.ContainsFunc(failures, caused) {
			t.Errorf("no failure contains %q", p.want)
		}
		unexplained = slices.DeleteFunc(slices.Clone(unexplained), caused)
	}
	for _, failure := range unexplained {
		t.Errorf("unexpected failure: %s", failure)
	}
}

func (p plant) apply(t *testing.T, tree Tree) {
	t.Helper()
	text, err := os.ReadFile(tree.path(p.file))
	must(t, err)

	pattern := regexp.MustCompile(p.pattern)
	if !pattern.Match(text) {
		t.Fatalf("%s no longer matches %s: update plants_test.go", p.file, p.pattern)
	}
	must(t, os.WriteFile(tree.path(p.file), pattern.ReplaceAll(text, []byte(p.replacement)), 0o600))
}

// copyOf copies the files that git does not ignore.
func copyOf(t *testing.T, original Tree) Tree {
	t.Helper()
	names, err := original.run(t.Context(), "git", "ls-files", "--cached", "--others", "--exclude-standard")
	must(t, err)

	tree := Tree{Dir: t.TempDir(), Bin: t.TempDir()}
	for line := range strings.Lines(string(names)) {
		name := strings.TrimSpace(line)
		content, err := os.ReadFile(original.path(name))
		if errors.Is(err, os.ErrNotExist) {
			continue // deleted, but not committed yet
		}
		must(t, err)
		must(t, os.MkdirAll(filepath.Dir(tree.path(name)), 0o750))
		must(t, os.WriteFile(tree.path(name), content, 0o600))
	}
	return tree
}
