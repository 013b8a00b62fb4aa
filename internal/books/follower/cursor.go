package follower

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"reflect"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/volume"
	"github.com/posnet/posnet/pkg/program/termination"
)

// maxCursorBytes leaves room for the 256 losses that a chain can have.
const maxCursorBytes = 64 << 10

// cursorFile keeps a checkpoint between runs. Without a path it keeps nothing.
type cursorFile struct {
	path   string
	lock   io.Closer
	stored Checkpoint // zero while the file does not exist

	otherAssets bool // see [Checkpoint.OtherAssets]
}

// openCursor locks a cursor file against other processes, and reads it if it exists.
func openCursor(path string) (*cursorFile, error) {
	if path == "" {
		return &cursorFile{}, nil
	}

	lock, err := volume.Lock(vfs.Default, path+".lock")
	if errors.Is(err, volume.ErrInUse) {
		return nil, fmt.Errorf("another 'posnet follow' is using %s: stop it, or give each its own cursor file", path)
	}
	if err != nil {
		return nil, fmt.Errorf("lock the cursor file: %w", err)
	}

	c := &cursorFile{path: path, lock: lock}
	if err := c.load(); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func (c *cursorFile) load() error {
	text, err := textfile.Read(c.path, maxCursorBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the cursor file: %w", err)
	}

	err = json.Unmarshal(text, &c.stored)
	incomplete := c.stored.Cursor == "" || c.stored.GenesisHash.IsZero() || c.stored.BlockHash.IsZero()
	if err != nil || incomplete {
		cause := c.path + " is damaged, or is not a cursor file"
		err := fmt.Errorf("%s: restore it from a backup, or begin with --from HEIGHT and a file that does not exist yet", cause)
		return termination.With(err, termination.Reason{Code: termination.CursorLost, Cause: cause})
	}
	return nil
}

// hasFollowedPOS reports whether the file exists, and is not known to have followed anything but POS.
func (c *cursorFile) hasFollowedPOS() bool { return c.stored.Cursor != "" && !c.stored.OtherAssets }

// store replaces the checkpoint, which is durable afterwards. A crash leaves the old checkpoint or the new one, and at most
// a temporary file that the next call removes.
func (c *cursorFile) store(at Checkpoint) error {
	at.OtherAssets = c.otherAssets
	if c.path == "" || at.BlockHash.IsZero() || reflect.DeepEqual(at, c.stored) {
		return nil
	}
	if err := c.write(at); err != nil {
		return fmt.Errorf("store the cursor: %w", err)
	}
	c.stored = at
	return nil
}

func (c *cursorFile) write(at Checkpoint) error {
	text, err := json.Marshal(at)
	if err != nil {
		return err
	}
	return durable.Replace(c.path, append(text, '\n'))
}

func (c *cursorFile) close() {
	if c.lock != nil {
		_ = c.lock.Close()
	}
}
