package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Ticket is the record of a used ticket. That of a name's own ticket is also the record of the name.
type Ticket struct {
	ID     chain.Hash // of the transaction that used it; in the record of a name, the latest
	Height uint64     // of that transaction's block

	// Only a transaction with a name sets these.
	Name    chain.Tag
	Content chain.Tag // zero: the name is cancelled
	Unpaid  uint64    // how many deals of the name are; 0 in the record of another ticket than the name's
}

// IsOpen reports whether the record is that of a run with unpaid deals, which is not cancelled.
func (t *Ticket) IsOpen() bool { return t.Unpaid > 0 && !t.Content.IsZero() }

// encode is the canonical encoding, by hand: each named payment writes one.
func (t *Ticket) encode() []byte {
	if t.Name.IsZero() {
		return chain.AppendUint(chain.AppendBytes(chain.AppendArray(make([]byte, 0, 44), 2), t.ID[:]), t.Height)
	}
	b := chain.AppendUint(chain.AppendBytes(chain.AppendArray(make([]byte, 0, 88), 5), t.ID[:]), t.Height)
	return chain.AppendUint(t.Content.Append(t.Name.Append(b)), t.Unpaid)
}

// MarshalCBOR leaves out the fields of a name, if there is none.
func (t Ticket) MarshalCBOR() ([]byte, error) { return t.encode(), nil }

// UnmarshalCBOR reads the records of all versions. It reads what it can: [chain.Decode] refuses all that does not encode to the
// same bytes again.
func (t *Ticket) UnmarshalCBOR(b []byte) error {
	*t = Ticket{}
	fields, b, _ := chain.CutArray(b)
	id, b, _ := chain.CutBytes(b, len(t.ID))
	copy(t.ID[:], id)
	t.Height, b, _ = chain.CutUint(b)
	if fields > 2 {
		t.Name, b, _ = chain.CutTag(b)
		t.Content, b, _ = chain.CutTag(b)
		t.Unpaid, _, _ = chain.CutUint(b)
	}
	return nil
}

// TicketOf names a ticket of an account, used or not.
type TicketOf struct {
	Account chain.Address
	Nonce   uint64
}

// ReadTicket is the record of an account's ticket, or nil if the ticket is unused. It decides for a nameless transaction; for
// a name, see [FindTicket].
func ReadTicket(r Reader, a chain.Address, nonce uint64) (*Ticket, error) {
	return loadOrNil[Ticket](r, TicketKey(a, nonce))
}

// CollidedTicketKey is the key of a name's record for a ticket that another name has used first.
func CollidedTicketKey(a chain.Address, ticket uint64, name chain.Tag) []byte {
	return append(TicketKey(a, ticket), name[:]...)
}

// IsOfOtherName reports whether a record does not count for a name. One without a tag counts for every name, and every record
// counts for a nameless transaction, whose name is zero.
func (t *Ticket) IsOfOtherName(name chain.Tag) bool {
	return !t.Name.IsZero() && !name.IsZero() && t.Name != name
}

// FindTicket returns the record of a ticket for a name, or nil, and its key.
func FindTicket(r Reader, a chain.Address, ticket uint64, name chain.Tag) (key []byte, _ *Ticket, _ error) {
	key = TicketKey(a, ticket)
	record, err := loadOrNil[Ticket](r, key)
	if record == nil || !record.IsOfOtherName(name) {
		return key, record, err
	}
	key = CollidedTicketKey(a, ticket, name)
	record, err = loadOrNil[Ticket](r, key)
	return key, record, err
}

// Rival returns the record that keeps a checked transaction with a ticket out of all later blocks, or nil. That is its own
// record, if it is final.
func Rival(r Reader, t *chain.Tx) (*Ticket, error) {
	name, _ := t.ReadName()
	_, own, err := FindTicket(r, t.From, t.Nonce, name.Tag)
	isTaken := own != nil && !(name.Cancels() && own.IsOpen())
	switch {
	case err != nil || isTaken:
		return own, err
	case name.Tag.IsZero():
		return nil, nil
	case name.Also != 0: // a run of this name may have begun without the field
		first, err := ReadTicket(r, t.From, name.Also)
		if first != nil && !first.Name.IsZero() {
			first = nil
		}
		return first, err
	}

	_, run, err := FindTicket(r, t.From, name.Tag.Ticket(), name.Tag)
	if run != nil && run.Content == name.Content {
		run = nil
	}
	return run, err
}

// CheckTicket refuses a transaction that has a [Rival].
func CheckTicket(r Reader, t *chain.Tx) error {
	used, err := Rival(r, t)
	if used == nil {
		return err
	}
	what := fmt.Sprint("ticket ", t.Nonce)
	if len(t.Name) > 0 {
		what = "the name or " + what
	}
	return chain.Refuse(chain.RefusedNonceUsed, "%s of %s was used by transaction %s in block %d", what, t.From, used.ID, used.Height)
}

// useTickets writes the records of a transaction without a [Rival].
func (x *execution) useTickets(t *chain.Tx, id chain.Hash) error {
	name, _ := t.ReadName()
	used := Ticket{ID: id, Height: x.in.Height, Name: name.Tag, Content: name.Content}
	if name.Tag.IsZero() {
		x.state.changed[string(TicketKey(t.From, t.Nonce))] = used.encode()
		return nil
	}

	// A deal of a run uses its own ticket, and a cancellation that of the first deal, so that no nameless run can begin.
	further := t.Nonce
	if name.Cancels() {
		further = name.Also
	}
	if further != name.Tag.Ticket() {
		key, record, err := FindTicket(x.state, t.From, further, name.Tag)
		if err != nil {
			return err
		}
		if record == nil {
			x.state.changed[string(key)] = used.encode()
		}
	}

	key, before, err := FindTicket(x.state, t.From, name.Tag.Ticket(), name.Tag)
	if err != nil {
		return err
	}
	used.Unpaid = name.Deals
	if before != nil {
		used.Unpaid = before.Unpaid
	}
	if !name.Cancels() && used.Unpaid > 0 { // if the count could refuse a deal, waiting deals would exclude each other
		used.Unpaid--
	}
	x.state.changed[string(key)] = used.encode()
	return nil
}
