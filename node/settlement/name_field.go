package settlement

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Name is the name of a payment or a run on one chain. Its methods give transactions their nonce and the field [chain.Name],
// as docs/client-rules.md, "The field name", specifies. Nothing that they derive may ever change: a later release must
// recognise what this one has paid.
type Name struct {
	Text    string
	Tag     chain.Tag
	genesis chain.Hash
}

// NameOf returns the name with a text on the chain with this genesis hash.
func NameOf(genesis chain.Hash, text string) Name {
	return Name{Text: text, Tag: chain.NameTag(genesis, text), genesis: genesis}
}

// Ticket is the nonce of the name's single payment and of its cancellation. Its record is that of the name.
func (n Name) Ticket() uint64 { return n.Tag.Ticket() }

// DealTicket is the nonce of a deal of the name's run, counted from 0.
func (n Name) DealTicket(index int) uint64 {
	return chain.NameTag(n.genesis, DealName(n.Text, index)).Ticket()
}

// SetSingle makes tx the only transaction of the name. Only its fee and its expiry may change afterwards. again has the
// ascending indices of the payments that are made even if their invoice is paid.
func (n Name) SetSingle(tx *chain.Tx, again []byte) {
	field := chain.Name{Tag: n.Tag, Content: Content(tx), Deals: 1, Also: n.DealTicket(0), Again: again}
	lacksInvoice := func(p chain.Part) bool { return chain.Reference(p.Memo).IsZero() }
	if slices.ContainsFunc(tx.Payments(), lacksInvoice) {
		field.Reference = chain.Reference([]byte(n.Text))
	}
	tx.Nonce = n.Ticket()
	tx.Name = field.Encode()
}

// SetDeal makes tx a deal, counted from 0, of the name's run. content is the [RunContent] of all its deals, and again is as
// in [Name.SetSingle].
func (n Name) SetDeal(tx *chain.Tx, index, deals int, content chain.Tag, again []byte) {
	field := chain.Name{Tag: n.Tag, Content: content, Deals: uint64(deals), Again: again}
	tx.Nonce = n.DealTicket(index)
	tx.Name = field.Encode()
}

// SetCancellation makes tx, a [TicketCancellation] in either form, the cancellation of the whole name.
func (n Name) SetCancellation(tx *chain.Tx) {
	field := chain.Name{Tag: n.Tag, Also: n.DealTicket(0)}
	tx.Nonce = n.Ticket()
	tx.Name = field.Encode()
}

// Content identifies what a single transaction does, whatever its fee, its expiry and the order of its payments.
func Content(tx *chain.Tx) chain.Tag {
	effect := effectOf(tx)
	return chain.TagOf([]byte("posnet/content/single/v1"), effect[:])
}

// RunContent identifies the payments of a run, and their division into deals. It never equals a [Content].
func RunContent(deals []*chain.Tx) chain.Tag {
	hashed := []byte("posnet/content/run/v1")
	for _, deal := range deals {
		effect := effectOf(deal)
		hashed = append(hashed, effect[:]...)
	}
	return chain.TagOf(hashed)
}

// effectOf hashes the payments of a transaction, or its fields if it makes none.
func effectOf(tx *chain.Tx) chain.Hash {
	payments := tx.Payments()
	if len(payments) == 0 {
		b := chain.AppendUint(chain.AppendArray(nil, 5), uint64(tx.Kind))
		b = chain.AppendUint(chain.AppendBytes(b, tx.To[:]), tx.Amount)
		return chain.Sum(chain.AppendBytes(chain.AppendBytes(b, tx.Memo), tx.Payload))
	}

	encoded := make([][]byte, len(payments))
	for i := range payments {
		encoded[i] = chain.DealPayload(payments[i : i+1])[1:] // without the head of the array
	}
	slices.SortFunc(encoded, bytes.Compare)
	return chain.Sum(encoded...)
}

// FieldOf returns the field name of a checked transaction. It is zero if the transaction is nameless.
func FieldOf(tx *chain.Tx) chain.Name {
	field, _ := tx.ReadName()
	return field
}

// IsDealOfRun reports whether a transaction has the field name, in the form of a run's deal.
func IsDealOfRun(tx *chain.Tx) bool {
	field := FieldOf(tx)
	return !field.Tag.IsZero() && field.Also == 0
}

// CheckField returns an error unless a transaction is nameless, or has the field that its name implies. text is the name
// whose ticket it has, which is NAME#i for a deal of a run.
//
// An approver sees the name, the payments and again. The other parts of the field must follow from those, or they could
// claim an invoice, or use up a ticket, that the approver has not seen. Only the content of a run of several deals is left
// to a caller that has them all.
func CheckField(genesis chain.Hash, text string, tx *chain.Tx) error {
	if len(tx.Name) == 0 {
		return nil
	}
	if text == "" {
		return errors.New("the name of its transaction is missing")
	}

	field := FieldOf(tx)
	implied := *tx
	run, index, namesDeal := PayrollOf(text)
	switch {
	case field.Cancels():
		NameOf(genesis, text).SetCancellation(&implied)
	case IsCancellation(tx):
		return errors.New("its transaction looks like a cancellation, and would mark its name as paid")
	case !IsDealOfRun(tx):
		NameOf(genesis, text).SetSingle(&implied, field.Again)
	case !namesDeal || uint64(index) >= field.Deals:
		return fmt.Errorf("its transaction is a deal of a run, and %q names none of that run", text)
	case field.Deals == 1:
		NameOf(genesis, run).SetDeal(&implied, index, 1, RunContent([]*chain.Tx{tx}), field.Again)
	default:
		NameOf(genesis, run).SetDeal(&implied, index, int(field.Deals), field.Content, field.Again)
	}

	if implied.Nonce != tx.Nonce || !bytes.Equal(implied.Name, tx.Name) {
		return fmt.Errorf("the field name of its transaction does not follow from the name %q and its payments", text)
	}
	return nil
}
