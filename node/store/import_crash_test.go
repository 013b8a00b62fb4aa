//go:build !race || full

package store

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/node/wal"
)

// crashBefore returns mem with crash called ahead of every operation that when picks: with what a crash leaves there of all that is
// unsynced, which is nothing, all, and half of it.
func crashBefore(mem *vfs.MemFS, when func(n int, op errorfs.Op) bool, crash func(left *vfs.MemFS, where string)) vfs.FS {
	n, fs := 0, &cloneFS{MemFS: mem}
	return errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
			return nil
		}
		if when(n, op) {
			for _, kept := range []int{0, 100, 50} {
				left := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: kept, RNG: rand.New(rand.NewPCG(uint64(n), 1))})
				crash(left, fmt.Sprintf("crash before operation %d, %d on %s, %d %% of what is unsynced kept", n, op.Kind, op.Path, kept))
			}
		}
		n++
		return nil
	}))
}

// However the power fails, there is the whole imported store, or none and the import begins again.
func TestACrashInAnImportLeavesAWholeStoreOrNone(t *testing.T) {
	t.Parallel()
	const height = 5
	mem := vfs.NewCrashableMem()
	crashes, whole, renamed := 0, 0, false
	fs := crashBefore(mem, func(n int, op errorfs.Op) bool {
		renamed = renamed || op.Kind == errorfs.OpRename && op.Path == "data.import/db"
		return n%3 == 0 || renamed
	}, func(left *vfs.MemFS, where string) {
		crashes++
		there, err := afterImportCrash(left, height)
		if there {
			whole++
		}
		if err != nil {
			t.Errorf("%s: %v", where, err)
		}
	})
	if err := importScript(fs, height); err != nil {
		t.Fatal(err)
	}
	if there, err := afterImportCrash(mem.CrashClone(vfs.CrashCloneCfg{}), height); err != nil || !there {
		t.Errorf("after the import was acknowledged a crash leaves a store: %v, %v", there, err)
	}
	t.Logf("%d crashes, after %d of them the store was there", crashes, whole)
	if crashes < 50 || whole < 3 || whole == crashes {
		t.Errorf("%d crashes of which %d left a store are no test", crashes, whole)
	}
}

// afterImportCrash does what a start does: if there is no store, the import begins again.
func afterImportCrash(fs vfs.FS, height uint64) (there bool, err error) {
	if _, serr := fs.Stat("data"); serr == nil {
		there = true
		if err := ClearImport(fs, "data"); err != nil {
			return there, err
		}
	} else if err := importScript(fs, height); err != nil {
		return there, err
	}
	s, err := Open(fs, "data", Options{Genesis: genesisHash})
	if err != nil {
		return there, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if tip, err := s.Tip(); err != nil || tip.Height != height {
		return there, fmt.Errorf("the tip is %v: %w", tip, err)
	}
	if err := errors.Join(check(s), commitNext(s, height+1), check(s)); err != nil {
		return there, err
	}
	names, err := fs.List("/")
	if err == nil && slices.ContainsFunc(names, func(n string) bool { return strings.Contains(n, "import") }) {
		err = fmt.Errorf("what the import left is still there: %v", names)
	}
	return there, err
}

// However the power fails while an import takes the place of a store, one of the two is there, whole.
func TestACrashInAReplacementLeavesOneOfTheStores(t *testing.T) {
	t.Parallel()
	const before, after = 4, 9
	mem := vfs.NewCrashableMem()
	mustClose(t, mustRun(t, mem, Options{}, before))
	if err := wal.SyncDir(mem, "/"); err != nil {
		t.Fatal(err)
	}
	late, found := false, map[uint64]int{}
	fs := crashBefore(mem, func(n int, op errorfs.Op) bool {
		late = late || op.Kind == errorfs.OpRename && op.Path == "data"
		return n%16 == 0 || late
	}, func(left *vfs.MemFS, where string) {
		tip, err := openAfterReplacing(left)
		if found[tip]++; err != nil || tip != before && tip != after {
			t.Errorf("%s: the tip is %d: %v", where, tip, err)
		}
	})
	if err := importScript(fs, after); err != nil {
		t.Fatal(err)
	}
	if t.Logf("stores by their tip: %v", found); found[before] == 0 || found[after] == 0 {
		t.Error("the crashes are no test")
	}
}

func openAfterReplacing(fs vfs.FS) (height uint64, err error) {
	if err := ClearImport(fs, "data"); err != nil {
		return 0, err
	}
	s, err := Open(fs, "data", Options{})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	tip, err := s.Tip()
	return tip.Height, errors.Join(err, check(s))
}
