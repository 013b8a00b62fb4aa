package manual

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// The guide should have about 26,000 words. Beyond guideLimit, remove repetition or move corner cases to the reference.
const guideLimit = 29_000

// With -v, the test prints the words of each page, as wc -w counts them.
func TestTheGuideIsShort(t *testing.T) {
	t.Parallel()
	total := 0
	for _, page := range guidePages(t) {
		words := len(strings.Fields(read(t, page)))
		t.Logf("%6d %s", words, page)
		total += words
	}

	t.Logf("%6d in all", total)
	if total > guideLimit {
		t.Errorf("the guide has %d words, want at most %d", total, guideLimit)
	}
}

// guidePages returns the README, the index of the manual, and the pages that the index lists before the reference.
func guidePages(t *testing.T) []string {
	t.Helper()
	const index = "docs/README.md"
	guide, _, found := strings.Cut(read(t, index), "\n## Reference\n")
	if !found {
		t.Fatalf("%s has no section Reference", index)
	}

	pages := []string{"README.md", index}
	for _, target := range links(guide) {
		file, _, _ := strings.Cut(target, "#")
		page := path.Join("docs", file)
		if path.Dir(page) == "docs" && !slices.Contains(pages, page) {
			pages = append(pages, page)
		}
	}
	return pages
}
