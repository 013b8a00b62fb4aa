package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Invoice is the record of a paid invoice. It never changes.
type Invoice struct {
	Height uint64    // of the block that first paid it
	Owner  chain.Tag // see [chain.InvoiceOwner]; zero if that payment was nameless, or was made again
}

func (i *Invoice) encode() []byte {
	return i.Owner.Append(chain.AppendUint(chain.AppendArray(make([]byte, 0, 28), 2), i.Height))
}

// MarshalCBOR encodes a missing owner as an empty byte string.
func (i Invoice) MarshalCBOR() ([]byte, error) { return i.encode(), nil }

// UnmarshalCBOR reads what it can: [chain.Decode] refuses all that does not encode to the same bytes again.
func (i *Invoice) UnmarshalCBOR(b []byte) error {
	_, b, _ = chain.CutArray(b)
	i.Height, b, _ = chain.CutUint(b)
	i.Owner, _, _ = chain.CutTag(b)
	return nil
}

// InvoiceSlot names the record of an invoice as if it were a ticket, with a number that no ticket has. So the store caches and
// preloads it like one.
func InvoiceSlot(invoice chain.Hash) TicketOf { return TicketOf{Account: chain.Address(invoice)} }

// InvoiceKey is the key of an [Invoice].
func InvoiceKey(invoice chain.Hash) []byte { return TicketKey(chain.Address(invoice), 0) }

// ReadInvoice is the record of an invoice, or nil if it is unpaid.
func ReadInvoice(r Reader, invoice chain.Hash) (*Invoice, error) {
	return loadOrNil[Invoice](r, InvoiceKey(invoice))
}

// Claim is a payment of an invoice.
type Claim struct {
	Invoice chain.Hash
	Part    int       // the index of the payment
	Owner   chain.Tag // that its record gets
	Again   bool      // the payment is made whoever owns the invoice. Otherwise an existing record must have Owner.
}

// Claims lists the invoices that a checked transaction pays, in the order of its payments. One may occur several times.
func Claims(t *chain.Tx) (claims []Claim) {
	if t.Kind != chain.TxDeal && len(t.Memo) == 0 && len(t.Name) == 0 { // the plain transfer stays free of allocations
		return nil
	}

	name, _ := t.ReadName()
	var owner chain.Tag
	if !name.Tag.IsZero() {
		owner = chain.InvoiceOwner(t.From, name.Tag)
	}

	payments := t.Payments()
	for i := range payments {
		invoice, hasInvoice := payments[i].Invoice(&name)
		switch {
		case !hasInvoice:
		case name.PaysAgain(i):
			claims = append(claims, Claim{Invoice: invoice, Part: i, Again: true})
		default:
			claims = append(claims, Claim{Invoice: invoice, Part: i, Owner: owner})
		}
	}
	return claims
}

// CheckInvoices refuses a transaction if one of its [Claims] has another owner. It returns those without a record.
func CheckInvoices(r Reader, t *chain.Tx, claims []Claim) (unpaid []Claim, _ error) {
	for _, c := range claims {
		record, err := ReadInvoice(r, c.Invoice)
		switch {
		case err != nil:
			return nil, fmt.Errorf("read an invoice: %w", err)
		case record == nil:
			unpaid = append(unpaid, c)
		case record.Owner != c.Owner && !c.Again:
			return nil, alreadyPaid(t, c.Part, record.Height)
		}
	}
	return unpaid, nil
}

func alreadyPaid(t *chain.Tx, part int, height uint64) error {
	code := chain.RefusedInvoicePaid
	if len(t.Name) == 0 {
		code = chain.RefusedNotEntitled // its sender may not know the new code, and would take the outcome for unknown
	}
	refusal := chain.Refuse(code, "the invoice was already paid in block %d: payer, payee, asset and memo are the same, "+
		"apart from letter case, spaces and zeros at its start. "+
		"Only if this is a further payment, add its period or instalment to the memo", height)
	refusal.Details = &chain.RefusalDetails{Part: &part, PaidAt: height}
	if t.Kind == chain.TxDeal {
		return refusal.InPart(part)
	}
	return refusal
}

// payInvoices checks and records the invoices of a transaction. claims are its [Claims], or nil if they are not known.
func (x *execution) payInvoices(t *chain.Tx, claims []Claim) error {
	if claims == nil {
		claims = Claims(t)
	}
	unpaid, err := CheckInvoices(x.state, t, claims)
	for _, c := range unpaid {
		// If only some payments of one invoice are made again, the name owns it, whatever their order.
		key := string(InvoiceKey(c.Invoice))
		if _, isWritten := x.state.changed[key]; !isWritten || !c.Again {
			x.state.changed[key] = (&Invoice{Height: x.in.Height, Owner: c.Owner}).encode()
		}
	}
	return err
}

// recordSwitch gives the invoice of zeros, which no payment has, the time from which invoices are recorded, in place of a
// height. Without it, a client whose nodes have pruned this block could not tell whether, or how long ago, there was a switch.
func (x *execution) recordSwitch() {
	x.state.put(InvoiceKey(chain.Hash{}), Invoice{Height: x.in.Time})
}
