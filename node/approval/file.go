// Package approval reads, writes and completes the file in which a transaction collects its approvals.
//
// The file holds a genesis hash, the encoded transaction, the signatures, and the name from which the ticket is derived.
// It has no description: a program that shows a file must show its bytes. docs/client-rules.md, "Approval files", specifies the
// format for all clients.
package approval

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/textfile"
)

const (
	// MaxFileBytes caps a file.
	MaxFileBytes = 64 << 10

	version = 1
)

// File is a transaction with a ticket, and the approvals that it has so far.
type File struct {
	Genesis   chain.Hash
	Tx        chain.Tx
	Approvals []chain.Approval // ascending by account, then key

	// Name is that of the payment, or "" if it is not known. Only a name whose ticket Tx has is read or written.
	Name string
}

// stored is the JSON of a [File].
type stored struct {
	Version   uint64           `json:"version"`
	Genesis   chain.Hash       `json:"genesisHash"`
	Tx        string           `json:"tx"` // the unsigned encoding, in hexadecimal
	Approvals []chain.Approval `json:"approvals"`
}

// New returns a file without approvals. The transaction needs a ticket and an expiry.
func New(genesis chain.Hash, tx *chain.Tx) (*File, error) {
	f := &File{Genesis: genesis, Tx: *tx}
	if err := f.check(); err != nil {
		return nil, err
	}
	return f, nil
}

// Parse reads a file and verifies its signatures. Whether their keys still count is for [File.DropVoid] to say.
func Parse(data []byte) (*File, error) {
	f, err := decode(data)
	if err != nil {
		return nil, fmt.Errorf("not an approval file: %w", err)
	}
	if err := f.check(); err != nil {
		return nil, fmt.Errorf("the approval file is damaged: %w", err)
	}
	return f, nil
}

func decode(data []byte) (*File, error) {
	if len(data) > MaxFileBytes {
		return nil, fmt.Errorf("it has more than %d bytes", MaxFileBytes)
	}

	var s stored
	text := textfile.Clean(data)
	doubts, err := textfile.JSON(text, &s)
	switch {
	case s.Version > version:
		return nil, fmt.Errorf("it has version %d, and this program reads version %d: update the program", s.Version, version)
	case err != nil:
		return nil, err
	case len(doubts) > 0:
		return nil, errors.New(doubts[0])
	case s.Version != version:
		return nil, fmt.Errorf("version must be %d", version)
	}

	body, err := hex.DecodeString(s.Tx)
	if err != nil {
		return nil, errors.New("tx is not hexadecimal")
	}
	f := &File{Genesis: s.Genesis, Approvals: s.Approvals, Name: nameIn(text)}
	if err := chain.Decode(body, &f.Tx, chain.MaxTxBytesV3); err != nil {
		return nil, fmt.Errorf("tx: %w", err)
	}
	f.Name = f.VerifiedName()
	return f, nil
}

// check refuses a file that no chain could accept, whatever approvals are added.
func (f *File) check() error {
	switch {
	case f.Genesis.IsZero():
		return errors.New("the genesis hash is missing")
	case !chain.IsTicket(f.Tx.Nonce):
		return errors.New("the transaction has no ticket, and would block the account's other transactions while it waits")
	case f.Tx.ValidUntil == 0:
		return errors.New("the transaction has no expiry")
	}
	if _, err := chain.DecodeTx(f.Signed()); err != nil {
		return err
	}

	id := f.Tx.ID()
	for _, a := range f.Approvals {
		if !keys.Verify(a.Key, chain.ApprovalMessage(f.Genesis, a.Account, id), a.Signature) {
			return fmt.Errorf("the signature of key %s for %s is not of this transaction and chain", a.Key, a.Account)
		}
	}
	return nil
}

// Marshal returns the text of the file.
func (f *File) Marshal() []byte {
	s := stored{
		Version:   version,
		Genesis:   f.Genesis,
		Tx:        hex.EncodeToString(chain.Encode(&f.Tx)),
		Approvals: append([]chain.Approval{}, f.Approvals...), // never null
	}
	text, _ := json.MarshalIndent(s, "", "  ") //nolint:errchkjson // none of these types can fail
	return append(withName(text, f.VerifiedName()), '\n')
}

// Signed returns the encoding that nodes accept once no approval is missing.
func (f *File) Signed() []byte { return chain.Encode(f.signed()) }

func (f *File) signed() *chain.SignedTx { return &chain.SignedTx{Tx: f.Tx, Approvals: f.Approvals} }
