package client

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/posnet/posnet/client/internal/gather"
	"github.com/posnet/posnet/node/durable"
)

// newFile is a value that is durable in a temporary file of a [DirOutbox], and the path that it is to get.
type newFile struct{ temporary, path string }

// publications lets the concurrent writes to one directory share its sync.
var publications = gather.Queue[DirOutbox, newFile, error]{
	Send: func(_ context.Context, d DirOutbox, files []newFile) []error { return d.publishAll(files) },
}

// publish gives a file its path, unless another writer was first, and returns when that is durable.
func (d DirOutbox) publish(ctx context.Context, file newFile) error {
	turn, err := publications.Join(context.WithoutCancel(ctx), d, file) // the caller must learn whether it is stored
	if err != nil {
		return err
	}
	defer turn.End()

	if turn.Alone {
		return d.publishAll([]newFile{file})[0]
	}
	return turn.Result
}

// publishAll returns an error, or nil, for each file. A crash leaves any of them with their paths.
func (d DirOutbox) publishAll(files []newFile) []error {
	if err := d.markIfNew(); err != nil {
		return slices.Repeat([]error{err}, len(files))
	}

	results := make([]error, len(files))
	for i, file := range files {
		err := os.Link(file.temporary, file.path)
		if !errors.Is(err, fs.ErrExist) {
			results[i] = err
		}
	}

	syncErr := durable.SyncDir(string(d))
	for i := range results {
		if results[i] == nil {
			results[i] = syncErr
		}
	}
	return results
}
