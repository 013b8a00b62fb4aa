package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEveryRelativeLinkLeadsToItsFileAndSection(t *testing.T) {
	t.Parallel()
	tree := os.DirFS(repository)
	patterns := []string{
		"*.md", "docs/*.md", "docs/*/*.md", "charts/*/README.md", "client/README.md", "clients/*/README.md",
		"hack/README.md", "hack/*/README.md",
	}
	for _, pattern := range patterns {
		pages, err := fs.Glob(tree, pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, page := range pages {
			for _, target := range links(read(t, page)) {
				if err := follow(tree, page, target); err != nil {
					t.Errorf("%s links to %s: %v", page, target, err)
				}
			}
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	t.Parallel()
	tree := fstest.MapFS{
		"docs/a.md": {Data: []byte("# Title\n\n## 5. The `spec.api`, again\n\n<a id=\"term\"></a>\n\n```sh\n# comment\n```\n")},
		"main.go":   {},
	}
	for target, works := range map[string]bool{
		"#title":                   true,
		"a.md#5-the-specapi-again": true,
		"a.md#term":                true,
		"../main.go":               true,
		"#comment":                 false,
		"a.md#missing":             false,
		"main.go":                  false,
	} {
		if err := follow(tree, "docs/a.md", target); (err == nil) != works {
			t.Errorf("%s: got error %v, want it to work: %t", target, err, works)
		}
	}

	got := links("[a](a.md#b), [web](https://example.com), `f[i](x)`\n```\n[code](c.md)\n```\n")
	if want := []string{"a.md#b"}; !slices.Equal(got, want) {
		t.Errorf("got links %q, want %q", got, want)
	}
}

var (
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	codeSpan    = regexp.MustCompile("`[^`]*`")
	link        = regexp.MustCompile(`\]\(([^):\s]+)\)`) // no colon, which excludes URLs
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	htmlAnchor  = regexp.MustCompile(`<a id="([^"]+)">`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// links returns the targets of a page's relative links.
func links(text string) (targets []string) {
	prose := codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(text, ""), "")
	for _, match := range link.FindAllStringSubmatch(prose, -1) {
		targets = append(targets, match[1])
	}
	return targets
}

// follow returns an error unless the file and the section that a link on the page names exist.
func follow(tree fs.FS, page, target string) error {
	file := page
	relative, section, hasSection := strings.Cut(target, "#")
	if relative != "" {
		file = path.Join(path.Dir(page), relative)
	}
	if !hasSection {
		_, err := fs.Stat(tree, file)
		return err
	}

	text, err := fs.ReadFile(tree, file)
	if err != nil {
		return err
	}
	if !slices.Contains(anchors(string(text)), section) {
		return fmt.Errorf("%s has no such section", file)
	}
	return nil
}

// anchors returns the names of a page's sections, as GitHub derives them from headings, and its explicit anchors.
func anchors(text string) (names []string) {
	prose := codeBlock.ReplaceAllString(text, "")
	for _, match := range heading.FindAllStringSubmatch(prose, -1) {
		words := punctuation.ReplaceAllString(strings.ToLower(match[1]), "")
		names = append(names, strings.ReplaceAll(words, " ", "-"))
	}
	for _, match := range htmlAnchor.FindAllStringSubmatch(prose, -1) {
		names = append(names, match[1])
	}
	return names
}
