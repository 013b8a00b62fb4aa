package reference

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Tag is 16 bytes of a hash. The zero value is none.
type Tag [16]byte

var none Tag

// tagOf is TAG of section 1.
func tagOf(parts ...[]byte) Tag {
	sum := chain.Sum(parts...)
	return Tag(sum[:16])
}

// encode is the byte string of a tag, which is empty for none.
func (t Tag) encode() []byte {
	if t == none {
		return []byte{}
	}
	return t[:]
}

// ticket is the ticket of the name with this tag: section 5, "Tickets".
func (t Tag) ticket() uint64 { return 1<<52 + binary.BigEndian.Uint64(t[:8])%(1<<52) }

// name is the name of a transaction: section 5, "Names". A nameless transaction has the zero value.
type name struct {
	form                    form
	tag, content, reference Tag
	deals, also             uint64
	again                   []byte
}

type form int

const (
	nameless form = iota
	single
	dealOfRun
	cancellation
)

// nameOf reads the name of a transaction that is otherwise well-formed.
func nameOf(t *chain.Tx) (name, error) {
	if len(t.Name) == 0 {
		return name{}, nil
	}
	n, err := decodeName(t.Name)
	if err != nil {
		return name{}, err
	}

	payments, err := paymentsOf(t)
	if err != nil {
		return name{}, err
	}
	for i, index := range n.again {
		if int(index) >= len(payments) || (i > 0 && index <= n.again[i-1]) {
			return name{}, fmt.Errorf("again is %v, with %d payments", n.again, len(payments))
		}
	}

	n.form, err = n.formIn(t)
	return n, err
}

func (n name) formIn(t *chain.Tx) (form, error) {
	own := n.tag.ticket()
	isOtherTicket := func(x uint64) bool { return x >= 1<<52 && x < 1<<53 && x != own }
	switch {
	case n.tag == none:
		return nameless, errors.New("the tag is none")
	case t.Nonce == own && n.content != none && n.deals == 1 && isOtherTicket(n.also):
		return single, nil
	case isOtherTicket(t.Nonce) && n.content != none && n.deals >= 1 && n.also == 0:
		return dealOfRun, nil
	case t.Nonce == own && n.content == none && n.deals == 0 && isOtherTicket(n.also) &&
		n.reference == none && len(n.again) == 0 && mayCancel(t):
		return cancellation, nil
	}
	return nameless, errors.New("it has none of the three forms")
}

func decodeName(raw []byte) (name, error) {
	var fields struct {
		_            struct{} `cbor:",toarray"`
		Tag, Content []byte
		Deals        uint64
		Reference    []byte
		Also         uint64
		Again        []byte
	}
	if err := chain.Decode(raw, &fields, len(raw)); err != nil {
		return name{}, err
	}

	var tags [3]Tag
	for i, field := range [][]byte{fields.Tag, fields.Content, fields.Reference} {
		copy(tags[i][:], field)
		if string(tags[i].encode()) != string(field) {
			return name{}, fmt.Errorf("%x is not a tag", field)
		}
	}
	return name{tag: tags[0], content: tags[1], reference: tags[2], deals: fields.Deals, also: fields.Also, again: fields.Again}, nil
}

// mayCancel reports whether a transaction is of one of the two sorts that a cancellation may be.
func mayCancel(t *chain.Tx) bool {
	if t.Kind == chain.TxAdjust {
		return t.Amount == 0 && string(t.Payload) == string(chain.Encode(uint64(1<<60)))
	}
	return t.Kind == chain.TxTransfer && t.To == t.From
}

// keyFor finds the record of a ticket for a tag, which may be absent.
func (b *Ledger) keyFor(account chain.Address, ticket uint64, tag Tag) Ticket {
	key := Ticket{Account: account, Nonce: ticket}
	if first, exists := b.Tickets[key]; exists && first.Tag != none && first.Tag != tag {
		key.Tag = tag
	}
	return key
}

// useName is step 4 for a transaction with a name.
func (b *Ledger) useName(t *chain.Tx, n name) error {
	ofName := b.keyFor(t.From, n.tag.ticket(), n.tag)
	record, exists := b.Tickets[ofName]
	unpaid := n.deals
	if exists {
		unpaid = record.Unpaid
	}

	also, hasAlso := b.Tickets[Ticket{Account: t.From, Nonce: n.also}]
	if hasAlso && also.Tag == none { // a deal of a run has no such ticket
		return chain.Refuse(chain.RefusedNonceUsed, "ticket %d was used without a name in block %d", n.also, also.Height)
	}

	write := func(key Ticket, unpaid uint64) {
		b.Tickets[key] = TicketUse{ID: t.ID(), Height: b.Height, Tag: n.tag, Content: n.content, Unpaid: unpaid}
	}
	switch n.form {
	case single:
		if exists {
			return chain.Refuse(chain.RefusedNonceUsed, "the name was used in block %d", record.Height)
		}
		write(ofName, 0)
	case dealOfRun:
		ofNonce := b.keyFor(t.From, t.Nonce, n.tag)
		if _, used := b.Tickets[ofNonce]; used || (exists && record.Content != n.content) {
			return chain.Refuse(chain.RefusedNonceUsed, "the deal was made, or the name has another content")
		}
		write(ofNonce, 0)
		write(ofName, max(unpaid, 1)-1)
	default:
		if exists && (record.Content == none || record.Unpaid == 0) {
			return chain.Refuse(chain.RefusedNonceUsed, "the name was paid or cancelled in block %d", record.Height)
		}
		ofAlso := b.keyFor(t.From, n.also, n.tag)
		if _, used := b.Tickets[ofAlso]; !used {
			write(ofAlso, 0)
		}
		write(ofName, unpaid)
	}
	return nil
}
