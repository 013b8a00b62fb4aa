package cosign

import (
	"fmt"

	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Source is the text of a file that --out has written, in either version. It is read once, because it may be a pipe.
type Source struct {
	path string
	text []byte
}

// Load reads the files at some paths.
func Load(paths ...string) ([]Source, error) {
	sources := make([]Source, len(paths))
	for i, path := range paths {
		text, err := textfile.Read(path, request.MaxBytes)
		if err != nil {
			return nil, fmt.Errorf("read the transaction: %w", err)
		}
		sources[i] = Source{path: path, text: text}
	}
	return sources, nil
}

// IsRequest reports whether the file holds a request, and not a single approval file.
func (s Source) IsRequest() bool { return request.IsVersion2(s.text) }

// File returns the transaction in an approval file with its approvals, and verifies them.
func (s Source) File() (*approval.File, error) {
	if s.IsRequest() {
		return nil, fmt.Errorf("%s holds a whole run or cancellation, not a single transaction", s.path)
	}
	file, err := approval.Parse(s.text)
	if err != nil {
		return nil, fmt.Errorf("%s is not a transaction that --out has written: %w", s.path, err)
	}
	return file, nil
}

// Request returns the request in a file of either version, and verifies its approvals.
func (s Source) Request() (*request.Request, error) {
	r, err := request.Parse(s.text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.path, err)
	}
	return r, nil
}
