package outbox

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// Entry is a payment with an ordinary nonce, and its signed transaction. ID and Transaction are those of the
// transaction with the highest fee; the sender and the nonce never change.
type Entry struct {
	Name        string           `json:"name,omitempty"` // unique on a chain; "" if the payment has none
	State       settlement.State `json:"state"`
	ID          chain.Hash       `json:"id"`
	Request     string           `json:"request,omitempty"` // what was asked for, if the transaction does not show it
	Genesis     chain.Hash       `json:"genesisHash"`
	Transaction string           `json:"transaction"`      // its encoding, in hexadecimal
	Height      uint64           `json:"height,omitempty"` // of the block that has paid or cancelled it

	// Losses are those that the chain had when a node last reported the transaction, or when it was signed.
	Losses api.Losses `json:"losses,omitempty"`
	// Repeated means that the transaction comes from a lost block of an archive. The entry then stays even without a
	// name, so that the payment is recognised under its new ID.
	Repeated bool `json:"repeated,omitempty"`

	// RefusalCertain means that the state refused proves that no node has accepted the transaction. [New] sets it.
	// Entries of earlier releases lack it: those also stored that state after a node had accepted the transaction.
	RefusalCertain bool `json:"refusalCertain,omitempty"`
	// Foreign means that another program has signed the transaction, and may sign its payment again.
	Foreign bool `json:"foreign,omitempty"`
	// Earlier are the transactions of this payment that had lower fees, oldest first.
	Earlier []chain.Hash `json:"earlier,omitempty"`
	// Rivals are transactions that were signed with the same nonce for other payments.
	Rivals []chain.Hash `json:"rivals,omitempty"`
	// Cancellation is the encoding of the transaction that cancels this one, in hexadecimal.
	Cancellation string `json:"cancellation,omitempty"`

	tx  *chain.Tx // Transaction, decoded
	raw []byte    // Transaction, as bytes
}

// New is an entry for a transaction and its signed encoding.
func New(name string, genesis chain.Hash, tx *chain.Tx, raw []byte) *Entry {
	e := &Entry{Name: name, State: settlement.Signed, Genesis: genesis, RefusalCertain: true}
	e.set(tx, raw)
	return e
}

func (e *Entry) set(tx *chain.Tx, raw []byte) {
	e.ID = tx.ID()
	e.Transaction = hex.EncodeToString(raw)
	e.tx, e.raw = tx, raw
}

// Replace replaces the payment's transaction by one with the same nonce and a higher fee.
func (e *Entry) Replace(tx *chain.Tx, raw []byte) {
	e.Earlier = append(slices.Clip(e.Earlier), e.ID)
	e.set(tx, raw)
}

// Tx is the transaction.
func (e *Entry) Tx() *chain.Tx { return e.tx }

// Raw is the signed encoding of the transaction.
func (e *Entry) Raw() []byte { return e.raw }

// RawCancellation is the signed encoding of the cancellation; empty if there is none.
func (e *Entry) RawCancellation() []byte {
	raw, _ := hex.DecodeString(e.Cancellation) // parse has checked it
	return raw
}

// Open reports whether its outcome is unknown.
func (e *Entry) Open() bool { return e.State.Open() }

// NeverAccepted reports whether it is certain that no node has accepted the transaction.
func (e *Entry) NeverAccepted() bool { return e.State == settlement.Refused && e.RefusalCertain }

// Has reports whether a transaction is one of this payment.
func (e *Entry) Has(id chain.Hash) bool { return e.ID == id || slices.Contains(e.Earlier, id) }

// IsRival reports whether a transaction was signed with the same nonce for another payment.
func (e *Entry) IsRival(id chain.Hash) bool { return slices.Contains(e.Rivals, id) }

// Label is the name of the payment, or else its ID.
func (e *Entry) Label() string {
	if e.Name != "" {
		return e.Name
	}
	return e.ID.String()
}

// HasLabel reports whether a label is the name of the payment, or the ID of one of its transactions.
func (e *Entry) HasLabel(label string) bool {
	var id chain.Hash
	return e.Name != "" && e.Name == label || id.UnmarshalText([]byte(label)) == nil && e.Has(id)
}

// file is the name of the entry's file. It does not change with the fee.
func (e *Entry) file() string {
	switch {
	case e.Name != "":
		return fileOfName(e.Genesis, e.Name)
	case len(e.Earlier) > 0:
		return e.Earlier[0].String() + suffix
	}
	return e.ID.String() + suffix
}

func fileOfName(genesis chain.Hash, name string) string { return fileOfKey(keyOfName(genesis, name)) }

func keyOfName(genesis chain.Hash, name string) chain.Hash {
	return chain.Sum(append(genesis[:], name...))
}

func fileOfKey(key chain.Hash) string { return key.String() + suffix }

// parse reads the content of a file, and checks that its parts agree.
func parse(file string, text []byte) (*Entry, error) {
	e := new(Entry)
	if err := json.Unmarshal(text, e); err != nil {
		return nil, err
	}
	if !e.State.Valid() {
		return nil, fmt.Errorf("%q is not a state", e.State)
	}

	var err error
	if e.raw, err = hex.DecodeString(e.Transaction); err != nil {
		return nil, err
	}
	if e.tx, err = settlement.Verify(e.Genesis, e.raw); err != nil {
		return nil, err
	}
	if _, err := hex.DecodeString(e.Cancellation); err != nil {
		return nil, err
	}
	if e.tx.ID() != e.ID || e.file() != file {
		return nil, errors.New("its name or ID is not that of its content")
	}
	return e, nil
}
