package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// DirOutbox is an [Outbox] in a directory, which Put creates. Several processes may use it at once, and several users if
// their umask allows it. The file system must support hard links.
//
// The keys are the names of payments (their idempotency keys), and the values are signed transactions. A file is never
// changed. The first value of a name is in the file NAME, and each later one in NAME.HASH, with the hash of the value
// that it replaces. Only one writer can create a file, which makes Put a compare-and-swap without a lock.
type DirOutbox string

// maxOutboxValue is the size limit of a value in a [DirOutbox], in bytes.
const maxOutboxValue = 4 << 20

// Get implements [Outbox].
func (d DirOutbox) Get(_ context.Context, name string) ([]byte, error) {
	var current []byte
	for seen := map[string]bool{}; ; {
		path := d.path(name, current)
		value, err := textfile.ReadBytes(path, maxOutboxValue)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return current, nil
		case err != nil:
			return nil, err
		case len(value) == 0 || seen[path]:
			return nil, fmt.Errorf("%s is damaged", path)
		}
		seen[path] = true
		current = value
	}
}

// Put implements [Outbox]. If the current value is not old, another call was first: Put changes nothing and returns
// nil. A crash leaves the old value or the new one, and perhaps a temporary file. Concurrent calls share the sync of
// the directory.
func (d DirOutbox) Put(ctx context.Context, name string, signed, old []byte) error {
	if d == "" {
		return errors.New("the DirOutbox is empty: name its directory")
	}
	if len(signed) > maxOutboxValue {
		return fmt.Errorf("a value of %d bytes is too large for the outbox: at most %d are allowed", len(signed), maxOutboxValue)
	}

	current, err := d.Get(ctx, name)
	if err != nil || !bytes.Equal(current, old) {
		return err
	}
	return d.publish(ctx, newFile{d.path(name, old), signed})
}

// path returns the file in which the successor of the value old is stored. If old is empty, that is the name's first
// file.
func (d DirOutbox) path(name string, old []byte) string {
	file := fileName(name)
	if len(old) > 0 {
		file += "." + chain.Sum(old).String()[:32]
	}
	return filepath.Join(string(d), file)
}

// longestFileName leaves room for the hash of a replaced value.
const longestFileName = 160

// fileName gives different names different files, also where the file system ignores case.
func fileName(name string) string {
	var file strings.Builder
	for _, b := range []byte(name) {
		if 'a' <= b && b <= 'z' || '0' <= b && b <= '9' || b == '-' || b == '_' {
			file.WriteByte(b)
		} else {
			fmt.Fprintf(&file, "%%%02x", b)
		}
	}

	if file.Len() > longestFileName {
		return "+" + chain.Sum([]byte(name)).String()
	}
	return file.String()
}
