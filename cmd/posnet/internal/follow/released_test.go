package follow

import (
	"os"
	"path/filepath"
	"testing"
)

// A follower of each release posted the first two blocks of this test. It wrote one cursor when its receiver refused the
// last transfer, and the other at the end. That of 0.11.0 followed all assets.
func TestAFollowerContinuesAtTheCursorOfARelease(t *testing.T) {
	t.Parallel()
	allAssets := []string{"--asset", "*"}
	for file, c := range map[string]struct {
		delivered int
		flags     []string
	}{
		"cursor-within-page-0.10.0.json":   {delivered: 7},
		"cursor-between-pages-0.10.0.json": {delivered: 11},
		"cursor-within-page-0.11.0.json":   {delivered: 7, flags: allAssets},
		"cursor-between-pages-0.11.0.json": {delivered: 11, flags: allAssets},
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

			start(t, s.postingWithoutDefault(c.flags...))
			s.receiver.accept(s.chain.entries(t)[c.delivered:]...)
		})
	}
}
