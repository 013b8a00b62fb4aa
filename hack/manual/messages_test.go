package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// manualLink matches a page or a section as messages and comments name it.
var manualLink = regexp.MustCompile(`\bdocs/[A-Za-z/-]+\.md(#[a-z0-9-]+)?`)

func TestTheLinksOfAlertsMessagesAndCommentsWork(t *testing.T) {
	t.Parallel()
	sources := slices.DeleteFunc(productFiles(t), func(file string) bool {
		return !slices.Contains([]string{".go", ".yaml", ".json"}, path.Ext(file))
	})
	sources = append(sources, "hack/manual/testdata/released-links.txt")

	tree := os.DirFS(repository)
	checked := map[string]bool{}
	for _, file := range sources {
		text := read(t, file)
		if !strings.Contains(text, "docs/") {
			continue
		}
		for _, target := range manualLink.FindAllString(text, -1) {
			if checked[target] {
				continue
			}
			checked[target] = true
			if err := follow(tree, "README.md", target); err != nil {
				t.Errorf("%s links to %s: %v", file, target, err)
			}
		}
	}
}

// productFiles returns the files of the Go packages and manifests outside hack, without tests and their data.
func productFiles(t *testing.T) (files []string) {
	t.Helper()
	visit := func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata":
			return fs.SkipDir
		case !entry.IsDir() && !strings.HasSuffix(name, "_test.go"):
			files = append(files, name)
		}
		return nil
	}

	roots := []string{"api", "charts", "client", "cmd", "config", "controllers", "examples", "internal", "node", "pkg"}
	for _, root := range roots {
		if err := fs.WalkDir(os.DirFS(repository), root, visit); err != nil {
			t.Fatal(err)
		}
	}
	return files
}
