package review

import (
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
)

// Parties is what an address book says about the accounts and keys in transactions. Without a book it is empty.
type Parties struct {
	Names map[chain.Address]string `json:"names,omitempty"`
	// UnknownPayees are the recipients that the book lacks, each once, in the order of the payments.
	UnknownPayees []chain.Address `json:"unknownPayees,omitempty"`
	// KeyFiles label the addresses that have no name. A command sets them to the files that its user has named.
	KeyFiles map[chain.Address]string `json:"-"`

	book *addressbook.Book
}

// PartiesOf looks up the addresses of checked transactions. book may be nil.
func PartiesOf(book *addressbook.Book, txs ...*chain.Tx) Parties {
	if book == nil {
		return Parties{}
	}

	p := Parties{book: book}
	var addresses []chain.Address
	listed := map[chain.Address]bool{}
	for _, tx := range txs {
		addresses = append(addresses, tx.From, tx.To)
		addresses = append(addresses, newKeysOf(tx)...)
		for _, part := range tx.Payments() {
			addresses = append(addresses, part.From, part.To)
			if p.IsUnknown(part.From, part.To) && !listed[part.To] {
				listed[part.To] = true
				p.UnknownPayees = append(p.UnknownPayees, part.To)
			}
		}
	}
	p.Names = book.Names(addresses...)
	return p
}

func newKeysOf(tx *chain.Tx) []chain.Address {
	if tx.Kind != chain.TxKeys {
		return nil
	}
	change, _ := tx.KeysChange() // the transaction is checked
	return change.Keys.Keys
}

// IsUnknown reports whether a payment goes to another account, which the book lacks.
func (p Parties) IsUnknown(from, to chain.Address) bool { return from != to && p.book.Unknown(to) }

// Label returns any address with its name or key file, also one that is not in the transactions, such as that of an approver.
func (p Parties) Label(address chain.Address) string {
	return p.book.Beside(p.withKeyFile(address), address)
}

func (p Parties) withKeyFile(address chain.Address) string {
	if file := p.KeyFiles[address]; file != "" && p.book.Name(address) == "" {
		return address.String() + " (" + file + ")"
	}
	return address.String()
}

// Payee is [Parties.Label] for the recipient of a payment. It marks an unknown one.
func (p Parties) Payee(from, to chain.Address) string {
	if from == to {
		return p.Label(to)
	}
	return p.book.BesidePayee(p.withKeyFile(to), to)
}

// Recipient is the label of the To of a transaction with an amount. Only a transfer pays it.
func (p Parties) Recipient(kind chain.TxKind, from, to chain.Address) string {
	if kind == chain.TxTransfer {
		return p.Payee(from, to)
	}
	return p.Label(to)
}
