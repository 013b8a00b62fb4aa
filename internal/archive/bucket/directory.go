package bucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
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
			return nil, fmt.Errorf("create the archive's directory: %w", adviseOnFile(err))
		}
	}
	return d, nil
}

func (d directory) String() string { return string(d) }

func (d directory) path(name string) string {
	return filepath.Join(string(d), filepath.FromSlash(name))
}

// checkRoot tells a missing archive from a missing part of it.
func (d directory) checkRoot() error {
	_, err := os.Stat(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w; check the path, and that its volume is mounted", err)
	}
	return adviseOnFile(err)
}

// adviseOnFile adds what to do to an error of the file system, which may be nil.
func adviseOnFile(err error) error {
	switch {
	case errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%w; enlarge the archive's volume", err)
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%w; mount the archive's volume for writing", err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w; give this user, or one of its groups, access to the archive's directory", err)
	}
	return err
}

func (d directory) Get(_ context.Context, name string, limit int) ([]byte, error) {
	info, err := os.Stat(d.path(name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, cmp.Or(d.checkRoot(), ErrNotFound)
	case err != nil:
		return nil, adviseOnFile(err)
	case !info.Mode().IsRegular(): // opening a pipe would block
		return nil, fmt.Errorf("%w: the name is not that of a regular file", ErrNotFound)
	case info.Size() > int64(limit):
		return nil, fmt.Errorf("%w: %d bytes, and an object has at most %d", ErrTooLarge, info.Size(), limit)
	}

	file, err := os.Open(d.path(name))
	if err != nil {
		return nil, adviseOnFile(err)
	}
	defer func() { _ = file.Close() }()

	content := make([]byte, info.Size())
	_, err = io.ReadFull(file, content)
	return content, err
}

func (d directory) List(_ context.Context, dir string) ([]string, error) {
	entries, err := os.ReadDir(d.path(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, d.checkRoot()
	}
	if err != nil {
		return nil, adviseOnFile(err)
	}

	var names []string
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || name == "lost+found" {
			continue
		}
		if d.isDirectory(dir, entry) {
			name += "/"
		}
		names = append(names, name)
	}
	return names, nil
}

func (d directory) ListFrom(ctx context.Context, dir, first string) ([]string, error) {
	names, err := d.List(ctx, dir)
	return slices.DeleteFunc(names, func(name string) bool { return name < first }), err
}

func (d directory) Entries(ctx context.Context, dir string) ([]Entry, error) {
	names, err := d.List(ctx, dir)
	if err != nil {
		return nil, err
	}

	entries := make([]Entry, len(names))
	for i, name := range names {
		entries[i].Name = name
		info, err := os.Stat(d.path(dir + name))
		switch {
		case errors.Is(err, fs.ErrNotExist): // a broken link, or a file that was just removed; Get reports it
		case err != nil:
			return nil, adviseOnFile(err)
		case !info.IsDir():
			entries[i].Size = info.Size()
			entries[i].Modified = info.ModTime()
		}
	}
	return entries, nil
}

// isDirectory follows a symbolic link, by which old parts of an archive may lie on another disk.
func (d directory) isDirectory(parent string, entry fs.DirEntry) bool {
	if entry.Type()&fs.ModeSymlink == 0 {
		return entry.IsDir()
	}
	info, err := os.Stat(d.path(parent + entry.Name()))
	return err == nil && info.IsDir()
}
