package connection

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/node/textfile"
)

// maxAge is for how long the content of a file is used before the file is read again.
const maxAge = 5 * time.Second

var errEmpty = errors.New("the file is empty")

// changingFile keeps the last valid content of a file, which may be missing or half written while it is replaced.
type changingFile struct {
	path     string
	maxBytes int
	parse    func(text string) (string, error) // returns the value of a valid text, which is not empty

	mu     sync.Mutex
	text   string // the last valid one
	value  string
	err    error // why there is no value
	readAt time.Time
}

// get returns the last valid value, or why there has been none. It reads the file first if that was last done at least
// age ago.
func (f *changingFile) get(age time.Duration) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if !f.readAt.IsZero() && time.Since(f.readAt) < age {
		return f.value, f.err
	}

	value, err := f.read()
	f.readAt = time.Now()
	if err == nil || f.value == "" {
		f.value, f.err = value, err
	}
	return f.value, f.err
}

func (f *changingFile) read() (string, error) {
	text, err := readText(f.path, f.maxBytes)
	if err != nil {
		return "", err
	}
	if text == "" {
		return "", fmt.Errorf("%s: %w", f.path, errEmpty)
	}
	if text == f.text {
		return f.value, nil // a bundle of authorities takes long to parse
	}

	value, err := f.parse(text)
	if err != nil {
		return "", fmt.Errorf("%s: %w", f.path, err)
	}
	f.text = text
	return value, nil
}

// isUnset reports whether an error means that a file is missing or empty, which sets nothing.
func isUnset(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, errEmpty) }

// absolute keeps a path valid when the program changes its working directory.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// readText returns the text of a file without the white space around it.
func readText(path string, maxBytes int) (string, error) {
	read := textfile.Read
	if textfile.IsPipe(path) {
		read = pipes.read
	}
	text, err := read(path, maxBytes)
	return strings.TrimSpace(string(text)), err
}

// pipes serves all clients of the process: a second read of a pipe would block, or find nothing.
var pipes = pipeCache{byPath: map[string]pipeContent{}}

type pipeCache struct {
	mu     sync.Mutex
	byPath map[string]pipeContent
}

type pipeContent struct {
	info fs.FileInfo
	text []byte
	err  error
}

func (c *pipeCache) read(path string, maxBytes int) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	content, found := c.byPath[path]
	if !found || !os.SameFile(content.info, info) {
		content.info = info
		content.text, content.err = textfile.Read(path, maxBytes)
		c.byPath[path] = content
	}
	return content.text, content.err
}
