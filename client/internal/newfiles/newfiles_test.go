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

func expectContents(t *testing.T, dir string, files []File) {
	t.Helper()
	for _, file := range files {
		if got, err := os.ReadFile(filepath.Join(dir, file.Name)); string(got) != string(file.Content) {
			t.Errorf("%s has %q (%v), want %q", file.Name, got, err, file.Content)
		}
	}
}

func TestTheFilesAreSyncedConcurrentlyAfterAllAreWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		dir, files := t.TempDir(), numbered(16)
		var syncs atomic.Int64
		synced := make(chan error)
		syncFile := func(*os.File) error {
			expectContents(t, dir, files)
			syncs.Add(1)
			return <-synced
		}

		results := make(chan []error, 1)
		go func() { results <- create(dir, files, 0o600, syncFile) }()
		synctest.Wait()
		if got := int(syncs.Load()); got != len(files) {
			t.Errorf("%d syncs have begun, want %d", got, len(files))
		}
		if len(results) > 0 {
			t.Error("the files count as created before their syncs have ended")
		}

		close(synced)
		if err := errors.Join(<-results...); err != nil {
			t.Error(err)
		}
	})
}

func TestAFailedSyncFailsOnlyItsFile(t *testing.T) {
	t.Parallel()
	results := create(t.TempDir(), numbered(16), 0o600, func(f *os.File) error {
		if filepath.Base(f.Name()) == "0" {
			return errDisk
		}
		return nil
	})

	if !errors.Is(results[0], errDisk) || errors.Join(results[1:]...) != nil {
		t.Errorf("got %v, want an error for the first file only", results)
	}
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
