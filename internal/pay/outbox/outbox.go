// Package outbox keeps signed transactions on this machine until their outcome is known. A payment whose answer was lost is
// sent again as the same signed bytes, which can happen only once, and not signed again.
//
// Each entry is a file. The outcome of a payment that has a name or was cancelled is kept permanently, in the directory
// done, so that it never pays again. Every user who may write to the outbox's directory may use its files.
//
// Names that are paid with a ticket have a [Ticket] instead of an entry.
package outbox

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/internal/pay/statedir"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Box is a directory of entries, which several processes may use.
type Box struct{ dir string }

const (
	done   = "done"
	suffix = ".json"
)

// At is the outbox in a directory, which need not exist. "" is that of this user, in [statedir.Path].
func At(dir string) (*Box, error) {
	if dir != "" {
		return &Box{dir}, nil
	}
	state, err := statedir.Path()
	if err != nil {
		return nil, err
	}
	return &Box{filepath.Join(state, "outbox")}, nil
}

// Create makes the directories if they are not there.
func (b *Box) Create() error {
	if err := os.MkdirAll(b.dir, 0o700); err != nil {
		return err
	}

	path := filepath.Join(b.dir, done)
	err := os.Mkdir(path, 0o700)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	b.share(path)
	return nil
}

// Find returns the entry of a name on a chain, or nil.
func (b *Box) Find(genesis chain.Hash, name string) (*Entry, error) {
	return b.lookup(fileOfName(genesis, name))
}

// FileOfLibrary returns the file in which the Go or TypeScript client keeps a name in this directory, or "".
func (b *Box) FileOfLibrary(name string) string {
	for _, file := range []string{name, name + suffix} {
		path := filepath.Join(b.dir, file)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() > 0 && b.hasIndexOfLibrary() {
			return path
		}
	}
	return ""
}

func (b *Box) hasIndexOfLibrary() bool {
	files, _ := os.ReadDir(b.dir)
	return slices.ContainsFunc(files, func(f fs.DirEntry) bool { return strings.HasPrefix(f.Name(), "posnet-tx-") })
}

// Exists reports whether [Box.Create] has made the outbox.
func (b *Box) Exists() bool {
	_, err := os.Lstat(filepath.Join(b.dir, done))
	return err == nil
}

// Dir is the outbox's directory.
func (b *Box) Dir() string { return b.dir }

// Current is what is stored in place of an entry now: the same payment, perhaps with another transaction, or nil.
func (b *Box) Current(e *Entry) (*Entry, error) { return b.lookup(e.file()) }

func (b *Box) lookup(file string) (*Entry, error) {
	e, err := read(b.dir, file)
	if e == nil && err == nil {
		return read(filepath.Join(b.dir, done), file)
	}
	return e, err
}

// Unfinished are the entries of all chains whose outcome is unknown, in no order. The error lists the files that cannot be
// read; the other entries are returned with it.
func (b *Box) Unfinished() ([]*Entry, error) { return entries(b.dir) }

// All is [Box.Unfinished] with the finished entries too. It reads every file.
func (b *Box) All() ([]*Entry, error) {
	unfinished, err := entries(b.dir)
	finished, errFinished := entries(filepath.Join(b.dir, done))
	return append(unfinished, finished...), errors.Join(err, errFinished)
}

// WithID returns the readable entries that have a transaction. It searches every file, but verifies only those.
func (b *Box) WithID(id chain.Hash) (found []*Entry) {
	written := []byte(id.String())
	for _, dir := range []string{b.dir, filepath.Join(b.dir, done)} {
		some, _ := readAll(dir, func(file string) (*Entry, error) {
			text, err := textfile.ReadBytes(filepath.Join(dir, file), maxEntryBytes)
			if !bytes.Contains(text, written) {
				return nil, err
			}
			return read(dir, file)
		})
		found = append(found, some...)
	}
	return slices.DeleteFunc(found, func(e *Entry) bool { return !e.Has(id) })
}

func entries(dir string) ([]*Entry, error) {
	return readAll(dir, func(file string) (*Entry, error) { return read(dir, file) })
}

// readAll reads every record of a directory, which need not exist. The error lists the files that cannot be read.
func readAll[T any](dir string, read func(file string) (*T, error)) (all []*T, unreadable error) {
	files, err := os.ReadDir(dir)
	if isNotExist(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	for _, f := range files {
		if !strings.HasSuffix(f.Name(), suffix) {
			continue
		}
		record, err := read(f.Name())
		unreadable = errors.Join(unreadable, err)
		if record != nil {
			all = append(all, record)
		}
	}
	return all, unreadable
}

// maxEntryBytes is the size limit of an entry: room for 50,000 earlier and rival transactions.
const maxEntryBytes = 4 << 20

// read returns nil where there is no file: another command may have removed the entry.
func read(dir, file string) (*Entry, error) {
	path := filepath.Join(dir, file)
	text, err := textfile.ReadBytes(path, maxEntryBytes)
	switch {
	case isNotExist(err):
		return nil, nil
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("%w; to share the outbox, its owner can run: chmod -R g+rwX on its directory", err)
	case err != nil:
		return nil, err
	}

	e, err := parse(file, text)
	if err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): restore it from a backup, or look for its payment with "+
			"'posnet query history' before you move it away", path, err)
	}
	return e, nil
}

func isNotExist(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// Put writes an entry, which is durable afterwards. A crash while it moves between the directories leaves it in both,
// and the unfinished one counts.
func (b *Box) Put(e *Entry) error {
	dir, other := b.dir, filepath.Join(b.dir, done)
	if !e.Open() {
		dir, other = other, dir
	}
	if err := b.write(dir, map[string]any{e.file(): e}); err != nil {
		return err
	}
	return removeFile(other, e.file())
}

// writesAtOnce is how many files are synced at the same time, which lets a file system commit them together.
const writesAtOnce = 16

// write replaces some files of a directory by the JSON of their values, each atomically. All are durable afterwards.
func (b *Box) write(dir string, files map[string]any) error {
	var writes errgroup.Group
	writes.SetLimit(writesAtOnce)
	for file, value := range files {
		writes.Go(func() error { return b.replace(filepath.Join(dir, file), value) })
	}
	if err := writes.Wait(); err != nil {
		return err
	}
	return durable.SyncDir(dir)
}

// replace leaves it to the caller to sync the directory.
func (b *Box) replace(path string, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	temporary := b.temporary()
	if err := durable.Create(temporary, append(text, '\n'), 0o600); err != nil {
		return err
	}
	b.share(temporary)
	if err := os.Rename(temporary, path); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	return nil
}

// writeBelow is [Box.write] in a subdirectory, which it creates.
func (b *Box) writeBelow(subdirectory string, files map[string]any) error {
	dir := filepath.Join(b.dir, subdirectory)
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	b.share(dir)
	return b.write(dir, files)
}

// Remove forgets an entry, so that its name may pay again.
func (b *Box) Remove(e *Entry) error {
	return errors.Join(removeFile(filepath.Join(b.dir, done), e.file()), removeFile(b.dir, e.file()))
}

func removeFile(dir, file string) error {
	err := os.Remove(filepath.Join(dir, file))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	return durable.SyncDir(dir)
}
