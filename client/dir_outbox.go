package client

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// DirOutbox is an [Outbox] in a directory. Nothing creates or changes it.
//
// The keys are the names of payments (their idempotency keys), and the values are signed transactions. The first value of a
// name is in the file NAME, and each later one in NAME.HASH, with the hash of the value that it replaces.
type DirOutbox string

// maxOutboxValue is the size limit of a value in a [DirOutbox], in bytes.
const maxOutboxValue = 4 << 20

// Get implements [Outbox].
func (d DirOutbox) Get(_ context.Context, name string) ([]byte, error) {
	if d == "" {
		return nil, errors.New("the DirOutbox is empty: name its directory, or pass nil")
	}

	var current []byte
	for seen := map[string]bool{}; ; {
		path := d.path(name, current)
		value, err := textfile.ReadBytes(path, maxOutboxValue)
		switch {
		case errors.Is(err, fs.ErrNotExist) && current == nil:
			return nil, d.checkDirectory()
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

// checkDirectory returns an error if the directory is missing where no release could have created it. It is then probably on
// a volume that is not mounted, and may hold the name. Any other missing directory is an outbox without payments.
func (d DirOutbox) checkDirectory() error {
	dir := filepath.Clean(string(d))
	nearest := dir
	for nearest != filepath.Dir(nearest) {
		if _, err := os.Lstat(nearest); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		nearest = filepath.Dir(nearest)
	}

	_, err := os.Stat(nearest) // it fails for a link that leads nowhere
	if err == nil && nearest != dir {
		err = checkWritable(nearest)
	}
	if err != nil {
		return fmt.Errorf("the directory %s is missing: mount it, or pass nil if no earlier release has used it: %s: %w", d, nearest, err)
	}
	return nil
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
