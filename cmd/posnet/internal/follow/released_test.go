package follow

import (
	"os"
	"path/filepath"
	"testing"
)

// A follower of release 0.10.0 posted the first two blocks of this test. It wrote one cursor when its receiver refused the
// last transfer, and the other at the end.
func TestAFollowerContinuesAtTheCursorOfRelease0100(t *testing.T) {
	t.Parallel()
	for file, delivered := range map[string]int{
		"cursor-within-page-0.10.0.json":   7,
		"cursor-between-pages-0.10.0.json": 11,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			s.chain.block(t, 1)
			s.chain.block(t, 2, 3)
			s.chain.block(t, 4)
			text, err := os.ReadFile(filepath.Join("../../../../internal/books/follower/testdata", file))
			must(t, err)
			must(t, os.WriteFile(s.cursor, text, 0o600))

			start(t, s.postingWithoutDefault())
			s.receiver.accept(s.chain.entries(t)[delivered:]...)
		})
	}
}
