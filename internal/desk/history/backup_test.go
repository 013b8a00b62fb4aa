package history

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/chain"
)

// Whatever an archive has, a desk starts with the records that were imported from it, and can export them again.
func FuzzImport(f *testing.F) {
	paths, err := filepath.Glob("testdata/format-1/*/records/*")
	if err != nil || len(paths) == 0 {
		f.Fatalf("no records: %v", err)
	}
	for _, path := range paths {
		file, err := os.ReadFile(path)
		require.NoError(f, err)
		f.Add(file)
	}

	f.Fuzz(func(t *testing.T, file []byte) {
		s, err := store.Open(vfs.NewMem(), "desk", chain.Hash{1})
		require.NoError(t, err)
		wasMissing, err := Import(s, file)
		if err != nil {
			return
		}

		x := New(s)
		require.NoError(t, x.Scan(func(err error) { t.Error(err) }))
		page, err := x.Export("")
		if err != nil || !wasMissing || len(page.Files) != 1 {
			t.Errorf("the desk exports %d records (%v), and the import has found one missing: %t", len(page.Files), err, wasMissing)
		}
	})
}
