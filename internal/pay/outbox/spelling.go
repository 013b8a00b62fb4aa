package outbox

import (
	"encoding/json"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// spellings is the directory of the names that differ from their [settlement.VisibleName]. The name of each file begins
// with the hash of the visible name. Releases 0.5.0 to 0.10.0 wrote it; a new name cannot differ.
const spellings = "spellings"

// Spellings returns the recorded names that look like a name. It skips files that cannot be read.
func (b *Box) Spellings(genesis chain.Hash, name string) []string {
	dir, prefix := filepath.Join(b.dir, spellings), spellingPrefix(genesis, name)
	records, _ := readAll(dir, func(file string) (*string, error) {
		if !strings.HasPrefix(file, prefix) {
			return nil, nil
		}
		return readSpelling(filepath.Join(dir, file))
	})

	var all []string
	for _, spelling := range records {
		if settlement.VisibleName(*spelling) == settlement.VisibleName(name) {
			all = append(all, *spelling)
		}
	}
	return all
}

func spellingPrefix(genesis chain.Hash, name string) string {
	return strings.TrimSuffix(fileOfName(genesis, settlement.VisibleName(name)), suffix) + "-"
}

func readSpelling(path string) (*string, error) {
	text, err := textfile.ReadBytes(path, maxEntryBytes)
	if err != nil {
		return nil, err
	}
	name := new(string)
	if err := json.Unmarshal(text, name); err != nil {
		return nil, err
	}
	return name, nil
}
