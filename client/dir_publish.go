package client

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/client/internal/gather"
	"github.com/posnet/posnet/client/internal/newfiles"
	"github.com/posnet/posnet/pkg/files/durable"
)

// newFile is a value of a [DirOutbox], and the path that it is to get.
type newFile struct {
	path  string
	value []byte
}

// publications lets the concurrent writes to one directory share its sync.
var publications = gather.Queue[DirOutbox, newFile, error]{
	Send:        func(_ context.Context, d DirOutbox, files []newFile) []error { return d.publishAll(files) },
	SendsOne:    func() bool { return true },
	AwaitsWaves: true,
}

// publish creates a file, and returns once it is durable. If another writer has created the path first, that file stays
// and publish returns nil, so the caller must read the outbox again to learn which value is stored.
func (d DirOutbox) publish(ctx context.Context, file newFile) error {
	turn, err := publications.Join(context.WithoutCancel(ctx), d, file) // the caller must learn whether it is stored
	if err != nil {
		return err
	}
	defer turn.End()
	return turn.Result
}

// publishAll creates the files, and returns an error, or nil, for each. It writes and syncs each under a temporary name
// before it links it to its path. After a crash, each path is therefore either absent or complete. Temporary files may
// remain.
func (d DirOutbox) publishAll(files []newFile) []error {
	err := os.MkdirAll(string(d), 0o777) //nolint:gosec // the umask decides who shares it
	if err != nil {
		return slices.Repeat([]error{err}, len(files))
	}

	temporaries := make([]newfiles.File, len(files))
	for i, file := range files {
		temporaries[i] = newfiles.File{Name: ".new-" + rand.Text(), Content: file.value}
	}
	results := newfiles.Create(string(d), temporaries, 0o666) // the umask decides who shares them

	for i, file := range files {
		temporary := filepath.Join(string(d), temporaries[i].Name)
		if results[i] == nil {
			results[i] = linkUnlessTaken(temporary, file.path)
		}
		_ = os.Remove(temporary) // readers ignore one that remains
	}

	syncErr := durable.SyncDir(string(d))
	for i := range results {
		if results[i] == nil {
			results[i] = syncErr
		}
	}
	return results
}

func linkUnlessTaken(from, to string) error {
	err := os.Link(from, to)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
