// Package approval reads, writes and completes the file in which a transaction collects its approvals.
//
// The file holds a genesis hash, the encoded transaction, the signatures, and the name from which the ticket is derived.
// It has no description: a program that shows a file must show its bytes. docs/client-rules.md, "Approval files", specifies the
// format for all clients.
package approval

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	// MaxFileBytes caps a file.
	MaxFileBytes = 64 << 10

	// A file without a name has version 1, and one with a name version 3. Version 2 is a request, which holds several files.
	namelessVersion = 1
	namedVersion    = 3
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
	Name      string           `json:"name,omitzero"`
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
	f, err := ParseInRequest(data)
	if err != nil {
		return nil, err
	}
	if err := f.CheckField(); err != nil {
		return nil, fmt.Errorf("the approval file is damaged: %w", err)
	}
	return f, nil
}

// ParseInRequest is [Parse] for a file whose name follows from its request. The caller must set that name, and then call
// [File.CheckField].
func ParseInRequest(data []byte) (*File, error) {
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
	case s.Version > namedVersion:
		return nil, fmt.Errorf("it has version %d, and this program reads up to version %d: update the program", s.Version, namedVersion)
	case err != nil:
		return nil, err
	case len(doubts) > 0:
		return nil, errors.New(doubts[0])
	case s.Version != namelessVersion && s.Version != namedVersion:
		return nil, fmt.Errorf("version must be %d or %d", namelessVersion, namedVersion)
	}

	body, err := hex.DecodeString(s.Tx)
	if err != nil {
		return nil, errors.New("tx is not hexadecimal")
	}
	f := &File{Genesis: s.Genesis, Approvals: s.Approvals, Name: cmp.Or(s.Name, nameInWhiteSpace(text))}
	if err := chain.Decode(body, &f.Tx, chain.MaxTxBytesV3); err != nil {
		return nil, fmt.Errorf("tx: %w", err)
	}
	if f.Name = f.VerifiedName(); s.Name != "" && f.Name == "" {
		return nil, fmt.Errorf("its transaction does not belong to the name %q", s.Name)
	}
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
		Version:   namelessVersion,
		Genesis:   f.Genesis,
		Tx:        hex.EncodeToString(chain.Encode(&f.Tx)),
		Approvals: append([]chain.Approval{}, f.Approvals...), // never null
	}
	if name := f.VerifiedName(); name != "" && len(name) <= MaxNameBytes {
		s.Version, s.Name = namedVersion, name
	}
	text, _ := json.MarshalIndent(s, "", "  ") //nolint:errchkjson // none of these types can fail
	return append(text, '\n')
}

// Signed returns the encoding that nodes accept once no approval is missing.
func (f *File) Signed() []byte { return chain.Encode(f.signed()) }

func (f *File) signed() *chain.SignedTx { return &chain.SignedTx{Tx: f.Tx, Approvals: f.Approvals} }
