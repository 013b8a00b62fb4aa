package recovery

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	// Format names the file that this package writes and reads.
	Format = "posnet-recovery-1"
	// MaxFileBytes caps that file.
	MaxFileBytes = 8 << 20
)

type file struct {
	Format      string           `json:"format"`
	Fingerprint chain.Hash       `json:"fingerprint"` // shows damage; it is no proof
	Records     []chain.Recovery `json:"records"`
}

// MarshalFile returns the file of a list that is not nil.
func (l *List) MarshalFile() []byte {
	text, err := json.MarshalIndent(file{Format: Format, Fingerprint: l.Fingerprint(), Records: l.Records()}, "", "  ")
	if err != nil {
		panic(err) // no value of these types can cause it
	}
	return append(text, '\n')
}

// Parse reads the file of a list. It never returns a nil list without an error.
func Parse(b []byte) (*List, error) {
	if len(b) > MaxFileBytes {
		return nil, fmt.Errorf("this is not a recovery file: it has %d bytes, and one has at most %d", len(b), MaxFileBytes)
	}
	b = textfile.Clean(b)
	if err := chain.CheckJSON(b); err != nil {
		return nil, fmt.Errorf("this is not a recovery file, or it is damaged: %w", err)
	}

	var head struct {
		Format string `json:"format"`
	}
	if err := json.Unmarshal(b, &head); err != nil {
		return nil, fmt.Errorf("this is not a recovery file, or it is damaged: %w", err)
	}
	if head.Format != Format {
		return nil, fmt.Errorf("this is not a recovery file that this release can read: its format is %.40q, not %q", head.Format, Format)
	}

	l, err := parseRecords(b)
	if err != nil {
		return nil, fmt.Errorf("the recovery file is damaged: %w", err)
	}
	return l, nil
}

func parseRecords(b []byte) (*List, error) {
	var f file
	if err := textfile.StrictJSON(b, &f); err != nil {
		return nil, err
	}
	if len(f.Records) == 0 {
		return nil, errors.New("it has no record")
	}
	if f.Records[len(f.Records)-1].Fingerprint() != f.Fingerprint {
		return nil, errors.New("its record does not have the fingerprint that it states")
	}
	return NewList(f.Records)
}

// ReadFile is [Parse] for a path. Its errors name the path.
func ReadFile(path string) (*List, error) {
	b, err := textfile.ReadBytes(path, MaxFileBytes)
	if err != nil {
		return nil, fmt.Errorf("read the recovery file: %w", err)
	}
	l, err := Parse(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return l, nil
}
