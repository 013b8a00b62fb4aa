package outbox

import (
	"encoding/json"
	"path/filepath"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// lossNotes is the directory of the [LossNote] files. It exists only after a loss, and releases up to 0.5.0 do not read it.
const lossNotes = "losses"

// LossNote records which losses of a chain the users of an outbox know. No payment depends on it.
type LossNote struct {
	// Warned are the losses of which a command has warned, or whose payments it has listed.
	Warned api.Losses `json:"warned,omitempty"`
	// Cleared are the losses after which the chain lacked nothing of this outbox, so that it need not be searched again.
	Cleared api.Losses `json:"cleared,omitempty"`
}

// LossNote returns the note of a chain. One that is missing or damaged is empty, which only repeats a warning or a search.
func (b *Box) LossNote(genesis chain.Hash) LossNote {
	var note LossNote
	text, err := textfile.ReadBytes(b.LossNotePath(genesis), maxEntryBytes)
	if err != nil || json.Unmarshal(text, &note) != nil {
		return LossNote{}
	}
	return note
}

// LossNotePath is the file of a chain's note.
func (b *Box) LossNotePath(genesis chain.Hash) string {
	return filepath.Join(b.dir, lossNotes, fileOfKey(genesis))
}

// PutLossNote writes the note of a chain. A crash leaves the old note or the new one.
func (b *Box) PutLossNote(genesis chain.Hash, note LossNote) error {
	return b.writeBelow(lossNotes, map[string]any{fileOfKey(genesis): note})
}
