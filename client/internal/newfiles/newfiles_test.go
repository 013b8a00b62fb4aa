package newfiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

var errDisk = errors.New("the disk has failed")

func numbered(count int) (files []File) {
	for i := range count {
		files = append(files, File{Name: fmt.Sprint(i), Content: fmt.Append(nil, "value ", i)})
	}
	return files
}

// countingDisk counts its syncs. That of the file named "0" fails.
type countingDisk struct {
	disk
	ofFiles, ofFileSystem atomic.Int64
}

func newCountingDisk(syncFileSystem func(dir string) error) *countingDisk {
	d := new(countingDisk)
	d.syncFile = func(f *os.File) error {
		d.ofFiles.Add(1)
		if filepath.Base(f.Name()) == "0" {
			return errDisk
		}
		return nil
	}
	d.syncFileSystem = func(dir *os.File) error {
		d.ofFileSystem.Add(1)
		return syncFileSystem(dir.Name())
	}
	return d
}

func (d *countingDisk) expectSyncs(t *testing.T, ofFiles, ofFileSystem int64) {
	t.Helper()
	if files, all := d.ofFiles.Load(), d.ofFileSystem.Load(); files != ofFiles || all != ofFileSystem {
		t.Errorf("got %d syncs of files and %d of the file system, want %d and %d", files, all, ofFiles, ofFileSystem)
	}
}

func expectContents(t *testing.T, dir string, files []File) {
	t.Helper()
	for _, file := range files {
		if got, err := os.ReadFile(filepath.Join(dir, file.Name)); string(got) != string(file.Content) {
			t.Errorf("%s has %q (%v), want %q", file.Name, got, err, file.Content)
		}
	}
}

func TestManyFilesShareOneSyncAfterAllAreWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files := numbered(100)
		d := newCountingDisk(func(dir string) error {
			expectContents(t, dir, files)
			return nil
		})

		if err := errors.Join(d.create(t.TempDir(), files, 0o600)...); err != nil {
			t.Error(err)
		}
		d.expectSyncs(t, 0, 1)
	})
}

func TestFewFilesLeaveTheFileSystemAlone(t *testing.T) {
	t.Parallel()
	d := newCountingDisk(func(string) error { return nil })
	d.create(t.TempDir(), numbered(minShared-1), 0o600)
	d.expectSyncs(t, minShared-1, 0)
}

func TestAfterAFailedSharedSyncEachFileHasItsOwnResult(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := newCountingDisk(func(string) error { return errDisk })
		results := d.create(t.TempDir(), numbered(minShared), 0o600)

		if !errors.Is(results[0], errDisk) || errors.Join(results[1:]...) != nil {
			t.Errorf("got %v, want an error for the first file only", results)
		}
		d.expectSyncs(t, minShared, 1)
	})
}

func TestASlowSharedSyncIsNeitherAwaitedNorTrustedByLaterFiles(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		written := make(chan error)
		d := newCountingDisk(func(string) error { return <-written })
		d.create(t.TempDir(), numbered(minShared), 0o600)
		d.create(t.TempDir(), numbered(minShared), 0o600)
		d.expectSyncs(t, 2*minShared, 1)

		close(written)
		synctest.Wait()
		d.create(t.TempDir(), numbered(minShared), 0o600)
		d.expectSyncs(t, 2*minShared, 2)
	})
}

func TestAFileThatExistsFailsNoOther(t *testing.T) {
	t.Parallel()
	dir, files := t.TempDir(), numbered(maxGroup+1)
	results := Create(dir, append(files, File{Name: "0", Content: []byte("again")}), 0o600)

	if errors.Join(results[:len(files)]...) != nil || !errors.Is(results[len(files)], os.ErrExist) {
		t.Errorf("got %v, want an error for the last file only", errors.Join(results...))
	}
	expectContents(t, dir, files)
}
