package volume

import (
	"os"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestOnlyCredibleCountsOfInodesAreKnown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name             string
		free, later, all uint64
		wantFree         uint64
		wantKnown        bool
	}{
		{name: "some are free", free: 7, all: 100, wantFree: 7, wantKnown: true},
		{name: "there are no counts"},
		{name: "none is ever free, but files can be made", all: 100},
		{name: "some were freed meanwhile", later: 3, all: 100, wantFree: 3, wantKnown: true},
	} {
		dir, next := t.TempDir(), c.free
		count := func(string) (free, total uint64) {
			free, next = next, c.later
			return free, c.all
		}
		if free, known := freeInodes(dir, count); free != c.wantFree || known != c.wantKnown {
			t.Errorf("%s: got %d, %t; want %d, %t", c.name, free, known, c.wantFree, c.wantKnown)
		}
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%s: %v is left behind", c.name, left)
		}
	}
}

func TestAFileSystemInMemoryDoesNotHaveTheInodesOfTheDisk(t *testing.T) {
	t.Parallel()
	if free, known := FreeInodes(vfs.NewMem(), "."); known {
		t.Errorf("%d inodes are free", free)
	}
}
