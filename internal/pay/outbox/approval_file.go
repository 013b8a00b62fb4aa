package outbox

import (
	"encoding/hex"

	"github.com/posnet/posnet/node/chain"
)

// ApprovalFile is a file that was signed with the ticket of a name. Anyone who has it can send it until it expires.
type ApprovalFile struct {
	Path string `json:"path"`
	// Transaction is the encoding without signatures, in hexadecimal.
	Transaction string `json:"transaction"`
}

// NewApprovalFile is the record of a file with a transaction.
func NewApprovalFile(path string, tx *chain.Tx) ApprovalFile {
	return ApprovalFile{Path: path, Transaction: hex.EncodeToString(chain.Encode(tx))}
}

// Tx returns the file's transaction.
func (f ApprovalFile) Tx() *chain.Tx {
	tx, _ := f.decode() // parseTicket has checked it
	return tx
}

func (f ApprovalFile) decode() (*chain.Tx, error) {
	raw, err := hex.DecodeString(f.Transaction)
	if err != nil {
		return nil, err
	}
	tx := new(chain.Tx)
	return tx, chain.Decode(raw, tx, chain.MaxTxBytesV3)
}
