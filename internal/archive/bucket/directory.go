package bucket

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/node/durable"
)

// directory is a [Bucket] on a file system. Its value is the path.
type directory string

func openDirectory(path string, create bool) (Bucket, error) {
	if path == "" {
		return nil, errors.New("the location of the archive is empty")
	}
	d := directory(filepath.Clean(path))
	if create {
		if err := makeDirectory(string(d)); err != nil {
			return nil, fmt.Errorf("create the archive's directory: %w", err)
		}
	}
	return d, nil
}

// makeDirectory creates one directory durably, unless it exists.
func makeDirectory(path string) error {
	err := os.Mkdir(path, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(path))
}

func (d directory) String() string { return string(d) }

func (d directory) path(name string) string {
	return filepath.Join(string(d), filepath.FromSlash(name))
}

// Put never creates the root, which may be on a volume that is no longer mounted.
func (d directory) Put(_ context.Context, name string, content []byte) error {
	parts := strings.Split(name, "/")
	dir := string(d)
	for _, part := range parts[:len(parts)-1] {
		dir = filepath.Join(dir, part)
		if err := makeDirectory(dir); err != nil {
			return err
		}
	}

	temporary := filepath.Join(dir, ".tmp-"+rand.Text()) // two writers may store the same object
	return durable.ReplaceVia(temporary, d.path(name), content, nil)
}

func (d directory) Get(_ context.Context, name string, limit int) ([]byte, error) {
	info, err := os.Stat(d.path(name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, ErrNotFound
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular(): // opening a pipe would block
		return nil, fmt.Errorf("%w: the name is not that of a regular file", ErrNotFound)
	case info.Size() > int64(limit):
		return nil, fmt.Errorf("%w: %d bytes, and an object has at most %d", ErrTooLarge, info.Size(), limit)
	}

	file, err := os.Open(d.path(name))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	content := make([]byte, info.Size())
	_, err = io.ReadFull(file, content)
	return content, err
}

func (d directory) List(_ context.Context, dir string) ([]string, error) {
	entries, err := os.ReadDir(d.path(dir))
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(string(d))
	}
	if err != nil {
		return nil, err
	}

	var names []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") {
			continue
		}
		if d.isDirectory(dir, entry) {
			name += "/"
		}
		names = append(names, name)
	}
	return names, nil
}

// isDirectory follows a symbolic link, by which old parts of an archive may lie on another disk.
func (d directory) isDirectory(parent string, entry fs.DirEntry) bool {
	if entry.Type()&fs.ModeSymlink == 0 {
		return entry.IsDir()
	}
	info, err := os.Stat(d.path(parent + entry.Name()))
	return err == nil && info.IsDir()
}
