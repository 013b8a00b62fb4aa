// Package notary proves, with nothing but the genesis hash of a chain, that a file existed when a block was made.
//
// The file's hash is the memo of a transaction. A [Proof] leads from the genesis to the validators of that block, whose
// certificate makes it final. It is a file for decades: [Proof.Check] needs no node, no account and no clock. docs/books.md
// describes it for other programs.
//
// After a recovery, a proof leads from the members of its record instead. The reader must trust that record as well.
//
// A node that prunes a block which changed the validator set keeps a small record of it. A node that joins by snapshot
// lacks the earlier records, and inherits a proof of its first block from a peer instead. A join never depends on that
// proof, because a chain that has lost it must still get new nodes.
package notary

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// The formats that this package writes and reads.
const (
	Format = "posnet-proof-1"
	// RecoveredFormat is that of a proof that names a recovery. Older readers would call such a proof forged.
	RecoveredFormat = "posnet-proof-2"
	// NamedFormat is that of a proof whose transaction has a name, with or without a recovery. Older readers would call it damaged.
	NamedFormat = "posnet-proof-3"
)

// MaxBytes caps a proof.
const MaxBytes = 32 << 20

// hashName comes before the hash of a file, in memos and proofs.
const hashName = "sha256:"

// Proof proves that a transaction is final. Its readable fields are checked against the certified ones.
type Proof struct {
	Format      string      `json:"format"`
	File        string      `json:"file,omitempty"` // such as sha256:09ca…, the transaction's memo; "" if that names no file
	Time        string      `json:"time"`           // of the block, RFC 3339
	ChainID     string      `json:"chainID"`
	Genesis     []byte      `json:"genesis"` // encoding of the [chain.Genesis], whose hash names the chain
	Blocks      []Block     `json:"blocks"`  // from the genesis to the transaction's: each vouches for the validators of the next
	Transaction Transaction `json:"transaction"`

	// Recovery is the fingerprint of the record at whose members Blocks begin, instead of the genesis; zero: none.
	Recovery chain.Hash `json:"recovery,omitzero"`
}

// Block is a final block without its body, in the encodings of the chain.
type Block struct {
	Header      []byte `json:"header"`
	Certificate []byte `json:"certificate"`
	Validators  []byte `json:"validators"` // the set that the header names
}

// Transaction is a signed transaction and its place below the txRoot of the last block (RFC 9162, section 2.1.3).
type Transaction struct {
	Bytes []byte       `json:"bytes"`
	Index uint64       `json:"index"`
	Count uint64       `json:"count"`
	Path  []chain.Hash `json:"path"`
}

// Memo is the memo of a transaction that notarises the file with a SHA-256.
func Memo(file chain.Hash) string { return hashName + file.String() }

// fileOf is a memo if it names a file, else "".
func fileOf(memo []byte) string {
	digits, named := strings.CutPrefix(string(memo), hashName)
	if sum, err := hex.DecodeString(digits); named && err == nil && len(sum) == len(chain.Hash{}) {
		return string(memo)
	}
	return ""
}

func timeOf(millis uint64) string {
	return time.UnixMilli(int64(millis)).UTC().Format("2006-01-02T15:04:05.000Z07:00")
}

// Parse reads a proof file. It proves nothing before [Proof.Check].
func Parse(b []byte) (*Proof, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("this is no proof: it has %d bytes, and a proof at most %d", len(b), MaxBytes)
	}
	if err := chain.CheckJSON(b); err != nil {
		return nil, fmt.Errorf("this is no proof, or a damaged one: %w", err)
	}
	p := new(Proof)
	err := json.Unmarshal(b, p)
	isKnown := p.Format == Format || p.Format == RecoveredFormat || p.Format == NamedFormat
	switch {
	case !isKnown && (err == nil || p.Format != ""):
		return nil, fmt.Errorf("this is no proof that this program can read: its format is %.40q, not %q", p.Format, Format)
	case err != nil:
		return nil, fmt.Errorf("this is no proof, or a damaged one: %w", err)
	case len(p.Blocks) == 0:
		return nil, errors.New("this proof is cut off: it has no blocks")
	}
	return p, nil
}
