package livefile

import (
	"sync"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// File returns the present content of a file.
type File func() ([]byte, error)

// Text is a file in any encoding that [textfile.Read] accepts. A pipe is read only once.
func Text(path string, maxBytes int) File { return newFile(path, maxBytes, textfile.Read) }

// Bytes is a file whose parser decodes it. A pipe is read only once.
func Bytes(path string, maxBytes int) File { return newFile(path, maxBytes, textfile.ReadBytes) }

func newFile(path string, maxBytes int, read func(path string, maxBytes int) ([]byte, error)) File {
	file := func() ([]byte, error) { return read(path, maxBytes) }
	if textfile.IsPipe(path) {
		return sync.OnceValues(file)
	}
	return file
}
