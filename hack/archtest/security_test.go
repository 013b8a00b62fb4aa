package archtest_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestTheSecurityPageNamesTestsThatExist(t *testing.T) {
	t.Parallel()
	tree := os.DirFS(moduleRoot(t))
	var sources strings.Builder
	for _, dir := range []string{"charts", "cmd", "controllers", "hack", "internal", "node", "pkg"} {
		err := fs.WalkDir(tree, dir, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, "_test.go") {
				return err
			}
			text, err := fs.ReadFile(tree, name)
			sources.Write(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	page, err := fs.ReadFile(tree, "SECURITY.md")
	names := regexp.MustCompile(`\b(Test|Fuzz)[A-Z]\w+`).FindAllString(string(page), -1)
	if len(names) == 0 {
		t.Fatalf("SECURITY.md names no tests: %v", err)
	}
	for _, name := range names {
		if !strings.Contains(sources.String(), "\nfunc "+name+"(") {
			t.Errorf("SECURITY.md names %s, which does not exist", name)
		}
	}
}
