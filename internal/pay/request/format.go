package request

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// The versions of a request. Versions 1 and 3 are approval files.
const (
	runVersion          = 2
	cancellationVersion = 4
)

// stored is the JSON of a [Request]. Files has the JSON of approval files.
type stored[Files any] struct {
	Version uint64 `json:"version"`
	Name    string `json:"name"`
	Files   Files  `json:"files"`
}

// IsVersion2 tells the text of a request from that of a single approval file, also if it is damaged.
func IsVersion2(text []byte) bool { return filesField.Match(text) }

// filesField does not match within a name, whose quotes are escaped.
var filesField = regexp.MustCompile(`[{,]\s*"files"`)

// Parse reads a request, or an approval file as a request of one. It verifies the signatures.
func Parse(data []byte) (*Request, error) {
	if len(data) > MaxBytes {
		return nil, fmt.Errorf("not a request: it has more than %d bytes", MaxBytes)
	}
	text := textfile.Clean(data)
	if !IsVersion2(text) {
		file, err := approval.Parse(text)
		if err != nil {
			return nil, err
		}
		return New(file.Name, file)
	}

	name, files, err := decode(text)
	if err != nil {
		return nil, fmt.Errorf("not a request: %w", err)
	}
	r, err := New(name, files...)
	if err != nil {
		return nil, fmt.Errorf("the request is invalid: %w", err)
	}
	r.version2 = true
	return r, nil
}

func decode(text []byte) (name string, files []*approval.File, err error) {
	var s stored[[maxCancellations + 1]json.RawMessage] // further elements take no memory
	err = textfile.StrictJSON(text, &s)

	switch {
	case s.Version > cancellationVersion:
		return "", nil, fmt.Errorf("it has version %d, and this program reads up to version %d: update the program",
			s.Version, cancellationVersion)
	case err != nil:
		return "", nil, err
	case s.Version != runVersion && s.Version != cancellationVersion:
		return "", nil, fmt.Errorf("version must be %d or %d", runVersion, cancellationVersion)
	case s.Name == "":
		return "", nil, errors.New("the name is missing")
	}

	for i, inner := range &s.Files {
		if inner == nil {
			break
		}
		file, err := approval.ParseInRequest(inner) // New names it, and checks its field
		if err != nil {
			return "", nil, fmt.Errorf("transaction %d: %w", i+1, err)
		}
		files = append(files, file)
	}
	return s.Name, files, nil
}

// Marshal returns the text of the request. A single file with the request's own name is written as an approval file,
// which the client libraries read too.
func (r *Request) Marshal() []byte {
	if len(r.files) == 1 && r.files[0].Name == r.name && !r.version2 {
		return r.files[0].Marshal()
	}

	s := stored[[]json.RawMessage]{Version: runVersion, Name: r.name}
	implied := r.impliedNames()
	for i, file := range r.files {
		if file.Name != r.nameInRun(i) {
			s.Version = cancellationVersion
		}
		inner := *file
		if implied[file.Tx.Nonce] != "" {
			inner.Name = ""
		}
		s.Files = append(s.Files, inner.Marshal())
	}
	text, _ := json.MarshalIndent(s, "", "  ") // none of these types can fail
	return append(text, '\n')
}
