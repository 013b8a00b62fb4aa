package durable_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/pkg/files/durable"
)

// holdsOnly fails unless path has the content, and is alone in its directory.
func holdsOnly(t *testing.T, path, want string) {
	t.Helper()
	got, err := os.ReadFile(path)
	files, _ := os.ReadDir(filepath.Dir(path))
	if err != nil || string(got) != want || len(files) != 1 {
		t.Errorf("got %q (%v) among %v, want only %q", got, err, files, want)
	}
}

func TestAReplacementRemovesWhatACrashHasLeft(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "cursor")
	err := errors.Join(
		durable.Replace(path, []byte("old")),
		durable.Create(path+".tmp", []byte("half of another"), 0o600),
		durable.Replace(path, []byte("new")),
	)
	if err != nil {
		t.Fatal(err)
	}
	holdsOnly(t, path, "new")
}

func TestAFailedWriteKeepsTheOldFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "entry")
	if err := durable.Create(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}

	if err := durable.Create(path, []byte("new"), 0o600); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v, want that the file exists", err)
	}
	refuse := func(string) error { return fs.ErrPermission }
	if err := durable.ReplaceVia(path+".new", path, []byte("new"), refuse); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("got %v, want the error of sharing", err)
	}
	holdsOnly(t, path, "old")
}
