package connection

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/posnet/posnet/pkg/files/livefile"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxAge is for how long the content of a file is used before the file is read again.
const maxAge = 5 * time.Second

var errEmpty = errors.New("the file is empty")

// changingFile is a setting in a file that may be replaced while the program runs.
type changingFile struct {
	path  string
	value *livefile.Value[string] // "" until the file has been valid
}

// newChangingFile reads nothing yet. parse gets a text that is not empty, and returns a value that is not.
func newChangingFile(path string, maxBytes int, parse func(text string) (string, error)) *changingFile {
	read := func() ([]byte, error) { return readText(path, maxBytes) }
	parseFile := func(contents [][]byte) (string, error) {
		if len(contents[0]) == 0 {
			return "", fmt.Errorf("%s: %w", path, errEmpty)
		}
		value, err := parse(string(contents[0]))
		if err != nil {
			return "", fmt.Errorf("%s: %w", path, err)
		}
		return value, nil
	}
	return &changingFile{path: path, value: livefile.New(parseFile, read)}
}

// get returns the last valid value, or why there has been none. It reads the file first if that was last done at least
// age ago.
func (f *changingFile) get(age time.Duration) (string, error) {
	result := f.value.ReloadAfter(age)
	if result.Value == "" {
		return "", result.Err
	}
	return result.Value, nil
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
func readText(path string, maxBytes int) ([]byte, error) {
	read := textfile.Read
	if textfile.IsPipe(path) {
		read = pipes.read
	}
	text, err := read(path, maxBytes)
	return bytes.TrimSpace(text), err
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
