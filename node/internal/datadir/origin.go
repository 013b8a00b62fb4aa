package datadir

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxOriginBytes limits the file of an [Origin].
const maxOriginBytes = 16 << 10

// Origin is what a data directory remembers of its restore. It is only used for advice.
type Origin struct {
	Height  uint64 `json:"height"`  // of the last restored block; 0: the directory was not restored
	Archive string `json:"archive"` // its URL or path
}

// writeOrigin records a restore from an archive, or removes the record if archive is empty. A crash leaves an unfinished
// restore, which writes it again.
func writeOrigin(dataDir, archive string, height uint64) error {
	path := filepath.Join(dataDir, originFile)
	if archive == "" {
		return ignoreMissing(os.Remove(path))
	}
	text, err := json.Marshal(Origin{Height: height, Archive: archive})
	if err != nil {
		return err
	}
	return durable.Replace(path, append(text, '\n'))
}

// LoadOrigin returns the zero value if the file is missing or damaged: a node does not need it.
func LoadOrigin(dataDir string) (o Origin) {
	text, err := textfile.Read(filepath.Join(dataDir, originFile), maxOriginBytes)
	if err != nil || json.Unmarshal(text, &o) != nil {
		return Origin{}
	}
	return o
}
